// Package cluster runs three rollcall processes on loopback and does to them what tests ask
// for.
package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/ports"
	"github.com/rollcall-io/rollcall/internal/testkit/retry"
)

const (
	nodeCount   = 3
	readyWithin = 90 * time.Second
	stopWithin  = 60 * time.Second
	pollStep    = 20 * time.Millisecond
)

var client = &http.Client{Timeout: 3 * time.Second}

// grpcOffset is how far above its HTTP port clients look for a node's gRPC port.
const grpcOffset = 1000

// Node is one rollcall process. The cluster's lock guards process.
type Node struct {
	ID, HTTP  string   // HTTP is host:port; the gRPC port is 1000 above
	DNS       string   // host:port, or empty for none; see ServeDNS
	Binary    string   // what Start runs
	Flags     []string // more flags of `serve`, for this node's next start
	Secret    string   // the file of its cluster secret
	joins     bool     // it does not belong to the first three
	peer, dir string
	cluster   *Cluster
	advertise string           // peer, unless a Relay stands before it
	process   *harness.Process // nil before Start and after Stop
}

// Cluster is three node processes on loopback. Its methods may be called at once.
type Cluster struct {
	Dir   string // of data and logs
	Nodes []*Node
	Flags []string // more flags of `serve`; set them before the nodes start
	Token string   // with which a cluster with accounts is asked; set it while no other method runs
	// HTTPS, if set, asks the nodes for their status and lists, which they may refuse in plain text. Set it before they start.
	HTTPS *http.Client

	binary  string
	ports   ports.Set
	retries *retry.Policy
	spares  []*Node
	mu      sync.Mutex // guards spares and what the nodes say it guards
}

// New prepares the nodes below dir; none runs yet.
func New(binary, dir string) (*Cluster, error) {
	c := &Cluster{binary: binary, Dir: dir}
	c.retries = retry.New(observed{c})
	for i := range nodeCount {
		id := fmt.Sprintf("n%d", i+1)
		n, err := c.newNode(id, id)
		if err != nil {
			return nil, err
		}
		c.Nodes = append(c.Nodes, n)
	}
	return c, os.WriteFile(filepath.Join(dir, "secret"), []byte("a secret for tests only"), 0o600)
}

func (c *Cluster) newNode(id, folder string) (n *Node, err error) {
	n = &Node{cluster: c, Binary: c.binary, ID: id, Secret: filepath.Join(c.Dir, "secret"), dir: filepath.Join(c.Dir, folder)}
	if n.HTTP, err = c.ports.Add(grpcOffset); err != nil {
		return nil, err
	}
	n.peer, err = c.ports.Add(0)
	n.advertise = n.peer
	return n, err
}

// Spare prepares one more machine, with addresses of its own. It is not in Nodes. It starts without
// --bootstrap-expect, and with the first three and itself in --join.
func (c *Cluster) Spare(id string) (*Node, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	n, err := c.newNode(id, "spare-"+id)
	if err != nil {
		return nil, err
	}
	n.joins, c.spares = true, append(c.spares, n)
	return n, nil
}

// ServeDNS gives each node a DNS address. Call it before they start.
func (c *Cluster) ServeDNS() {
	for _, n := range c.Nodes {
		_, port, _ := net.SplitHostPort(n.HTTP) // reserved for this cluster on 127.0.0.1, so unused on the next address
		n.DNS = net.JoinHostPort("127.0.0.2", port)
	}
}

// Find is the node of that id.
func (c *Cluster) Find(id string) (*Node, error) {
	for _, n := range c.Nodes {
		if n.ID == id {
			return n, nil
		}
	}
	return nil, fmt.Errorf("no node %q", id)
}

// Servers are the client addresses of all nodes, comma separated.
func (c *Cluster) Servers() string {
	var all []string
	for _, n := range c.Nodes {
		all = append(all, n.HTTP)
	}
	return strings.Join(all, ",")
}

// Leader waits until a node names a leader that runs.
func (c *Cluster) Leader() (*Node, error) {
	var found *Node
	err := Poll(readyWithin, "no leader", func() bool {
		for _, n := range c.Nodes {
			l, err := c.Find(harness.NamedLeader(context.Background(), client, n.HTTP))
			if err == nil && c.Running(l) {
				found = l
				return true
			}
		}
		return false
	})
	return found, err
}

// Logs are the last lines of each node's log.
func (c *Cluster) Logs(lines int) string {
	var b strings.Builder
	for _, n := range c.Nodes {
		if text, err := os.ReadFile(n.dir + ".log"); err == nil {
			fmt.Fprintf(&b, "--- log of %s\n%s\n", n.ID, Tail(string(text), lines))
		}
	}
	return b.String()
}

// Tail is the last lines of a text.
func Tail(text string, lines int) string { return harness.Tail(text, lines) }

// Poll asks until cond holds; its error begins with otherwise.
func Poll(within time.Duration, otherwise string, cond func() bool) error {
	ctx, cancel := context.WithTimeout(context.Background(), within)
	defer cancel()
	tick := time.NewTicker(pollStep)
	defer tick.Stop()
	for !cond() {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%s after %s", otherwise, within)
		case <-tick.C:
		}
	}
	return nil
}
