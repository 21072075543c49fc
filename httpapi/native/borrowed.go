package native

import (
	"errors"
	"fmt"
	"iter"
	"net"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/native/view"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/dubbo"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/planner"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// lent is an instance in a borrowed list, with the traffic of that list.
type lent struct {
	*registry.Instance
	list  *registry.Service
	calls traffic
}

// listBorrowed shows no more than a consumer gets, because the caller need not have a permission for the source.
func (h instances) listBorrowed(c *rest.Call, q *instanceQuery) (apiv1.Page[apiv1.Instance], error) {
	if q.Client != "" {
		return apiv1.Page[apiv1.Instance]{}, registry.Invalid("client", q.Client, "cannot be given together with the parameter borrowed: ask the source")
	}
	key := func(b []byte, l lent) []byte { return appendInstanceKey(b, l.In(l.list.Key)) }
	return rest.Paginate(q.Paging, h.borrowedIn(c, &q.InstanceFilter), key, func(l lent) apiv1.Instance {
		return apiv1.Instance{
			InstanceKey: view.InstanceKey(l.In(l.list.Key)), Values: apiv1.Values{Weight: l.Weight, Enabled: true, Metadata: view.Metadata(l.Metadata)},
			Healthy: l.Healthy, Share: l.calls.share(l.Instance), Ephemeral: l.Ephemeral, Owner: view.Owner(l.Instance), BorrowedFrom: fallback.From(l.list),
			IgnoresWeight: dubbo.IsProvider(l.Metadata),
		}
	})
}

func (a *API) borrowedIn(c *rest.Call, f *InstanceFilter) iter.Seq[lent] {
	return func(yield func(lent) bool) {
		for _, s := range a.servicesIn(c, f.Scope) {
			list := s.Served()
			if list == s {
				continue
			}
			calls := trafficOf(list)
			selects := f.in(s.Key)
			for _, in := range list.Instances() {
				if in.Enabled && selects(in) && !yield(lent{in, list, calls}) {
					return
				}
			}
		}
	}
}

func unlessBorrowed(c *rest.Call, key registry.InstanceKey) error {
	return asConflict(form.UnlessBorrowed(c.Request, key))
}

// asConflict is for a refusal that Nacos' routes give as bad input, although the request is well-formed.
func asConflict(err error) error {
	if errors.Is(err, registry.ErrInvalid) {
		return rest.Errorf(apiv1.CodeConflict, "%s", rest.Translate(err).Message)
	}
	return err
}

// borrowedMatches names the borrowed instances that a standing drain matches but does not hold, or is "". A drain of
// everything is how a namespace fails over on purpose, so there only an address counts that is also an own instance's.
func (h standingDrains) borrowedMatches(c *rest.Call, s *standing.Selector, f *planner.Forecast) string {
	const maxNamed = 5
	var named []string
	total, everything := 0, s.Terms[0] == standing.All
	for _, svc := range h.allCovered(s) {
		lender := f.Source(svc.Key)
		if lender == (registry.ServiceKey{}) || s.Covers(lender) {
			continue
		}
		source := fallback.SourceName(svc.Key, lender)
		for _, in := range f.After(lender).Instances() {
			if !in.Enabled || !s.Matches(in) || everything && svc.Instance(in.Address) == nil {
				continue
			}
			total++
			if len(named) < maxNamed && c.MayRead(svc.Key) {
				named = append(named, fmt.Sprintf("%s of %s from %s", hostPort(in.Address), topology.Label(svc.Key), source))
			}
		}
	}
	if total == 0 {
		return ""
	}
	if total > len(named) {
		named = append(named, fmt.Sprintf("%d not shown", total-len(named)))
	}
	return "instances of a fallback match and stay available: " + strings.Join(named, ", ") + apiv1.BorrowedEscapes
}

func hostPort(a registry.Address) string {
	return net.JoinHostPort(registry.BareIP(a.IP), strconv.Itoa(int(a.Port)))
}
