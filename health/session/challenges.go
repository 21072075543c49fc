package session

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// abandonedAfter is how long a node may go without a renewal before its challenged claims end.
// With one scan interval it stays below the 3 s within which a deregistration takes effect.
const abandonedAfter = 2 * time.Second

// judge decides whether the connections behind challenged claims are alive. It is not safe for
// concurrent use.
type judge struct {
	state State
	table *table
	// sighted holds, for each undecided challenge, the count of its node's renewals at first sight.
	sighted map[registry.Challenge]uint64
}

// verdicts decides what can be decided at lease time at.
func (j *judge) verdicts(open []registry.Challenge, at time.Duration) (decided []command.ChallengeVerdict) {
	sighted := make(map[registry.Challenge]uint64, len(open))
	for _, c := range open {
		verdict := command.ChallengeVerdict{Claim: c.Claim, Index: c.Index, Abandoned: true}
		s, found := j.state.Session(c.Session)
		if !found {
			decided = append(decided, verdict)
			continue
		}
		renewals, gone := j.table.connection(start{s.Node, s.Epoch}, s.ID, at)
		first, seen := j.sighted[c]
		if !seen {
			first = renewals
		}
		sighted[c] = first
		// The first renewal after the challenge may have been sent before it, the second cannot.
		if verdict.Abandoned = gone; gone || renewals >= first+2 {
			decided = append(decided, verdict)
		}
	}
	j.sighted = sighted
	return decided
}

// resolve proposes the verdicts on the challenges that a scan found.
func (t *term) resolve(ctx context.Context, d due) error {
	if len(d.challenges) == 0 {
		return nil
	}
	if err := t.proposer.Verify(ctx); err != nil {
		return err
	}
	for items := range slices.Chunk(t.judge.verdicts(d.challenges, d.at), command.MaxVerdicts) {
		before := t.sessionsAmong(items)
		if _, err := t.proposer.Propose(ctx, command.ChallengeBatch{Term: t.number, Items: items}); err != nil {
			return err
		}
		t.metrics.superseded.Add(float64(max(0, before-t.sessionsAmong(items))))
	}
	return nil
}

// sessionsAmong counts the sessions with an abandoned claim that the state holds.
func (t *term) sessionsAmong(items []command.ChallengeVerdict) int {
	ids := make(map[string]struct{})
	for _, item := range items {
		if _, found := t.opts.State.Session(item.Session); found && item.Abandoned {
			ids[item.Session] = struct{}{}
		}
	}
	return len(ids)
}
