package configsyntax

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
)

func TestFlowSigns_CountsEveryCommaThatMayBeInACollection(t *testing.T) {
	for text, want := range map[string]int{
		"a: x,y\nb: ${c},d":        0,
		"a: [1,2]\nb: x,y,z":       2,
		"a: [1,\n2]\nb: x,y":       3,
		"a: [\"]\",\n1,2]":         3,
		"a: [1, # ]\n2,3]":         3,
		"a: [!<]>\n x,y]":          2,
		"{a,a}":                    2,
		"- {a: [b]}\n- [c,d]\ne,f": 4,
		"a:\u0085[1,2]":            2,
	} {
		if got := flowSigns(text); got != want {
			t.Errorf("%q: %d signs, want %d", text, got, want)
		}
	}
}

func TestCost_OfOrdinaryXMLDoesNotGrowWithItsElements(t *testing.T) {
	text := "<beans>" + strings.Repeat(`<bean id="a" class="b"/>`, 80_000) + "</beans>"
	if cost := Cost("a.xml", "", text); cost > 6*len(text) {
		t.Errorf("%d bytes for a text of %d", cost, len(text))
	}
	if err := Examine("a.xml", "", strings.Repeat("<a>", maxDepth+1)).Err; err == nil || !strings.Contains(err.Error(), "nested") {
		t.Errorf("beyond the depth that Cost allows for: %v", err)
	}
}

func allocated(run func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	run()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

func numbered(format string, n int) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

// slack is for the findings, and for the buffers that regular expressions share.
const slack = 256 << 10

func TestCost_CoversTheKeysAndAnchorsThatSpringsReadingKeeps(t *testing.T) {
	for _, text := range []string{numbered("k%d:\n", 5000), numbered("- &a%d\n", 5000), "{" + numbered("k%d,", 5000) + "}", strings.Repeat("[", 5000)} {
		got := allocated(func() { snakeyaml.Read(text, &springYAML{findings: &findings{content: text}}) })
		if cost := YAMLCost(text); got > cost/2 {
			t.Errorf("%.20q: %d bytes, with a cost of %d", text, got, cost)
		}
	}
}

func TestCost_OfPropertiesAndTOMLIsSmallAtAnySize(t *testing.T) {
	for _, c := range [][2]string{
		{"properties", strings.Repeat("a=\\u4e2d,\\\n b\n", 20_000)},
		{"properties", strings.Repeat(`\u\x`, 50_000)},
		{"properties", numbered("k%d=1\n", 4*maxKeys)},
		{"properties", numbered("k%d=1\n", 3600)},
		{"toml", numbered("k%d=1\n", 100_000)},
		{"toml", strings.Repeat("a.", maxTOMLSigns-1) + "a=1"},
		{"toml", "a=[" + strings.Repeat("1,", maxTOMLSigns-5) + "]"},
		{"toml", "a='" + strings.Repeat("x", maxTOMLBytes-4)},
	} {
		cost := Cost("a", c[0], c[1])
		if got := allocated(func() { Examine("a", c[0], c[1]) }); got > cost+slack || cost > 10<<20 {
			t.Errorf("%.20q: %d bytes, with a cost of %d", c[1], got, cost)
		}
	}
}

// The error of encoding/json has the path to its place, in several copies.
func TestCost_CoversAnErrorBelowLongKeysOfJSON(t *testing.T) {
	key := `"` + strings.Repeat("~", 1<<20) + `"`
	for _, text := range []string{"{" + key + ":x}", "{" + key + " x}", "// \"\n{" + key + ":", strings.Repeat("{"+key[:1000]+`":`, 1000) + "x"} {
		var bad *Error
		got := allocated(func() { bad = Examine("a", "json", text).Err })
		if cost := Cost("a", "json", text); bad == nil || got > cost+slack {
			t.Errorf("%.20q: %d bytes, with a cost of %d; error %v", text, got, cost, bad)
		}
	}
}
