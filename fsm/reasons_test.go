package fsm

import (
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func because(reason string, c command.Command) command.Command {
	return command.Envelope{Command: c, Note: command.Note{Origin: alice, Reason: reason}}
}

// reasonHistory has a rollout that fills the service's ring after a person's changes. log-v28-reasons.txt holds it.
func reasonHistory() []command.Command {
	history := []command.Command{
		command.FeatureLevel{Level: command.LevelReasons},
		because("new\ndatabase", register("orders", "10.0.0.1", 80)),
		because(strings.Repeat("长", 100), command.Deregister{Key: ordersAt(80)}),
	}
	for port := range uint16(timeline.PerService) {
		history = append(history, register("orders", "10.0.0.1", 81+port))
	}
	return history
}

func richReasons(t *testing.T) *node {
	n := newNode(t)
	n.all(reasonHistory()...)
	return n
}

func reasonsOf(n *node) (reasons []string) {
	for _, e := range n.Inspector().Events(timeline.Query{}) {
		if e.Reason != "" {
			reasons = append(reasons, e.Reason)
		}
	}
	return reasons
}

func TestReasons_OutlastARollout(t *testing.T) {
	n := richReasons(t)
	if got, want := reasonsOf(n), []string{strings.Repeat("长", 84) + "...", "new?database"}; !slices.Equal(got, want) {
		t.Errorf("the reasons are %q, want %q", got, want)
	}
	events := n.Inspector().Events(timeline.Query{})
	oldestOfRollout := events[len(events)-3]
	if _, gaps := n.TimelineGaps(0); len(events) != timeline.PerService || gaps[key("orders")] != oldestOfRollout.Time {
		t.Errorf("%d events are said to be complete from %d on, want %d", len(events), gaps[key("orders")], oldestOfRollout.Time)
	}
}

func TestReasons_LeaveHalfOfTheRingToOtherEvents(t *testing.T) {
	n := richReasons(t)
	for port := range uint16(timeline.PerService) {
		n.ok(because("by hand", register("orders", "10.0.0.1", 200+port)))
	}
	for port := range uint16(timeline.PerService) {
		n.ok(register("orders", "10.0.0.1", 300+port))
	}
	if kept := len(reasonsOf(n)); kept != timeline.WithReason {
		t.Errorf("%d events with a reason are kept, want %d", kept, timeline.WithReason)
	}
}

func TestLevels_Reasons(t *testing.T) {
	c := register("orders", "10.0.0.1", 80)
	fromLevel(t, command.LevelReasons, "a note with a reason is taken", func(n *node) bool { return n.do(because("new", c)).Err == nil })
	fromLevel(t, command.LevelReasons, "a proposer adds the reason", func(n *node) bool {
		n.ok(command.Annotate(c, &command.Note{Origin: alice, Reason: "new"}, n.FeatureLevel()))
		return len(reasonsOf(n)) == 1
	})
}
