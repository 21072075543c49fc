package server

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/dispatch"
	"github.com/rollcall-io/rollcall/raftnode"
)

// webhooks is the node's part in them.
type webhooks struct {
	*dispatch.Dispatcher
	// storedIn is the last term in which this node has stored them.
	storedIn atomic.Uint64
}

func (n *Node) newWebhooks(metrics prometheus.Registerer) error {
	n.webhooks.Dispatcher = dispatch.New(dispatch.Options{
		Settings: n.opts.Webhooks, ExternalURL: n.opts.ExternalURL, State: n.state, Cluster: n.raft,
		Client: webhook.NewClient(nil), Log: n.log.Named("webhooks"), Metrics: metrics,
	})
	return n.opts.Webhooks.CheckFiles()
}

// storeWebhooks precedes each write on a leader with webhooks, so that none is acknowledged without its event.
func (n *Node) storeWebhooks(ctx context.Context, term uint64) error {
	if n.webhooks.storedIn.Load() == term {
		return nil
	}
	for _, c := range n.webhooks.Unstored() {
		// A webhook too many stops no write.
		_, err := n.raft.ProposeAsLeader(ctx, term, c)
		if err != nil && !errors.Is(err, registry.ErrInvalid) {
			return err
		}
	}
	n.webhooks.storedIn.Store(term)
	return nil
}

// deliverWebhooks is a leader's job.
func (n *Node) deliverWebhooks(ctx context.Context, term uint64) { n.webhooks.Lead(ctx, term) }

// webhookQueries is called before n.webhooks is set.
func (n *Node) webhookQueries() map[string]raftnode.QueryHandler {
	return map[string]raftnode.QueryHandler{
		dispatch.TopicNames:  func(ctx context.Context, q []byte) ([]byte, error) { return n.webhooks.AnswerNames(ctx, q) },
		dispatch.TopicStatus: func(ctx context.Context, q []byte) ([]byte, error) { return n.webhooks.AnswerStatus(ctx, q) },
		dispatch.TopicTest:   func(ctx context.Context, q []byte) ([]byte, error) { return n.webhooks.AnswerTest(ctx, q) },
		dispatch.TopicSkip:   func(ctx context.Context, q []byte) ([]byte, error) { return n.webhooks.AnswerSkip(ctx, q) },
	}
}

type webhookRef struct {
	Name string `query:"name" required:"true" maxLength:"64" example:"ops"`
}

func (n *Node) webhookEndpoints() []rest.Endpoint {
	return rest.Tagged("cluster",
		rest.JSON(rest.Get("/webhooks", "listWebhooks", "Show the state of the webhooks", request.RoutineFigures),
			func(c *rest.Call, _ *struct{}) (apiv1.Webhooks, error) { return n.webhooks.Status(c), nil }),
		rest.JSON(rest.Post("/webhook/test", "testWebhook", "Have the leader send a test message", request.AdminWrite), n.testWebhook),
		rest.JSON(rest.Post("/webhook/skip", "skipWebhookMessage", "Pass over the message that a receiver refuses", request.AdminWrite), n.skipWebhookMessage),
	)
}

func (n *Node) testWebhook(c *rest.Call, in *webhookRef) (apiv1.WebhookTest, error) {
	result, err := n.webhooks.Test(c, in.Name)
	c.Audit("webhook.test", in.Name, nil, result, err)
	if errors.Is(err, dispatch.ErrNoSuchWebhook) {
		err = rest.Errorf(apiv1.CodeNotFound, "webhook %q: %v", in.Name, err)
	}
	return result, err
}

type refusedRef struct {
	Name string `query:"name" required:"true" maxLength:"64" example:"ops"`
	ID   string `query:"id" required:"true" maxLength:"128" example:"evt_1800000000000_40_7" doc:"That of the field refused, so that a repeated request skips no other message."`
}

func (n *Node) skipWebhookMessage(c *rest.Call, in *refusedRef) (apiv1.WebhookMessage, error) {
	skipped, err := n.webhooks.Skip(c, in.Name, in.ID)
	c.Audit("webhook.skip", in.Name, skipped, nil, err)
	return skipped, err
}
