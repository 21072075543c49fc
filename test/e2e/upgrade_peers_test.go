//go:build upgrade

package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

func TestUpgrade_WithPeerCertificatesLosesNothing(t *testing.T) {
	certs := pki.Dir(t.TempDir())
	if err := certs.Init([]string{"node"}, nil, time.Hour); err != nil {
		t.Fatal(err)
	}
	c := nodes.New(t, binary, 3, "--tls-cert-file", certs.Cert("node"), "--tls-key-file", certs.Key("node"), "--tls-ca-file", certs.CA())
	startPrevious(t, c)
	writers := c.Write(8, 20*time.Millisecond, c.Nodes)
	upgrade(t, c)
	acked := checkAcked(t, c, writers.Stop())
	t.Logf("%d writes, %d failed", acked, writers.Failed())
	if writers.Failed() > 0 {
		t.Errorf("%d writes failed on every node", writers.Failed())
	}
}

// A node with an empty directory does not know the cluster's level, and must reach members that speak plain text.
func TestUpgrade_EmptyNodeJoinsOldMembers(t *testing.T) {
	c := nodes.New(t, binary, 3)
	startPrevious(t, c)
	n := c.Followers()[0]
	n.Kill()
	n.Wipe()
	n.Command = nil
	n.Start()
	c.WaitReady(n)
}

func TestUpgrade_OldNodeIsToldWhyItCannotJoin(t *testing.T) {
	const cause = "upgrade that node"
	c := nodes.Start(t, binary, 3)
	leader, n := c.Leader(), c.Followers()[0]
	n.Kill()
	n.Wipe()
	n.Command = previousCommand(t)
	n.Start()
	c.Until("the cause in the leader's log", func() bool { return strings.Contains(leader.Log(), cause) })
	c.Until("the cause in the old node's log", func() bool { return strings.Contains(n.Log(), cause) })
	if n.Ready() {
		t.Error("the old node is ready")
	}
}
