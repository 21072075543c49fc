package output

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"
	"time"
	"unicode"

	"go.yaml.in/yaml/v4"
)

var awkward = []string{
	"", " a", "a ", "a: b", "a #b", "- a", "no", "Null", "~", "1.0", "0x1f", "1e3", "10.0.0.1:80", "*a",
	`"`, `\n`, "订单",
	"a\nb", "a\tb", "a\rb", "\x1b[2J", "\x00\a\x7f", "\u009b31m", "\u202eevil", "\U000e0001", "plain words",
	"{}", "a - b",
}

func printed(t *testing.T, f Format, v any, render func(*Text)) string {
	t.Helper()
	var b strings.Builder
	if err := (Printer{W: &b, Format: f}).Print(v, render); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestPrint_ControlCharactersNeverReachTheTerminal(t *testing.T) {
	for _, f := range []Format{Table, JSON, YAML} {
		show := func(s string) string {
			return printed(t, f, map[string]string{s: s}, func(t *Text) { t.Row(s, s); t.Line("%s", s) })
		}
		for _, s := range awkward {
			got := show(s)
			raw := strings.ContainsFunc(got, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) })
			if raw || strings.Count(got, "\n") != strings.Count(show("a"), "\n") {
				t.Errorf("%s of %q: %q", f, s, got)
			}
		}
	}
}

func TestPrint_JSONAndYAMLReadBackEqual(t *testing.T) {
	for f, unmarshal := range map[Format]func([]byte, any) error{JSON: json.Unmarshal, YAML: yaml.Unmarshal} {
		for _, s := range awkward {
			want := map[string]any{s: []any{s, map[string]any{"k": s, "l": []any{}}, []any{true, nil, 0.5}}}
			text := printed(t, f, want, nil)
			var got map[string]any
			if err := unmarshal([]byte(text), &got); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("%s of %q reads back as %v, %v:\n%s", f, s, got, err, text)
			}
		}
	}
}

func TestText_AlignsEachTableByItself(t *testing.T) {
	got := Render(func(t *Text) {
		t.Row("NAME", "UP", "AGE", "METADATA")
		t.Row("orders", true, 50*time.Hour, map[string]string{"b": "2", "a": "1"})
		t.Row("", false, 61500*time.Millisecond, time.Time{})
		t.Line("")
		t.Row(90*time.Minute, -time.Second, "1.5 MiB", Count(1, "node"))
	})
	want := `NAME    UP   AGE   METADATA
orders  yes  2d2h  a=1,b=2
-       no   1m2s  -

1h30m  0s  1.5 MiB  1 node
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestRender_PadsByDisplayWidth(t *testing.T) {
	got := Render(func(t *Text) {
		t.Row("NAME", "N")
		t.Row("生产环境", 1)
		t.Row("cafe\u0301", 2)
		t.Row("Ａ🚀", 3)
		t.Line("")
		t.Row("a", "new table")
	})
	if want := "NAME      N\n生产环境  1\ncafe\u0301      2\nＡ🚀      3\n\na  new table\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
