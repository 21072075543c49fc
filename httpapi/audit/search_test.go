package audit

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

var start = time.Unix(1e9, 0).UTC()

func second(i int) time.Time { return start.Add(time.Duration(i) * time.Second) }

// filled is a log with a record each second, of which every third is in the namespace dev.
func filled(t *testing.T, records, padding int) (*Log, string) {
	t.Helper()
	path, next := filepath.Join(t.TempDir(), "audit.log"), 0
	l, err := Open(Options{Path: path, MaxMiB: 1}, "n1", func() time.Time { return second(next) }, hclog.NewNullLogger())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	for ; next < records; next++ {
		l.write(apiv1.AuditRecord{Action: "config.publish", Target: []string{"dev", "dev2", "public"}[next%3] + "/G/a",
			Reason: fmt.Sprintf("<%d>", next), New: strings.Repeat("x", padding*(next%4))})
	}
	return l, path
}

// pages follows a search to its end, as a client does. ask returns the JSON of each node's response.
func pages(t *testing.T, s Search, ask func(Search) map[string]any) (reasons string, last apiv1.AuditFeed) {
	t.Helper()
	for range 500 {
		var found map[string]Found
		text, _ := json.Marshal(ask(s))
		if err := json.Unmarshal(text, &found); err != nil {
			t.Fatal(err)
		}
		last = merge(s, found)
		for _, r := range last.Items {
			reasons += r.Reason
		}
		if last.Next == "" {
			return reasons, last
		}
		s.Before, _ = strconv.ParseUint(last.Next, 10, 64)
	}
	t.Fatal("the pages do not end")
	return "", last
}

func alone(t *testing.T, l *Log) func(Search) map[string]any {
	return func(s Search) map[string]any {
		found, err := l.Search(t.Context(), s, []registry.Namespace{{ID: "dev", Name: "开发 Shop"}})
		if err != nil {
			t.Fatal(err)
		}
		return map[string]any{"n1": found}
	}
}

func descending(from, to, step int) (reasons string) {
	for i := from; i >= to; i -= step {
		reasons += fmt.Sprintf("<%d>", i)
	}
	return reasons
}

func TestSearch_ReadsTheKeptFiles(t *testing.T) {
	l, path := filled(t, 90, 30_000)
	if rotated, _ := rotatedFiles(path); len(rotated) < 3 || len(l.changes.recent) > 50 {
		t.Fatalf("the log is too short: %v", rotated)
	}
	for name, c := range map[string]struct {
		Search
		want string
	}{
		"the oldest":     {Search{Filter: Filter{Text: "<0>"}}, "<0>"},
		"all":            {Search{}, descending(89, 0, 1)},
		"a namespace":    {Search{Namespace: "dev", Since: positionAt(second(70))}, descending(87, 72, 3)},
		"its name":       {Search{Filter: Filter{Text: "开发 shop"}, Before: positionAt(second(9))}, "<6><3><0>"},
		"a shown target": {Search{Filter: Filter{Text: "Shop (dev)/G"}, Before: positionAt(second(2))}, "<0>"},
		"a range":        {Search{Before: positionAt(second(30)), Since: positionAt(second(20))}, descending(29, 20, 1)},
	} {
		for _, l.readTime = range []time.Duration{0, time.Hour} {
			c.Limit, c.Bytes = 8, 300_000
			got, last := pages(t, c.Search, alone(t, l))
			if got != c.want || (len(last.Ends) == 1) != (c.Since == 0) {
				t.Errorf("%s, reading for %s: got %s and %+v, want %s", name, l.readTime, got, last.Ends, c.want)
			}
		}
	}
}

func TestSearch_SaysWhereTheRecordsEnd(t *testing.T) {
	l, path := filled(t, 90, 30_000)
	l.readTime = time.Hour
	rotated, _ := rotatedFiles(path)
	kept, err := os.ReadFile(rotated[1])
	if err != nil {
		t.Fatal(err)
	}
	oldest, _ := linePosition(kept)
	if err := os.WriteFile(rotated[0], []byte("\x00\x00\n"+`{"time":"20`), 0o600); err != nil {
		t.Fatal(err)
	}
	s := Search{Filter: Filter{Text: "<0>"}, Limit: 2, Bytes: 1}
	want := []apiv1.AuditEnd{{Node: "n1", Oldest: timeAt(oldest)}}
	if got, last := pages(t, s, alone(t, l)); got != "" || !slices.Equal(last.Ends, want) {
		t.Errorf("got %q and %+v, want %+v", got, last.Ends, want)
	}
	tooEarly := s
	tooEarly.Before = positionAt(start)
	if _, last := pages(t, tooEarly, alone(t, l)); !slices.Equal(last.Ends, want) {
		t.Errorf("before the oldest record: %+v, want %+v", last.Ends, want)
	}
	if err := os.Mkdir(strings.Replace(rotated[0], "-size", "-other", 1), 0o700); err != nil {
		t.Fatal(err)
	}
	if _, last := pages(t, s, alone(t, l)); len(last.Ends) != 1 || last.Ends[0].Error == "" {
		t.Errorf("with a file that cannot be read: %+v", last.Ends)
	}
}

func TestSearch_FindsATokenInMemoryAndInTheFiles(t *testing.T) {
	l, _ := filled(t, 3, 0)
	l.write(apiv1.AuditRecord{Origin: apiv1.Origin{User: "token:ci", Address: "10.0.0.7"}, Action: "role.grant", Detail: "ann", Reason: "<found>"})
	for range 2 {
		for _, text := range []string{"token:ci", "10.0.0.7", "ROLE.GR", "ann"} {
			if got, _ := pages(t, Search{Filter: Filter{Text: text}, Limit: 10, Bytes: 1 << 20}, alone(t, l)); got != "<found>" {
				t.Errorf("%s finds %q, with %d records in memory", text, got, len(l.changes.recent))
			}
		}
		l.changes.recent = nil
	}
}

func TestSearch_SaysThatAnOlderMemberHasSearchedLess(t *testing.T) {
	l, _ := filled(t, 3, 0)
	mixed := func(s Search) map[string]any {
		found := alone(t, l)(s)
		found["n2"] = json.RawMessage(`{"Records":null,"Stopped":0,"End":{"node":""}}`)
		return found
	}
	for text, doubted := range map[string]bool{"token:ci": true, "": false} {
		_, feed := pages(t, Search{Filter: Filter{Text: text}, Limit: 10, Bytes: 1 << 20}, mixed)
		if feed.Ends[0].Error != "" || (feed.Ends[1].Error != "") != doubted {
			t.Errorf("the search for %q ends with %+v", text, feed.Ends)
		}
	}
}
