package turns

import (
	"strings"
	"testing"
)

func TestAlternate_ReversesEveryOtherRound(t *testing.T) {
	if got := strings.Join(Alternate(3, "a", "b", "c"), ""); got != "abccbaabc" {
		t.Error(got)
	}
}

func TestSeries_DividesTurnByTurn(t *testing.T) {
	if got := (Series{3, 1, 2, 8}).Over(Series{10, 10, 1, 16}).Text(2); got != "0.40 (0.10 to 2.00)" {
		t.Error(got)
	}
}
