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
	for want, responses := range map[string][]response{
		"[]":  {at(0, 1), at(time.Minute, 1), {}},
		"[] ": {at(0, 0), at(8*time.Hour, 0)},
		"[the clock of n2 is 8h0m0s ahead of that of n1":                         {at(0, 1), at(8*time.Hour, 0)},
		"[the clock of n2 has jumped, and its consumers may need another 10s to": {at(0, 0), {absent: absent{AfterJump: 10 * time.Second}}},
	} {
		byID := map[string]response{}
		for i, r := range responses {
			byID[fmt.Sprint("n", i+1)] = r
		}
		if got := fmt.Sprint(doubts(byID, nil, nil, time.Minute).Incomplete, " "); !strings.HasPrefix(got, want) {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
