package yamldoc

import (
	"fmt"
	"maps"
	"reflect"
	"runtime"
	"strings"
	"testing"
)

func TestDecode_TextKeepsItsSpelling(t *testing.T) {
	type m = map[string]string
	for text, want := range map[string]m{
		"---\n# header\n---\na: 010\n---\n# end\n":                   {"a": "010"},
		"{1.10: a, v: !!str 1.10, w: 1e3, x: True}":                  {"1.10": "a", "v": "1.10", "w": "1e3", "x": "True"},
		"a: \"x\r\n  y\"\r\nb: |\r\n  x\r\n  y\r\n":                  {"a": "x y", "b": "x\ny\n"},
		"a: own\n<<: [{a: 1, b: 1}, {b: 2, c: 2}]":                   {"a": "own", "b": "1", "c": "2"},
		"{a: ::1, b: '2001:db8::', c: /h?x=1}":                       {"a": "::1", "b": "2001:db8::", "c": "/h?x=1"},
		"{'a:b': , c:d: null, e:f: g}":                               {"a:b": "", "c:d": "", "e:f": "g"},
		"{\"a\": b, \"c\": 1,} # almost JSON":                        {"a": "b", "c": "1"},
		"{\"a\": \"\\ud83d\\ude00\u2028\", \"b\": 1e3, \"c\": null}": {"a": "😀\u2028", "b": "1e3", "c": ""},
		`a: "\\ud83d\\ude00 \ufdd0"`:                                 {"a": `\ud83d\ude00 ` + "\ufdd0"},
		`{"a":"\ud83d\ude00\/","b":'\ud83d\ude00'}`:                  {"a": "😀/", "b": `\ud83d\ude00`},
		"%YAML 1.2\n---\na: \"x\\u2028z\"\nb: c -,":                  {"a": "x\u2028z", "b": "c -,"},
		"a: &x.y 2030-01-02\nb: *x.y\nc:":                            {"a": "2030-01-02", "b": "2030-01-02", "c": ""},
	} {
		var got m
		v, err := Parse([]byte(text))
		if err == nil {
			err = v.Decode(&got)
		}
		if err != nil || !maps.Equal(got, want) {
			t.Errorf("%q gives %q, %v", text, got, err)
		}
	}
}

func TestParse_RefusalsNameTheLine(t *testing.T) {
	aliases := "a0: &a0 [x,x,x,x,x,x,x,x]\n"
	for i := range 12 {
		aliases += fmt.Sprintf("a%d: &a%[1]d [%s]\n", i+1, strings.Repeat(fmt.Sprintf("*a%d,", i), 8))
	}
	for text, says := range map[string]string{
		"a: 1\n---\n# none\n---\nb: 2": "line 5: holds more than one YAML document",
		aliases:                        "line 7: aliases repeat",
		"a: &a [*a]":                   "line 1: is nested more than",
		"a: &a {<<: *a}":               "line 1: is nested more than",
		"a: " + strings.Repeat("[", 50_000) + strings.Repeat("]", 50_000):                    "line 1: is nested more than",
		strings.Repeat("- ", 50_000):                                                         "line 1: is nested more than",
		"a: &a " + strings.Repeat("x", 1<<16) + "\nb: [" + strings.Repeat("*a,", 2000) + "]": "line 2: aliases repeat",
		"a: 1\nb: c: d":              "line 2: ",
		"a:\n\tb: 1":                 "tab",
		"a:\u00a01\nb: 2":            "no-break",
		"```yaml\na: 1\n```":         "Markdown",
		"a: 1\nb: {zone:eu}":         `line 2: put a space after the colon of "zone"`,
		"a: [2001:db8::, b]":         "ends with a colon in quotes",
		"{a: 1, port:80 }":           "put a space after the colon",
		"{a: 2001:db8::}":            "line 1: ",
		"{a: 2001:db8::, b: c}":      "line 1: ",
		"a: %b":                      "line 1: ",
		"a: 1\nb: 'x\u0085y'":        `line 2: has the invisible line separator U+0085`,
		"# a\u2028b: 1":              `write \u2028 in double quotes`,
		"{\n\"a\": \"b\"\n\"c\": 1}": "line 3: is not valid JSON",
		"{\n\"a\": [1,\n2\n":         "line 3: the JSON is cut off",
		"{\"a\": 1}\n{\"b\": 1}":     "line 2: has more text",
		`{"a": "\ud83d x"}`:          "line 1: is not valid JSON",
		"{\"a\": 1,\n\"a\": 2}":      `line 2: key "a" is already set on line 1`,
		`{a:"b,c"}`:                  "put a space after the colon",
		"a: 1\na: 2":                 `line 2: key "a" is already set on line 1`,
	} {
		v, err := Parse([]byte(text))
		if err == nil {
			_, err = v.Fields()
		}
		if err == nil || !strings.Contains(err.Error(), says) || len(err.Error()) > 200 {
			t.Errorf("%.40q: %.300v, want %q", text, err, says)
		}
	}
}

func TestParse_BrokenJSONCostsLittleMoreThanValidJSON(t *testing.T) {
	allocated := func(text string) (uint64, error) {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Parse([]byte(text))
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc, err
	}
	for _, item := range []string{"0,", "{\"ip\": \"10.0.0.1\", \"port\": 80},\n"} {
		start := `{"instances": [` + strings.Repeat(item, 50_000)
		valid, err := allocated(start + "{}]}")
		if err != nil {
			t.Fatal(err)
		}
		line := fmt.Sprintf("line %d: ", 1+strings.Count(start, "\n"))
		for _, end := range []string{"{}", "{} {}]}", "{}]}}"} {
			broken, err := allocated(start + end)
			if err == nil || !strings.HasPrefix(err.Error(), line) || broken > valid*3/2 {
				t.Errorf("%q: %d bytes against %d, %v", end, broken, valid, err)
			}
		}
	}
}

func TestParsePieces_GivesTheWholeOrGivesUp(t *testing.T) {
	for text, cuts := range map[string]bool{
		"v: 1\na:\n  - x: 1\n    y:\n      - 2\n\n  # note\n  - |+\n    - z\n\n  - 3\nb: # more\n- 1\n- 2\nc: 3\n": true,
		"---\n# header\n---\na:\n- 1\n-\n- 2\n---\n":                                                               true,
		"a:\n- \"x\n- y\"\n- z\n":           false,
		"a:\n- &x 1\n- *x\n":                false,
		"a:\n- 1\n- 2\n---\nb:\n- 3\n- 4\n": false,
		"a:\n  b:\n  - 1\n  - 2\n":          false,
		"a:\n  - 1\n  - 2\n b: 1\n  - 3\n":  false,
		"|\na:\n- 1\n- 2\n":                 false,
	} {
		whole, _ := newBuilder(text).document(text)
		if got, ok := parsePieces(text, 1); ok != cuts || ok && !reflect.DeepEqual(got, whole) {
			t.Errorf("%q: %v\n got %v\nwant %v", text, ok, got, whole)
		}
	}
}
