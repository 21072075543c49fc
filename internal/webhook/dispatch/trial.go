package dispatch

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// TopicTest asks the leader to send a test message to the webhook that the question names.
const TopicTest = "webhook test"

// testTimeout is shorter than the timeouts of the API and of the command line.
const testTimeout = 7 * time.Second

// ErrNoSuchWebhook says that the leader's settings lack a webhook.
var ErrNoSuchWebhook = errors.New("the leader has no such webhook in its settings")

// Test has the leader send a test message, past the outbox, since it is the leader that must reach the receiver.
// It blocks for up to 8 s. The error is ErrNoSuchWebhook or a registry.ErrNoLeader.
func (d *Dispatcher) Test(ctx context.Context, name string) (apiv1.WebhookTest, error) {
	ctx, cancel := context.WithTimeout(ctx, testTimeout+time.Second)
	defer cancel()
	result, err := gather.Leader[*apiv1.WebhookTest](ctx, d.opts.Cluster.QueryLeader, TopicTest, gather.Raw(name))
	switch {
	case err != nil:
		return apiv1.WebhookTest{}, registry.ErrNoLeader.Because("no leader responds")
	case result == nil:
		return apiv1.WebhookTest{}, ErrNoSuchWebhook
	}
	return *result, nil
}

// AnswerTest responds to TopicTest, with null for an unknown name.
func (d *Dispatcher) AnswerTest(ctx context.Context, name []byte) ([]byte, error) {
	t := d.find(string(name))
	if t == nil {
		return json.Marshal(nil)
	}
	problem := d.try(ctx, t)
	return json.Marshal(apiv1.WebhookTest{Name: t.Name, Node: d.opts.Cluster.ID(), Accepted: problem == "", Problem: problem})
}

func (d *Dispatcher) try(ctx context.Context, t *target) (problem string) {
	to, err := t.Load()
	if err != nil {
		return err.Error()
	}
	if wait := t.admitTest(time.Now()); wait > 0 {
		return fmt.Sprintf("nothing was sent: a chat gets one test in %v, so try again in %v", chatTestEvery, (wait + time.Second).Truncate(time.Second))
	}
	message := d.source().Test(time.Now())
	if t.Chat() {
		message = d.source().ChatTest()
	}
	ctx, cancel := context.WithTimeout(ctx, testTimeout)
	defer cancel()
	defer d.opts.Client.CloseIdle() // no term may be there to do it
	if failure := d.opts.Client.Send(ctx, to, message); failure != nil {
		return failure.Problem
	}
	t.resume()
	return ""
}
