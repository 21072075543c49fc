package versions

import (
	"strings"
	"testing"
	"time"
)

func seen(contents ...string) (all []Sighting) {
	for _, c := range contents {
		all = append(all, Sighting{Content: c})
	}
	return all
}

func TestProblems_EachFaultIsFound(t *testing.T) {
	v2, v9, v10 := Content(2), Content(9), Content(10)
	for name, tc := range map[string]struct {
		spoil func(*Client)
		want  string
	}{
		"skipped and repeated versions": {func(*Client) {}, ""},
		"an older version":              {func(c *Client) { c.Callbacks = seen(v9, v2, v10) }, `"version=2" after version 9`},
		"a deletion":                    {func(c *Client) { c.Callbacks = seen("", v10) }, `called back with ""`},
		"a foreign content":             {func(c *Client) { c.Callbacks = seen(v2, "3", v10) }, `called back with "3"`},
		"no callback":                   {func(c *Client) { c.Callbacks = nil }, `ends on ""`},
		"a missed last version":         {func(c *Client) { c.Callbacks = seen(v9) }, `ends on "version=9"`},
		"an old snapshot":               {func(c *Client) { c.Snapshot = v9 }, `the snapshot "version=9"`},
		"an absent read":                {func(c *Client) { c.Reads = seen(v2, "", v2) }, `read ""`},
		"no read":                       {func(c *Client) { c.Reads = nil }, "no read"},
		"a lost snapshot":               {func(c *Client) { c.SnapshotLost = []time.Time{{}} }, "file is missing"},
	} {
		c := Client{Name: "sdk", Callbacks: seen(v2, v9, v9, v10), Reads: seen(v2), Snapshot: v10}
		tc.spoil(&c)
		got := strings.Join(History{Last: 10, Clients: []Client{c}}.Problems(time.Time{}), "\n")
		if !strings.Contains(got, tc.want) || tc.want == "" && got != "" || strings.Contains(got, "\n") {
			t.Errorf("%s: %q, want one problem with %q", name, got, tc.want)
		}
	}
}

func TestSentBack_AllowsOnlyTheRestoreThatWasAskedFor(t *testing.T) {
	start := time.Unix(0, 0)
	restores := []Restore{{At: start.Add(1500 * time.Millisecond), Version: 3}}
	for name, c := range map[string]struct {
		floor    int
		heard    []int // one each second; 0 is a deletion
		sentBack bool
	}{
		"to the backup":             {0, []int{4, 5, 3, 6}, false},
		"before the restore":        {0, []int{5, 3, 6}, true},
		"to another version":        {0, []int{4, 5, 4}, true},
		"to nothing":                {0, []int{4, 5, 0, 3}, true},
		"to the backup once more":   {0, []int{4, 5, 3, 6, 3}, true},
		"a new client at its floor": {5, []int{5}, false},
		"a new client below it":     {5, []int{4}, true},
	} {
		client := Client{Floor: c.floor}
		for i, version := range c.heard {
			s := Sighting{At: start.Add(time.Duration(i) * time.Second)}
			if version > 0 {
				s.Content = Content(version)
			}
			client.Callbacks = append(client.Callbacks, s)
		}
		if got := (History{Clients: []Client{client}, Restores: restores}).SentBack(start); (len(got) > 0) != c.sentBack {
			t.Errorf("%s: got %q", name, got)
		}
	}
}
