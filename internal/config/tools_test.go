package config

import (
	"slices"
	"strings"
	"testing"
)

func TestSplit_IsOneWriteWheneverThatFits(t *testing.T) {
	ops := func(n, bytes int) []Op {
		return slices.Repeat([]Op{{Action: Put, Key: Key{"n", "g", "d"}, Value: Value{Content: strings.Repeat("x", bytes)}}}, n)
	}
	for _, c := range []struct{ n, bytes, writes int }{
		{0, 1, 0}, {2, MaxContent, 1}, {MaxOps, 1 << 10, 1}, {MaxOps + 1, 1, 2}, {3, MaxContent, 3}, {60, 100 << 10, 6},
	} {
		writes := Split(ops(c.n, c.bytes), LoadOf, Load{})
		if len(writes) != c.writes || len(slices.Concat(writes...)) != c.n {
			t.Errorf("%d of %d bytes: %d writes, want %d", c.n, c.bytes, len(writes), c.writes)
		}
		for _, w := range writes {
			if err := (Write{Ops: w}).Validate(); err != nil {
				t.Error(err)
			}
		}
	}
}
