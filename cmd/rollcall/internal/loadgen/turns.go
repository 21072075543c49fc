package loadgen

import "slices"

// MinSamples is the fewest samples of which a percentile means anything.
const MinSamples = 100

// Range is the lowest and the highest result of some turns.
type Range struct {
	Min float64 `json:"min"`
	Max float64 `json:"max"`
}

// summarize returns the median and the range of at least one turn.
func summarize(turns []float64) (float64, *Range) {
	return median(turns), &Range{slices.Min(turns), slices.Max(turns)}
}

// ratios divides turn by turn, so that a drift of the machine's speed cancels out. It leaves out
// turns in which the peer has 0.
func ratios(ours, theirs []float64) (all []float64) {
	for turn, peer := range theirs {
		if peer != 0 {
			all = append(all, ours[turn]/peer)
		}
	}
	return all
}

// perTurn draws one number from each turn.
func perTurn[T any](turns []T, of func(T) float64) []float64 {
	all := make([]float64, len(turns))
	for i, turn := range turns {
		all[i] = of(turn)
	}
	return all
}
