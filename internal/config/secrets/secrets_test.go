package secrets

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// examples are texts between lines of ====, with their secrets in « ».
func examples(t testing.TB) []string {
	data, err := os.ReadFile("testdata/examples.txt")
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(string(data), "\n====\n")
}

var unmark = strings.NewReplacer("«", "", "»", "")

func TestMaskLines_MasksSecretsOnly(t *testing.T) {
	marked := regexp.MustCompile("«.*?»")
	for _, example := range examples(t) {
		for _, end := range []string{"\n", "\r\n"} {
			text := strings.ReplaceAll(example, "\n", end)
			if got, want := strings.Join(MaskLines(unmark.Replace(text)), ""), marked.ReplaceAllString(text, Mask); got != want {
				t.Errorf("got\n%s\nwant\n%s", got, want)
			}
		}
	}
}

func TestMaskLines_ReadsALongLineOfUnfinishedConstructsToItsEnd(t *testing.T) {
	for _, part := range []string{"a", "key", "://a:", ":thin:", "<key ", "x key=[", `x "key":"`, `name="`, " ", "key ", "<key>", "a[b]", "<a:key>", "://a:b/"} {
		if lines := MaskLines("x@ " + strings.Repeat(part, 1<<14/len(part)) + "\n\npwd=x"); lines[2] != "pwd="+Mask {
			t.Errorf("after %q: %s", part, lines[2])
		}
	}
}

// Each of these takes many minutes if a part is read again for each repetition.
func TestRanges_ReadsRepetitionsOnce(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	for name, text := range map[string]string{
		"names":     "@" + strings.Repeat(`name=a">`, 1<<17),
		"indent":    strings.Repeat(" ", 1<<21) + "a " + strings.Repeat("key： {,", 1<<17),
		"flags":     `{"a":[` + strings.Repeat(`"`+strings.Repeat(`'--key=-`, 8000)+`",`, 8) + `1]}`,
		"variables": `{"value":"` + strings.Repeat("a-", 30000) + `"` + strings.Repeat(`,"variables":1`, 1<<15) + "}",
	} {
		if object, isJSON := strings.CutSuffix(text, "}"); isJSON {
			text = object + `,"password":"hunter2"}`
		} else {
			text += "\npassword=hunter2"
		}
		if strings.Contains(strings.Join(MaskLines(text, "mcp-server"), ""), "hunter2") {
			t.Errorf("%s: the password after the repetitions is shown", name)
		}
	}
}

func TestMaskLines_LeavesYAMLThatQuotesJSON(t *testing.T) {
	if got := strings.Join(MaskLines(`prompt: 'Reply as {"answer": "yes"}'`, "agent"), ""); !strings.Contains(got, "Reply as") {
		t.Errorf("a diff has %s", got)
	}
}

func TestMaskLines_MasksASpecificationWithABrokenStart(t *testing.T) {
	for _, start := range []string{"// note\n{", "# note\n{", "/* see https://x */{", ""} {
		if got := strings.Join(MaskLines(start+`"env":{"PAT":"abc"}}`, "mcp-server"), ""); strings.Contains(got, "abc") {
			t.Errorf("a diff has %s", got)
		}
	}
}

func TestRanges_CountAsABrowserDoes(t *testing.T) {
	for text, want := range map[string][][2]int{
		"a: 😀é\npwd: 密x":             {{12, 14}},
		"\ufeff" + `{"env":{"A":1}}`: {{13, 14}},
		"{\"env\":\n  {\"A\":1":      {{0, 7}, {10, 16}}, // broken
	} {
		if got := Ranges(text, "agent"); !slices.Equal(got, want) {
			t.Errorf("%q has %v, want %v", text, got, want)
		}
	}
}

func FuzzMaskLines(f *testing.F) {
	for _, example := range examples(f) {
		f.Add(unmark.Replace(example))
	}
	f.Fuzz(func(t *testing.T, text string) {
		lines, i := MaskLines(text), 0
		for line := range strings.Lines(text) {
			if got := lines[i]; got != line && !strings.Contains(got, Mask) || strings.HasSuffix(got, "\n") != strings.HasSuffix(line, "\n") {
				t.Errorf("%q became %q", line, got)
			}
			i++
		}
		if i != len(lines) {
			t.Errorf("%d lines of %d", len(lines), i)
		}
	})
}
