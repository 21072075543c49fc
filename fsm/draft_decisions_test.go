package fsm

import (
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func correctionOf(d *config.Draft) draft.Change {
	c := draftOf("ann", putConfig("corrected", "1"))
	c.Replaces = d.ID
	return c
}

// richDecisions has each end of a draft.
func richDecisions(t *testing.T) *node {
	n := richHeldReads(t)
	n.ok(command.FeatureLevel{Level: command.LevelDraftDecisions})
	n.ok(discardOf(n.store(draftOf("ann", putConfig("discarded", "1")))))
	replaced := n.store(draftOf("ann", putConfig("replaced", "1")))
	n.ok(approvalOf(n.store(correctionOf(replaced))))
	return n
}

func newestNode(t *testing.T) *node {
	n := newNode(t)
	n.all(command.ClusterInit{ClusterID: "own"}, command.FeatureLevel{Level: Level})
	return n
}

func TestLevels_DraftDecisions(t *testing.T) {
	fromLevel(t, command.LevelDraftDecisions, "a discarding is recorded", func(n *node) bool {
		n.ok(discardOf(n.store(draftOf("ann", putConfig("a", "1")))))
		return len(n.Configs().Decisions) == 1
	})
	fromLevel(t, command.LevelDraftDecisions, "a draft replaces another", func(n *node) bool {
		return n.do(correctionOf(n.store(draftOf("ann", putConfig("a", "1"))))).Err == nil
	})
	fromLevel(t, command.LevelDraftDecisions, "a gray text rests on the formal one", func(n *node) bool {
		n.ok(writeOf(putConfig("a", "1")))
		gray := putConfig("a", "2")
		gray.Gray = config.Beta("10.0.0.1")
		gray.AsOf = new(n.Configs().Get(gray.Key).LastChange())
		n.ok(writeOf(putConfig("a", "3")))
		return n.do(writeOf(gray)).Err != nil
	})
}

func TestDrafts_DecisionsOutlastARestart(t *testing.T) {
	n := newestNode(t)
	n.ok(discardOf(n.store(draftOf("ann", putConfig("a", "secret"), putConfig("b", "1")))))
	old := n.store(draftOf("ann", putConfig("c", "1")))
	corrected := n.store(correctionOf(old))
	n.ok(correctionOf(old))
	n.wantDrafts("corrected")
	n.ok(draft.Approval(corrected, registry.Origin{User: "lead"}, "fine"))
	if err := n.do(correctionOf(old)).Err; err == nil {
		t.Error("a draft has replaced one that was gone")
	}

	again := newFSM(t, Options{})
	load(t, again, save(t, n.FSM))
	var got string
	for _, d := range again.Configs().Decisions {
		op := d.Draft.Ops[0]
		got += fmt.Sprintf("%s%s of %d: %d by %s %q %d\n", op.Key.DataID, op.Content, d.Keys, d.Outcome, d.By.User, d.Reason, d.Successor)
	}
	want := fmt.Sprintf("a of 2: 2 by lead \"too large\" 0\nc of 1: 3 by ann \"\" %d\ncorrected of 1: 1 by lead \"fine\" 0\n", corrected.ID)
	if got != want {
		t.Errorf("the decisions are\n%swant\n%s", got, want)
	}
}

func TestDrafts_ABusyAuthorPushesOutOnlyTheirOwnDecisions(t *testing.T) {
	n := newestNode(t)
	n.ok(discardOf(n.store(draftOf("bob", putConfig("a", "1")))))
	for range draft.MaxOfAuthor + 3 {
		n.ok(discardOf(n.store(draftOf("ann", putConfig("a", "1")))))
	}
	n.wantDrafts()
	if all := n.Configs().Decisions; len(all) != draft.MaxOfAuthor+1 || all[0].Draft.Author.User != "bob" {
		t.Errorf("%d decisions, the first on a draft by %s", len(all), all[0].Draft.Author.User)
	}
}
