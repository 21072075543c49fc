package fsm

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func putBeta(dataID, content, address string) config.Op {
	op := putConfig(dataID, content)
	op.Gray = config.Beta(address)
	return op
}

func deleteBeta(dataID string) config.Op {
	op := deleteConfig(dataID)
	op.Gray.Name = config.BetaName
	return op
}

func described(op config.Op) config.Op {
	op.Desc = "other"
	return op
}

func trimAll(dataID string) config.Op {
	return config.Op{Action: config.Trim, Key: configKey(dataID), Through: 1 << 62}
}

// looksStale is what a review shows.
func looksStale(view *config.View, d *config.Draft) bool {
	for _, change := range draft.Changes(d) {
		if draft.Stale(d, change, view) != nil {
			return true
		}
	}
	return false
}

func TestLevels_Repeats(t *testing.T) {
	fromLevel(t, command.LevelRepeats, "a repeat leaves a draft ready", func(n *node) bool {
		n.ok(writeOf(putConfig("a", "1")))
		d := n.store(n.draftNow(putConfig("a", "2")))
		n.ok(writeOf(putConfig("a", "1")))
		n.wantDrafts("a")
		stale := looksStale(n.Configs(), d)
		refused := n.do(approvalOf(d)).Err != nil
		if stale != refused {
			t.Errorf("stale is %t, but refused is %t", stale, refused)
		}
		return !refused
	})
}

// After the trim, the history of some of these looks as if there had been only repeats.
func TestDraft_RepeatsHideNoChange(t *testing.T) {
	formal, beta := putConfig("a", "1"), putBeta("a", "gray", "10.0.0.1")
	tag := putConfig("a", "gray")
	tag.Gray = config.Tag("blue")
	untag := deleteConfig("a")
	untag.Gray.Name = tag.Gray.Name
	for name, changes := range map[string][]config.Op{
		"nothing":             nil,
		"a text":              {putConfig("a", "other"), formal},
		"an attribute":        {described(formal), formal},
		"a rule":              {putBeta("a", "gray", "10.0.0.2"), beta},
		"a deletion":          {deleteConfig("a"), formal, beta},
		"a deleted gray":      {deleteBeta("a"), beta},
		"a gray that is gone": {tag, untag},
	} {
		t.Run(name, func(t *testing.T) {
			n := clusterNamed(t, "own")
			n.ok(writeOf(formal, beta))
			d := n.store(n.draftNow(putConfig("a", "2")))
			for _, op := range changes {
				n.ok(writeOf(op))
			}
			for range 2 * config.MaxRepeats {
				n.ok(writeOf(beta, formal))
			}
			n.ok(writeOf(trimAll("a")))
			load(t, n.FSM, save(t, n.FSM))
			if changes == nil {
				n.ok(approvalOf(d))
			} else {
				n.refused(approvalOf(d), registry.ErrGuardFailed)
			}
		})
	}
}

func TestDraft_OutlastsARepeatThatOvertakesIt(t *testing.T) {
	n := clusterNamed(t, "own")
	n.ok(writeOf(putConfig("a", "1")))
	planned := n.draftNow(putConfig("a", "2"))
	n.ok(writeOf(putConfig("a", "1")))
	approval := approvalOf(n.store(planned))
	n.ok(writeOf(putConfig("a", "1")))

	var demand usage.Demand
	n.Meter().Inspect(func(v usage.View) { demand = v.Demand(approval) })
	if demand.Other == 0 {
		t.Errorf("the approval is taken to add nothing, and would pass every limit: %+v", demand)
	}
	n.ok(approval)
}

// A draft is stale exactly if what its keys serve has differed at any moment since.
func TestDraft_IsStaleExactlyAfterAChange(t *testing.T) {
	var ops []config.Op
	for _, name := range []string{"a", "b"} {
		formal, beta := putConfig(name, "1"), putBeta(name, "1", "10.0.0.1")
		ops = append(ops, formal, beta, trimAll(name), putConfig(name, "2"), described(formal), putBeta(name, "1", "10.0.0.2"), deleteBeta(name), deleteConfig(name))
	}
	served := func(n *node, k config.Key) (contents [2]config.Version) {
		for i, gray := range []string{"", config.BetaName} {
			if v := n.Configs().Get(k).Content(gray); v != nil {
				contents[i] = config.Version{Gray: v.Gray, Value: v.Value}
			}
		}
		return contents
	}
	rapid.Check(t, func(r *rapid.T) {
		n := clusterNamed(t, "own")
		before := rapid.SliceOfN(rapid.SampledFrom(ops), 1, 6).Draw(r, "before")
		for _, op := range before {
			n.ok(writeOf(op))
		}
		d := n.store(n.draftNow(putConfig("a", "drafted"), putBeta("b", "drafted", "10.0.0.1")))
		likely := rapid.OneOf(rapid.SampledFrom(before), rapid.SampledFrom(ops))
		changed := false
		for _, op := range rapid.SliceOfN(likely, 0, 6).Draw(r, "after") {
			old := served(n, op.Key)
			n.ok(writeOf(op))
			changed = changed || served(n, op.Key) != old
		}
		stale := looksStale(n.Configs(), d)
		err := n.do(approvalOf(d)).Err
		if stale != changed || (err != nil) != changed {
			r.Fatalf("changed is %t, stale is %t, and the approval gives %v", changed, stale, err)
		}
	})
}
