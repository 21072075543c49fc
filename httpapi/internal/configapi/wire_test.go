package configapi

import (
	"encoding/json"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestPollWait_EndsBeforeTheClientsTimeoutWithinBounds(t *testing.T) {
	for timeout, want := range map[string]time.Duration{
		"30000": 29500 * time.Millisecond, "1": 10 * time.Second, "-9223372036854775808": 10 * time.Second, "9223372036854775807": 2 * time.Minute,
	} {
		if got, err := pollWait(timeout); got != want || err != nil {
			t.Errorf("%s: got %v, %v, want %v", timeout, got, err, want)
		}
	}
}

// What was read is read again the same, also when it is encoded twice.
func FuzzParseWatches(f *testing.F) {
	for _, list := range []string{"a\x02g\x02\x01b\x02g\x02md5\x02dev\x01rest", "a%02g%02%01", "a\x01", "\x02\x02\x02\x02\x01", "%"} {
		f.Add(list)
	}
	f.Fuzz(func(t *testing.T, list string) {
		watches, err := parseWatches(list)
		if err != nil || len(watches) == 0 {
			return
		}
		var again strings.Builder
		for _, w := range watches {
			again.WriteString(strings.Join([]string{w.DataID, w.Group, w.MD5, w.Tenant}, wordEnd) + lineEnd)
		}
		if got, err := parseWatches(url.QueryEscape(again.String())); err != nil || !slices.Equal(got, watches) {
			t.Fatalf("%q gave %q, then %q, %v", list, watches, got, err)
		}
	})
}

func FuzzParseCloneList(f *testing.F) {
	for _, body := range []string{`[{"cfgId":"7","dataId":"a","group":"g"},null]`, `[{"configId":7,"targetDataId":"a"}]`, `[{}]`, `{}`, `[1e999]`, ``} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		orders, err := parseCloneList(body)
		if err != nil {
			return
		}
		var elements []*struct{}
		if err := json.Unmarshal([]byte(body), &elements); err != nil ||
			len(slices.DeleteFunc(elements, func(e *struct{}) bool { return e == nil })) != len(orders) {
			t.Fatalf("%q gave %v, but encoding/json says %v", body, orders, err)
		}
	})
}
