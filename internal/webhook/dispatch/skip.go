package dispatch

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

// TopicSkip asks the leader to pass over a message that a receiver refuses.
const TopicSkip = "webhook skip"

type skipQuestion struct{ Name, ID string }

// skipResponse has Skipped, or else says why nothing was skipped or that this is not known.
type skipResponse struct {
	Skipped   *apiv1.WebhookMessage
	Problem   string
	Uncertain bool
}

// next is the first message of a program's backlog, and the progress without it. It is nil for an empty backlog.
func (d *Dispatcher) next(b outbox.Backlog) (*apiv1.WebhookMessage, outbox.Progress) {
	past := b.Progress
	switch {
	case b.Skipped > b.Announced:
		past.Announced = b.Skipped
		return &apiv1.WebhookMessage{ID: d.source().Skipped(b.Hook).ID, Type: render.SkippedType, Time: time.UnixMilli(b.SkippedAt).UTC()}, past
	case len(b.Events) > 0:
		e := b.Events[0]
		past.Position = e.Seq
		return &apiv1.WebhookMessage{ID: d.source().Event(e).ID, Type: e.Type(), Subject: render.Subject(e), Time: time.UnixMilli(e.Time).UTC()}, past
	}
	return nil, past
}

// sameMessage takes all notices of skipped events for one, since a full outbox changes their id with each new event.
func sameMessage(a, b string) bool {
	return a == b || strings.HasPrefix(a, render.SkippedPrefix) && strings.HasPrefix(b, render.SkippedPrefix)
}

// refused is like next, but nil unless the receiver has refused that message at the last attempt.
func (d *Dispatcher) refused(t *target, b outbox.Backlog) (*apiv1.WebhookMessage, outbox.Progress) {
	if m, past := d.next(b); m != nil && sameMessage(m.ID, t.outcome().refusedID) {
		return m, past
	}
	return nil, b.Progress
}

// Skip has the leader pass over the message with that id, if the webhook's receiver refuses it. It blocks for up to 8 s.
// The error is a registry.ErrGuardFailed or ErrUncertain.
func (d *Dispatcher) Skip(ctx context.Context, name, id string) (apiv1.WebhookMessage, error) {
	ctx, cancel := context.WithTimeout(ctx, testTimeout+time.Second)
	defer cancel()
	r, err := gather.Leader[skipResponse](ctx, d.opts.Cluster.QueryLeader, TopicSkip, skipQuestion{name, id})
	switch {
	case err != nil || r.Uncertain:
		return apiv1.WebhookMessage{}, registry.ErrUncertain.Because("no leader has confirmed the skip: rollcall webhooks shows whether the message still waits")
	case r.Skipped == nil:
		return apiv1.WebhookMessage{}, registry.ErrGuardFailed.Because(r.Problem)
	}
	return *r.Skipped, nil
}

// AnswerSkip responds to TopicSkip. If the sender delivers the message at the same time, the outbox counts it once.
func (d *Dispatcher) AnswerSkip(ctx context.Context, text []byte) ([]byte, error) {
	return gather.Answer(text, "question about a skip", func(q skipQuestion) skipResponse { return d.skip(ctx, q) })
}

func (d *Dispatcher) skip(ctx context.Context, q skipQuestion) skipResponse {
	t := d.find(q.Name)
	if t == nil {
		return skipResponse{Problem: ErrNoSuchWebhook.Error()}
	}
	b, _ := d.backlog(t.Name, 1)
	m, past := d.refused(t, b)
	if m == nil || !sameMessage(m.ID, q.ID) {
		return skipResponse{Problem: "nothing was skipped: that is not the message which the receiver refuses now"}
	}
	_, term, _ := d.opts.Cluster.Leader()
	if _, err := d.opts.Cluster.ProposeAsLeader(ctx, term, outbox.Advance{Name: t.Name, Progress: past}); errors.Is(err, registry.ErrGuardFailed) {
		return skipResponse{Problem: "nothing was skipped: the webhook has moved on"}
	} else if err != nil {
		return skipResponse{Uncertain: true}
	}
	d.opts.Log.Warn("skipped a message that a webhook's receiver refuses", "webhook", t.Name, "id", m.ID, "type", m.Type)
	t.resume()
	return skipResponse{Skipped: m}
}
