package e2e

import (
	"os"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// The runbook "Move a node" of docs/runbooks.md.
func TestDirectoryCopied_TheSecondProcessEndsAndTheFirstKeepsItsPlace(t *testing.T) {
	figures.Track(t, "copy of a running node's directory").Rounds = 3
	c := nodes.Start(t, binary, 3, unhurried...)
	acked := writeAWhile(c, "before", func() {})
	member := c.Followers()[0]
	member.Kill()
	original := *member
	member.Dir, member.HTTP, member.Peer = original.Dir+"-copy", c.FreeAddress(), c.FreeAddress()
	copyDirectory(t, member.Dir, original.Dir)
	member.Start()
	waitForMove(c, member)

	member.Kill()
	clone := original.Dir + "-clone"
	copyDirectory(t, clone, member.Dir)
	member.Start()
	waitForMove(c, member)
	// No process gets the original's address: the leader may still be dialling it.
	peer := c.FreeAddress()
	for name, second := range map[string]struct{ dir, advertise string }{
		"the original, which knows nothing of the move": {original.Dir, peer},
		"a copy with its own address":                   {clone, peer},
		"a copy with the member's settings":             {clone, member.Peer},
	} {
		code, out := c.Run(2*wait.Patience, "serve", "--data-dir", second.dir, "--http-addr", original.HTTP,
			"--grpc-addr=off", "--peer-addr", peer, "--advertise", second.advertise, "--election-timeout=1m",
			"--join", c.Peers(), "--cluster-secret-file", c.SecretFile())
		if code != 72 || !strings.Contains(out, "already runs at "+member.Peer) {
			t.Fatalf("%s: exit code %d\n%s", name, code, out)
		}
	}
	for _, n := range c.Nodes() {
		if strings.Contains(n.Log(), "server-addr="+peer) {
			t.Errorf("%s gave the member's place to the second process", n.ID)
		}
	}
	checkAcked(t, c, acked)
	checkAcked(t, c, writeAWhile(c, "after", func() {}))
}

func copyDirectory(t *testing.T, to, from string) {
	if err := os.CopyFS(to, os.DirFS(from)); err != nil {
		t.Fatal(err)
	}
}

// waitForMove waits until a node is ready and the cluster has its present address.
func waitForMove(c *nodes.Cluster, n *nodes.Node) {
	c.WaitReady(n)
	c.Until("the new address", func() bool {
		_, out := c.Run(wait.Patience, "members", "-o", "json", "--addr", c.Others(n)[0].HTTP)
		return strings.Contains(out, `"`+n.Peer+`"`)
	})
}
