package hints

import (
	"context"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"
)

const name = "n1.peers:7848"

var before, after = Hint{"n1", "a", netip.MustParseAddr("127.0.0.2")}, Hint{"n1", "a", netip.MustParseAddr("127.0.0.3")}

func TestTable_TrustsOnlyASingleRecentCaller(t *testing.T) {
	for what, row := range map[string]struct {
		calls []Hint // one a second; zero is silence
		want  Hint
	}{
		"a first call":              {[]Hint{before}, before},
		"a stopped member":          {[]Hint{before, {}, {}, {}, {}}, Hint{}},
		"the old one may still run": {[]Hint{before, after}, Hint{}},
		"a moved member":            {[]Hint{before, after, after}, after},
		"a clone of a paused one":   {[]Hint{before, after, before, after, after, after, after, after}, Hint{}},
	} {
		synctest.Test(t, func(t *testing.T) {
			var table Table
			for _, h := range row.calls {
				if h != (Hint{}) {
					table.Called(name, h)
				}
				time.Sleep(time.Second)
			}
			if got, _ := table.For(name); got != row.want {
				t.Errorf("%s: got %v, want %v", what, got, row.want)
			}
		})
	}
}

func TestTable_HasNoHintThatCannotHelp(t *testing.T) {
	var table Table
	table.Called("127.0.0.2:7848", after)
	table.Called(name, after)
	table.Reached(name, before)
	for _, address := range []string{"127.0.0.2:7848", name} {
		if h, found := table.For(address); found {
			t.Errorf("%s has the hint %v", address, h)
		}
	}
}

type neighbour struct{ Table }

func (n *neighbour) QueryPeers(ctx context.Context, _ string, _ []byte) map[string][]byte {
	answer, _ := n.Answer(ctx, nil)
	return map[string][]byte{"n2": answer}
}

func TestSharedHint_ExpiresWithItsCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var a, b neighbour
		a.Called(name, after)
		for age := time.Second; age < 2*ttl; age += time.Second {
			time.Sleep(time.Second)
			b.ask(t.Context(), &a)
			a.ask(t.Context(), &b)
			if _, found := b.For(name); found != (age < ttl) {
				t.Errorf("after %v: found is %v", age, found)
			}
		}
	})
}
