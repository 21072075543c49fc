package native

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// A leader decides on a challenge within 3 s, so only an election makes a call reach verdictTimeout.
const verdictTimeout, verdictPoll = 4 * time.Second, 100 * time.Millisecond

// awaitDeregistrations waits until the acknowledged deregistrations of a rule's instances have taken effect. Until then
// a claim on a lost node keeps such an instance, and the rule's end would send traffic to a process that has exited.
func (h standingDrains) awaitDeregistrations(c *rest.Call, s *standing.Selector) error {
	if err := c.Request.CatchUp(c); err != nil {
		return err
	}
	awaited := map[registry.Claim]bool{}
	for _, open := range h.State.Challenges() {
		if in := h.State.Instance(open.Key); open.Withdrawn && in != nil && s.Covers(open.Key.Service) && s.Matches(in) {
			awaited[open.Claim] = true
		}
	}
	ctx, cancel := context.WithTimeout(c, verdictTimeout)
	defer cancel()
	for slices.ContainsFunc(h.State.Challenges(), func(open registry.Challenge) bool { return open.Withdrawn && awaited[open.Claim] }) {
		select {
		case <-time.After(verdictPoll):
		case <-ctx.Done():
			return registry.ErrNotReady.Because("the standing drain stays, since an instance that it excludes is still being deregistered: try again")
		}
	}
	return nil
}
