package judge

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func broken(r Report) (rules []Rule) {
	for _, v := range r.Violations {
		rules = append(rules, v.Rule)
	}
	return rules
}

func TestLists_EachFindingNamesItsRule(t *testing.T) {
	override, die := Change{Op: Drain}, acked(10, Change{Op: Die})
	lateDeath := die
	lateDeath.GoneBy = at(100)
	for name, c := range map[string]struct {
		calls []Call
		lists []saw
		want  []Rule
	}{
		"absent":                  {nil, []saw{{2, v1}, {20, nil}, {21, v1}}, []Rule{Stays}},
		"deregistered":            {[]Call{acked(10, deregister)}, []saw{{2, v1}, {20, v1}}, []Rule{Leaves}},
		"dead":                    {[]Call{die}, []saw{{2, v1}, {60, v1}, {61, nil}}, []Rule{Leaves}},
		"dead, with more time":    {[]Call{lateDeath}, []saw{{2, v1}, {60, v1}, {61, nil}}, nil},
		"drained":                 {[]Call{acked(10, override), acked(15, register2)}, []saw{{11, nil}, {16, v2}}, []Rule{Drained}},
		"drained and back":        {[]Call{acked(10, override), acked(15, Change{Op: Undrain})}, []saw{{11, nil}, {16, v1}}, nil},
		"older than one seen":     {[]Call{acked(10, register2)}, []saw{{11, v2}, {12, v1}, {13, v2}}, []Rule{Forward}},
		"a change that is missed": {[]Call{acked(10, register2)}, []saw{{2, v1}, {20, v1}}, []Rule{Current}},
	} {
		var got []Rule
		for _, f := range (example{calls: append([]Call{acked(1, register1)}, c.calls...), lists: c.lists}).judge().Findings {
			got = append(got, f.Rule)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: broke %v, want %v", name, got, c.want)
		}
	}
}

func TestLists_AnOlderListNeedsANodeThatWasBehindSinceThen(t *testing.T) {
	in := Instance{Service: "s", IP: "a", Calls: []Call{acked(1, register1), acked(20, register2)}}
	for name, c := range map[string]struct {
		rewind Span
		want   []Rule
	}{
		"cut off before the change":   {span(15, 30), nil},
		"cut off after it":            {span(25, 30), []Rule{Forward}},
		"kept for too long":           {span(15, 22), []Rule{Forward}},
		"the list did not look older": {Span{}, []Rule{Forward}},
	} {
		consumer := Consumer{Name: "c", Served: []Span{{To: Never}}, Lag: 5 * time.Second, Lists: map[string][]Sighting{"s": {
			{Span: span(21, 21), Hosts: map[string]Values{"a": *v2}}, {span(30, 30), map[string]Values{"a": *v1}, c.rewind},
			{Span: span(33, 33), Hosts: map[string]Values{"a": *v2}},
		}}}
		var r Report
		if r.Lists([]Instance{in}, []Consumer{consumer}); !slices.Equal(broken(r), c.want) {
			t.Errorf("%s: %v, want %v", name, r.Violations, c.want)
		} else if c.want != nil && strings.Count(r.Violations[0].Text, "register") != 2 {
			t.Errorf("%s: no history in %s", name, r.Violations[0].Text)
		}
	}
}

func TestLists_AnOldClaimExcusesNoLostDrain(t *testing.T) {
	lingers := []Excuse{{Span: span(5, 40), Reason: Cut, Version: "1"}}
	for op, want := range map[Op]int{Deregister: 0, Drain: 1} {
		e := example{calls: []Call{acked(1, register1), acked(10, Change{Op: op})}, lists: []saw{{20, v1}, {50, nil}}, excuses: lingers}
		if got := e.judge().Findings; len(got) != want {
			t.Errorf("after %s: %v", op, got)
		}
	}
}

func TestLists_ARuleCountsOnlyWhatCouldBreakIt(t *testing.T) {
	e := example{calls: []Call{acked(1, register1)}, lists: []saw{{2, v1}, {10, v1}, {20, v1}, {40, v1}}, excuses: []Excuse{{Span: span(15, 25), Reason: Cut}}}
	if got := e.judge().Judged; got[Stays] != 2 || got[Leaves] != 0 || got[Drained] != 0 || got[Current] != 3 {
		t.Errorf("judged %v", got)
	}
}

func TestNodes_AgreeUntilARecovery(t *testing.T) {
	first := Probe{At: at(1), Node: "n1", Cluster: "old", Leader: "n1", Term: 2, Index: 7, Digest: "d"}
	for _, c := range []struct {
		change func(*Probe)
		want   []Rule
	}{
		{func(*Probe) {}, nil},
		{func(p *Probe) { p.Digest = "other" }, []Rule{Replicas}},
		{func(p *Probe) { p.Leader = "n2" }, []Rule{OneCluster}},
		{func(p *Probe) { p.Cluster = "new" }, []Rule{OneCluster}},
		{func(p *Probe) { p.At = at(11) }, []Rule{OneCluster}},
		{func(p *Probe) { p.At, p.Cluster, p.Leader, p.Digest = at(11), "new", "n2", "other" }, nil},
	} {
		second := first
		second.Node = "n2"
		c.change(&second)
		var r Report
		if r.Nodes([]Probe{first, second}, []time.Time{at(10)}); !slices.Equal(broken(r), c.want) {
			t.Errorf("%v broke %v, want %v", second, broken(r), c.want)
		}
	}
}

func TestLists_AConsumerOfOneClusterGetsNoOther(t *testing.T) {
	in := Instance{Service: "s", IP: "a", Cluster: "east", Calls: []Call{acked(1, register1)}}
	for _, cluster := range []string{"", "east", "west"} {
		for _, hosts := range []map[string]Values{nil, {"a": *v1}} {
			c := Consumer{Cluster: cluster, Served: []Span{{To: Never}}, Lists: map[string][]Sighting{"s": {{Span: span(9, 9), Hosts: hosts}}}}
			if right := len(Judge([]Instance{in}, []Consumer{c}).Findings) == 0; right != ((hosts == nil) == (cluster == "west")) {
				t.Errorf("a consumer of %q with %v: right is %t", cluster, hosts, right)
			}
		}
	}
}

func TestLists_ASightingWithoutADeadlineIsWaived(t *testing.T) {
	in := Instance{Service: "s", IP: "a", Calls: []Call{acked(1, register1), acked(20, Change{Op: Deregister})}}
	c := Consumer{Served: []Span{span(0, 15), span(40, 60)}, Lag: 5 * time.Second, Lists: map[string][]Sighting{"s": {
		{Span: span(10, 10), Hosts: map[string]Values{"a": *v1}}, {Span: span(30, 30), Hosts: map[string]Values{"a": *v1}}, {Span: span(50, 50)},
	}}}
	if v := Judge([]Instance{in}, []Consumer{c}); len(v.Findings) > 0 || v.Judged[Stays] != 1 || v.Waived[Leaves] != 1 || v.Judged[Leaves] != 1 {
		t.Errorf("%+v", v)
	}
}

func TestContradiction_AListIsHeldUntilTheNext(t *testing.T) {
	seen := []Sighting{{Span: span(1, 1), Hosts: map[string]Values{"a": {Weight: 2}}}, {Span: span(10, 10)}, {Span: span(20, 20)}}
	for _, c := range []struct {
		weight         float64
		promised, want Span
	}{{0, span(5, 20), span(5, 10)}, {0, span(10, 20), Span{}}, {2, span(5, 10), Span{}}, {2, span(5, 15), span(10, 15)}} {
		if got, _ := Contradiction(seen, "a", c.weight, c.promised); got != c.want {
			t.Errorf("weight %g from %v: %v, want %v", c.weight, c.promised, got, c.want)
		}
	}
}
