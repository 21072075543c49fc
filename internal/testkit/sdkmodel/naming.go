package sdkmodel

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// Naming is a discovery client for the default namespace and group. Its methods are safe for concurrent use.
type Naming struct {
	*client
	// These are guarded by mu.
	wishes    []*wish
	confirmed time.Time // when a wish last was
}

// wish is a registration or subscription that the client keeps for the redo.
type wish struct {
	service    string
	subscribes bool
	body       []byte
	on         *link // where it was last confirmed; guarded by mu
}

// StartNaming blocks for the attempts of a start, as the SDK's constructor does. The caller closes the result.
func StartNaming(o Options) *Naming {
	began := time.Now()
	n := &Naming{client: start(o, "naming")}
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

// Register makes an instance the client's only one in a service. After an error it is left to the redo.
func (n *Naming) Register(service, ip string, port int) error {
	return n.add(&wish{service: service, body: about(service, fmt.Sprintf(`"type":"registerInstance","instance":{"ip":%q,"port":%d,`+
		`"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"DEFAULT","metadata":{}}`, ip, port))})
}

// Subscribe has the lists of a service given to the Observer. After an error it is left to the redo.
func (n *Naming) Subscribe(service string) error {
	return n.add(&wish{service: service, subscribes: true, body: about(service, `"subscribe":true,"clusters":""`)})
}

func about(service, fields string) []byte {
	return fmt.Appendf(nil, `{"module":"naming","namespace":"public","groupName":"DEFAULT_GROUP","serviceName":%q,%s}`, service, fields)
}

// Settled reports whether the client is connected and a node has confirmed all its registrations and
// subscriptions on that connection. It also returns the index of the node, and the time of the last confirmation.
func (n *Naming) Settled() (node int, since time.Time, ok bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if !n.usable || slices.ContainsFunc(n.wishes, func(w *wish) bool { return w.on != n.link }) {
		return 0, time.Time{}, false
	}
	return n.link.node, n.confirmed, true
}

func (n *Naming) add(w *wish) error {
	n.mu.Lock()
	n.wishes = append(slices.DeleteFunc(n.wishes, func(old *wish) bool { return old.service == w.service && old.subscribes == w.subscribes }), w)
	n.mu.Unlock()
	err := n.send(w, true)
	if n.SDK.redoEvery > 0 && len(n.open()) > 0 {
		n.wakeRedo()
	}
	return err
}

func (n *Naming) send(w *wish, takeList bool) error {
	kind := "InstanceRequest"
	if w.subscribes {
		kind = "SubscribeServiceRequest"
	}
	response, on, err := n.request(kind, w.body)
	if err != nil {
		return err
	}
	if w.subscribes && takeList {
		n.Observer.Listed(w.service, response)
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	w.on, n.confirmed = on, time.Now()
	return nil
}

// open returns the wishes that the present link has not confirmed.
func (n *Naming) open() (open []*wish) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, w := range n.wishes {
		if w.on != n.link {
			open = append(open, w)
		}
	}
	return open
}

// redo sends each open wish once, in the SDK's order.
func (n *Naming) redo() {
	open := n.open()
	for _, subscribes := range []bool{n.SDK.subscribesFirst, !n.SDK.subscribesFirst} {
		for _, w := range open {
			if w.subscribes == subscribes && n.ctx.Err() == nil {
				_ = n.send(w, !n.SDK.dropsRedoneLists) // the Observer has heard of a failure, and the wish stays open
			}
		}
	}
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
