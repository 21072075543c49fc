package bootstrap

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
)

// obstacles are the reasons why other nodes turned this one away at its last attempt, by address.
type obstacles struct {
	mu        sync.Mutex
	byAddress map[string]string
}

// set notes the outcome of a call. An empty reason says that the address did not turn this node away.
func (o *obstacles) set(address, reason string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.byAddress == nil {
		o.byAddress = make(map[string]string)
	}
	if o.byAddress[address] = reason; reason == "" {
		delete(o.byAddress, address)
	}
}

func (o *obstacles) clear() {
	o.mu.Lock()
	defer o.mu.Unlock()
	clear(o.byAddress)
}

// explain names the cause of a failed call and the flag to check. It is empty for a node that is
// just down. gRPC passes on only the text of a failed handshake.
func explain(err error) string {
	switch text := err.Error(); {
	case strings.Contains(text, "cluster secret"):
		return "does not accept the cluster secret: check --cluster-secret-file, and that no proxy between the nodes ends TLS"
	case strings.Contains(text, "ends TLS"):
		return "is behind a proxy that ends TLS, or has --tls-cert-file unlike this node: forward the peer port as TCP, and compare the settings"
	case strings.Contains(text, "upgrade that node"):
		return "runs 1.4.0 or older, which cannot join this cluster: upgrade it"
	case strings.Contains(text, "not a peer port"):
		return "is not a peer port: check that --join names the other nodes' --advertise"
	case strings.Contains(text, " was replaced by "):
		return "is of the other side of a recovery: copy the data directories of the old cluster's members, which may hold newer writes, then empty them"
	case strings.Contains(text, " is of cluster "):
		return "is of another cluster: check --join and --data-dir; after a recovery, copy this node's data directory, then empty it"
	case strings.Contains(text, "not yet valid"), strings.Contains(text, "expired certificate"):
		return "fails the TLS handshake, because a certificate has expired or is not yet valid: check the clocks of both nodes, and then --tls-cert-file"
	case strings.Contains(text, "TLS"), strings.Contains(text, "tls: "), strings.Contains(text, "x509: "):
		return "fails the TLS handshake: check --tls-cert-file and --tls-ca-file on both nodes"
	}
	return ""
}

// Obstacle says why another node turns this one away, and is empty if none does.
func (b *Bootstrap) Obstacle() string {
	b.obstacles.mu.Lock()
	defer b.obstacles.mu.Unlock()
	if len(b.obstacles.byAddress) == 0 {
		return ""
	}
	address := slices.Min(slices.Collect(maps.Keys(b.obstacles.byAddress)))
	return address + " " + b.obstacles.byAddress[address]
}

// Awaited says what a node that has no cluster yet waits for, and which flag to check.
func (b *Bootstrap) Awaited() string {
	if b.Decided() {
		return "loading its data; if it restarts meanwhile, check its memory limit"
	}
	if obstacle := b.Obstacle(); obstacle != "" {
		return obstacle
	}
	last := b.reached.round()
	reached, expect, callers := max(1, len(last.view)), b.expect(), b.opts.Callers.all()
	silent := "no response from " + strings.Join(last.silent, ", ") + ": start the nodes there or check --join"
	shared := last.sharedAddress()
	switch {
	case anyCluster(last.answers):
		return "waiting for the leader of the existing cluster to take this node in: is there a majority?"
	case len(callers) > 0:
		return fmt.Sprintf("node %s of the existing cluster %s dials this node, which therefore founds none: "+
			"name the other members in --join", callers[0].Node, callers[0].Cluster)
	case shared != "":
		return shared + ": give each its own address in --advertise"
	case len(last.silent) > 0 && reached < expect:
		return fmt.Sprintf("%d of %d nodes reached; %s", reached, expect, silent)
	case len(last.silent) > 0:
		return silent
	case last.misplaced != "":
		return last.misplaced + ", another address of --join: check that each machine has its own settings, above all --advertise"
	case expect == 0 || b.opts.Identity.Cluster() != "":
		return "this node only joins, and reaches no member of a cluster: check --join and --bootstrap-expect"
	case reached > expect:
		return fmt.Sprintf("%d empty nodes reached, but --bootstrap-expect is %d: set it to their number on all of them", reached, expect)
	case reached < expect:
		return fmt.Sprintf("%d of %d nodes reached: check that --join names as many as --bootstrap-expect", reached, expect)
	case expect == 1:
		return fmt.Sprintf("listening for %v for members of an existing cluster before founding one", FoundingWait)
	case slices.ContainsFunc(last.answers, func(a *peerpb.HelloResponse) bool { return a.Cluster != "" }):
		return "another empty node knows of an existing cluster: name its members in --join"
	}
	return fmt.Sprintf("%d of %d nodes reached: check that all have the same --join and --bootstrap-expect", reached, expect)
}

// sharedAddress names two nodes that advertise one address, and is empty if there are none. It also
// reads the others' views, because a node never dials the address that it takes for its own.
func (r round) sharedAddress() string {
	nodes := slices.Clone(r.view)
	for _, a := range r.answers {
		nodes = append(nodes, a.View...)
	}
	idAt := map[string]string{}
	for _, node := range nodes {
		id, address := node.GetId(), node.GetAddress()
		first, taken := idAt[address]
		if taken && first != id {
			return fmt.Sprintf("nodes %s and %s both advertise %s", min(first, id), max(first, id), address)
		}
		idAt[address] = id
	}
	return ""
}
