package linker

import (
	"cmp"
	"context"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// lookPause keeps the writes of other namespaces from waking a held request for each entry.
const lookPause = 10 * time.Millisecond

// End is this node's side of a link, as far as a caller may read its namespaces.
func (l *Linker) End(name string, mayRead func(namespace string) bool) apiv1.LinkEnd {
	p := l.peer(name)
	end := apiv1.LinkEnd{Cluster: l.opts.State.ClusterID(), Ready: true, Configured: p != nil, Lends: []string{}, Mirrors: []string{}}
	if p == nil {
		return end
	}
	for _, id := range p.Lend {
		if mayRead(id) {
			end.Lends = append(end.Lends, id)
		}
	}
	for _, m := range p.Mirror {
		if mayRead(m.To) {
			end.Mirrors = append(end.Mirrors, m.From)
		}
	}
	end.Hidden = len(p.Lend) + len(p.Mirror) - len(end.Lends) - len(end.Mirrors)
	return end
}

// Lend is what the mirror of a namespace lacks. It waits up to link.Hold for a change. The node must have caught up, or it
// could bring a drained instance back.
func (l *Linker) Lend(ctx context.Context, name, namespace, caller string, since link.Position) (iter.Seq[apiv1.LinkChange], error) {
	held, cancel := context.WithTimeout(ctx, link.Hold)
	defer cancel()
	if err := l.admit(name, caller); err != nil {
		return nil, err
	}
	p, state := l.peer(name), l.opts.State
	if !slices.Contains(p.Lend, namespace) || l.opts.Records.Mirrors().Has(namespace) {
		return nil, registry.Invalid("namespace", namespace, "is not exported to link "+name+": add it to the setting lend in that cluster")
	}
	if err := l.renew(ctx, p, namespace, caller); err != nil {
		return nil, err
	}
	head := &apiv1.LinkHead{Cluster: state.ClusterID(), TTLMs: p.MirrorTTL().Milliseconds(), ReturnMs: l.opts.ComeBack.Milliseconds()}
	if since.Cluster == head.Cluster && since.Index <= state.Applied() {
		if events, upTo, complete := l.awaitEvents(held, namespace, since.Index); complete {
			head.Index = upTo
			return changed(head, events), nil
		}
	}
	services, index := state.ServicesAt(namespace)
	head.Index, head.Full = index, true
	return whole(head, services), nil
}

func (l *Linker) awaitEvents(ctx context.Context, namespace string, after uint64) (events []notify.ServiceEvent, upTo uint64, complete bool) {
	for {
		applied := l.opts.State.Applied()
		events, upTo, complete = l.opts.Events.ChangesIn(namespace, after)
		after = max(upTo, applied)
		if !complete || len(events) > 0 || l.opts.Node.Ready() != nil || !clock.Sleep(ctx, lookPause) || l.opts.State.WaitApplied(ctx, applied+1) != nil {
			return events, after, complete
		}
	}
}

// changed has the last value of each instance in some events. One that came and went is among them, since the mirror
// may have it from a response that broke off.
func changed(head *apiv1.LinkHead, events []notify.ServiceEvent) iter.Seq[apiv1.LinkChange] {
	last := map[registry.InstanceKey]notify.InstanceEvent{}
	for _, e := range events {
		for _, c := range e.Changes {
			last[cmp.Or(c.After, c.Before).In(e.Service)] = c
		}
	}
	return func(yield func(apiv1.LinkChange) bool) {
		more := yield(apiv1.LinkChange{Head: head})
		for _, k := range slices.SortedFunc(maps.Keys(last), registry.InstanceKey.Compare) {
			item := link.ChangeOf(k, last[k].After)
			item.TimedOut = last[k].Reason == notify.ReasonLost || last[k].Reason == notify.ReasonExpired
			more = more && yield(item)
		}
	}
}

// whole has only the own instances of some services, so two clusters that mirror each other form no loop.
func whole(head *apiv1.LinkHead, services []*registry.Service) iter.Seq[apiv1.LinkChange] {
	return func(yield func(apiv1.LinkChange) bool) {
		more := yield(apiv1.LinkChange{Head: head})
		for _, svc := range services {
			for _, in := range svc.Instances() {
				more = more && yield(link.ChangeOf(in.In(svc.Key), in))
			}
		}
	}
}
