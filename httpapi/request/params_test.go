package request

import (
	"errors"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestParams_Encoding(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ text, want string }{
		{"a=%E5%8C%BA&encoding=UTF-8", "区"},
		{"a=%E5%8C%BA&encoding=GBK", "区"}, // UTF-8 stays, whatever is said
		{"a=%C7%F8&encoding=GBK", "区"},
		{"a=%C7%F8&encoding=gb2312", "区"},
		{"a=%E9&encoding=ISO-8859-1", "é"},
		{"a=%E9&encoding=klingon", "\xe9"},
		{"a=plain&encoding=GBK", "plain"},
	} {
		var p Params
		if err := p.parse(tc.text); err != nil {
			t.Fatal(err)
		}
		charset, _ := p.Get("encoding")
		p.reread(charset)
		if got, _ := p.Get("a"); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.text, got, tc.want)
		}
	}
}

func TestParams_JSON(t *testing.T) {
	t.Parallel()
	var p Params
	if err := p.parseJSON(`{"a":"x","n":1.50,"b":true,"m":{"k":"v"},"z":null} `); err != nil {
		t.Fatal(err)
	}
	for key, want := range map[string]string{"a": "x", "n": "1.50", "b": "true", "m": `{"k":"v"}`, "z": ""} {
		if got, _ := p.Get(key); got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
	for _, bad := range []string{"", "[]", `{"a":1}x`, `{"a":`, "null", "{" + strings.Repeat(`"a":1,`, maxParams) + `"a":1}`} {
		p.reset()
		if err := p.parseJSON(bad); err == nil {
			t.Errorf("%.40q was read as %v", bad, p.list)
		}
	}
}

func TestParams_Lenient(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ name, text, key, want string }{
		{"plain", "a=1&b=2", "b", "2"},
		{"first of several wins", "a=1&a=2", "a", "1"},
		{"plus and percent", "a=x+y%20z%2Bq", "a", "x y z+q"},
		{"decoded once", "a=a%2520b", "a", "a%20b"},
		{"UTF-8", "a=%E5%8C%BA", "a", "区"},
		{"raw UTF-8", "a=区", "a", "区"},
		{"semicolon", "a=1;2&b=3", "a", "1;2"},
		{"stray percent", "a=50%&b=3", "a", "50%"},
		{"broken escape", "a=%ZZ+x", "a", "%ZZ+x"},
		{"escape cut off", "a=%4", "a", "%4"},
		{"equals in value", "a=b=c", "a", "b=c"},
		{"escaped key", "%61=1", "a", "1"},
		{"no value", "a&b=1", "a", ""},
		{"trailing and doubled separators", "&a=1&&", "a", "1"},
		{"raw object keeps plus", `a={"tz":"GMT+8"}&b=1`, "a", `{"tz":"GMT+8"}`},
		{"raw object keeps ampersand", `a={"u":"x&y=z;50%"}&b=1`, "a", `{"u":"x&y=z;50%"}`},
		{"after a raw object", `a={"u":"x&y"}&b=1`, "b", "1"},
		{"raw object with good escapes", `a={"u":"x%20y+z"}`, "a", `{"u":"x y+z"}`},
		{"raw brace that is no object", `a={x&b=1`, "b", "1"},
		{"raw object and more", `a={"u":1}x&b=2`, "a", `{"u":1}x`},
		{"escaped object is a form value", `a=%7B%22u%22%3A%22x+y%22%7D`, "a", `{"u":"x y"}`},
	} {
		t.Run(tc.name, func(t *testing.T) {
			t.Parallel()
			var p Params
			if err := p.parse(tc.text); err != nil {
				t.Fatal(err)
			}
			if got, _ := p.Get(tc.key); got != tc.want {
				t.Errorf("got %q, want %q", got, tc.want)
			}
		})
	}
}

func TestParams_TooMany(t *testing.T) {
	t.Parallel()
	var p Params
	if err := p.parse(strings.Repeat("a=1&", maxParams)); err != nil {
		t.Fatalf("%d parameters: %v", maxParams, err)
	}
	if err := p.parse("b=1"); !errors.Is(err, registry.ErrInvalid) {
		t.Errorf("one more: %v, want ErrInvalid", err)
	}
}

// Pairs that say nothing are not counted, so nothing but their cost bounds them: looking to
// the end of the body for each of them took seconds for one request.
func TestParams_EmptyPairsTakeLinearTime(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"separators": strings.Repeat("&", 1<<22), "equal signs": strings.Repeat("=&", 1<<21),
	} {
		var p Params
		started := time.Now()
		if err := p.parse(text); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		// Far from both: a second on a busy machine, and the minutes of quadratic time.
		if took := time.Since(started); took > 10*time.Second {
			t.Errorf("%s: %d bytes took %s", name, len(text), took)
		}
	}
}

// FuzzParams compares with net/url where that accepts the text and no value is a raw
// object, the one place where the rules differ for well-formed text.
func FuzzParams(f *testing.F) {
	for _, seed := range []string{"a=1&b=2", "a=%zz", `a={"b":"c&d"}&e=f`, "=&=&", "a={&b={\"", "a=%E5;b", "%=+%2"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var p Params
		if err := p.parse(text); err != nil {
			return
		}
		values, err := url.ParseQuery(text)
		if err != nil || strings.Contains(text, "={") {
			return
		}
		for key, want := range values {
			if got, found := p.Get(key); key != "" && (!found || got != want[0]) {
				t.Errorf("%q: %q = %q, want %q", text, key, got, want[0])
			}
		}
	})
}
