package native

import (
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

type linkWaitInput struct {
	LoanExpired bool `header:"X-Rollcall-Loan-Expired" doc:"The export lease has expired: the source has sent nothing for longer than a mirror lasts, so an empty mirror is judged as it is."`
	Body        apiv1.LinkWait
}

// wait serves the cluster that is the source of a mirror.
func (h links) wait(c *rest.Call, in *linkWaitInput) (out apiv1.Rollout, err error) {
	source := &in.Body
	source.LoanExpired = in.LoanExpired
	began := time.Now()
	if err := waiting.CatchUp(c); err != nil {
		return out, err
	}
	namespace, err := h.Links.MirrorFor(source)
	if err != nil {
		return out, err
	}
	if !mayReadAll(c, namespace) {
		return out, rest.Errorf(apiv1.CodeForbidden, "%s may not read the mirror: give the link a token that may", c.Request.Caller.Name)
	}
	w, err := h.newWait(c, source.Ignore, source.Limit)
	if err != nil {
		return out, err
	}
	w.Request.Timeout = time.Duration(source.TimeoutMs) * time.Millisecond
	w.Request.Spent = time.Duration(source.SpentMs)*time.Millisecond + time.Since(began)
	change, err := changeIn(namespace, source)
	if err != nil {
		return out, err
	}
	return w.RunInMirror(change, source)
}

// changeIn is what another cluster waits for, in the namespace of its mirror.
func changeIn(namespace string, source *apiv1.LinkWait) (waiting.Change, error) {
	if given := source.Selector; given != nil {
		s, err := standing.Parse(standing.Selector{Namespace: namespace, Group: given.Group, Service: given.Service, Terms: given.Select})
		drain := &waiting.StandingDrain{Selector: &s, Ended: source.End}
		if source.LoanExpired {
			drain.AtSource = source.Services
		}
		return drain, err
	}
	if len(source.Services) == 0 {
		return nil, registry.Invalid("services", "", "must name a service, unless there is a selector")
	}
	q := waitQuery{Namespace: namespace, Services: source.Services, Instances: source.Instances, Cluster: source.InCluster}
	return q.change()
}
