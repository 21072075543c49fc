package judge

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/internal/linear"
)

func TestJudge_ChecksCompareAndSwap(t *testing.T) {
	swap := func(second time.Duration, kind linear.Kind, expect, value int, outcome Outcome) Request {
		q := at(second, kind, ConfigKey, value, outcome)
		q.Expect = expect
		return q
	}
	for name, c := range map[string]struct {
		then  []Request
		legal bool
	}{
		"one of two wins":            {[]Request{swap(3, linear.Swap, 1, 2, OK), swap(3, linear.LostSwap, 1, 3, OK)}, true},
		"both win":                   {[]Request{swap(3, linear.Swap, 1, 2, OK), swap(3, linear.Swap, 1, 3, OK)}, false},
		"a second creator wins":      {[]Request{swap(3, linear.Swap, 0, 2, OK)}, false},
		"lost to nobody":             {[]Request{swap(3, linear.LostSwap, 1, 2, OK)}, false},
		"lost to an unknown outcome": {[]Request{swap(3, linear.Swap, 1, 2, Unknown), swap(5, linear.LostSwap, 1, 3, OK)}, true},
		"a lost swap is read":        {[]Request{swap(3, linear.LostSwap, 0, 2, OK), at(5, linear.Read, ConfigKey, 2, OK)}, false},
	} {
		var v Verdict
		v.checkHistories(Record{Requests: append(c.then, swap(1, linear.Swap, 0, 1, OK))}, nil)
		if legal := len(v.Findings) == 0; legal != c.legal {
			t.Errorf("%s: findings %v", name, v.Findings)
		}
	}
}
