//go:build linux

package robustness

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

const (
	validity = 365 * 24 * time.Hour
	// reloadTime is more than the second after which a node uses changed files.
	reloadTime = 1500 * time.Millisecond
)

// certificates are the operator's directory, and the copies of its files that each node reads.
type certificates struct {
	t     testing.TB
	dir   pki.Dir
	names []string
}

func newCertificates(t testing.TB, cluster *nodes.Cluster) *certificates {
	c := &certificates{t: t, dir: pki.Dir(filepath.Join(cluster.Root(), "certs"))}
	for _, n := range cluster.Nodes() {
		c.names = append(c.names, n.ID)
	}
	c.must(c.dir.Init(c.names, nil, validity))
	for _, n := range cluster.Nodes() {
		c.deploy(n)
	}
	return c
}

func deployed(n *nodes.Node) pki.Dir { return pki.Dir(n.Dir + ".certs") }

func (c *certificates) flags(n *nodes.Node) []string {
	d := deployed(n)
	return []string{"--tls-ca-file", d.CA(), "--tls-cert-file", d.Cert(n.ID), "--tls-key-file", d.Key(n.ID)}
}

// deploy copies the files one by one and in place, as scp does.
func (c *certificates) deploy(n *nodes.Node) {
	to := deployed(n)
	c.must(os.MkdirAll(string(to), 0o700))
	for _, from := range []string{c.dir.CA(), c.dir.Cert(n.ID), c.dir.Key(n.ID)} {
		text, err := os.ReadFile(from)
		c.must(err)
		c.must(os.WriteFile(filepath.Join(string(to), filepath.Base(from)), text, 0o600))
	}
}

func (c *certificates) must(err error) {
	c.t.Helper()
	if err != nil {
		c.t.Fatal(err)
	}
}

// rotate replaces the CA in the three steps of docs/security.md.
func (r *run) rotate() {
	c := r.certs
	deploy := func(to []*nodes.Node) {
		for _, n := range to {
			c.deploy(n)
		}
		r.pass(reloadTime)
	}
	c.must(c.dir.AddCA())
	deploy(r.members)
	r.at(plan.Trusted, nil)
	c.must(c.dir.Renew(c.names, nil, validity))
	deploy(r.members[:len(r.members)/2])
	r.at(plan.Mixed, nil)
	deploy(r.members[len(r.members)/2:])
	c.must(c.dir.DropOldCAs())
	deploy(r.members)
	r.at(plan.Dropped, nil)
}
