package plan

import (
	"maps"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// script makes steps and remembers what they do to each instance.
type script struct {
	plan                *Plan
	random              *rand.Rand
	registered, drained map[int]bool
	values              map[int]judge.Change // the newest weight and metadata
	versions            int
}

func newScript(p *Plan, r *rand.Rand) *script {
	return &script{plan: p, random: r, registered: map[int]bool{}, drained: map[int]bool{}, values: map[int]judge.Change{}}
}

func (s *script) register(at time.Duration, in int) Step {
	c := judge.Change{Op: judge.Register, Weight: s.weight(), Metadata: map[string]string{judge.VersionKey: s.version(), "zone": "a"}}
	s.registered[in], s.values[in] = true, c
	if s.heartbeats(in) {
		s.drained[in] = false
	}
	return Step{at, in, c}
}

func (s *script) deregister(at time.Duration, in int) Step {
	s.registered[in], s.drained[in] = false, false
	return Step{at, in, judge.Change{Op: judge.Deregister}}
}

// enable drains an instance as a preStop hook does, or puts it back.
func (s *script) enable(at time.Duration, in int, enabled bool) Step {
	s.drained[in] = !enabled
	return s.put(at, in, judge.Change{Op: judge.Edit, Enabled: &enabled})
}

// edit changes the weight or adds a metadata entry.
func (s *script) edit(at time.Duration, in int) Step {
	if s.random.IntN(2) == 0 {
		return s.put(at, in, judge.Change{Op: judge.Edit, Weight: s.weight()})
	}
	return s.put(at, in, judge.Change{Op: judge.Edit, Metadata: map[string]string{"note": s.version()}})
}

// put makes an edit of an HTTP instance name every value, since there it replaces them all.
func (s *script) put(at time.Duration, in int, c judge.Change) Step {
	if s.heartbeats(in) {
		old, enabled := s.values[in], !s.drained[in]
		metadata := maps.Clone(old.Metadata)
		maps.Copy(metadata, c.Metadata)
		if c.Metadata, c.Enabled = metadata, &enabled; c.Weight == 0 {
			c.Weight = old.Weight
		}
		s.values[in] = c
	}
	return Step{at, in, c}
}

func (s *script) heartbeats(in int) bool {
	return s.plan.Providers[s.plan.Instances[in].Provider].SDK.Heartbeats
}

// weight is never 1, the default, so that a lost weight shows.
func (s *script) weight() float64 { return float64(2 + s.random.IntN(98)) }

func (s *script) version() string {
	s.versions++
	return strconv.Itoa(s.versions)
}
