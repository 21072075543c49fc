package notify

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestWatch_Matches(t *testing.T) {
	k := registry.NewServiceKey("public", "blue", "orders-eu")
	for _, row := range []struct {
		w    Watch
		want bool
	}{
		{Watch{Namespace: "public", Group: "blue", Name: "orders-eu"}, true},
		{Watch{Namespace: "public", Group: "blue", Name: "orders"}, false},
		{Watch{Namespace: "public", Group: "blue", Name: "orders", Prefix: true}, true},
		{Watch{Namespace: "public", Group: "blue", Prefix: true}, true},
		{Watch{Namespace: "public", Group: "red", Prefix: true}, false},
		{Watch{Namespace: "public", Group: registry.AnyGroup, Prefix: true}, true},
		{Watch{Namespace: "other", Group: registry.AnyGroup, Prefix: true}, false},
	} {
		if got := row.w.Matches(k); got != row.want {
			t.Errorf("%+v matches: %t", row.w, got)
		}
	}
	if got, one := (Watch{Namespace: "public", Group: "blue", Name: "orders-eu"}).Key(); !one || got != k {
		t.Errorf("%s %t", got, one)
	}
	if _, one := (Watch{Namespace: "public", Group: "blue", Prefix: true}).Key(); one {
		t.Error("a watch of many has one key")
	}
}

func TestReason_EveryOneHasAName(t *testing.T) {
	seen := map[string]bool{}
	for r := ReasonRegistered; r <= ReasonEdited; r++ {
		if r.String() == "" || seen[r.String()] {
			t.Errorf("reason %d is called %q", r, r)
		}
		seen[r.String()] = true
	}
	if Reason(0).String() != "" || Reason(99).String() != "" {
		t.Error("what is no reason has a name")
	}
}

func TestWatchOfOneService_MatchesNoOther(t *testing.T) {
	names := []string{"G@@a", "G@@a@@b", "a@@b", "*@@a"}
	for _, name := range names {
		k := registry.NewServiceKey("", "", name)
		w := Watch{Namespace: k.Namespace, Group: k.Group(), Name: k.FullName()}
		if got, one := w.Key(); got != k || !one {
			t.Errorf("the watch of %s has the key %s, %t", k, got, one)
		}
		for _, other := range names {
			if got := w.Matches(registry.NewServiceKey("", "", other)); got != (other == name) {
				t.Errorf("the watch of %s matches %s: %t", name, other, got)
			}
		}
	}
}
