package reach

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
)

func TestClockDoubts(t *testing.T) {
	at := func(offset time.Duration, listed int) response {
		return response{absent: absent{Clock: int64(24*time.Hour + offset)}, Consumers: make([]consumers.Consumer, listed)}
	}
	for name, c := range map[string]struct {
		responses []response
		want      string
	}{
		"a small skew":         {[]response{at(0, 1), at(time.Minute, 1), {}}, "[]"},
		"all have the change":  {[]response{at(0, 0), at(8*time.Hour, 0)}, "[]"},
		"one lacks the change": {[]response{at(0, 1), at(8*time.Hour, 0)}, "[the clock of n2 is 8h0m0s ahead of that of n1"},
		"a jump":               {[]response{at(0, 0), {absent: absent{AfterJump: time.Second}}}, "[the clock of n2 has jumped"},
	} {
		byID := map[string]response{}
		for i, r := range c.responses {
			byID[fmt.Sprint("n", i+1)] = r
		}
		if got := fmt.Sprint(doubts(byID, nil, nil, time.Minute).Incomplete); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
