package configplan

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
)

// history makes versions 1, 2 and so on. A text that begins with g is that of the gray content.
func history(texts ...string) (versions []*config.Version) {
	last := map[config.Gray]*config.Version{}
	for i, text := range texts {
		v := &config.Version{Revision: uint64(i + 1), ID: uint64(i + 1), MD5: config.MD5(text), Value: config.Value{Content: text}}
		if text[0] == 'g' {
			v.Gray = config.Tag("blue")
		}
		if before := last[v.Gray]; before != nil {
			v.Replaces, v.ID = before.Revision, before.ID
		}
		versions, last[v.Gray] = append(versions, v), v
	}
	return versions
}

func TestLaterChange(t *testing.T) {
	for name, c := range map[string]struct {
		texts   []string
		trimmed []uint64
		want    uint64
	}{
		"none":                                  {[]string{"a", "g1"}, nil, 0},
		"a change":                              {[]string{"a", "g1", "b"}, nil, 3},
		"a repeated change":                     {[]string{"a", "g1", "b", "b"}, nil, 3},
		"only repeats":                          {[]string{"a", "g1", "a", "a"}, []uint64{3}, 0},
		"a change that was undone":              {[]string{"a", "g1", "b", "a"}, nil, 0},
		"a new gray text":                       {[]string{"a", "g1", "b", "g2"}, nil, 0},
		"an edit that keeps the old line":       {[]string{"pw=1", "g1\npw=1", "pw=2", "g2\npw=1"}, nil, 3},
		"an edit that misses the second change": {[]string{"pw=1", "g1\npw=1", "pw=2", "g1\npw=2", "pw=3", "g2\npw=2"}, nil, 5},
		"an edit that takes the new line":       {[]string{"a\npw=1", "g1\na\npw=1", "a\npw=2", "g1\na\npw=2"}, nil, 0},
		"a line from before the release":        {[]string{"pw=1", "pw=2", "g1\npw=1"}, nil, 0},
		"a repeated gray text":                  {[]string{"a", "g1", "b", "g1"}, nil, 3},
		"a repeat whose first is trimmed":       {[]string{"a", "g1", "b", "g1"}, []uint64{2}, 3},
		"a change after a trimmed version":      {[]string{"a", "g1", "b", "c"}, []uint64{1}, 4},
		"a formal content that came second":     {[]string{"g1", "a"}, nil, 2},
	} {
		stored := config.Assemble(config.Key{}, slices.DeleteFunc(history(c.texts...), func(v *config.Version) bool {
			return slices.Contains(c.trimmed, v.Revision)
		}))
		var got uint64
		if later := laterChange(stored, stored.Grays[0]); later != nil {
			got = later.Revision
		}
		if got != c.want {
			t.Errorf("%s: revision %d, want %d", name, got, c.want)
		}
	}
}

func TestMissedChange_IsALineThatTheGrayTextLacks(t *testing.T) {
	for last, want := range map[string]bool{"g2\na": true, "g2\na\nb": false} {
		stored := config.Assemble(config.Key{}, history("a", "g1\na", "a\nb", last))
		if got := missedChange(stored, stored.Grays[0]) != nil; got != want {
			t.Errorf("%q: %t, want %t", last, got, want)
		}
	}
}
