package configsyntax

import (
	"strings"
	"testing"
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
	if err := Check("a.xml", "", strings.Repeat("<a>", maxDepth+1)); err == nil || !strings.Contains(err.Error(), "nested") {
		t.Errorf("beyond the depth that Cost allows for: %v", err)
	}
}
