package restart

import (
	"fmt"
	"io/fs"
	"net/http"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// size is that of all files of a node, in bytes.
func size(t *testing.T, m *cluster.Member) (total int64) {
	t.Helper()
	err := filepath.WalkDir(m.Dir, func(_ string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return nil // a snapshot that is just being dropped
		}
		if info, err := e.Info(); err == nil {
			total += info.Size()
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return total
}

// TestLogOfChanges_DoesNotGrowForEver: compaction did not happen, so that disk and start-up
// time grew without end (hashicorp/consul #866, #21875, #5181, #157, #1069;
// ArcadeData/arcadedb #5345).
func TestLogOfChanges_DoesNotGrowForEver(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const round, rounds = 600, 5
		c := cluster.Start(t, 3, func(o *server.Options) {
			o.SnapshotEntries, o.SnapshotInterval, o.TrailingLogs = 100, 100*time.Millisecond, 50
		})
		padding := strings.Replace(cluster.Lasting, "%7B", "%7B%22k%22%3A%22"+strings.Repeat("v", 2000)+"%22%2C", 1)
		largest := make([]int64, rounds)
		for r := range rounds {
			c.Fill(t, "svc", 0, round/2, padding, fmt.Sprintf("weight=%d", r+1))
			c.Fill(t, "svc", 0, round/2, padding, fmt.Sprintf("weight=%d", 100+r))
			for _, m := range c.Members() {
				c.Until("a snapshot of what was written on "+m.ID, func() bool {
					s := m.Node.Raft().Status()
					return s.SnapshotIndex > 0 && s.LastIndex-s.SnapshotIndex < 300
				})
				largest[r] = max(largest[r], size(t, m))
			}
		}
		t.Logf("largest directory after each %d changes of %d bytes: %v", round, len(padding), largest)
		if first, last := largest[1], largest[rounds-1]; last > 2*first {
			t.Errorf("a directory grew from %d to %d bytes", first, last)
		}
		for _, m := range c.Members() {
			m.Stop()
			m.Start()
			c.WaitReady()
			if n := m.Healthy("svc"); n != round/2 {
				t.Errorf("%s lists %d of %d after its start", m.ID, n, round/2)
			}
		}
	})
}

// TestShutdown_EndsWhateverGoesOn: a stop in a snapshot, while catching up or without a
// leader never ended, and the supervisor killed the process (hashicorp/raft #268, #312).
// Stop has ten seconds here, and the next start must be clean. It runs in real time: in virtual
// time a snapshot takes none, so no stop would meet one.
func TestShutdown_EndsWhateverGoesOn(t *testing.T) {
	instances := longform.Either(250, 800)
	c := cluster.StartCalm(t, 3, func(o *server.Options) {
		o.SnapshotEntries, o.SnapshotInterval, o.TrailingLogs = 1, 10*time.Millisecond, 10
	})
	c.Fill(t, "svc", 0, instances, cluster.Lasting)
	again := func(m *cluster.Member, when string) {
		t.Helper()
		m.Start()
		c.WaitReady()
		if n := m.Healthy("svc"); n < instances {
			t.Errorf("%s lists %d of %d after a stop %s", m.ID, n, instances, when)
		}
	}

	for i := range longform.Either(3, 6) { // each change is followed by a snapshot
		m := c.Members()[i%3]
		c.Fill(t, "other", i, i+1, cluster.Lasting)
		<-time.After(time.Duration(i) * 5 * time.Millisecond)
		m.Stop()
		again(m, "in a snapshot")
	}

	behind := c.Followers()[0]
	for i := range longform.Either(2, 4) { // the log that it lacks is gone: it is sent a snapshot
		behind.Stop()
		c.Fill(t, "more", 100*i, 100*i+100, cluster.Lasting)
		behind.Start()
		<-time.After(time.Duration(i) * 100 * time.Millisecond)
	}
	behind.Stop()
	again(behind, "while it caught up")

	last := c.Followers()[0]
	c.Isolate(last, cluster.Fault{Drop: true})
	c.Until("no leader for "+last.ID, func() bool { id, _, _ := last.Node.Raft().Leader(); return id == "" })
	var waiting sync.WaitGroup
	for port := range 8 { // these wait for a leader, and must be answered
		waiting.Go(func() {
			if a, err := last.Register("late", "10.1.0.1", port, cluster.Lasting); err == nil && a.Status != http.StatusServiceUnavailable {
				t.Errorf("a write without a leader: %d %s", a.Status, a.Body)
			}
		})
	}
	last.Stop()
	waiting.Wait()
	c.Heal()
	again(last, "without a leader")
}
