package census

import (
	"slices"
	"testing"
)

func TestSeconds(t *testing.T) {
	old, recovered := Sighting{Node: "n1", Cluster: "old"}, Sighting{Node: "n3", Cluster: "new"}
	cutOff := Sighting{Node: "n1", Cluster: "old", Case: Unreachable}
	for name, c := range map[string]struct{ seen, want []Sighting }{
		"one cluster follows another":         {[]Sighting{old, old, recovered, recovered}, nil},
		"the old one returns":                 {[]Sighting{old, recovered, old, recovered, old}, []Sighting{old}},
		"a documented case":                   {[]Sighting{old, recovered, cutOff, cutOff}, []Sighting{cutOff}},
		"it goes on after the case has ended": {[]Sighting{old, recovered, cutOff, old}, []Sighting{cutOff, old}},
	} {
		if got := Seconds(c.seen); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", name, got, c.want)
		}
	}
}
