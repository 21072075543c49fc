package waiting

import (
	"context"
	"slices"
	"sync"

	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// crossing is the part of a wait that runs in the clusters to which its namespaces are lent. Call stop.
type crossing struct {
	*Wait
	namespaces []string
	results    []*crossed
	running    sync.WaitGroup
	cancel     context.CancelFunc
}

// crossed is the result of one link.
type crossed struct {
	namespace, link string
	ignored, lost   bool
	apiv1.Rollout
}

// cross starts the waits of the other clusters.
func (w *Wait) cross(changes []*apiv1.LinkWait) *crossing {
	ctx, cancel := context.WithCancel(w.Call.Context)
	x := &crossing{Wait: w, cancel: cancel}
	for _, change := range changes {
		x.start(ctx, change)
	}
	return x
}

func (x *crossing) start(ctx context.Context, change *apiv1.LinkWait) {
	w := x.Wait
	x.namespaces = append(x.namespaces, change.Namespace)
	change.Revision = w.Request.Revision
	change.TimeoutMs = w.Request.Timeout.Milliseconds()
	change.SpentMs = w.Request.Spent.Milliseconds()
	change.Ignore = w.Ignore
	change.Limit = w.Limit
	for _, name := range w.Links.LentTo(change.Namespace) {
		result := &crossed{namespace: change.Namespace, link: name, ignored: w.Request.Ignore.Link(name)}
		x.results = append(x.results, result)
		if result.ignored {
			continue
		}
		own := *change
		own.Link = name
		x.running.Go(func() { result.Rollout, result.lost = w.Links.Cross(ctx, own) })
	}
}

func (x *crossing) stop() {
	x.cancel()
	x.running.Wait()
}

// join waits for the other clusters, adds their consumers to a result, and returns their parts.
func (x *crossing) join(out *apiv1.Rollout) (parts []waits.LinkPart) {
	if slices.ContainsFunc(x.namespaces, x.Links.IsMirror) && out.Revision != 0 { // otherwise nothing there has matched
		out.Warnings = append(out.Warnings, "This namespace is a mirror, so the consumers in the cluster of its source are not covered. To stop an instance, drain it there.")
	}
	x.running.Wait()
	for _, result := range x.results {
		trusted := x.Call.May(auth.Read, auth.Namespace(result.namespace))
		if !trusted {
			result.redact()
		}
		x.add(out, result)
		parts = append(parts, waits.LinkPart{Link: result.link, Part: result.part()})
	}
	return parts
}

func (c *crossed) part() waits.Part {
	switch {
	case c.ignored:
		return waits.Excused("Link " + c.link + " was left out on request, so consumers in its other cluster may lack the change.")
	case c.lost:
		return waits.Excused("Link " + c.link + " was left out: its other cluster has long stopped reading, and does not respond or has no such mirror. " +
			"Consumers that still run there may call the instances that they had.")
	case c.Failure != "":
		return waits.Refuted(c.prefix() + c.Failure).As(c.FailureCode)
	case c.Done:
		return waits.Proved()
	}
	return waits.Pending(c.prefixed(c.Incomplete)...)
}

// redact leaves no more than a caller could read if the other cluster's namespaces were local.
func (c *crossed) redact() {
	if c.FailureCode == apiv1.FailureRegisteredTwice {
		c.Failure = "a provider" + apiv1.RegisteredTwice
	} else if c.Failure != "" {
		c.Failure = "consumers there can still call the instances"
	}
	if len(c.Warnings) > 0 {
		c.Warnings = []string{"Its warnings need the permission to read the whole namespace."}
	}
	if len(c.Incomplete) > 0 {
		c.Incomplete = []string{"the other cluster has not confirmed the change; the cause needs the permission to read the whole namespace"}
	}
	for _, named := range [][]apiv1.Subscriber{c.Behind, c.LeftOut} {
		for i := range named {
			named[i].Application = "" // it may be the name of another service
		}
	}
}

// add passes on the other cluster's consumers, and all that it has excused.
func (x *crossing) add(out *apiv1.Rollout, c *crossed) {
	out.Total += c.Total
	out.Current += c.Current
	out.LeftOutTotal += c.LeftOutTotal
	out.RemembersVanished = out.RemembersVanished || c.RemembersVanished
	out.Warnings = append(out.Warnings, c.prefixed(c.Warnings)...)
	for _, id := range c.Lost {
		out.Lost = append(out.Lost, id+" behind link "+c.link)
	}
	out.LeftOut = append(out.LeftOut, x.readable(c.link, c.LeftOut)...)
	out.Behind = append(out.Behind, x.readable(c.link, c.Behind)...)
	out.Behind = out.Behind[:min(len(out.Behind), x.Limit)]
}

func (x *crossing) readable(link string, all []apiv1.Subscriber) (named []apiv1.Subscriber) {
	for _, s := range all {
		s.Link = link
		if x.Call.MayRead(registry.NewServiceKey(s.Namespace, s.Group, s.Service)) {
			named = append(named, s)
		}
	}
	return named
}

func (c *crossed) prefix() string { return "link " + c.link + ": " }

func (c *crossed) prefixed(texts []string) (out []string) {
	for _, text := range texts {
		out = append(out, c.prefix()+text)
	}
	return out
}
