package fsm

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// restoreSteps are the commands that restore a snapshot file in three chunks.
func restoreSteps(id string, file []byte, keepAccounts bool) (steps []command.Command) {
	var offset uint64
	for part := range slices.Chunk(file, len(file)/3+1) {
		steps = append(steps, command.RestoreChunk{ID: id, Offset: offset, Data: string(part)})
		offset += uint64(len(part))
	}
	return append(steps, command.RestoreSwitch{ID: id, Size: offset, KeepAccounts: keepAccounts})
}

func (n *node) all(commands ...command.Command) (last command.Result) {
	n.tb.Helper()
	for _, c := range commands {
		last = n.ok(c)
	}
	return last
}

func fixture(tb testing.TB, level int) []byte {
	tb.Helper()
	file, err := os.ReadFile(filepath.Join("testdata", fmt.Sprintf("snapshot-v%d.bin", level)))
	if err != nil {
		tb.Fatal(err)
	}
	return file
}

// richRestore is richClaims after a restore of itself, with the next restore half staged.
func richRestore(t testing.TB) *node {
	t.Helper()
	n := richClaims(t)
	n.ok(command.FeatureLevel{Level: command.LevelRestore})
	n.all(restoreSteps("first", fixture(t, 5), false)...)
	n.all(restoreSteps("second", fixture(t, 1), false)[:2]...)
	n.ok(command.Deregister{Key: spec("10.0.0.3", 8080).In(key("orders"))})
	n.closeSession("e4")
	n.all(publish("e5", 7002), register("late", "[::2]", 2))
	return n
}

func atRestore(t *testing.T) *node {
	n := newNode(t)
	n.all(command.ClusterInit{ClusterID: "live"}, command.FeatureLevel{Level: Level}, register("live", "10.9.9.9", 80))
	return n
}

// withRestoreSteps sometimes mixes steps of restores into an entry: whole ones, parts and repetitions.
func withRestoreSteps(t *rapid.T, f *FSM, s *script, commands []command.Command) []command.Command {
	if rapid.IntRange(0, 5).Draw(t, "restore") > 0 {
		return commands
	}
	level := rapid.IntRange(1, Level).Draw(t, "backup")
	id := fmt.Sprint("r", level)
	if staged := f.state.Staged.ID(); staged != "" && rapid.Bool().Draw(t, "go on") {
		id, level = staged, int(staged[1]-'0')
	}
	steps := restoreSteps(id, fixture(s.tb, level), rapid.Bool().Draw(t, "keep accounts"))
	if rapid.Bool().Draw(t, "keep live") {
		steps = keepingLive(steps)
	}
	steps = steps[:rapid.SampledFrom([]int{1, 3, 4, 4}).Draw(t, "steps")]
	return slices.Insert(commands, rapid.IntRange(0, len(commands)).Draw(t, "at"), steps...)
}

func TestRestoreSwitch_TakesEveryReleasedFormatAndKeepsTheCluster(t *testing.T) {
	for level := 1; level <= Level; level++ {
		backup := newFSM(t, Options{})
		load(t, backup, fixture(t, level))
		n := atRestore(t)
		book := newLeaseBook()
		n.ObserveLeases(book)
		before := n.Service(key("live"))
		result := n.all(restoreSteps("r", fixture(t, level), false)...)

		services, instances := n.Counts()
		wantServices, wantInstances := backup.Counts()
		for _, m := range backup.state.Mirrors { // a restore drops them
			for _, svc := range backup.Services(m.Namespace) {
				wantServices, wantInstances = wantServices-1, wantInstances-svc.Len()
			}
		}
		if services != wantServices || instances != wantInstances || n.Service(key("live")) != nil {
			t.Errorf("level %d: %d services and %d instances, want %d and %d", level, services, instances, wantServices, wantInstances)
		}
		if n.ClusterID() != "live" || n.FeatureLevel() != Level || len(n.Members()) != 0 || len(n.state.Staged) != 0 {
			t.Errorf("level %d: cluster %q at level %d with members %v", level, n.ClusterID(), n.FeatureLevel(), n.Members())
		}
		if asJSON(t, n.Accounts()) != asJSON(t, backup.Accounts()) {
			t.Errorf("level %d: the accounts are not those of the backup", level)
		}
		orders := n.Service(key("orders"))
		if result.Index != n.Applied() || orders.Revision != result.Index || result.Index < backup.Applied()+1e9 {
			t.Errorf("level %d: result at %d, applied %d, revision %d", level, result.Index, n.Applied(), orders.Revision)
		}
		if orders.Stamp <= max(before.Stamp, backup.Service(key("orders")).Stamp) || n.DeletedStamp() < orders.Stamp {
			t.Errorf("level %d: stamp %d, of deleted services %d", level, orders.Stamp, n.DeletedStamp())
		}
		if book.resets != 1 || len(book.leases) != backup.state.Leases.InUse() {
			t.Errorf("level %d: %d resets, %d leases", level, book.resets, len(book.leases))
		}
		if _, kept := n.Digest(); kept != recount(t, n.FSM) {
			t.Errorf("level %d: the digest is not that of the records", level)
		}
		if next := n.ok(register("after", "10.0.0.1", 1)); next.Index != result.Index+1 || n.LogApplied() != n.index {
			t.Errorf("level %d: the next entry is %d, by Raft's index %d, want %d and %d", level, next.Index, n.LogApplied(), result.Index+1, n.index)
		}
	}
}

func TestRestoreSwitch_RepetitionsRestoreOnce(t *testing.T) {
	n, steps := atRestore(t), restoreSteps("r", fixture(t, 4), false)
	n.all(steps[0], steps[0], steps[1], steps[0], steps[1], steps[2], steps[3])
	n.ok(register("after", "10.0.0.1", 1))
	if again := n.all(steps...); again.Changed || n.Service(key("after")) == nil || len(n.state.Staged) != 0 {
		t.Errorf("a late repetition restored again: %+v", again)
	}
}

func TestRestoreSwitch_RefusalsKeepTheState(t *testing.T) {
	steps, other := restoreSteps("r", fixture(t, 4), false), restoreSteps("other", fixture(t, 1), false)
	n := atClaims(t)
	n.refused(steps[0], registry.ErrUnsupported)

	n = atRestore(t)
	n.refused(steps[1], registry.ErrGuardFailed)
	n.refused(command.RestoreChunk{ID: "r", Offset: 1<<64 - 1, Data: "xx"}, registry.ErrInvalid)
	n.refused(command.RestoreSwitch{}, registry.ErrInvalid)
	n.ok(steps[0])
	n.refused(steps[2], registry.ErrGuardFailed)
	n.refused(steps[3], registry.ErrGuardFailed)
	n.all(steps[1], steps[2], other[0])
	n.refused(steps[3], registry.ErrGuardFailed)

	damaged := fixture(t, 4)
	damaged[len(damaged)/2] ^= 1
	steps = restoreSteps("damaged", damaged, false)
	n.all(steps[:3]...)
	if r := n.do(steps[3]); r.Err == nil || !r.Err.Is(registry.ErrInvalid) || n.Applied() != n.index {
		t.Errorf("a damaged backup: %+v, applied %d of %d", r, n.Applied(), n.index)
	}
	if _, kept := n.Digest(); n.Service(key("live")) == nil || len(n.state.Staged) != 0 || kept != recount(t, n.FSM) {
		t.Error("a refused backup changed the state, or stays staged")
	}
}

func TestRestoreChunk_IsDroppedAfterFiveSilentMinutes(t *testing.T) {
	n, steps := atRestore(t), restoreSteps("r", fixture(t, 4), false)
	n.ok(steps[0])
	n.time += 298 * second
	n.ok(steps[1])
	n.time += 299 * second
	n.ok(command.NoOp{})
	if _, kept := n.Digest(); len(n.state.Staged) != 0 || kept != recount(t, n.FSM) {
		t.Errorf("%d chunks stay", len(n.state.Staged))
	}
	n.refused(steps[2], registry.ErrGuardFailed)
}

func TestRestoreSwitch_KeepsARevocationMadeWhileStaging(t *testing.T) {
	n := richTokens(t)
	steps := restoreSteps("r", save(t, n.FSM), true)
	n.ok(command.FeatureLevel{Level: command.LevelRestore})
	n.all(steps[:3]...)
	n.all(command.TokenRevoke{Name: "ci"}, command.Logout{User: "alice", Login: account.Login{Expires: 10, ID: 1}})
	want := asJSON(t, n.Accounts())
	n.ok(steps[3])
	if _, kept := n.Digest(); asJSON(t, n.Accounts()) != want || kept != recount(t, n.FSM) {
		t.Errorf("accounts %s, want %s", asJSON(t, n.Accounts()), want)
	}
}

// beforeSwitch notes what counts as applied while the state is being replaced.
type beforeSwitch struct {
	*leaseBook
	f       *FSM
	applied []uint64
}

func (b *beforeSwitch) LeasesReset() { b.applied = append(b.applied, b.f.LogApplied()) }

// A linearizable read that waits for the entry of a switch must not see the old state.
func TestRestoreSwitch_CountsAsAppliedOnlyWithTheNewState(t *testing.T) {
	n, steps := atRestore(t), restoreSteps("r", fixture(t, 4), false)
	seen := &beforeSwitch{leaseBook: newLeaseBook(), f: n.FSM}
	n.ObserveLeases(seen)
	logs := []*raft.Log{n.entry(steps...), n.entry(register("after", "10.0.0.1", 1))}
	n.ApplyBatch(logs)
	if len(seen.applied) != 1 || seen.applied[0] >= logs[0].Index || n.Service(key("after")) == nil {
		t.Errorf("applied %v at the switch in entry %d", seen.applied, logs[0].Index)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if n.WaitLogApplied(ctx, logs[1].Index) != nil || n.WaitLogApplied(ctx, logs[1].Index+1) == nil {
		t.Error("a wait for Raft's index is not ended by exactly that entry")
	}
}

// Nothing but the time tells the second cluster how far the first has come.
func TestRestoreSwitch_SameFileInALaterClusterGetsHigherIndexesAndStamps(t *testing.T) {
	first, later := atRestore(t), atRestore(t)
	first.time = time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	later.time = first.time + 60*second
	steps := restoreSteps("r", fixture(t, 4), false)
	if a, b := first.all(steps...).Index, later.all(steps...).Index; b < a+1_000_000 || b >= 1<<52 {
		t.Errorf("indexes %d and %d", a, b)
	}
	first.all(restoreSteps("again", fixture(t, 4), false)...)
	if a, b := first.Service(key("orders")).Stamp, later.Service(key("orders")).Stamp; b <= a {
		t.Errorf("stamp %d after %d: clients of the first cluster ignore the list", b, a)
	}
}

func TestTimeline_MinutesOfAClockThatWasAhead(t *testing.T) {
	n := richClaims(t)
	n.state.Globals.LastTime, n.time = 0, 0 // as a restore into a cluster with the right time leaves it
	n.ok(register("orders", "10.0.0.7", 1))
	reopened := newFSM(t, Options{})
	load(t, reopened, save(t, n.FSM))
	if got, want := contents(t, reopened), contents(t, n.FSM); got != want {
		t.Errorf("reopened\n%s\nwant\n%s", got, want)
	}

	n.time += 60 * second
	n.all(command.FeatureLevel{Level: command.LevelRestore}, register("orders", "10.0.0.8", 1))
	minutes := n.Inspector().Activity()
	if _, kept := n.Digest(); len(minutes) != 2 || minutes[0].Start != 0 || kept != recount(t, n.FSM) {
		t.Errorf("minutes %v", minutes)
	}
}
