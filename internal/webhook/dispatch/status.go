package dispatch

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// TopicStatus is the question for the leader's view of the webhooks.
const TopicStatus = "webhook status"

// Status is the leader's view, or without a leader this node's. It blocks for a few seconds at most.
func (d *Dispatcher) Status(ctx context.Context) apiv1.Webhooks {
	asking, cancel := context.WithTimeout(ctx, askTimeout+time.Second)
	defer cancel()
	status, err := gather.Leader[apiv1.Webhooks](asking, d.opts.Cluster.QueryLeader, TopicStatus, gather.Raw(""))
	if err != nil {
		return d.view(ctx, false)
	}
	return status
}

// AnswerStatus responds to TopicStatus.
func (d *Dispatcher) AnswerStatus(ctx context.Context, _ []byte) ([]byte, error) {
	_, _, leads := d.opts.Cluster.Leader()
	return json.Marshal(d.view(ctx, leads))
}

func (d *Dispatcher) view(ctx context.Context, leads bool) apiv1.Webhooks {
	view := apiv1.Webhooks{Node: d.opts.Cluster.ID(), Items: []apiv1.Webhook{}}
	if !leads {
		view.Problem = "no leader responds, and only a leader delivers"
	}
	holders := d.holders(ctx)
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		view.Items = append(view.Items, d.describe(name, holders[name], leads))
	}
	return view
}

// holders has, for each webhook in the outbox or in any settings, the responding members that have it.
func (d *Dispatcher) holders(ctx context.Context) map[string][]string {
	holders := map[string][]string{}
	for _, h := range d.stored() {
		holders[h.Name] = nil
	}
	responses := d.survey(ctx)
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		for _, name := range responses[id] {
			holders[name] = append(holders[name], id)
		}
	}
	return holders
}

func (d *Dispatcher) describe(name string, holders []string, delivers bool) apiv1.Webhook {
	b, stored := d.backlog(name, outbox.MaxEvents)
	w := apiv1.Webhook{Name: name, State: apiv1.WebhookWaiting, Pending: len(b.Events), Delivered: b.Delivered, Skipped: b.Skipped}
	if len(b.Events) > 0 {
		w.OldestPending = time.UnixMilli(b.Events[0].Time).UTC()
	}
	t := d.find(name)
	if !stored {
		if w.State = apiv1.WebhookInactive; t != nil {
			b.Filter = t.Filter()
		}
	}
	w.Events, w.Namespaces = append([]string{}, b.Kinds.Names()...), append([]string{}, b.Namespaces...)
	if t != nil {
		w.Format = t.FormatName()
	}
	switch {
	case !delivers:
	case t == nil && len(holders) > 0:
		w.Problem = fmt.Sprintf("it is in the settings of %s, but not of the leader %s", strings.Join(holders, ", "), d.opts.Cluster.ID())
	case t == nil:
		w.Problem = "no responding member has it in its settings: it is removed once all members respond"
	case stored:
		last := t.outcome()
		w.State, w.Problem, w.LastDelivery, w.NextAttempt = apiv1.WebhookOK, last.problem, last.lastDelivery.UTC(), last.nextAttempt.UTC()
		if last.problem != "" {
			w.State = apiv1.WebhookFailing
			w.Refused, _ = d.refused(t, b)
		}
	}
	return w
}
