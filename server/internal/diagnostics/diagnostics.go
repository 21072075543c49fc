// Package diagnostics gathers what `rollcall verify`, `doctor` and `debug` show. The node that
// takes a request asks the other members over the peer port, so the caller needs to reach only
// one node, and no leader is needed. No goroutine outlives a call.
package diagnostics

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// Topic is the topic of all questions between nodes in this package.
const Topic = "diagnostics"

const (
	// askTimeout bounds a round of questions. It exceeds stepTimeout, which bounds what a
	// member waits for while it answers.
	askTimeout  = 4 * time.Second
	stepTimeout = 2 * time.Second
)

// Cluster is the part of raftnode.Node that is used here.
type Cluster interface {
	ID() string
	Members() []report.Member
	QueryPeers(ctx context.Context, topic string, payload []byte) map[string][]byte
	ProbePeer(ctx context.Context, id, address string) error
}

// State is the part of fsm.FSM that is used here.
type State interface {
	Applied() uint64
	WaitApplied(ctx context.Context, index uint64) error
	DigestAt(index uint64) (registry.Digest, bool)
}

// Node diagnoses one node and asks the others. It is safe for concurrent use.
type Node struct {
	Cluster        Cluster
	State          State
	ServiceDigests func(visit func(*registry.Service, registry.Digest))
	Metrics        prometheus.Gatherer
	Now            func() time.Time
	// ConfigDigests hashes the selected configurations; with nil none is named as differing.
	ConfigDigests func(selects func(config.Key) bool, visit func(*config.Config, registry.Digest))
	// Ping makes one call to a peer address; nil measures no round trips.
	Ping func(ctx context.Context, address string) error
	// Describe returns the fields that need no measurement.
	Describe func() apiv1.NodeDiagnostics
	// Settings are names and values in turn, without secrets. Join is the flag --join.
	Settings []any
	Join     []string
}

// The kinds of questions.
const (
	askClock    = "clock"
	askReport   = "report"
	askDigest   = "digest"
	askServices = "services"
	askConfigs  = "configs" // Index is the part
)

type question struct {
	Kind    string `json:"kind"`
	Index   uint64 `json:"index,omitempty"`
	Parts   uint64 `json:"parts,omitempty"`
	Details bool   `json:"details,omitempty"`
}

// Answer answers a question of Topic.
func (n Node) Answer(ctx context.Context, payload []byte) ([]byte, error) {
	return gather.AnswerOrFail(payload, "decode a question about diagnostics", func(q question) (any, error) { return n.respond(ctx, q) })
}

func (n Node) respond(ctx context.Context, q question) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	switch q.Kind {
	case askClock:
		return n.Now(), nil
	case askReport:
		return n.report(ctx, q.Details), nil
	case askDigest:
		return n.digest(ctx, q.Index), nil
	case askServices:
		return n.services(), nil
	case askConfigs:
		return n.configs(q.Index, q.Parts), nil
	}
	return nil, registry.Invalid("kind", q.Kind, "not known here")
}

// askAll returns the answers of this node and the other members by id. A member without a
// usable answer is missing.
func askAll[T any](ctx context.Context, n Node, q question) map[string]T {
	return gather.Others[T](ctx, n.askEveryone, Topic, q, askTimeout)
}

// askEveryone is Cluster.QueryPeers with this node's own response, which may take as long as the others.
func (n Node) askEveryone(ctx context.Context, topic string, payload []byte) map[string][]byte {
	var own []byte
	var self sync.WaitGroup
	self.Go(func() { own, _ = n.Answer(ctx, payload) })
	raw := n.Cluster.QueryPeers(ctx, topic, payload)
	self.Wait()
	raw[n.Cluster.ID()] = own
	return raw
}

// memberIDs returns the sorted ids of all members, and of this node even if it is none yet.
func (n Node) memberIDs() []string {
	ids := []string{n.Cluster.ID()}
	for _, m := range n.Cluster.Members() {
		ids = append(ids, m.ID)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}
