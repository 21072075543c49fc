package configsync

import (
	"context"
	"errors"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/plan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// sweep is how many configurations a round reads again although their stamps are the same. Gray contents,
// and on older releases attributes, change no stamp.
const sweep = 10

// reading is what Nacos last returned for a key.
type reading struct {
	plan.Config
	refusal error
	stamp   string
	round   int
	// settled is false after a change. A stamp may count seconds, and so hide a second change.
	settled bool
}

// source caches Nacos' configurations between rounds.
type source struct {
	client   *nacos.Client
	round    int
	readings map[apiv1.ConfigKey]reading
	// ours is what rollcall had at the start of the round.
	ours map[apiv1.ConfigKey]apiv1.ConfigSummary
}

// refresh starts a round. It reads the keys that are new or changed, and those read longest ago.
func (s *source) refresh(ctx context.Context, stamps nacos.Stamps, ours map[apiv1.ConfigKey]apiv1.ConfigSummary, progress Progress) error {
	s.round, s.ours = s.round+1, ours
	var due, others []apiv1.ConfigKey
	next := make(map[apiv1.ConfigKey]reading, len(stamps))
	for k, stamp := range stamps {
		r, known := s.readings[k]
		if next[k] = r; known && r.stamp == stamp && r.settled && r.refusal == nil {
			others = append(others, k)
		} else {
			due = append(due, k)
		}
	}
	slices.SortFunc(others, func(a, b apiv1.ConfigKey) int { return next[a].round - next[b].round })
	due = append(due, others[:min(sweep, len(others))]...)
	step, end := progress("reading", len(due))
	defer end()
	read := make([]reading, len(due))
	err := api.Each(ctx, due, func(ctx context.Context, i int, k apiv1.ConfigKey) (err error) {
		defer step()
		read[i], err = s.fetch(ctx, k)
		read[i].stamp, read[i].settled = stamps[k], s.readings == nil || next[k].stamp == stamps[k]
		return err
	})
	if err != nil {
		return err
	}
	for i, k := range due {
		next[k] = read[i]
	}
	s.readings = next
	return nil
}

// current returns a reading of this round, also for a key that the source did not list.
func (s *source) current(ctx context.Context, k apiv1.ConfigKey) (reading, error) {
	cached, listed := s.readings[k]
	if cached.round == s.round {
		return cached, nil
	}
	r, err := s.fetch(ctx, k)
	if r.stamp = cached.stamp; listed && err == nil {
		s.readings[k] = r
	}
	return r, err
}

// fetch returns only errors that would stop other keys too.
func (s *source) fetch(ctx context.Context, k apiv1.ConfigKey) (reading, error) {
	var grays []string
	for _, v := range s.ours[k].Grays {
		grays = append(grays, v.GrayName())
	}
	c, err := s.client.Config(ctx, k, grays...)
	if nacos.IsRefusal(err) || errors.Is(err, nacos.ErrDecrypted) {
		return reading{Config: plan.Config{Ciphertext: c.Ciphertext}, refusal: err, round: s.round}, nil
	}
	return reading{Config: c, round: s.round}, err
}
