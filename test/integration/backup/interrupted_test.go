package backup_test

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/backup"
	"github.com/rollcall-io/rollcall/backup/archive"
	"github.com/rollcall-io/rollcall/test/cluster"
)

// hook is an empty reader that calls a function.
type hook func()

func (h hook) Read([]byte) (int, error) { h(); return 0, io.EOF }

// installAlone cuts the leader off at the worst moment: it installs a backup that nobody else gets.
func (r *rig) installAlone(file []byte) (alone *cluster.Member) {
	f, _ := archive.Open(bytes.NewReader(file), int64(len(file)))
	r.Until("a leader that installs", func() bool {
		leader := r.Leader()
		var snapshot bytes.Buffer
		plan, err := f.Plan(leader.Node.State().Capture(), time.Now(), backup.RestoreOptions{Exact: true})
		if err != nil || plan.Write(&snapshot) != nil {
			r.t.Fatal("no snapshot: ", err)
		}
		cut := hook(func() { alone = leader; r.Isolate(leader, cluster.Fault{Reset: true}) })
		err = leader.Node.Raft().Install(r.t.Context(), plan.Replaces.Term, plan.Index,
			io.MultiReader(cut, &snapshot), int64(snapshot.Len()))
		if err == nil {
			r.t.Fatal("an isolated leader confirms a restore")
		}
		return alone != nil
	})
	return alone
}

func TestRestore_InterruptedIsCuredByRunningItAgain(t *testing.T) { onEachLogStore(t, restoreAgain) }

func restoreAgain(_ *testing.T, r *rig) {
	r.add("orders", "10.0.0.1")
	file := r.save(r.Leader())
	r.add("orders", "10.0.0.2")
	alone := r.installAlone(file)
	next := r.AwaitOther(alone)
	r.add("orders", "10.0.0.3")
	r.Heal()
	r.Until("the node that is alone stops serving", func() bool {
		err := alone.Node.Raft().Ready()
		return err != nil && strings.Contains(err.Error(), "restore again")
	})
	r.restore(next, file)
	r.holds(file)
	r.add("orders", "10.0.0.4")
	r.holds(r.save(next))
}
