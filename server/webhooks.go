package server

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/raftnode"
)

// webhooks is the node's part in them.
type webhooks struct{}

func (n *Node) newWebhooks(prometheus.Registerer) error { return nil }

// deliverWebhooks is a leader's job.
func (n *Node) deliverWebhooks(context.Context, uint64) {}

// webhookQueries is called before n.raft is set.
func (n *Node) webhookQueries() map[string]raftnode.QueryHandler { return nil }

func (n *Node) webhookEndpoints() []rest.Endpoint { return nil }
