package consumers

import "testing"

func TestMerge_APollAfterAPushCountsWithTheOlderList(t *testing.T) {
	seen := func(revision uint64, at int64) Sighting { return Sighting{List{Revision: revision}, at} }
	for name, c := range map[string]struct {
		pushed, lastPoll Sighting
		want             uint64
	}{
		"a repeated push, then a node that is behind": {seen(9, 26), seen(5, 27), 5},
		"a push, then a response that is discarded":   {seen(9, 26), seen(12, 27), 9},
		"a node that is behind, then a push":          {seen(9, 28), seen(5, 27), 9},
	} {
		id := Identity{Protocol: UDP}
		merged := Merge([]Consumer{{Identity: id, Holds: seen(9, 17), Pushed: c.pushed}, {Identity: id, Holds: c.lastPoll}}, Evidence{})
		if len(merged) != 1 || merged[0].Holds.Revision != c.want {
			t.Errorf("%s: %+v, want revision %d", name, merged, c.want)
		}
	}
}

func TestMerge_AResponseThatMayBeDiscardedDoesNotConfirmARemovedService(t *testing.T) {
	c := Consumer{Identity: Identity{Protocol: UDP}, Polled: 17, Pushed: Sighting{List{Revision: 9}, 26}, Holds: Sighting{ListOf(nil), 27}}
	if merged := Merge([]Consumer{c}, Evidence{})[0]; merged.Confirms(ListOf(nil)) {
		t.Errorf("the poller counts with %+v", merged.Holds)
	}
}
