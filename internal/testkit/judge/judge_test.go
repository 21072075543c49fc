package judge

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

func at(s float64) time.Time { return time.Unix(1000, 0).Add(time.Duration(s * float64(time.Second))) }

func span(from, to float64) Span { return Span{at(from), at(to)} }

func version(v string) map[string]string { return map[string]string{VersionKey: v} }

func acked(s float64, c Change) Call { return Call{Change: c, Span: span(s, s+0.1), Acked: true} }

func failed(s float64, c Change) Call { return Call{Change: c, Span: span(s, s+0.1)} }

var (
	no, yes    = false, true
	register1  = Change{Op: Register, Weight: 2, Metadata: version("1")}
	register2  = Change{Op: Register, Weight: 3, Metadata: version("2")}
	deregister = Change{Op: Deregister}
	drain      = Change{Op: Edit, Enabled: &no}
	undrain    = Change{Op: Edit, Enabled: &yes}
	weight9    = Change{Op: Edit, Weight: 9}
	v1, v2     = &Values{2, version("1")}, &Values{3, version("2")}
)

// saw is what the consumer held at a second; nil is a list without the instance.
type saw struct {
	second float64
	held   *Values
}

type example struct {
	calls      []Call
	excuses    []Excuse
	heartbeats bool
	served     []Span // always, if nil
	dns        bool
	rewinds    []time.Time
	paused     []Span
	lists      []saw
	want       []Fault
	excused    Reason
}

func (e example) judge() Verdict {
	c := Consumer{Name: "c", Served: e.served, Lag: 5 * time.Second, AddressesOnly: e.dns, Rewinds: e.rewinds, Paused: e.paused, Lists: map[string][]Sighting{}}
	if e.served == nil {
		c.Served = []Span{{To: Never}}
	}
	for _, l := range e.lists {
		s := Sighting{Span: span(l.second, l.second), Hosts: map[string]Values{}}
		if l.held != nil {
			s.Hosts["a"] = *l.held
		}
		c.Lists["s"] = append(c.Lists["s"], s)
	}
	return Judge([]Instance{{Service: "s", IP: "a", Heartbeats: e.heartbeats, Calls: e.calls, Excuses: e.excuses}}, []Consumer{c})
}

func check(t *testing.T, examples map[string]example) {
	for name, e := range examples {
		t.Run(name, func(t *testing.T) {
			v := e.judge()
			var got []Fault
			for _, f := range v.Findings {
				got = append(got, f.Fault)
			}
			if !slices.Equal(got, e.want) {
				t.Errorf("findings %v, want %v", got, e.want)
			}
			for reason, instances := range v.Excused {
				if want := reason == e.excused; instances["a"] != want {
					t.Errorf("excused as %q: %t, want %t", reason, instances["a"], want)
				}
			}
		})
	}
}

func TestJudge_Timing(t *testing.T) {
	life := []Call{acked(0, register1), acked(20, deregister)}
	check(t, map[string]example{
		"changes may lag":            {calls: life, lists: []saw{{4, nil}, {5, v1}, {25, v1}, {26, nil}}},
		"a late registration":        {calls: life, lists: []saw{{6, nil}, {7, v1}, {21, nil}}, want: []Fault{Stale}},
		"a lingering instance":       {calls: life, lists: []saw{{1, v1}, {26, v1}, {27, v1}, {50, nil}}, want: []Fault{Stale}},
		"listed before it is called": {calls: life[:1], lists: []saw{{-1, v1}, {1, v1}}, want: []Fault{Stale}},
		"a gap within the lag":       {calls: life, lists: []saw{{1, v1}, {2, nil}, {3, v1}, {21, nil}}, want: []Fault{Missing}},
		"a return within the lag":    {calls: life, lists: []saw{{1, v1}, {21, nil}, {22, v1}, {23, nil}}, want: []Fault{Returned}},
		"the last list is exact":     {calls: life, lists: []saw{{1, v1}, {21, v1}}, want: []Fault{Stale}},
		"the lag restarts after a break": {calls: life, served: []Span{span(0, 22), span(40, 99)},
			lists: []saw{{1, v1}, {44, v1}, {46, nil}}},
		"a change missed in a break is due after it": {calls: life, served: []Span{span(0, 19), span(40, 99)},
			lists: []saw{{1, v1}, {46, v1}, {60, nil}}, want: []Fault{Stale}},
		"a dead host stays for a while": {calls: []Call{life[0], acked(10, Change{Op: Die})}, lists: []saw{{1, v1}, {44, v1}, {45, nil}}},
		"a dead host stays too long": {calls: []Call{life[0], acked(10, Change{Op: Die})},
			lists: []saw{{1, v1}, {46, v1}, {47, nil}}, want: []Fault{Stale}},
	})
}

func TestJudge_UnknownOutcomes(t *testing.T) {
	open := []Call{acked(0, register1), failed(10, deregister)}
	settled := append(slices.Clone(open), acked(40, deregister))
	check(t, map[string]example{
		"both states, in any order": {calls: open, lists: []saw{{1, v1}, {11, nil}, {20, v1}, {30, nil}, {99, v1}}},
		"not before the call":       {calls: open, lists: []saw{{1, v1}, {9, nil}, {99, v1}}, want: []Fault{Missing}},
		"a later call settles it":   {calls: settled, lists: []saw{{1, v1}, {46, v1}, {99, nil}}, want: []Fault{Stale}},
		"an unknown edit survives a registration": {calls: []Call{acked(0, register1), failed(10, weight9), acked(20, register2)},
			lists: []saw{{30, v2}, {31, &Values{9, version("2")}}}},
	})
}

func TestJudge_Edits(t *testing.T) {
	note := Change{Op: Edit, Metadata: map[string]string{"note": "x"}}
	merged := &Values{9, map[string]string{VersionKey: "2", "note": "x"}}
	edits := []Call{acked(0, register1), acked(10, weight9), acked(11, note), acked(20, register2)}
	repeated := []Call{edits[0], edits[1], acked(11, Change{Op: Edit, Weight: register1.Weight}), edits[3]}
	drained := []Call{acked(0, register1), acked(10, drain)}
	check(t, map[string]example{
		"an edit overlays later registrations": {calls: edits, lists: []saw{{30, merged}}},
		"erased metadata":                      {calls: edits[:2], lists: []saw{{11, &Values{Weight: 9}}}, want: []Fault{Stale}},
		"a lost edit":                          {calls: edits, lists: []saw{{30, v2}}, want: []Fault{Stale}},
		"old values come back":                 {calls: edits[:2], lists: []saw{{11, &Values{9, version("1")}}, {12, v1}}, want: []Fault{Stale}},
		"the provider's own weight is no edit": {calls: repeated, lists: []saw{{30, v2}}},
		"a repeated weight stays":              {calls: repeated, lists: []saw{{30, &Values{2, version("2")}}}, want: []Fault{Stale}},
		"DNS shows no values":                  {calls: edits, dns: true, lists: []saw{{30, &Values{}}}},
		"a drained instance returns":           {calls: drained, lists: []saw{{1, v1}, {11, nil}, {40, v1}}, want: []Fault{Returned}},
		"a drain ends":                         {calls: append(drained[:2:2], acked(20, undrain)), lists: []saw{{11, nil}, {21, v1}}},
		"a deregistration ends an edit": {calls: append(drained[:2:2], acked(20, deregister), acked(30, register2)),
			lists: []saw{{11, nil}, {31, v2}}},
		"over HTTP an edit replaces, and so does a registration": {heartbeats: true,
			calls: []Call{acked(0, register1), acked(10, weight9), acked(20, drain), acked(30, register2)},
			lists: []saw{{11, &Values{Weight: 9}}, {21, nil}, {31, v2}}},
	})
}

func TestJudge_Excuses(t *testing.T) {
	live, gap := []Call{acked(0, register1)}, []Excuse{{Span: span(10, 20), Reason: Cut}}
	gone, redo := []Call{live[0], acked(10, deregister)}, []Excuse{{Span: span(11, 13), Reason: LateRedo, Version: "1"}}
	check(t, map[string]example{
		"a gap":                  {calls: live, excuses: gap, lists: []saw{{1, v1}, {11, nil}, {24, nil}, {25, v1}}, excused: Cut},
		"not counted if unused":  {calls: live, excuses: gap, lists: []saw{{1, v1}, {11, v1}}},
		"not before its time":    {calls: live, excuses: gap, lists: []saw{{1, v1}, {9, nil}, {25, v1}}, want: []Fault{Missing}},
		"not after its time":     {calls: live, excuses: gap, lists: []saw{{1, v1}, {26, nil}, {27, v1}}, want: []Fault{Missing}},
		"not in the last list":   {calls: live, excuses: gap, lists: []saw{{1, v1}, {11, nil}}, want: []Fault{Missing}},
		"not for wrong values":   {calls: live, excuses: gap, lists: []saw{{11, v2}, {25, v1}}, want: []Fault{Stale}},
		"a late redo":            {calls: gone, excuses: redo, lists: []saw{{1, v1}, {10.5, nil}, {12, v1}, {14, nil}}, excused: LateRedo},
		"only with that version": {calls: gone, excuses: redo, lists: []saw{{1, v1}, {10.5, nil}, {12, v2}, {14, nil}}, want: []Fault{Returned}},
	})
}

func TestJudge_Rewinds(t *testing.T) {
	gone := []Call{acked(0, register1), acked(10, deregister)}
	held := func(from, to float64) []saw {
		return []saw{{1, v1}, {10.2, nil}, {from, v1}, {to, v1}, {to + 0.1, nil}}
	}
	brief, long := held(10.3, 10.4), held(10.3, 16)
	check(t, map[string]example{
		"reported by the SDK":      {calls: gone, rewinds: []time.Time{at(10.25)}, lists: brief, excused: Rewound},
		"reported at another time": {calls: gone, rewinds: []time.Time{at(9), at(11)}, lists: brief, want: []Fault{Returned}},
		"until the next poll":      {calls: gone, rewinds: []time.Time{at(10.25)}, lists: held(10.3, 14), excused: Rewound},
		"long after the change":    {calls: gone, rewinds: []time.Time{at(12.9)}, lists: held(13, 14), want: []Fault{Returned}},
		"just after a pause":       {calls: gone, paused: []Span{span(9, 12.8)}, rewinds: []time.Time{at(12.9)}, lists: held(13, 14), excused: Rewound},
		"after a later pause":      {calls: gone, paused: []Span{span(12.5, 12.8)}, rewinds: []time.Time{at(12.9)}, lists: held(13, 14), want: []Fault{Returned}},
		"for too long":             {calls: gone, rewinds: []time.Time{at(10.25)}, lists: long, excused: Rewound, want: []Fault{Returned}},
	})
}

func TestJudge_AnEditEndsInALongGap(t *testing.T) {
	drained, back := []Call{acked(0, register1), acked(5, drain)}, []saw{{1, v1}, {6, nil}, {72, v1}}
	check(t, map[string]example{
		"over 60 s":  {calls: drained, excuses: []Excuse{{Span: span(10, 73), Reason: Cut}}, lists: back, excused: Expired},
		"or not":     {calls: drained, excuses: []Excuse{{Span: span(10, 73), Reason: Cut}}, lists: []saw{{1, v1}, {6, nil}, {99, nil}}},
		"under 60 s": {calls: drained, excuses: []Excuse{{Span: span(14, 73), Reason: Cut}}, lists: back, want: []Fault{Returned}},
	})
}

func TestJudge_AnEditEndsWithALateDeregistration(t *testing.T) {
	drained, back := []Call{acked(0, register1), acked(5, drain)}, []saw{{1, v1}, {6, nil}, {12, v1}}
	late := func(from float64, version string) []Excuse {
		return []Excuse{{Span: span(from, from+1), Reason: LateRedo, Version: version}}
	}
	check(t, map[string]example{
		"after the edit":             {calls: drained, excuses: late(10, ""), lists: back, excused: LateRedo},
		"or not":                     {calls: drained, excuses: late(10, ""), lists: []saw{{1, v1}, {6, nil}, {12, nil}}},
		"until the edit is repeated": {calls: append(drained, acked(15, drain)), excuses: late(10, ""), lists: []saw{{1, v1}, {6, nil}, {30, v1}}, want: []Fault{Returned}},
		"before the edit":            {calls: drained, excuses: late(2, ""), lists: back, want: []Fault{Returned}},
		"a late registration":        {calls: drained, excuses: late(10, "2"), lists: back, want: []Fault{Returned}},
	})
}

func TestJudge_AnOldClaimShowsDuringADeregistration(t *testing.T) {
	calls := func(gone float64) []Call {
		return []Call{acked(0, register1), acked(10, register2), acked(gone, deregister)}
	}
	check(t, map[string]example{
		"just replaced":        {calls: calls(11), lists: []saw{{10.2, v2}, {11.2, v1}, {12, nil}}},
		"replaced long before": {calls: calls(14), lists: []saw{{10.2, v2}, {14.2, v1}, {15, nil}}, want: []Fault{Stale}},
		"never after it left":  {calls: calls(11), lists: []saw{{10.2, v2}, {11.2, nil}, {11.3, v1}, {12, nil}}, want: []Fault{Returned}},
	})
}

func TestJudge_AnOldClaimShowsWhenALateRedoIsWithdrawn(t *testing.T) {
	calls := []Call{acked(0, register1), acked(5, weight9), acked(9, register2), acked(10, deregister), acked(11, deregister)}
	lists := []saw{{10.6, nil}, {11.2, v1}, {12, nil}}
	check(t, map[string]example{
		"after a redo": {calls: calls, excuses: []Excuse{{Span: span(10.7, 11.5), Reason: LateRedo, Version: "2"}}, lists: lists},
		"without one":  {calls: calls, lists: lists, want: []Fault{Returned}},
	})
}

func TestJudge_AnAddressThatNobodyRegisteredIsStale(t *testing.T) {
	lists := map[string][]Sighting{"s": {{Span: span(1, 1), Hosts: map[string]Values{"x": {}, "y": {}}}}}
	v := Judge(nil, []Consumer{{Name: "c", Lists: lists}})
	if got := fmt.Sprint(len(v.Findings), v.Count(Stale), v.Count(Missing), v.Lists); got != "2 1 0 1" {
		t.Errorf("findings, stale lists, missing instances, lists = %s, want 2 1 0 1", got)
	}
}

func TestWithout(t *testing.T) {
	got := Without([]Span{span(0, 10), span(20, 30)}, span(2, 4), span(8, 22), span(40, 50))
	if want := []Span{span(0, 2), span(4, 8), span(22, 30)}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestJudge_ABatchThatLeavesOutAnExpiredInstance(t *testing.T) {
	omit := Change{Op: Deregister, Omitted: true}
	calls := func(withdrawal Change) []Call {
		return []Call{acked(1, register1), acked(29, weight9), failed(48, withdrawal), acked(70, withdrawal), acked(80, register2)}
	}
	cut := []Excuse{{Span: span(32, 69), Reason: Cut}}
	edited := &Values{9, version("1")}
	kept := []saw{{30, edited}, {50, nil}, {81, &Values{9, version("2")}}}
	check(t, map[string]example{
		"the edit may stay":        {calls: calls(omit), excuses: cut, lists: kept},
		"the edit may end":         {calls: calls(omit), excuses: cut, lists: []saw{{30, edited}, {50, nil}, {81, v2}}},
		"the instance must leave":  {calls: calls(omit), excuses: cut, lists: []saw{{30, edited}, {78, edited}, {81, v2}}, want: []Fault{Stale}},
		"without a cut it ends":    {calls: calls(omit), lists: kept, want: []Fault{Returned}},
		"a deregistration ends it": {calls: calls(deregister), excuses: cut, lists: kept, want: []Fault{Returned}},
	})
}
