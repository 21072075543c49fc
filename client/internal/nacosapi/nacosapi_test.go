package nacosapi

import (
	"slices"
	"testing"
)

func TestEventIndex(t *testing.T) {
	for text, want := range map[string]uint64{
		` {"index":42,"namespace":"public"}`: 42, `{"index":7,"added":[{"ip":"10.0`: 7, `{"index":"x"}`: 0, "": 0, "[1,2": 0,
	} {
		if got := eventIndex(text); got != want {
			t.Errorf("%s: %d", text, got)
		}
	}
}

func TestBaseURL(t *testing.T) {
	for in, want := range map[string]string{
		"h": "http://h:8848", "h:1": "http://h:1", "https://h": "https://h:8848", "http://[::1]:2/": "http://[::1]:2", " h ": "http://h:8848",
	} {
		if got, err := baseURL(in); err != nil || got != want {
			t.Errorf("%q: %q, %v", in, got, err)
		}
	}
}

func TestServerList_CannotTurnTLSOff(t *testing.T) {
	got, err := parseServerList("a\nhttp://b:1\nhttps://c", true)
	if err != nil || !slices.Equal(got, []string{"https://a", "https://b:1", "https://c"}) {
		t.Errorf("%v, %v", got, err)
	}
}
