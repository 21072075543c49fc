//go:build linux

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/netns"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// administrationRequests and applicationRequests are what a closed cluster must not serve without a login.
var (
	administrationRequests = []string{"GET /api/v1/backup", "GET /api/v1/backup?consistency=local", "GET /nacos/v1/auth/users?pageNo=1&pageSize=9"}
	applicationRequests    = []string{
		"GET /nacos/v1/cs/configs?dataId=a&group=b",
		"POST /nacos/v1/cs/configs?dataId=a&group=b&content=c",
		"GET /nacos/v1/ns/instance/list?serviceName=a",
	}
	allRequests = slices.Concat(administrationRequests, applicationRequests)
)

// closedCluster has stored a mode that keeps strangers out. After their first start its nodes have no setting.
type closedCluster struct {
	*nodes.Cluster
	t    *testing.T
	mode string
}

// inClosedModes runs a test with a cluster whose --auth was forgotten, and in the long form also with one that had nothing set.
// The first node founds it, and the others join.
func inClosedModes(t *testing.T, size int, run func(*closedCluster)) {
	t.Parallel()
	settings := map[string][]string{"on": {"ROLLCALL_AUTH=true"}}
	if long() {
		settings["remote"] = nil
	}
	for mode, setting := range settings {
		t.Run(mode, func(t *testing.T) {
			c := &closedCluster{Cluster: nodes.New(t, binary, size), t: t, mode: mode}
			c.AddArgs(c.AdminFlag())
			for _, n := range c.Nodes() {
				n.Expect = 1
				n.Join = c.Nodes()[0].Peer
				n.Env = setting
				n.Start()
				n.Env = nil
			}
			c.settled(c.Nodes()...)
			run(c)
		})
	}
}

func TestClosed_ANewMemberAndAWipedFirstNode(t *testing.T) {
	inClosedModes(t, 3, func(c *closedCluster) {
		first, replaced := c.Nodes()[0], c.Nodes()[2]
		replaced.Kill()
		replaced.Wipe()
		replaced.ID = "n4"
		c.staysClosed(replaced, replaced.Start)

		c.hasVoters(3)
		first.Kill()
		first.Wipe()
		c.staysClosed(first, first.Start)
	})
}

func TestClosed_ARecovery(t *testing.T) {
	inClosedModes(t, 3, func(c *closedCluster) {
		survivor := c.Nodes()[1]
		for _, n := range c.Nodes() {
			n.Kill()
		}
		c.command("members", "recover", "--data-dir", survivor.Dir, "--yes")
		c.staysClosed(survivor, survivor.Start)
	})
}

func TestClosed_TheRestoreOfAnOpenClustersBackup(t *testing.T) {
	file := backupOfOpenCluster(t)
	inClosedModes(t, 1, func(c *closedCluster) {
		n := c.Nodes()[0]
		c.staysClosed(n, func() {
			c.command("backup", "restore", file, "--yes", "--allow-foreign", "--undo-file", filepath.Join(t.TempDir(), "undo.rcbak"), "--addr", n.HTTP)
		})
		n.Kill()
		c.staysClosed(n, n.Start)
	})
}

// backupOfOpenCluster returns the name of a file. The node has a network of its own, since on loopback it would not store --auth=false.
func backupOfOpenCluster(t *testing.T) string {
	open := nodes.NewAt(t, netns.New(t, 1), binary, 1, "--auth=false")
	open.AddArgs(open.AdminFlag())
	n := open.Nodes()[0]
	n.Start()
	defer n.Kill()
	awaitMode(t, n, "off")
	backup, err := n.Backup(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(open.Root(), "open.rcbak")
	if err := os.WriteFile(file, []byte(backup), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestClosed_ALoneNodesRestartAndLostPassword(t *testing.T) {
	const newPassword = "instead-of-the-lost-one"
	inClosedModes(t, 1, func(c *closedCluster) {
		n := c.Nodes()[0]
		n.Kill()
		c.staysClosed(n, n.Start)

		// This node is open on purpose, but only on loopback. Even so, whoever comes through a proxy may not administer it.
		c.stop(n)
		stopKnocking := knock(c.t, n, strangers, administrationRequests)
		n.Env = []string{"ROLLCALL_AUTH=false"}
		n.Start()
		c.WaitReady(n)
		change := exec.CommandContext(c.t.Context(), binary, "accounts", "password", "admin", "--addr", n.HTTP)
		change.Env = []string{"HOME=" + c.Root()}
		change.Stdin = strings.NewReader(newPassword)
		if output, err := change.CombinedOutput(); err != nil {
			c.t.Fatalf("set the password: %v\n%s", err, output)
		}
		pass(decidesWithin)
		stopKnocking()

		c.stop(n)
		c.LogIn(newPassword)
		n.Env = nil
		c.staysClosed(n, n.Start)
	})
}

// decidesWithin is longer than a leader takes to store a changed decision.
const decidesWithin = 1500 * time.Millisecond

// staysClosed knocks at a node from before an operation until the node is ready and could have decided otherwise.
func (c *closedCluster) staysClosed(n *nodes.Node, operation func()) {
	c.t.Helper()
	callers := strangers
	if c.mode == "on" {
		callers = append(slices.Clone(callers), ownMachine)
	}
	defer knock(c.t, n, callers, allRequests)()
	operation()
	c.settled(n)
	pass(decidesWithin)
	c.settled(n)
}

func (c *closedCluster) settled(all ...*nodes.Node) {
	c.t.Helper()
	c.WaitReady(all...)
	for _, n := range all {
		awaitMode(c.t, n, c.mode)
	}
}

// awaitMode waits until admin can log in at a node, which has stored a mode and obeys it.
func awaitMode(t *testing.T, n *nodes.Node, mode string) {
	t.Helper()
	var last nodes.Answer
	wait.Until(t, "the mode "+mode+" on "+n.ID, func() bool {
		last, _ = n.Administer(t.Context(), http.MethodGet, "/diagnostics?details=true", "")
		var diagnostics apiv1.Diagnostics
		if json.Unmarshal([]byte(last.Body), &diagnostics) != nil {
			return false
		}
		return slices.ContainsFunc(diagnostics.Nodes, func(d apiv1.NodeDiagnostics) bool {
			return d.ID == n.ID && d.AuthStored == mode && d.AuthMode == mode
		})
	}, func() string { return last.Body })
}

func (c *closedCluster) hasVoters(want int) {
	c.t.Helper()
	c.Until(fmt.Sprint(want, " voters"), func() bool {
		a, _ := c.Nodes()[1].Administer(c.t.Context(), http.MethodGet, "/status", "")
		return strings.Count(a.Body, `"voter":true`) == want && strings.Contains(a.Body, `"n4"`)
	})
}

func (c *closedCluster) stop(n *nodes.Node) {
	n.Signal(syscall.SIGTERM)
	n.Exit(wait.Patience)
}

// command runs the command line as admin.
func (c *closedCluster) command(args ...string) {
	c.t.Helper()
	cmd := exec.CommandContext(c.t.Context(), binary, args...)
	cmd.Env = []string{"HOME=" + c.Root(), "ROLLCALL_USER=admin", "ROLLCALL_PASSWORD=" + nodes.AdminPassword}
	if output, err := cmd.CombinedOutput(); err != nil {
		c.t.Fatalf("rollcall %s: %v\n%s", strings.Join(args, " "), err, output)
	}
}

// knocker is a caller without credentials.
type knocker struct {
	name    string
	source  string
	headers []string
}

var (
	ownMachine = knocker{name: "the node's own machine", source: "127.0.0.1"}
	strangers  = []knocker{
		{name: "a caller behind a sidecar", source: "127.0.0.6"},
		{name: "a caller behind a proxy", source: "127.0.0.1", headers: []string{"X-Forwarded-For", "192.0.2.1"}},
	}
)

// knockPause is between two requests of one knocker.
const knockPause = 5 * time.Millisecond

// knock repeats the requests until the result is called. The test fails if one is served, or if none was refused.
func knock(t *testing.T, n *nodes.Node, callers []knocker, requests []string) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	for _, k := range callers {
		running.Go(func() {
			if err := k.knock(ctx, n.HTTP, requests); err != nil {
				t.Errorf("%s: %v", k.name, err)
			}
		})
	}
	stop = func() {
		cancel()
		running.Wait()
	}
	t.Cleanup(stop)
	return stop
}

func (k knocker) knock(ctx context.Context, address string, requests []string) error {
	dialer := &net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(k.source)}}
	client := &http.Client{Transport: &http.Transport{DialContext: dialer.DialContext}}
	defer client.CloseIdleConnections()
	refusals := 0
	for i := 0; ctx.Err() == nil; i++ {
		request := requests[i%len(requests)]
		method, path, _ := strings.Cut(request, " ")
		r, err := harness.Send(ctx, client, method, "http://"+address+path, "", k.headers...)
		switch {
		case err != nil, r.Status == http.StatusServiceUnavailable:
		case r.Status == http.StatusUnauthorized, r.Status == http.StatusForbidden:
			refusals++
		default:
			return fmt.Errorf("%s is served: %d %.100q", request, r.Status, r.Body)
		}
		pass(knockPause)
	}
	if refusals < len(requests) {
		return fmt.Errorf("only %d requests were refused", refusals)
	}
	return nil
}
