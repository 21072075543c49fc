package proofs

import (
	"context"
	"flag"
	"sync"
	"syscall"
	"testing"
	"time"
)

var (
	refusalsSlowestLookup = flag.Duration("slowest-lookup", 100*time.Millisecond,
		"TestRefusals: what a lookup of a cached service may take; 0 only prints it")
	// All cases share the SDKs' processes, so the start of one would count in the lookup times of another.
	refusalsAtOnce = flag.Int("refusals-at-once", 1, "TestRefusals: cases side by side; with more than 1, also pass -slowest-lookup 0")
)

// A refusal costs a gRPC SDK only what was refused. Each case has three nodes of its own, and an application of each
// SDK that provides one instance and subscribes to 60 services. It meets the cause either at its start, or after a
// reconnect, for which its node is killed or its permission withdrawn. Subtests are named CASE/SDK.
//
// An SDK fails if a consumer ever misses its instance, a list is empty, cut or forbidden, another list falls behind,
// a lookup of a cached service takes over 100 ms, or the application goes from node to node. All lists must be current
// 15 s after the cause has ended; Python has until its next redo.
func TestRefusals(t *testing.T) {
	sdks := newSDKPool(t)
	helpers := newSDKPool(t)
	turns := make(chan struct{}, max(*refusalsAtOnce, 1))
	var cases sync.WaitGroup
	for _, c := range refusalCases() {
		turns <- struct{}{}
		cases.Go(func() {
			defer func() { <-turns }()
			t.Run(c.name, func(t *testing.T) {
				w := &refusalWorld{refusalCase: c, t: t, sdks: sdks}
				inLockstep(t, grpcSDKs, w.join, func(all *lockstep[*refusalApp]) {
					w.apps = all
					w.helpers = helpers.get(t, "go-v2")
					w.play()
				})
			})
		})
	}
	cases.Wait()
}

// play runs one case. The services have version 1 at first, 2 during the cause, and 3 once all have caught up after it.
func (w *refusalWorld) play() {
	ctx, cancel := context.WithTimeout(w.t.Context(), 6*time.Minute)
	defer cancel()
	w.ctx = ctx
	defer w.closeAll()
	w.start()
	w.publish(1)
	endCause := w.meetCause()

	gatewayLists := w.gateways.Len()
	if w.reconnect {
		w.apps.each((*refusalApp).awaitReturn)
	}
	w.publish(2)
	w.apps.each((*refusalApp).checkWhileRefused)
	if w.forbids {
		w.checkForbiddenLists()
	}

	ended := time.Now()
	endCause()
	w.apps.each(func(a *refusalApp) {
		a.awaitVersion(2)
		a.recovered = time.Since(ended)
	})
	w.publish(3)
	w.apps.each(func(a *refusalApp) { a.awaitVersion(3) })
	w.apps.each(func(a *refusalApp) {
		a.checkCallbacks()
		a.checkProvider(gatewayLists)
	})
	if w.refusals() == 0 {
		w.t.Error("nothing was refused, so the case shows nothing")
	}
}

// meetCause starts the applications and the cause, in the order of the case.
func (w *refusalWorld) meetCause() (end func()) {
	servers := w.cluster.Nodes[:2]
	if w.prepare != nil {
		servers = w.prepare(w)
	}
	if !w.reconnect {
		end = w.begin(w)
	}
	w.apps.inTurn(func(a *refusalApp) { a.open(servers) })
	if !w.reconnect {
		w.provokeAll()
	}
	w.apps.each((*refusalApp).subscribe)
	w.apps.each((*refusalApp).awaitListed)
	if w.reconnect {
		end = w.begin(w)
		w.provokeAll()
		w.loseNode()
	}
	return end
}

func (w *refusalWorld) provokeAll() {
	if w.provoke != nil {
		w.apps.inTurn(w.provoke)
	}
}

// loseNode kills the applications' node. That is needless when a permission is withdrawn, which closes their connections.
func (w *refusalWorld) loseNode() {
	if !w.forbids {
		must(w.t, w.cluster.Stop(w.cluster.Nodes[0], syscall.SIGKILL))
	}
}
