// Package roster lists the gRPC connections and the subscribers of the whole cluster. Each
// node knows only its own, so a list is gathered over the peer port when somebody asks.
// A node that does not answer in time is missing from it. The package starts no goroutine.
package roster

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/push"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

const (
	// Topic is the peer query that Answer serves.
	Topic = "roster"
	// peerTimeout bounds the wait for other nodes.
	peerTimeout = 2 * time.Second
)

// Port is this node's gRPC port. Its methods are safe for concurrent use and do not block.
type Port interface {
	// Connections describes the connection with that id, or all for the empty id.
	Connections(id string) []report.Connection
	// Subscribers returns the subscriptions that match a query.
	Subscribers(notify.SubscriberQuery) []notify.Subscriber
}

// Roster extends the UDP pusher's subscriber list with gRPC clients. It is safe for
// concurrent use.
type Roster struct {
	*push.Pusher
	// Port is nil when this node's gRPC port is off.
	Port Port
	// Ask sends a question to all other nodes and returns the answers that came before ctx ended.
	Ask func(ctx context.Context, topic string, question []byte) map[string][]byte
}

// question and answer are JSON, so that nodes of different versions understand each other.
type question struct {
	Connections *report.ConnectionQuery `json:",omitempty"`
	Subscribers *notify.SubscriberQuery `json:",omitempty"`
}

type answer struct {
	Connections []report.Connection `json:",omitempty"`
	Subscribers []notify.Subscriber `json:",omitempty"`
}

// Connections returns the connections that q selects, sorted by id. It waits up to two
// seconds for other nodes.
func (r Roster) Connections(ctx context.Context, q report.ConnectionQuery) []report.Connection {
	list := r.gather(ctx, question{Connections: &q}, !q.Local).Connections
	slices.SortFunc(list, func(a, b report.Connection) int { return strings.Compare(a.ID, b.ID) })
	return list
}

// Subscribers returns the UDP and gRPC subscribers that q selects, sorted: those of this
// node or, with everywhere, of all nodes that answer in time.
func (r Roster) Subscribers(ctx context.Context, q notify.SubscriberQuery, everywhere bool) []notify.Subscriber {
	list := r.gather(ctx, question{Subscribers: &q}, everywhere).Subscribers
	if q.Connection == "" {
		list = append(list, r.Pusher.Subscribers(ctx, q, everywhere)...)
	}
	slices.SortFunc(list, notify.Subscriber.Compare)
	return list
}

// Answer serves another node's question. It fails on malformed JSON.
func (r Roster) Answer(text []byte) ([]byte, error) {
	return gather.Answer(text, "decode roster question", r.local)
}

func (r Roster) local(q question) (a answer) {
	if r.Port != nil && q.Connections != nil {
		ip := q.Connections.ClientIP
		a.Connections = slices.DeleteFunc(r.Port.Connections(q.Connections.ID), func(c report.Connection) bool { return ip != "" && c.ClientIP != ip })
	}
	if r.Port != nil && q.Subscribers != nil {
		a.Subscribers = r.Port.Subscribers(*q.Subscribers)
	}
	return a
}

// gather merges the local answer with those of the peers. A malformed answer counts as none.
func (r Roster) gather(ctx context.Context, q question, everywhere bool) answer {
	all := r.local(q)
	if !everywhere {
		return all
	}
	for _, a := range gather.Others[answer](ctx, r.Ask, Topic, q, peerTimeout) {
		all.Connections = append(all.Connections, a.Connections...)
		all.Subscribers = append(all.Subscribers, a.Subscribers...)
	}
	return all
}
