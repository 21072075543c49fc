//go:build upgrade

package e2e

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// peerCertificates are the flags of a certificate that fits every node on this machine.
func peerCertificates(t *testing.T) []string {
	certs := pki.Dir(t.TempDir())
	if err := certs.Init([]string{"node"}, nil, time.Hour); err != nil {
		t.Fatal(err)
	}
	return []string{"--tls-cert-file", certs.Cert("node"), "--tls-key-file", certs.Key("node"), "--tls-ca-file", certs.CA()}
}

func TestUpgrade_WithPeerCertificatesLosesNothing(t *testing.T) {
	c := nodes.New(t, binary, 3, peerCertificates(t)...)
	startPrevious(t, c)
	writers := c.Write(8, 20*time.Millisecond, c.Nodes)
	returning := c.Followers()[0]
	restartAtPreviousLevel(t, c, returning, nil)
	restartAtPreviousLevel(t, c, returning, previousCommand(t))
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
	for name, flags := range map[string][]string{"with the secret alone": nil, "with certificates": peerCertificates(t)} {
		t.Run(name, func(t *testing.T) {
			c := nodes.Start(t, binary, 3, flags...)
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
		})
	}
}

func TestUpgrade_MistakenRecoveryFindsTheOldMembers(t *testing.T) {
	c := nodes.New(t, binary, 3)
	startPrevious(t, c)
	n := c.Followers()[0]
	n.Kill()
	mustRun(t, c, 0, "Recovered", "members", "recover", "--data-dir", n.Dir, "--yes")
	n.Command = nil
	n.Start()
	c.Until("the recovered node halts", func() bool { return strings.Contains(n.Log(), "still works") })
}
