package members

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/raftnode/recovery"
	"github.com/rollcall-io/rollcall/raftnode/store"
	"github.com/rollcall-io/rollcall/server"
)

func TestRecover_OneSurvivorBecomesANewCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		c.Until("a registration", func() bool {
			_, err := n1.Register("orders", "10.0.0.1", 80, "ephemeral=false")
			return err == nil && instances(n1) == 1
		})
		old := n1.Node.State().ClusterID()
		if _, err := server.Recover(n1.Dir, false); !errors.Is(err, store.ErrLocked) {
			t.Fatalf("recovering a running node: %v", err)
		}
		for _, m := range c.Members() {
			m.Stop()
		}
		// As after a crash: the state is in the log alone.
		if err := os.RemoveAll(filepath.Join(n1.Dir, "snapshots")); err != nil {
			t.Fatal(err)
		}
		for _, dryRun := range []bool{true, false} {
			r, err := server.Recover(n1.Dir, dryRun)
			if err != nil || r.OldCluster != old || (r.NewCluster == "") != dryRun || fmt.Sprint(r.Dropped) != "[n2 n3]" {
				t.Fatalf("dry run %v: %+v, %v", dryRun, r, err)
			}
		}
		again, err := server.Recover(n1.Dir, false)
		if err != nil {
			t.Fatalf("a repeated recovery: %v", err)
		}
		if log, err := os.ReadFile(filepath.Join(n1.Dir, recovery.LogFile)); !bytes.Contains(log, []byte(again.NewCluster)) {
			t.Errorf("the recovery log says %q, %v", log, err)
		}

		n3.Start() // by mistake, with its old data
		n1.Start()
		n2.Wipe()
		n2.Start()
		settled(t, "n1:voter n2:voter", n1, n2)
		propose(t, c, n2, noOp)
		if id := n2.Node.State().ClusterID(); id != again.NewCluster || instances(n2) != 1 {
			t.Errorf("cluster %s has %d instances, want %s with 1", id, instances(n2), again.NewCluster)
		}
		if n3.Node.Raft().Ready() == nil {
			t.Error("a member of the old cluster was taken in")
		}
	})
}

func instances(m *cluster.Member) int {
	_, n := m.Node.State().Counts()
	return n
}
