//go:build linux

package robustness

import (
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// compaction makes snapshots frequent and the log behind them short.
var compaction = []string{"--snapshot-interval=1s", "--snapshot-entries=100", "--trailing-logs=50"}

// operate carries out the step's operation as the runbooks say. What it returns, if not nil, is
// what the operator does after the kills.
func (r *run) operate() (then func()) {
	switch r.step.Operation {
	case plan.Restore:
		return r.restore()
	case plan.Grow, plan.Add:
		r.join()
	case plan.Remove:
		r.remove()
	case plan.Wipe:
		r.wipe()
	case plan.Transfer:
		r.transfer()
	case plan.Snapshot:
		r.installSnapshot()
	case plan.Restart, plan.Upgrade:
		r.roll()
	case plan.Rotate:
		r.rotate()
	}
	return nil
}

// startSubject starts the subject, and passes the points before and after that.
func (r *run) startSubject() {
	r.at(plan.Down, nil)
	r.start(r.subject)
	r.at(plan.Started, func() bool { return r.listens(r.subject) })
}

func (r *run) transfer() {
	route, via := "/members/transfer-leader?id="+r.subject.ID, r.members[r.step.Pick%len(r.members)]
	r.send(via, route)
	r.at(plan.Requested, nil)
	r.at(plan.Campaign, r.logged("entering candidate state"))
	r.at(plan.Elected, r.logged("entering leader state"))
	r.healed()
	r.requests.Wait()
}

// send posts a change of the members without waiting. Under a fault any response is possible.
func (r *run) send(via *nodes.Node, route string) {
	r.requests.Go(func() {
		r.note("%s on %s: %s", route, via.ID, describe(via.Administer(r.ctx, http.MethodPost, route, "")))
	})
}

// installSnapshot keeps the subject down until the others have dropped the entries that it lacks.
func (r *run) installSnapshot() {
	s, _ := status(r.ctx, r.leader())
	r.stop(r.subject)
	back := time.Now().Add(r.step.Downtime)
	r.must("snapshots beyond the log of "+r.subject.ID, func() bool {
		up := r.up()
		for range 20 {
			r.addEntry(r.ctx, up[0])
		}
		return !slices.ContainsFunc(up, func(n *nodes.Node) bool {
			now, err := status(r.ctx, n)
			return err != nil || now.Snapshot < s.Applied+100
		})
	})
	r.pass(time.Until(back))
	r.retrace()
	r.startSubject()
	r.at(plan.Receiving, func() bool { begun, _ := r.traces[r.subject].Snapshots(); return begun > 0 })
	r.at(plan.Received, func() bool { _, complete := r.traces[r.subject].Snapshots(); return complete > 0 })
}

// roll restarts one node after the other with the binary under test. Only the subject stays down.
func (r *run) roll() {
	order := slices.Insert(r.cluster.Others(r.subject), r.step.Pick, r.subject)
	for i, n := range order {
		if i == len(order)/2+1 {
			r.at(plan.Mixed, nil)
			r.recovered()
		}
		r.stop(n)
		if r.install(n, r.opts.Binary); n == r.subject {
			r.pass(r.step.Downtime)
			r.startSubject()
		} else {
			r.start(n)
		}
		if i == len(order)-1 {
			r.at(plan.Last, n.Ready)
		}
		r.recovered()
	}
}
