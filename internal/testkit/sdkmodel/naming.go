package sdkmodel

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

// Naming is the Discovery of the gRPC SDKs.
type Naming struct {
	*client
	lists listCache
	// These are guarded by mu.
	wishes    []*wish
	confirmed time.Time // when a wish last was
}

// wish is a registration or subscription that the client keeps for the redo: Java's RedoData.
type wish struct {
	service    string
	subscribes bool
	batch      bool
	instances  []Instance // one, unless it is a batch

	// These are guarded by mu.
	on            *link // where it was last confirmed
	unwanted      bool  // the application has deregistered it
	unregistering bool  // and no registration was confirmed since
}

func (w *wish) same(other *wish) bool {
	return w.service == other.service && w.subscribes == other.subscribes
}

// StartNaming blocks for the attempts of a start, as the SDK's constructor does. The caller closes the result.
func StartNaming(o Options) *Naming {
	began := time.Now()
	n := new(Naming)
	n.client = newClient(o, "naming", n.notified)
	n.start()
	if o.SDK.redoEvery > 0 {
		n.running.Go(func() { n.redoInRounds(began) })
		return n
	}
	if l, _ := n.current(); l != nil {
		<-n.renewed // there is nothing to redo yet
	}
	n.running.Go(func() {
		for n.awaitRenewal() {
			n.redo()
		}
	})
	return n
}

// Register implements Discovery. A client has one instance in a service. After an error it is left to the redo.
func (n *Naming) Register(service string, in Instance) error {
	return n.register(&wish{service: service, instances: []Instance{in}})
}

// RegisterBatch is Java's batchRegisterInstance. It replaces what the client has in the service, and is redone as Register is.
func (n *Naming) RegisterBatch(service string, all []Instance) error {
	return n.register(&wish{service: service, batch: true, instances: slices.Clone(all)})
}

var errEmptyBatch = errors.New("the batch has no instance to deregister")

func (n *Naming) register(w *wish) error {
	defer n.leaveToRedo()
	n.remember(w)
	return n.send(w, false)
}

// Deregister implements Discovery. After an error, Java and Python repeat it while the connection that confirmed
// the registration lasts. Go does not repeat it, and forgets the registration only when the call has ended.
// After RegisterBatch it registers the rest of the batch, as Java does, and fails if the batch was already empty.
func (n *Naming) Deregister(service string, in Instance) error {
	w := &wish{service: service, instances: []Instance{in}}
	last := w
	n.update(w, func(kept *wish) { last = kept })
	switch {
	case !last.batch:
		return n.giveUp(w)
	case len(last.instances) == 0:
		return errEmptyBatch
	}
	return n.RegisterBatch(service, slices.DeleteFunc(slices.Clone(last.instances), func(had Instance) bool { return had.IP == in.IP && had.Port == in.Port }))
}

// Unsubscribe is Java's unsubscribe, and is repeated as Deregister is. The cache keeps its list and still takes pushes.
// After an error, a Subscribe on the same connection is lost until the redo has ended the subscription, as in Java.
func (n *Naming) Unsubscribe(service string) error {
	return n.giveUp(&wish{service: service, subscribes: true})
}

func (n *Naming) giveUp(w *wish) error {
	if n.SDK.redoEvery == 0 {
		defer n.forget(w.same)
	} else {
		defer n.leaveToRedo()
		n.update(w, func(kept *wish) { kept.unwanted, kept.unregistering = true, true })
	}
	return n.withdraw(w)
}

// Subscribe implements Discovery. After an error it is left to the redo. A further call is a lookup: it
// subscribes again if there is no list or, except in Go, if the present connection has not confirmed the subscription.
func (n *Naming) Subscribe(service string) error {
	w, subscribed := &wish{service: service, subscribes: true}, false
	n.update(w, func(kept *wish) { subscribed = kept.on == n.link || n.SDK.redoEvery == 0 })
	if subscribed && n.lists.has(service) {
		return nil
	}
	defer n.leaveToRedo()
	n.remember(w)
	return n.send(w, true)
}

func (n *Naming) notified(node int, kind string, body []byte) {
	if kind == "NotifySubscriberRequest" {
		n.lists.offer(&n.Options, string(light.Field(body, "serviceName")), origin{node, true}, body)
	}
}

// call sends a wish, or its withdrawal.
func (n *Naming) call(w *wish, wanted bool) (response []byte, on *link, err error) {
	kind := "InstanceRequest"
	body := fmt.Appendf(nil, `{"module":"naming","namespace":%q,"groupName":%q,"serviceName":%s,`, n.namingNamespace(), n.group(), jsonOf(w.service))
	switch {
	case w.subscribes:
		kind, body = "SubscribeServiceRequest", fmt.Appendf(body, `"subscribe":%t,"clusters":%q}`, wanted, n.Cluster)
	case w.batch:
		var all [][]byte
		for _, in := range w.instances {
			all = append(all, in.json())
		}
		kind, body = "BatchInstanceRequest", fmt.Appendf(body, `"type":"batchRegisterInstance","instances":[%s]}`, bytes.Join(all, []byte(",")))
	case wanted:
		body = fmt.Appendf(body, `"type":"registerInstance","instance":%s}`, w.instances[0].json())
	default:
		body = fmt.Appendf(body, `"type":"deregisterInstance","instance":%s}`, w.instances[0].json())
	}
	return n.request(n.SDK.callTimeout, kind, body)
}

// Settled reports whether the client is connected and a node has confirmed all its registrations and
// subscriptions on that connection. It also returns the index of the node, and the time of the last confirmation.
// For Go it is enough that the node has promised to complete a repeated registration.
func (n *Naming) Settled() (node int, since time.Time, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.usable || slices.ContainsFunc(n.wishes, n.isOpen) {
		return 0, time.Time{}, false
	}
	return n.link.node, n.confirmed, true
}

func (n *Naming) remember(w *wish) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wishes = append(slices.DeleteFunc(n.wishes, w.same), w)
}

func (n *Naming) forget(which func(*wish) bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.wishes = slices.DeleteFunc(n.wishes, which)
}

// update calls f, under mu, with the wish that now has the place of w. As in the SDKs, that may be a later one.
func (n *Naming) update(w *wish, f func(kept *wish)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if i := slices.IndexFunc(n.wishes, w.same); i >= 0 {
		f(n.wishes[i])
	}
}

func (n *Naming) leaveToRedo() {
	if n.SDK.redoEvery > 0 && len(n.open()) > 0 {
		n.wake()
	}
}

func (n *Naming) send(w *wish, takeList bool) error {
	response, on, err := n.call(w, true)
	if err != nil {
		return err
	}
	if w.subscribes && takeList {
		n.lists.offer(&n.Options, w.service, origin{node: on.node}, response)
	}
	n.update(w, func(kept *wish) {
		if kept.on != n.link { // a call that began on an earlier link may end after the redo on the present one
			kept.on = on
		}
		kept.unregistering, n.confirmed = false, time.Now()
	})
	return nil
}

func (n *Naming) withdraw(w *wish) error {
	_, _, err := n.call(w, false)
	if err == nil {
		n.update(w, func(kept *wish) { kept.on, kept.unregistering = nil, true })
		n.forget(func(kept *wish) bool { return kept.same(w) && kept.unwanted })
	}
	return err
}

// isOpen reports whether the redo has work with a wish. The caller holds mu.
func (n *Naming) isOpen(w *wish) bool { return w.on == nil || w.on != n.link || w.unwanted }

func (n *Naming) open() (open []*wish) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range n.wishes {
		if n.isOpen(w) {
			open = append(open, w)
		}
	}
	return open
}

// redo handles each open wish once, in the SDK's order.
func (n *Naming) redo() {
	for _, subscribes := range []bool{n.SDK.subscribesFirst, !n.SDK.subscribesFirst} {
		began := time.Now()
		for _, w := range n.open() {
			if w.subscribes == subscribes && n.ctx.Err() == nil {
				n.repeat(w, began)
			}
		}
	}
}

// repeat ignores errors: the Observer has heard of them, and the wish stays open.
func (n *Naming) repeat(w *wish, began time.Time) {
	n.mu.Lock()
	registered, unwanted, unregistering := w.on != nil && w.on == n.link, w.unwanted, w.unregistering
	waits := !n.usable && n.SDK.redoEvery > 0
	n.mu.Unlock()
	switch {
	case !registered && unwanted && unregistering:
		n.forget(func(kept *wish) bool { return kept.same(w) && kept.unwanted })
	case waits:
	case registered && unwanted:
		_ = n.withdraw(w)
	case !registered:
		if n.SDK.redoRestoresWish && !w.subscribes {
			n.remember(&wish{service: w.service, batch: w.batch, instances: w.instances})
		}
		if !w.subscribes {
			defer n.repeated(w.service, w.instances, began)
		}
		on, _ := n.current()
		err := n.send(w, !n.SDK.dropsRedoneLists)
		if n.SDK.redoEvery == 0 && leftToNode(err) { // Go does not repeat it, and so never hears that it has succeeded
			n.update(w, func(kept *wish) { kept.on = on })
		}
	}
}

// leftToNode reports whether a node has refused a registration only for now, and completes it by itself.
func leftToNode(err error) bool {
	refusal, refused := errors.AsType[*light.Refusal](err)
	return refused && !refusal.Generic && strings.Contains(refusal.Error(), "goes on trying")
}

// redoInRounds keeps the times of a loop that has run since last, but sleeps through the rounds without work.
func (n *Naming) redoInRounds(last time.Time) {
	every := n.SDK.redoEvery
	for n.awaitRenewal() {
		for len(n.open()) > 0 {
			if !clock.Sleep(n.ctx, every-time.Since(last)%every) {
				return
			}
			n.redo()
			last = time.Now()
		}
	}
}

func (n *Naming) awaitRenewal() bool {
	select {
	case <-n.renewed:
		return true
	case <-n.ctx.Done():
		return false
	}
}
