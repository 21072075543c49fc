package dispatch

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/webhook"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
	"github.com/rollcall-io/rollcall/internal/webhook/render"
)

const (
	// A round of single events ends with a commit after this many, or this long. That bounds what the next
	// leader repeats.
	roundEvents = 100
	roundTime   = time.Second
	// plainAfter is the number of refusals after which a chat gets no text of users, which may be their cause.
	plainAfter = 2
)

// sender delivers to one webhook during one term.
type sender struct {
	*Dispatcher
	target *target
	term   uint64

	// failures and refusals count the attempts since the last success, and those that Failure.MayBeContent.
	failures, refusals int
	// lastID is that of the last message that was tried.
	lastID string
}

func (s *sender) run(ctx context.Context) {
	defer s.target.setOutcome(outcome{})
	if !s.commit(ctx, s.target.subscription()) {
		return
	}
	for ctx.Err() == nil {
		select {
		case <-s.target.recovered: // this attempt comes after it
		default:
		}
		// A short backlog waits, so that busy webhooks commit a few times a second.
		b, _ := s.backlog(s.target.Name, roundEvents)
		if len(b.Events) > 0 || b.Skipped > b.Announced {
			if failure := s.round(ctx, b); failure != nil && ctx.Err() == nil {
				s.pause(ctx, failure)
				continue
			}
		} else if s.failures > 0 { // what failed was skipped
			s.failures = 0
			s.target.setOutcome(outcome{lastDelivery: s.target.outcome().lastDelivery})
		}
		if len(b.Events) < roundEvents {
			clock.Sleep(ctx, pollEvery)
		}
	}
}

// round delivers a part of the backlog and commits what was accepted. It reads the files anew, so a changed
// URL or key needs no restart.
func (s *sender) round(ctx context.Context, b outbox.Backlog) (failure *webhook.Failure) {
	to, err := s.target.Load()
	if err != nil {
		return &webhook.Failure{Problem: err.Error()}
	}
	var reached outbox.Progress
	if s.target.Chat() {
		reached, failure = s.sendChat(ctx, to, b.Progress)
	} else {
		reached, failure = s.sendEach(ctx, to, b)
	}
	if reached != b.Progress {
		s.commit(ctx, outbox.Advance{Name: s.target.Name, Progress: reached})
	}
	return failure
}

// sendEach sends one request for each event, and stops at the first failure.
func (s *sender) sendEach(ctx context.Context, to *webhook.Receiver, b outbox.Backlog) (outbox.Progress, *webhook.Failure) {
	p, source, start := b.Progress, s.source(), time.Now()
	if b.Skipped > b.Announced {
		if failure := s.send(ctx, to, source.Skipped(b.Hook)); failure != nil {
			return p, failure
		}
		p.Announced = b.Skipped
	}
	for _, e := range b.Events {
		if failure := s.send(ctx, to, source.Event(e)); failure != nil {
			return p, failure
		}
		p.Position, p.Delivered = e.Seq, p.Delivered+1
		if time.Since(start) >= roundTime {
			break
		}
	}
	return p, nil
}

// sendChat waits for the chat's turn, and then sends one message for all that is pending.
func (s *sender) sendChat(ctx context.Context, to *webhook.Receiver, p outbox.Progress) (outbox.Progress, *webhook.Failure) {
	if !clock.Sleep(ctx, max(chatGather, paceWait(p.Pace, time.Now()))) {
		return p, nil
	}
	b, _ := s.backlog(s.target.Name, outbox.MaxEvents)
	failure := s.send(ctx, to, s.source().Chat(b))
	if failure != nil && failure.MayBeContent {
		// The counts follow a refusal at once, so a chat whose fault was another one gets the texts when it is back.
		if s.refusals++; s.refusals >= plainAfter && clock.Sleep(ctx, chatGather) {
			failure = s.send(ctx, to, s.source().Counts(b))
		}
	}
	if failure != nil {
		return p, failure
	}
	if n := len(b.Events); n > 0 {
		p.Position, p.Delivered = b.Events[n-1].Seq, p.Delivered+uint64(n)
	}
	p.Announced, p.Pace = b.Skipped, paceAfter(p.Pace, time.Now())
	return p, nil
}

func (s *sender) send(ctx context.Context, to *webhook.Receiver, m render.Message) *webhook.Failure {
	s.lastID = m.ID
	if failure := s.opts.Client.Send(ctx, to, m); failure != nil {
		return failure
	}
	s.failures, s.refusals = 0, 0
	s.target.accepted.Add(1)
	if s.target.setOutcome(outcome{lastDelivery: time.Now()}) != "" {
		s.opts.Log.Info("webhook delivers again", "webhook", s.target.Name)
	}
	return nil
}

// pause records a failure and waits for the next attempt. It logs only a new problem.
func (s *sender) pause(ctx context.Context, f *webhook.Failure) {
	s.target.failed.Add(1)
	s.failures++
	wait := max(backoff(s.failures), f.Wait)
	if s.target.Chat() {
		wait = max(wait, chatRetry)
	}
	failed := outcome{problem: f.Problem, lastDelivery: s.target.outcome().lastDelivery, nextAttempt: time.Now().Add(wait)}
	if f.Refused {
		failed.refusedID = s.lastID // a chat's messages have none
	}
	if s.target.setOutcome(failed) != f.Problem {
		s.opts.Log.Warn("webhook fails; its events wait", "webhook", s.target.Name, "problem", f.Problem)
	}
	select {
	case <-ctx.Done():
	case <-s.target.recovered:
	case <-time.After(wait):
	}
}

// commit proposes a command until it is applied, or ctx ends. Both commands of a sender may be repeated. Nothing
// is sent meanwhile, so a leader that cannot commit does not repeat its messages.
func (s *sender) commit(ctx context.Context, cmd command.Command) bool {
	for logged := false; ; logged = true {
		_, err := s.opts.Cluster.ProposeAsLeader(ctx, s.term, cmd)
		if err == nil || errors.Is(err, registry.ErrGuardFailed) { // the next round starts from what is stored
			return err == nil
		}
		if !clock.Sleep(ctx, firstRetry) {
			return false
		}
		if !logged {
			s.opts.Log.Warn("cannot store the state of a webhook", "webhook", s.target.Name, "err", err)
		}
	}
}
