package raftnode

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/raftnode/maintenance"
)

const (
	// clockLook is how often a leader looks whether its clock was found wrong.
	clockLook = 500 * time.Millisecond
	// clockSettle outlasts the last response of a leader that has just died, so that it is not chosen as the successor.
	clockSettle = 3 * time.Second
	// clockRetry follows a failed handover, since each attempt holds writes back.
	clockRetry = 10 * time.Second
)

// Now is this node's wall clock, or the majority's time while that clock is wrong. It takes no lock.
func (n *Node) Now() time.Time { return n.clock.Now() }

// yieldForWrongClock is a leader's job: it hands the lead over once this node has stepped back because of its clock.
func (n *Node) yieldForWrongClock(ctx context.Context, _ uint64) {
	clock.Sleep(ctx, clockSettle)
	for clock.Sleep(ctx, clockLook) {
		if !n.readiness.WrongClock() {
			continue
		}
		to, found := n.readiness.Writable()
		if !found {
			continue
		}
		n.log.Warn("this node's clock is wrong, handing leadership over", "to", to.ID)
		bounded, cancel := context.WithTimeout(ctx, maintenance.Wait)
		err := n.transfer.Hand(bounded, &to)
		cancel()
		if err != nil && ctx.Err() == nil {
			n.log.Warn("leadership stays", "err", err)
		}
		clock.Sleep(ctx, clockRetry)
	}
}
