//go:build linux

package robustness

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/judge"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

const (
	// restoreTimeout outlasts the longest fault and the node's own wait for a confirmation.
	restoreTimeout = 3 * time.Minute
	// restoreAfterlife is how long a leader may go on with a restore whose caller is gone.
	restoreAfterlife = 3 * time.Second
)

// backup is a file and what it holds.
type backup struct {
	file  string
	state judge.State
}

// restore restores a fresh backup through the subject. If that is not confirmed, it returns the
// second attempt, which has to succeed.
func (r *run) restore() (again func()) {
	b := r.save()
	attempt := judge.Restore{Backup: b.state, Witness: r.witness()}
	r.retrace()
	r.requests.Go(func() { r.upload(r.subject, b, &attempt) })
	switching := r.logged("restore: switching", "replacing all state by a backup")
	r.at(plan.Requested, nil)
	r.at(plan.Staging, func() bool {
		return r.logged("restore: writing the backup to the log")() || r.anyNode(hasUpload) || switching()
	})
	r.at(plan.Switching, switching)
	r.at(plan.Switched, func() bool {
		return r.logged("restore: applied")() || switching() && r.anyNode(func(n *nodes.Node) bool {
			_, complete := r.traces[n].Snapshots()
			return complete > 0
		})
	})
	r.healed()
	r.requests.Wait()
	r.update(func(record *judge.Record) { record.Restores = append(record.Restores, attempt) })
	if attempt.Outcome == judge.OK {
		return nil
	}
	r.pass(restoreAfterlife)
	return func() { r.restoreAgain(b) }
}

func (r *run) anyNode(cond func(*nodes.Node) bool) bool {
	return slices.ContainsFunc(r.cluster.Nodes(), cond)
}

// hasUpload reports whether the node stages a backup in files.
func hasUpload(n *nodes.Node) bool {
	_, err := os.Stat(filepath.Join(n.Dir, "restore.tmp", "upload"))
	return err == nil
}

// restoreAgain waits out the refusals that the interrupted restore may still cause.
func (r *run) restoreAgain(b backup) {
	attempt := judge.Restore{Backup: b.state, Witness: r.witness()}
	r.must("a second restore", func() bool {
		if r.upload(r.leader(), b, &attempt); attempt.Outcome == judge.Refused {
			r.pass(time.Second)
		}
		return attempt.Outcome != judge.Refused
	})
	r.update(func(record *judge.Record) { record.Restores = append(record.Restores, attempt) })
	if attempt.Outcome != judge.OK {
		r.problem("a restore without a fault has an unknown outcome")
	}
	r.recovered()
	r.checkpoint()
}

func (r *run) upload(via *nodes.Node, b backup, attempt *judge.Restore) {
	ctx, cancel := context.WithTimeout(r.ctx, restoreTimeout)
	defer cancel()
	attempt.Call = r.now()
	a, err := via.Restore(ctx, b.file)
	attempt.Return, attempt.Outcome = r.now(), outcome(a, err)
	r.note("restore through %s: %s: %s", via.ID, attempt.Outcome, describe(a, err))
}

// save takes a backup while nothing changes, so that reads tell what it holds.
func (r *run) save() (b backup) {
	defer r.traffic.hold()()
	r.must("a backup", func() bool {
		before, err := readState(r.ctx, r.subject, true)
		if err == nil {
			b.file, err = r.subject.Backup(r.ctx)
		}
		if err == nil {
			b.state, err = readState(r.ctx, r.subject, true)
		}
		return err == nil && maps.Equal(before, b.state)
	})
	return b
}

// witness registers an entry that no backup holds.
func (r *run) witness() string {
	var q judge.Request
	r.must("a write before the restore", func() bool {
		q = r.addEntry(r.ctx, r.leader())
		return q.Outcome == judge.OK
	})
	return q.Key
}
