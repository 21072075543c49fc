// Package turns lets benchmarks compare on a machine whose speed drifts: the contenders take short
// turns, and a figure is the median of its turns.
package turns

import (
	"fmt"
	"slices"
)

// Enough is the fewest turns behind a published figure.
const Enough = 5

// Alternate returns the order in which contenders take n turns each. Every other round is reversed,
// so that none always goes first.
func Alternate[C any](n int, contenders ...C) (order []C) {
	round := slices.Clone(contenders)
	for range n {
		order = append(order, round...)
		slices.Reverse(round)
	}
	return order
}

// Series is one contender's result in each turn. Median and Text need at least one.
type Series []float64

// Add notes the result of the next turn.
func (s *Series) Add(result float64) { *s = append(*s, result) }

// Over divides by another contender's results, turn by turn.
func (s Series) Over(other Series) (ratios Series) {
	for turn := range s {
		ratios.Add(s[turn] / other[turn])
	}
	return ratios
}

// Median is the middle result, or the mean of the two in the middle.
func (s Series) Median() float64 {
	sorted := slices.Sorted(slices.Values(s))
	return (sorted[(len(s)-1)/2] + sorted[len(s)/2]) / 2
}

// Text is "median (min to max)", each with so many decimals.
func (s Series) Text(decimals int) string {
	return fmt.Sprintf("%.*f (%.*f to %.*f)", decimals, s.Median(), decimals, slices.Min(s), decimals, slices.Max(s))
}
