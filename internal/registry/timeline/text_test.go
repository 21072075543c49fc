package timeline

import "testing"

func TestSummary_AClearedOverrideSaysWhatHasEnded(t *testing.T) {
	for detail, want := range map[string]string{
		"":              "",
		"enabled false": ": no longer drained",
		"enabled true":  ": no longer sets enabled true",
		"weight 3, enabled false, metadata (disk)": ": no longer drained, and no longer sets weight 3, metadata (disk)",
		"weight 3 (a, enabled false, (b))":         ": no longer sets weight 3 (a, enabled false, (b))",
	} {
		e := Event{Kind: OverrideCleared, Detail: detail}
		if got := e.Summary(); got != "override cleared"+want {
			t.Errorf("%q reads %q", detail, got)
		}
	}
}

func TestSummary_ADrainIsCalledADrain(t *testing.T) {
	for detail, want := range map[string]string{
		"enabled false":                            "drain set",
		"enabled false (disk (sdb))":               "drain set: disk (sdb)",
		"weight 3, enabled false, metadata (a, b)": "drain set, with weight 3, metadata: a, b",
		"weight 3 (enabled false)":                 "override set: weight 3 (enabled false)",
		"enabled true":                             "override set: enabled true",
	} {
		e := Event{Kind: OverrideSet, Detail: detail}
		if got := e.Summary(); got != want {
			t.Errorf("%q reads %q", detail, got)
		}
	}
}
