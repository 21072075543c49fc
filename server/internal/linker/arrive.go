package linker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

const (
	// arrivalTimeout is how long one request of a wait gives the mirror. The source asks again.
	arrivalTimeout = time.Second
	// maxArrivals is several times the waits of a node.
	maxArrivals = 4096
)

// MirrorFor is the namespace in which another cluster's wait goes on. Without one the wait cannot succeed, since consumers may still
// have the lists of a mirror that was just removed. The node must have caught up.
func (l *Linker) MirrorFor(w *apiv1.LinkWait) (string, error) {
	var found []string
	for _, m := range l.opts.Records.Mirrors() {
		if m.Link == w.Link && m.Source == w.Namespace && w.Cluster != l.opts.State.ClusterID() {
			found = append(found, m.Namespace)
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	if err := l.admit(w.Link, w.Cluster); err != nil {
		return "", err
	}
	return "", registry.Invalid("namespace", w.Namespace, fmt.Sprintf("has %d mirrors there, not one: run rollcall doctor in both clusters", len(found)))
}

// Arrive waits briefly until a mirror has the changes of a wait. It returns a local index that has them, or why there is none.
func (l *Linker) Arrive(ctx context.Context, namespace string, w *apiv1.LinkWait) (revision uint64, lacks string) {
	rebuilt := w.FirstReader != "" && w.FirstReader != l.opts.State.ClusterID()
	if left := l.opts.ComeBack - l.servingFor(); rebuilt && left > 0 {
		return 0, fmt.Sprintf("the node there has just started or been restored, and consumers may need another %v to come back", left.Round(time.Second))
	}
	ctx, cancel := context.WithTimeout(ctx, arrivalTimeout)
	defer cancel()
	for {
		m, _ := l.opts.Records.Mirrors().Get(namespace)
		if covers(&m, w) {
			return l.arrivals.first(arrival{namespace, w.Cluster, min(cmp.Or(w.Revision, w.Index), w.Index), hasGaps(&m, w)}, l.opts.State.Applied()), ""
		}
		if w.LoanExpired && m.Cluster == "" { // it is empty
			return l.opts.State.Applied(), ""
		}
		if !clock.Sleep(ctx, lookPause) {
			if status := l.describe(m); status.State != apiv1.MirrorLive {
				return 0, fmt.Sprintf("the mirror there is %s: %s", status.State, status.Problem)
			}
			return 0, "the change has not reached the mirror there yet"
		}
	}
}

// serving is since when a node takes clients, with the state's index offset then.
type serving struct {
	since  time.Time
	offset uint64
}

// servingFor begins again with a restore, which may have brought back the accounts of those clients.
func (l *Linker) servingFor() time.Duration {
	offset := l.opts.State.IndexOffset()
	if s := l.serving.Load(); s != nil && s.offset == offset {
		return time.Since(s.since)
	}
	if l.opts.Node.Ready() == nil {
		l.serving.Store(&serving{time.Now(), offset})
	}
	return 0
}

// covers reports whether a mirror has what a wait is for. Nobody can call an instance that found no room, but a selector
// would miss one with outdated metadata.
func covers(m *mirror.Mirror, w *apiv1.LinkWait) bool {
	switch {
	case m.Cluster != w.Cluster || m.Index < max(w.Index, 1):
		return false
	case !hasGaps(m, w):
		return true
	case m.Held > 0:
		return false
	case len(w.Instances) > 0:
		return true
	case w.Selector != nil && !w.End:
		return m.Outdated == 0 || !slices.ContainsFunc(w.Selector.Select, func(term string) bool { return strings.HasPrefix(term, "metadata.") })
	}
	return false
}

func hasGaps(m *mirror.Mirror, w *apiv1.LinkWait) bool {
	return m.In != 0 && w.Selector != nil || slices.ContainsFunc(w.Services, func(grouped string) bool { return m.In&mirror.Bit(grouped) != 0 })
}

// arrival is a revision of a mirror's source.
type arrival struct {
	namespace, cluster string
	revision           uint64
	gaps               bool
}

// arrivals gives the requests of one wait the same goal. Otherwise a poller of a service that keeps changing would never be current.
type arrivals struct {
	mu sync.Mutex
	at map[arrival]uint64
}

func (a *arrivals) first(key arrival, index uint64) uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.at == nil || len(a.at) == maxArrivals {
		a.at = map[arrival]uint64{}
	}
	a.at[key] = cmp.Or(a.at[key], index)
	return a.at[key]
}
