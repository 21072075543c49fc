package native

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/notify"
)

// crossing is the part of a wait that runs in the clusters to which its namespace is lent. Call stop.
type crossing struct {
	call  *rest.Call
	wait  apiv1.LinkWait
	began time.Time
	// inMirror says that the namespace is itself a mirror.
	inMirror bool
	parts    []*crossed
	running  sync.WaitGroup
	cancel   context.CancelFunc
}

// crossed is the result of one link.
type crossed struct {
	link          string
	ignored, lost bool
	apiv1.Rollout
}

// cross starts the waits of the other clusters. w says what they are for.
func (a *API) cross(c *rest.Call, r *waits.Request, w apiv1.LinkWait) (*crossing, error) {
	x := &crossing{call: c, wait: w, cancel: func() {}}
	if a.Links == nil {
		return x, nil
	}
	if err := c.Request.CatchUp(c); err != nil {
		return nil, request.LateRead(err, noMajority)
	}
	extendDeadlines(c, r.Timeout)
	ctx, cancel := context.WithCancel(c.Context)
	x.cancel, x.began, x.inMirror = cancel, time.Now(), a.Links.IsMirror(w.Namespace)
	w.Revision, w.TimeoutMs, w.Ignore = r.Revision, r.Timeout.Milliseconds(), c.Request.Gin.Request.URL.Query()["ignore"]
	for _, name := range a.Links.LentTo(w.Namespace) {
		part, own := &crossed{link: name, ignored: r.Ignore.Link(name)}, w
		x.parts, own.Link = append(x.parts, part), name
		if !part.ignored {
			x.running.Go(func() { part.Rollout, part.lost = a.Links.Cross(ctx, own) })
		}
	}
	return x, nil
}

func (x *crossing) stop() {
	x.cancel()
	x.running.Wait()
}

// join waits for the other clusters, unless the local wait has failed, and adds their results to it.
func (x *crossing) join(out *apiv1.Rollout) {
	if out.Failure != "" {
		return
	}
	if x.inMirror && out.Revision != 0 { // otherwise nothing there has matched
		out.Warnings = append(out.Warnings, "This namespace is a mirror, so the consumers in the cluster of its source are not covered. To stop an instance, drain it there.")
	}
	x.running.Wait()
	for _, part := range x.parts {
		switch {
		case part.ignored:
			out.Warnings = append(out.Warnings, "Link "+part.link+" was left out on request, so consumers in its other cluster may lack the change.")
		case part.lost:
			out.Warnings = append(out.Warnings, "Link "+part.link+" was left out: its other cluster has not read for so long that it has emptied its mirror, or has no leader. "+
				"Go, Python and Node.js clients there may still call the instances that they had.")
		default:
			x.add(out, part)
		}
	}
}

// add passes on no more than the caller could read if the other cluster's namespaces were local.
func (x *crossing) add(out *apiv1.Rollout, part *crossed) {
	prefix, trusted := "link "+part.link+": ", mayReadAll(x.call, x.wait.Namespace)
	out.Total, out.Current, out.LeftOutTotal = out.Total+part.Total, out.Current+part.Current, out.LeftOutTotal+part.LeftOutTotal
	if !part.Done {
		out.Done, out.Links = false, append(out.Links, part.link)
	}
	if part.Failure != "" && !trusted {
		part.Failure = "consumers there can still call the instances"
	}
	if part.Failure != "" {
		out.Failure = cmp.Or(out.Failure, prefix+part.Failure)
	}
	if len(part.Warnings) > 0 && !trusted {
		part.Warnings = []string{"Its warnings need the permission to read the whole namespace."}
	}
	if len(part.Incomplete) > 0 && !trusted {
		part.Incomplete = []string{"the other cluster has not confirmed the change; the cause needs the permission to read the whole namespace"}
	}
	prefixed := func(to, texts []string) []string {
		for _, text := range texts {
			to = append(to, prefix+text)
		}
		return to
	}
	out.Incomplete, out.Warnings = prefixed(out.Incomplete, part.Incomplete), prefixed(out.Warnings, part.Warnings)
	for _, id := range part.Lost {
		out.Lost = append(out.Lost, id+" behind link "+part.link)
	}
	named := func(to, all []apiv1.Subscriber) []apiv1.Subscriber {
		for _, s := range all {
			s.Link = part.link
			if !trusted { // it may be the name of another service
				s.Application = ""
			}
			if x.call.MayRead(keyOf(s.ServiceKey)) {
				to = append(to, s)
			}
		}
		return to
	}
	out.Behind, out.LeftOut = named(out.Behind, part.Behind), named(out.LeftOut, part.LeftOut)
	out.Behind = out.Behind[:min(len(out.Behind), x.wait.Limit)]
}

// recheck takes back a success if an instance has returned here since a crossing began. One cluster may have been done by then.
func (r waitReport) recheck(out *apiv1.Rollout, since time.Time) error {
	if err := r.call.Request.CatchUp(r.call); err != nil {
		return request.LateRead(err, noMajority)
	}
	callable := func(in *registry.Instance) bool { return consumers.Listed(in) && r.request.Instances.Has(in.Address) }
	returned := func(c consumers.Change) bool {
		return c.At.After(since) && slices.ContainsFunc(c.Changes, func(e notify.InstanceEvent) bool { return callable(e.Before) })
	}
	for _, key := range r.request.Services {
		history := r.api.Waits.History(key)
		present := slices.Concat(history.Hidden, cmp.Or(history.Service, new(registry.Service)).Instances())
		if i := slices.IndexFunc(present, callable); i >= 0 {
			out.Done, out.Failure = false, r.served(present[i].In(key))
		} else if slices.ContainsFunc(history.Changes, returned) {
			out.Done, out.Incomplete = false, append(out.Incomplete, "an instance was served again during the wait")
		}
	}
	return nil
}

// wait is the other end of a crossing: the same wait in the mirror, once that has the source's changes.
func (h links) wait(c *rest.Call, in *struct{ Body apiv1.LinkWait }) (out apiv1.Rollout, err error) {
	w, began := &in.Body, time.Now()
	out.Behind = []apiv1.Subscriber{}
	if err := c.Request.CatchUp(c); err != nil {
		return out, request.LateRead(err, noMajority)
	}
	namespace, err := h.Links.MirrorFor(w)
	if err != nil {
		return out, err
	}
	if !mayReadAll(c, namespace) {
		return out, rest.Errorf(apiv1.CodeForbidden, "%s may not read the mirror: give the link a token that may", c.Request.Caller.Name)
	}
	r, err := h.waitRequest(c, apiv1.WaitQuery{Timeout: (time.Duration(w.TimeoutMs) * time.Millisecond).String()})
	if err == nil {
		r.Ignore, err = waits.ParseIgnore(w.Ignore)
	}
	if err != nil {
		return out, err
	}
	revision, lacks := h.Links.Arrive(c, namespace, w)
	if lacks != "" {
		out.Incomplete = []string{lacks}
		return out, nil
	}
	r.Revision, r.Spent = revision, time.Duration(w.SpentMs)*time.Millisecond+time.Since(began)
	return h.awaitMirrored(c, r, namespace, w)
}

func (h links) awaitMirrored(c *rest.Call, r waits.Request, namespace string, w *apiv1.LinkWait) (out apiv1.Rollout, err error) {
	if given := w.Selector; given != nil {
		s, err := standing.Parse(standing.Selector{Namespace: namespace, Group: given.Group, Service: given.Service, Terms: given.Select})
		if err != nil {
			return out, err
		}
		return standingDrains(h).awaitSelected(c, r, &s, &standingWaitQuery{End: w.End, WaitQuery: apiv1.WaitQuery{Limit: w.Limit}})
	}
	if len(w.Services) == 0 {
		return out, registry.Invalid("services", "", "must name a service, unless there is a selector")
	}
	q := waitQuery{Namespace: namespace, Services: w.Services, Instances: w.Instances, Cluster: w.InCluster}
	if err := q.addTargets(&r); err != nil {
		return out, err
	}
	result, err := h.await(c, r)
	if err != nil {
		return out, err
	}
	return waitReport{api: h.API, call: c, request: &r, Result: &result}.rollout(w.Limit), nil
}
