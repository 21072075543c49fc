package judge

import (
	"slices"
	"testing"
)

func TestWrites_AreJudgedByWhatTheirWriterWasTold(t *testing.T) {
	for name, c := range map[string]struct {
		second Write // follows the acknowledged value "a"
		saved  Span  // of a backup that is restored after both
		final  []string
		want   []Rule
	}{
		"overwritten":          {second: Write{Value: "b", Outcome: Acknowledged, Owed: true}, final: []string{"b", "b"}},
		"lost":                 {second: Write{Value: "b", Outcome: Acknowledged}, final: []string{"a"}, want: []Rule{Durable}},
		"not deleted":          {second: Write{Outcome: Acknowledged}, final: []string{"a"}, want: []Rule{Durable}},
		"restored":             {second: Write{Value: "b", Outcome: Acknowledged}, saved: span(3, 4), final: []string{"a"}},
		"not restored":         {second: Write{Value: "b", Outcome: Acknowledged}, saved: span(3, 4), final: []string{"b"}, want: []Rule{Durable}},
		"during the backup":    {second: Write{Value: "b", Outcome: Acknowledged}, saved: span(3, 7), final: []string{"b"}},
		"refused":              {second: Write{Value: "b", Outcome: Refused}, final: []string{"a"}},
		"refused but applied":  {second: Write{Value: "b", Outcome: Refused}, final: []string{"b"}, want: []Rule{Harmless}},
		"refused but owed":     {second: Write{Value: "b", Outcome: Refused, Owed: true}, final: []string{"a"}, want: []Rule{Available}},
		"unknown":              {second: Write{Value: "b", Outcome: Unknown}, final: []string{"b", "b"}},
		"unknown and split":    {second: Write{Value: "b", Outcome: Unknown}, final: []string{"a", "b"}, want: []Rule{Replicas}},
		"a wrong swap fails":   {second: Write{Value: "b", If: "x", Outcome: Conflict, Owed: true}, final: []string{"a"}},
		"a wrong swap passes":  {second: Write{Value: "b", If: "x", Outcome: Acknowledged}, final: []string{"b"}, want: []Rule{Harmless}},
		"a right swap fails":   {second: Write{Value: "b", If: "a", Outcome: Conflict}, final: []string{"a"}, want: []Rule{Harmless}},
		"bad input is named":   {second: Write{Value: "b", Outcome: Refused, BadInput: "heavy", Owed: true, Response: "400 heavy"}, final: []string{"a"}},
		"bad input is unnamed": {second: Write{Value: "b", Outcome: Refused, BadInput: "heavy", Owed: true, Response: "500"}, want: []Rule{Harmless}},
	} {
		c.second.Span = span(5, 6)
		k := &Key{Writes: []Write{{Span: span(1, 2), Value: "a", Outcome: Acknowledged}, c.second}}
		if !c.saved.To.IsZero() {
			k.Restore(c.saved, span(8, 9))
		}
		for _, value := range c.final {
			k.Final = append(k.Final, Read{Span: span(10, 11), Value: value})
		}
		var r Report
		if r.Writes(k); !slices.Equal(broken(r), c.want) {
			t.Errorf("%s: %v, want %v", name, r.Violations, c.want)
		}
	}
}
