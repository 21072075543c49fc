package dispatch

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// TopicNames is the question for the names of the webhooks in a member's settings.
const TopicNames = "webhook names"

const (
	askEvery   = time.Second
	askTimeout = 2 * time.Second
	// lostAfter is the number of questions in a row that a lost member has left without a response. Unlike a
	// time, it does not run out while the leader itself is paused.
	lostAfter = 5
)

// AnswerNames responds to TopicNames.
func (d *Dispatcher) AnswerNames(context.Context, []byte) ([]byte, error) {
	return json.Marshal(d.names())
}

func (d *Dispatcher) names() (names []string) {
	for _, t := range d.targets {
		names = append(names, t.Name)
	}
	return names
}

// survey returns the names of webhooks by member, for those members that respond, this one included.
func (d *Dispatcher) survey(ctx context.Context) map[string][]string {
	byMember := gather.Others[[]string](ctx, d.opts.Cluster.QueryPeers, TopicNames, gather.Raw(""), askTimeout)
	byMember[d.opts.Cluster.ID()] = d.names()
	return byMember
}

// watcher follows the members during one term: whether they respond, and which webhooks they have.
type watcher struct {
	*Dispatcher
	term   uint64
	missed map[string]int
}

func (w *watcher) run(ctx context.Context) {
	for len(w.targets) > 0 || len(w.stored()) > 0 {
		responses := w.survey(ctx)
		if ctx.Err() != nil {
			return
		}
		w.reportMembers(ctx, responses)
		w.dropAbandoned(ctx, responses)
		clock.Sleep(ctx, askEvery)
	}
}

// reportMembers compares with the outbox, which knows what earlier leaders have reported.
func (w *watcher) reportMembers(ctx context.Context, responses map[string][]string) {
	var lost []string
	w.opts.State.ReadOutbox(func(o *outbox.Outbox) { lost = o.Lost() })
	missed := map[string]int{}
	for _, m := range w.opts.Cluster.Members() {
		_, responds := responses[m.ID]
		if missed[m.ID] = w.missed[m.ID] + 1; responds {
			missed[m.ID] = 0
		}
		switch reported := slices.Contains(lost, m.ID); {
		case reported && responds:
			w.propose(ctx, outbox.Sighting{Member: m.ID, Presence: outbox.Responding})
		case !reported && missed[m.ID] >= lostAfter:
			w.propose(ctx, outbox.Sighting{Member: m.ID, Presence: outbox.Silent})
		}
	}
	for _, id := range lost {
		if _, isMember := missed[id]; !isMember {
			w.propose(ctx, outbox.Sighting{Member: id, Presence: outbox.Removed})
		}
	}
	w.missed = missed
}

// dropAbandoned removes the webhooks that no member has any more. A silent member may still have any.
func (w *watcher) dropAbandoned(ctx context.Context, responses map[string][]string) {
	var configured []string
	for _, m := range w.opts.Cluster.Members() {
		names, responds := responses[m.ID]
		if !responds {
			return
		}
		configured = append(configured, names...)
	}
	for _, h := range w.stored() {
		if w.find(h.Name) != nil || slices.Contains(configured, h.Name) {
			continue
		}
		b, _ := w.backlog(h.Name, outbox.MaxEvents)
		if w.propose(ctx, outbox.Subscribe{Name: h.Name}) {
			w.opts.Log.Info("removed a webhook that no member has in its settings", "webhook", h.Name, "pending", len(b.Events))
		}
	}
}

// propose leaves a failure to the next survey.
func (w *watcher) propose(ctx context.Context, cmd command.Command) bool {
	_, err := w.opts.Cluster.ProposeAsLeader(ctx, w.term, cmd)
	if err != nil {
		w.opts.Log.Debug("cannot store what the members say", "err", err)
	}
	return err == nil
}
