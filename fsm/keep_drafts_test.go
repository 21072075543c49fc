package fsm

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func TestLevels_ARestoreKeeps(t *testing.T) {
	fromLevel(t, command.LevelKeptDrafts, "the drafts", func(n *node) bool {
		file := save(n.tb, n.FSM)
		n.store(draftOf("ann", putConfig("a", "1")))
		n.restoreLive(file)
		return len(n.Configs().Drafts) == 1
	})
	fromLevel(t, command.LevelKeptDrafts, "a standing drain that ends before the log's time", func(n *node) bool {
		const hour = 3600 * second
		timed := drainOf("network=127.0.0.1")
		timed.Until = n.time + hour
		n.ok(timed)
		file := save(n.tb, n.FSM)
		n.time += 2 * hour
		n.ok(command.NoOp{})
		n.time -= 2 * hour
		n.all(restoreSteps("r", file, false)...)
		return len(n.state.StandingDrains) == 1
	})
}

func TestRestore_KeepsDraftsOnlyWithABackupOfTheSameOrigin(t *testing.T) {
	for cluster, want := range map[string]int{"own": 1, lineage.Of("own").Next("0123456789ab"): 1, "other": 0} {
		n := clusterNamed(t, cluster)
		n.store(draftOf("ann", putConfig("a", "1")))
		n.restoreLive(save(t, clusterNamed(t, "own").FSM))
		if got := len(n.Configs().Drafts); got != want {
			t.Errorf("cluster %s has %d drafts, want %d", cluster, got, want)
		}
	}
}

func TestRestore_LeavesADraftFreshOnlyOverWhatItsAuthorSaw(t *testing.T) {
	ops := func(ops ...config.Op) []config.Op { return ops }
	first, other, drafted := putConfig("a", "1"), putConfig("a", "2"), putConfig("a", "drafted")
	gray := drafted
	gray.Gray = config.Tag("canary")
	for name, c := range map[string]struct {
		saved, sinceBackup, sinceDraft, sinceRestore []config.Op
		draft                                        config.Op
		fresh                                        bool
	}{
		"an untouched key":                {saved: ops(first), draft: drafted, fresh: true},
		"a new key":                       {draft: drafted, fresh: true},
		"a repeat that the backup lacks":  {saved: ops(first), sinceBackup: ops(first), draft: drafted, fresh: true},
		"a change that was changed back":  {saved: ops(first), sinceBackup: ops(other, first), draft: drafted, fresh: true},
		"an earlier text":                 {saved: ops(first), sinceBackup: ops(other), draft: drafted},
		"an earlier text, then a repeat":  {saved: ops(first), sinceBackup: ops(other), draft: drafted, sinceRestore: ops(first)},
		"a gray text over an earlier one": {saved: ops(first), sinceBackup: ops(other), draft: gray},
		"a gray text over a lost key":     {sinceBackup: ops(other), draft: gray},
		"a deleted key that returns":      {saved: ops(first), sinceBackup: ops(deleteConfig("a")), draft: drafted},
		"a draft that was stale already":  {saved: ops(first), sinceBackup: ops(other), draft: drafted, sinceDraft: ops(first), sinceRestore: ops(first)},
	} {
		t.Run(name, func(t *testing.T) {
			n := clusterNamed(t, "own")
			publish := func(all []config.Op) {
				for _, op := range all {
					n.ok(writeOf(op))
				}
			}
			publish(c.saved)
			file := save(t, n.FSM)
			publish(c.sinceBackup)
			id := n.store(n.draftNow(c.draft)).ID
			publish(c.sinceDraft)
			n.restoreLive(file)
			publish(c.sinceRestore)

			kept := n.Configs().Drafts.Get(id)
			switch {
			case kept == nil:
				t.Error("the draft is gone")
			case c.fresh:
				n.ok(approvalOf(kept))
			default:
				n.refused(approvalOf(kept), registry.ErrGuardFailed)
			}
		})
	}
}
