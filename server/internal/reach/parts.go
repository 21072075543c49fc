package reach

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// A wait for many services is cut into parts, because a member's response lists at most maxListed pollers. The parts ask
// together, so that a silent member delays a look only once.
const partServices, maxParts = 256, 16

// parts are one call of Await. A part that has succeeded does not look again.
type parts struct {
	terms  waits.Request
	waits  []*wait
	looked time.Time
}

// newParts fixes the services and the revision that a request waits for. The node must have caught up.
func (r *Reach) newParts(request waits.Request) *parts {
	if !request.Switched {
		r.addBorrowers(&request)
	}
	var newest uint64
	for _, key := range request.Services {
		newest = max(newest, consumers.ListOf(r.opts.State.Service(key)).Revision)
	}
	request.Revision = min(cmp.Or(request.Revision, newest), newest)
	p := &parts{terms: termsOf(request)}
	for services := range slices.Chunk(request.Services, max(partServices, len(request.Services)/maxParts+1)) {
		request.Services = services
		p.waits = append(p.waits, r.newWait(request))
	}
	return p
}

// formerFor is how long a wait at a source includes those whose fallback no longer names it. A consumer may lack that change, and
// an SDK that ignores an empty list goes on calling the source.
const formerFor = time.Hour

// addBorrowers adds more than the present ones: draining the last instance has ended the borrowing.
func (r *Reach) addBorrowers(request *waits.Request) {
	request.Named, request.Services = request.Services, r.opts.Fallbacks.Fallbacks().WithBorrowers(request.Services)
	request.Former = fallback.SwitchesSince(r.opts.Timeline, r.opts.Now().Add(-formerFor).UnixMilli()).Former(request.Named)
	for _, k := range request.Services {
		delete(request.Former, k)
	}
	request.Services = slices.AppendSeq(request.Services, maps.Keys(request.Former))
	slices.SortFunc(request.Services, registry.ServiceKey.Compare)
}

func (p *parts) look(ctx context.Context) (all waits.Result, err error) {
	var looks errgroup.Group
	for _, w := range p.waits {
		if !w.last.Reached() {
			looks.Go(func() (err error) {
				w.last, err = w.look(ctx)
				return err
			})
		}
	}
	err = looks.Wait()
	p.looked = time.Now()
	held := 0
	for _, w := range p.waits {
		held += len(w.last.Consumers)
	}
	all.Consumers = slices.Grow(all.Consumers, held) // a standing drain has thousands, and other writes wait for the collector
	for _, w := range p.waits {
		all.Add(&w.last)
	}
	return all, err
}
