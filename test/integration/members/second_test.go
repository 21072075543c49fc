package members

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// beyondFoundingWait is longer than an empty node listens before it founds a cluster alone.
const beyondFoundingWait = 6 * time.Second

// startGrown starts a cluster with one instance of "orders". Later starts of its nodes have the
// flags of a cluster that grew from n1: --bootstrap-expect 1 --join n1.
func startGrown(t *testing.T) (c *cluster.Cluster, n1, n2, n3 *cluster.Member) {
	t.Helper()
	grown := false
	c, n1, n2, n3 = startThree(t, func(o *server.Options) {
		if grown {
			o.BootstrapExpect, o.Join = 1, o.Join[:1]
		}
	})
	grown = true
	n1.MustRegister("orders", "127.0.0.2", 80, "ephemeral=false")
	c.Sync()
	return c, n1, n2, n3
}

// readyz is the status and the text of a node's readiness probe.
func readyz(m *cluster.Member) (int, string) {
	a, err := m.Call(http.MethodGet, "/readyz", "")
	if err != nil {
		return 0, err.Error()
	}
	return a.Status, a.Body
}

func awaitNotReady(t *testing.T, m *cluster.Member, words ...string) {
	t.Helper()
	var status int
	var text string
	wait.Until(t, fmt.Sprintf("%s is not ready and says %q", m.ID, words), func() bool {
		status, text = readyz(m)
		for _, w := range words {
			if !strings.Contains(text, w) {
				return false
			}
		}
		return status == http.StatusServiceUnavailable
	}, func() string { return fmt.Sprint(status, " ", text) })
}

// lists is how many instances of "orders" a client gets from a node, -1 for an error.
func lists(m *cluster.Member) int {
	a, err := m.Do(http.MethodGet, "/instance/list", "serviceName=orders")
	if err != nil || a.Status != http.StatusOK {
		return -1
	}
	return strings.Count(a.Body, `"ip":`)
}

func awaitRejoin(t *testing.T, c *cluster.Cluster, m *cluster.Member) {
	t.Helper()
	c.Until(m.ID+" lists the instance", func() bool {
		n := lists(m)
		if n == 0 {
			t.Fatalf("%s serves an empty list", m.ID)
		}
		return n == 1
	})
}

func TestEmptiedFirstNode_Rejoins(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startGrown(t)
		n1.Stop()
		n1.Wipe()
		n1.Start()
		awaitRejoin(t, c, n1)
		settled(t, threeVoters, n1, n2, n3)

		a, err := n2.Call(http.MethodGet, "/api/v1/diagnostics", "")
		if err != nil || strings.Count(a.Body, `"foundsAlone":true`) != 1 {
			t.Errorf("the diagnostics must name n1 alone as a node that would found a cluster: %v %s", err, a.Body)
		}
	})
}

func TestEmptiedFirstNode_WaitsForMembersWithoutALeader(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, _ := startGrown(t)
		n1.Stop()
		n2.Stop()
		n1.Wipe()
		n1.Start()
		wait.Throughout(t, beyondFoundingWait, "n1 serves nothing", func() bool { return lists(n1) == -1 })
		awaitNotReady(t, n1, "existing cluster")
		n2.Start()
		awaitRejoin(t, c, n1)
	})
}

func TestSecondCluster_StopsWhenItMeetsTheFirst(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startGrown(t)
		n1.Stop()
		n1.Wipe()
		c.Isolate(n1, cluster.Fault{Reset: true})
		n1.Start()
		c.Until("a second cluster", func() bool { return lists(n1) == 0 && n1.Node.Raft().Status().ClusterID != "" })

		c.Heal()
		awaitNotReady(t, n1, "second cluster", n2.Node.State().ClusterID(), "empty its data directory")
		c.Isolate(n1, cluster.Fault{Reset: true})
		n1.Stop()
		n1.Start()
		c.Until("n1 leads its own cluster", func() bool { _, _, self := n1.Node.Raft().Leader(); return self })
		wait.Throughout(t, time.Second, "only the first cluster serves", func() bool {
			return lists(n1) == -1 && lists(n2) == 1 && lists(n3) == 1
		})

		c.Heal()
		n1.Stop()
		n1.Wipe()
		n1.Start()
		awaitRejoin(t, c, n1)
	})
}

func TestRecoveredCluster_IsNotStoppedByAFormerMember(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startGrown(t)
		c.Stop()
		if _, err := server.Recover(n1.Dir, false); err != nil {
			t.Fatal(err)
		}
		n1.Start()
		n2.Wipe()
		n2.Start()
		awaitRejoin(t, c, n2)
		n3.Start() // with its old data: it dials both, and wants n2 as it was before
		awaitNotReady(t, n3, "was replaced", "empty its data directory")
		wait.Throughout(t, 3*time.Second, "the recovered cluster serves", func() bool { return lists(n1) == 1 && lists(n2) == 1 })
	})
}

func TestAllNodesEmptiedInTurn_FoundANewCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, nil)
		old := n1.Node.State().ClusterID()
		n1.Stop()
		n2.Stop()
		n1.Wipe()
		n1.Start()
		awaitNotReady(t, n1, "existing cluster")
		wait.Throughout(t, 1500*time.Millisecond, "n1 waits while n3 dials it", func() bool { return lists(n1) == -1 })
		n3.Stop()
		for _, m := range []*cluster.Member{n2, n3} {
			m.Wipe()
			m.Start()
		}
		c.WaitReady()
		if n1.Node.State().ClusterID() == old {
			t.Error("the new cluster has the old id")
		}
	})
}
