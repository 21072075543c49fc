package table

import (
	"maps"
	"slices"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Challenges holds the challenges that wait for the leader's verdict.
type Challenges map[registry.Claim]registry.Challenge

// List is all challenges in no order; SortChallenges gives them one, outside the state's lock.
func (t Challenges) List() []registry.Challenge { return slices.Collect(maps.Values(t)) }

// SortChallenges puts challenges in the order of their claims.
func SortChallenges(all []registry.Challenge) []registry.Challenge {
	slices.SortFunc(all, func(a, b registry.Challenge) int { return a.Compare(b.Claim) })
	return all
}
