package lastbeats

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func ref(n uint32) registry.LeaseRef {
	return registry.LeaseRef{Number: n, Grant: registry.Position{Index: uint64(n) * 7, Seq: n}}
}

// leader knows leases 1 to 3000, each renewed so many milliseconds ago.
func leader(refs []registry.LeaseRef) (ages []time.Duration, leads bool) {
	for _, r := range refs {
		age := time.Duration(-1)
		if r == ref(r.Number) && r.Number >= 1 && r.Number <= 3000 {
			age = time.Duration(r.Number) * time.Millisecond
		}
		ages = append(ages, age)
	}
	return ages, true
}

func follower([]registry.LeaseRef) ([]time.Duration, bool) { return nil, false }

func clock() time.Time { return time.UnixMilli(1_000_000) }

func TestSource_AFollowerAsksTheLeader(t *testing.T) {
	t.Parallel()
	leading, other := Source{Ages: leader, Now: clock}, Source{Ages: follower, Now: clock}
	asking := Source{Ages: follower, Now: clock, Ask: func(ctx context.Context, topic string, q []byte) map[string][]byte {
		answers := make(map[string][]byte)
		for name, s := range map[string]Source{"n1": other, "n2": leading} {
			a, err := s.Answer(ctx, q)
			if err != nil || topic != Topic {
				t.Errorf("%s on %q: %v", name, topic, err)
			}
			answers[name] = a
		}
		return answers
	}}
	refs := []registry.LeaseRef{ref(5), ref(4000), {Number: 5}, ref(1)}
	want := []int64{999_995, 0, 0, 999_999}
	if got := leading.Of(t.Context(), refs); !slices.Equal(got, want) {
		t.Errorf("on the leader: %v, want %v", got, want)
	}
	if got := asking.Of(t.Context(), refs); !slices.Equal(got, want) {
		t.Errorf("on a follower: %v, want %v", got, want)
	}
	many := make([]registry.LeaseRef, 0, atOnce+500)
	for n := range uint32(atOnce + 500) {
		many = append(many, ref(n+1))
	}
	if got := asking.Of(t.Context(), many); len(got) != len(many) || got[atOnce+499] != 1_000_000-atOnce-500 {
		t.Errorf("%d answers, the last is %d", len(got), got[len(got)-1])
	}
}

func TestSource_WithoutALeaderNothingIsTold(t *testing.T) {
	t.Parallel()
	for name, answers := range map[string]map[string][]byte{
		"nobody": nil, "no leader": {"n1": []byte(`{"ages":null}`)}, "too few": {"n1": []byte(`{"ages":[1]}`)}, "nonsense": {"n1": []byte("x")},
	} {
		s := Source{Ages: follower, Now: clock, Ask: func(context.Context, string, []byte) map[string][]byte { return answers }}
		if got := s.Of(t.Context(), []registry.LeaseRef{ref(1), ref(2)}); !slices.Equal(got, []int64{0, 0}) {
			t.Errorf("%s: %v", name, got)
		}
	}
	if _, err := (Source{Ages: leader, Now: clock}).Answer(t.Context(), []byte("[")); err == nil {
		t.Error("a question that is no JSON is answered")
	}
}
