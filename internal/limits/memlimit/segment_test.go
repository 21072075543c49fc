package memlimit

import (
	"math"
	"testing"
)

func TestResidentUnder(t *testing.T) {
	for _, c := range []struct{ limit, stacks, want uint64 }{
		{450 << 20, 0, 350 << 20}, {450 << 20, 80 << 20, 270 << 20}, {400 << 20, 576 << 20, 100 << 20},
		{0, 0, 0}, {math.MaxUint64, 0, 0},
	} {
		if got := residentUnder(c.limit, c.stacks); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}
