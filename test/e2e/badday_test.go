package e2e

import (
	"net/http"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// mustRun runs a command, and fails the test unless it has this exit code and prints words.
func mustRun(t *testing.T, c *nodes.Cluster, code int, words string, args ...string) {
	t.Helper()
	if got, out := c.Run(wait.Patience, args...); got != code || !strings.Contains(out, words) {
		t.Fatalf("%v exits with %d, want %d and %q:\n%s", args, got, code, words, out)
	}
}

func publishDB(t *testing.T, n *nodes.Node, content string) {
	t.Helper()
	a, err := n.Send(t.Context(), http.MethodPost, "/nacos/v1/cs/configs", url.Values{"dataId": {"db"}, "group": {"G"}, "content": {content}})
	if err != nil || a.Body != "true" {
		t.Fatalf("publish on %s: %+v, %v", n.ID, a, err)
	}
}

func readDB(t *testing.T, n *nodes.Node) nodes.Answer {
	a, _ := n.Send(t.Context(), http.MethodGet, "/nacos/v1/cs/configs", url.Values{"dataId": {"db"}, "group": {"G"}})
	return a
}

// startWithDB starts three nodes that hold a configuration, and have had the time to record that.
func startWithDB(t *testing.T) (c *nodes.Cluster, n1, n2, n3 *nodes.Node) {
	c = startWithGRPC(t, 3, unhurried...)
	n1, n2, n3 = c.Nodes()[0], c.Nodes()[1], c.Nodes()[2]
	c.Within(wait.Patience, "the configuration service", func() bool { return readDB(t, n3).Status == http.StatusNotFound })
	publishDB(t, n3, "url=site-a")
	pass(2 * time.Second)
	return c, n1, n2, n3
}

func TestLostSiteReturns_ServesNoSecondRegistry(t *testing.T) {
	t.Parallel()
	c, n1, n2, n3 := startWithDB(t)
	for _, n := range c.Nodes() {
		n.Kill()
	}
	mustRun(t, c, 0, "Recovered", "members", "recover", "--data-dir", n3.Dir, "--yes")
	n3.Start()
	c.WaitReady(n3)
	publishDB(t, n3, "url=site-b")
	mustRun(t, c, 0, "1 voter and tolerates no failure", "doctor", "--addr", n3.HTTP)

	n1.Start()
	n2.Start()
	for _, n := range []*nodes.Node{n1, n2} {
		c.Within(wait.Patience, n.ID+" says that it was replaced", func() bool {
			if a := readDB(t, n); a.Status == http.StatusOK {
				t.Fatalf("%s serves %q", n.ID, a.Body)
			}
			a, _ := n.Send(t.Context(), http.MethodGet, "/readyz", nil)
			return strings.Contains(a.Body, "was replaced")
		})
	}
	mustRun(t, c, 1, "a recovery replaced", "doctor", "--addr", n3.HTTP)
	mustRun(t, c, 1, "may have with rollcall backup save --stale", "doctor", "--addr", n3.HTTP)
	all := n1.HTTP + "," + n2.HTTP + "," + n3.HTTP
	mustRun(t, c, 0, "1 of 1 voter healthy", "members", "--addr", all)
	mustRun(t, c, 1, "leader n3", "status", "--addr", all)
	mustRun(t, c, 1, "which one to empty", "doctor", "--addr", n1.HTTP)

	old, current := filepath.Join(t.TempDir(), "old.rcbak"), filepath.Join(t.TempDir(), "current.rcbak")
	mustRun(t, c, 0, "that a recovery replaced", "backup", "save", "--stale", "--addr", n1.HTTP, old)
	mustRun(t, c, 0, "saved", "backup", "save", "--stale", "--addr", n1.HTTP+","+n3.HTTP, current)
	mustRun(t, c, 0, "", "backup", "verify", "--live", "--addr", n3.HTTP, current)
	mustRun(t, c, 0, "", "backup", "restore", "--yes", "--allow-foreign", "--addr", n3.HTTP, "--undo-file", old+".undo", old)
	if a := readDB(t, n3); a.Body != "url=site-a" {
		t.Errorf("the backup of the replaced node held %+v", a)
	}
}

func TestSurvivorRestarts_ServesStaleReads(t *testing.T) {
	t.Parallel()
	c, _, _, n3 := startWithDB(t)
	// The log to replay has a restore in it, after which the indexes differ from Raft's.
	saved := filepath.Join(t.TempDir(), "saved.rcbak")
	mustRun(t, c, 0, "saved", "backup", "save", "--addr", n3.HTTP, saved)
	mustRun(t, c, 0, "", "backup", "restore", "--yes", "--addr", n3.HTTP, "--undo-file", saved+".undo", saved)
	grpcclient.Dial(t, n3.GRPC).Register("orders", "127.0.0.2")
	publishDB(t, n3, "url=latest")
	pass(2 * time.Second)
	for _, n := range c.Nodes() {
		n.Kill()
	}
	n3.Start()
	var read nodes.Answer
	c.Within(20*time.Second, "a configuration", func() bool { read = readDB(t, n3); return read.Status == http.StatusOK })
	if read.Body != "url=latest" {
		t.Errorf("a new client reads %q", read.Body)
	}
	subscribe(t, n3, "orders").wantHistory("orders", "127.0.0.2 w1 map[]")
	list, err := n3.Do(http.MethodGet, "/instance/list", url.Values{"serviceName": {"orders"}})
	if lag, _ := strconv.Atoi(list.Header.Get("X-Rollcall-Lag-Ms")); err != nil || lag < 5000 {
		t.Errorf("the lag is %d ms, less than the time without a leader: %v", lag, err)
	}
	if a, _ := n3.Send(t.Context(), http.MethodGet, "/readyz", nil); a.Status != http.StatusServiceUnavailable {
		t.Errorf("/readyz says %+v, so a rollout would go on", a)
	}
	mustRun(t, c, 0, "saved", "backup", "save", "--stale", "--addr", n3.HTTP, filepath.Join(t.TempDir(), "last.rcbak"))

	c.Nodes()[0].Start()
	c.Nodes()[1].Start()
	c.WaitReady(c.Nodes()...)
	mustRun(t, c, 0, "", "verify", "--addr", n3.HTTP)
}

func TestAllDisksLow_ClientsThatReconnectKeepTheirInstances(t *testing.T) {
	t.Parallel()
	c := nodes.New(t, binary, 3, unhurried...)
	onSmallDisks(c)
	for _, n := range c.Nodes() {
		n.GRPC = c.FreeAddress()
		n.Start()
	}
	c.WaitReady(c.Nodes()...)
	n1, n2 := c.Nodes()[0], c.Nodes()[1]
	c.Within(wait.Patience, "the newest feature level", func() bool { return readDB(t, n1).Status == http.StatusNotFound })
	staying, leaving := grpcclient.Dial(t, n1.GRPC), grpcclient.Dial(t, n1.GRPC)
	staying.Register("orders", "127.0.0.2")
	leaving.Register("orders", "127.0.0.3")
	consumer := subscribe(t, n2, "orders")
	for _, n := range c.Nodes() {
		n.LeaveFree(400 << 20)
	}
	port := 0
	c.Within(wait.Patience, "new instances are refused", func() bool {
		port++
		a, err := n2.Register(nodes.Instance{Service: "new", IP: "127.0.0.4", Port: port})
		return err == nil && a.Status == http.StatusServiceUnavailable && strings.Contains(a.Body, "disk")
	})
	pass(4 * time.Second) // until every node has measured its disk

	grpcclient.Dial(t, n2.GRPC).Register("orders", "127.0.0.2")
	staying.Close()
	leaving.Deregister("orders", "127.0.0.3")
	consumer.wantHistory("orders", "127.0.0.2 w1 map[], 127.0.0.3 w1 map[]", "127.0.0.2 w1 map[]")
}
