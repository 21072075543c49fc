package outbox

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Beyond these bounds the oldest gap goes. The second keeps one crash loop from displacing the gaps of other services.
const (
	MaxGaps        = 5_000
	MaxServiceGaps = 32
)

// Gap is an outage that has ended. It is immutable.
type Gap struct {
	Service registry.ServiceKey
	// Since and Until are entry times, in milliseconds since 1970.
	Since, Until int64
	Cause        string
	// Deleted says that the service did not return: an operator deleted it.
	Deleted bool
}

// Gaps lists the outages that have ended, in the order of their ends.
func (o *Outbox) Gaps() []*Gap { return slices.Clone(o.gaps.list) }

// KeepGap records the outage of a service, if it has one, as a gap. Call it before Up or Dismiss.
func (o *Outbox) KeepGap(d Digest, k registry.ServiceKey, until int64, deleted bool) {
	place := o.outages.byService[k]
	if place == nil {
		return
	}
	outage := place.Value.(*Outage)
	if outage.Cause == Dismissed { // the deletion has recorded its gap
		return
	}
	switch g := &o.gaps; {
	case g.counts[k] >= MaxServiceGaps:
		d.Drop(g.remove(slices.IndexFunc(g.list, func(old *Gap) bool { return old.Service == k })))
	case len(g.list) >= MaxGaps:
		d.Drop(g.remove(0))
	}
	gap := &Gap{Service: outage.Service, Since: outage.Since, Until: until, Cause: outage.Cause, Deleted: deleted}
	o.gaps.add(gap)
	d.Add(gap)
}

type gaps struct {
	list   []*Gap
	counts map[registry.ServiceKey]int
}

func (g *gaps) add(gap *Gap) {
	if g.counts == nil {
		g.counts = map[registry.ServiceKey]int{}
	}
	g.list = append(g.list, gap)
	g.counts[gap.Service]++
}

func (g *gaps) remove(i int) *Gap {
	gap := g.list[i]
	if i == 0 { // without moving the others: the end of a standing drain can drop thousands in one entry
		g.list[0], g.list = nil, g.list[1:]
	} else {
		g.list = slices.Delete(g.list, i, i+1)
	}
	g.counts[gap.Service]--
	if g.counts[gap.Service] == 0 {
		delete(g.counts, gap.Service)
	}
	return gap
}

func (g *gaps) load(gap Gap) error {
	k := &gap.Service
	if len(g.list) >= MaxGaps || g.counts[*k] >= MaxServiceGaps {
		return fmt.Errorf("gap of %s is beyond the limit", k)
	}
	k.Namespace, k.Grouped, gap.Cause = strings.Clone(k.Namespace), strings.Clone(k.Grouped), strings.Clone(gap.Cause)
	g.add(&gap)
	return nil
}

func (g *gaps) clone() gaps { return gaps{slices.Clone(g.list), maps.Clone(g.counts)} }
