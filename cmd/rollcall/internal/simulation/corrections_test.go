package simulation

import (
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file tests, without a cluster, what the judge concludes from stories that few seeds tell.

func seconds(from, to int64) judge.Span {
	return judge.Span{From: time.Unix(from, 0), To: time.Unix(to, 0)}
}

func acked(change judge.Change, from, to int64) judge.Call {
	return judge.Call{Change: change, Span: seconds(from, to), Acked: true}
}

func TestRestoredOverride_IsThatOfTheBackupAndOnlyForAnAbsentInstance(t *testing.T) {
	register, deregister := judge.Change{Op: judge.Register}, judge.Change{Op: judge.Deregister}
	edited := []judge.Call{acked(register, 1, 1), acked(judge.Change{Op: judge.Edit, Weight: 2}, 2, 2), acked(judge.Change{Op: judge.Edit, Weight: 3}, 3, 3)}
	for name, c := range map[string]struct {
		then []judge.Call
		want []float64
	}{
		"it stays":                         {},
		"it leaves before the backup":      {then: []judge.Call{acked(deregister, 5, 6)}},
		"it leaves during the backup":      {then: []judge.Call{acked(deregister, 9, 11)}, want: []float64{3}},
		"it leaves after the backup":       {then: []judge.Call{acked(deregister, 14, 14)}, want: []float64{3}},
		"it is back before the restore":    {then: []judge.Call{acked(deregister, 14, 14), acked(register, 16, 16)}},
		"it leaves only after the restore": {then: []judge.Call{acked(deregister, 25, 25)}},
	} {
		f := &fixture{offer: &offer{calls: slices.Concat(edited, c.then)}}
		var weights []float64
		for _, call := range f.restoredOverride(restore{save: seconds(10, 12), restore: seconds(20, 22)}) {
			weights = append(weights, call.Weight)
		}
		if !slices.Equal(weights, c.want) {
			t.Errorf("%s: the weights %v may return, want %v", name, weights, c.want)
		}
	}
}

func TestRevivals_NeedAHeartbeatBeforeTheRegistration(t *testing.T) {
	version := func(v string) judge.Change {
		return judge.Change{Op: judge.Register, Metadata: map[string]string{judge.VersionKey: v}}
	}
	old := judge.Instance{Heartbeats: true, Calls: []judge.Call{acked(version("1"), 1, 1), acked(version("2"), 2, 2), acked(judge.Change{Op: judge.Die}, 3, 3)}}
	slow := judge.Instance{Heartbeats: true, Calls: []judge.Call{{Change: version("51"), Span: seconds(10, 16)}, acked(version("51"), 17, 19)}}
	want := []judge.Excuse{{Reason: judge.Revived, Span: seconds(15, 19), Version: "2"}}
	if got := revivals(old, slow); !slices.Equal(got, want) {
		t.Errorf("after a slow registration: %v, want %v", got, want)
	}
	quick := judge.Instance{Heartbeats: true, Calls: []judge.Call{acked(version("51"), 10, 14)}}
	if got := revivals(old, quick); got != nil {
		t.Errorf("after a quick registration: %v", got)
	}
}

func TestWorking_AnOutageHidesAHangingDisk(t *testing.T) {
	for name, c := range map[string]struct {
		hangs  judge.Span
		resume int64
	}{
		"it begins in the outage":    {seconds(21, 100), 41},
		"it was noticed before that": {seconds(5, 100), 35},
	} {
		l := &timeline{began: time.Unix(0, 0), voters: []voters{{time.Unix(0, 0), 3}}, troubles: []*trouble{
			{Span: c.hangs, nodes: []int{1}, behind: true, unnoticed: 6 * time.Second},
			{Span: seconds(20, 30), nodes: []int{0}, down: true},
		}}
		if got := inAll(l.working(), time.Unix(21, 0), 0); !got.Equal(time.Unix(c.resume, 0)) {
			t.Errorf("%s: a majority works from second %d, want %d", name, got.Unix(), c.resume)
		}
	}
}

// pollerWorld has three sound nodes, and a client of Java 1.4 that has got these lists of orders.
func pollerWorld(got []*delivery, polls ...seat) (*world, *app) {
	l := &timeline{began: time.Unix(0, 0), voters: []voters{{time.Unix(0, 0), 3}}}
	a := &app{sdk: sdkmodel.Java1, polls: map[string][]seat{"orders": polls}}
	a.began = l.began
	a.consumes = []string{"orders"}
	a.lists = &lists{of: map[service][]*delivery{a.service("orders"): got}}
	return &world{setup: setup{size: 3}, timeline: l, story: &story{occurred: map[string]int{}}, fleet: &fleet{apps: []*app{a}}}, a
}

func listAt(second int64) *delivery {
	return &delivery{held: []time.Time{time.Unix(second, 0)}}
}

func TestJudgeSeats_APollEndsASearchAlsoIfItsResponseIsDiscarded(t *testing.T) {
	for name, c := range map[string]struct {
		discarded  []seat
		violations int
	}{
		"it polls every minute": {discarded: []seat{{seconds(60, 149), 1}}},
		"it reaches no node":    {violations: 1},
	} {
		w, a := pollerWorld([]*delivery{listAt(1), listAt(120)}, append(c.discarded, seat{seconds(120, 209), 0})...)
		a.badPolls = map[string][]judge.Span{"orders": {seconds(2, 3)}}
		w.ended = time.Unix(130, 0)
		var report judge.Report
		w.judgeSeats(&report)
		if len(report.Violations) != c.violations {
			t.Errorf("%s: %v", name, report.Violations)
		}
	}
}

func TestSawElection_AlsoBetweenTwoProbes(t *testing.T) {
	probe := func(node string, second int64, term uint64) judge.Probe {
		return judge.Probe{Node: node + " since 0", At: time.Unix(second, 0), Leader: "n1", Term: term}
	}
	rs := &readers{probes: []judge.Probe{probe("n2", 36, 2), probe("n3", 36, 2), probe("n2", 39, 3), probe("n2", 40, 3)}}
	if !rs.sawElection(1, seconds(38, 50)) || rs.sawElection(1, seconds(40, 50)) || rs.sawElection(2, seconds(30, 50)) {
		t.Error("only n2 has seen an election, before second 39")
	}
}

func TestStayedInTouch_OnlyIfNoSilenceFitsBetweenTwoProbes(t *testing.T) {
	probe := func(second int64, lag time.Duration) judge.Probe {
		return judge.Probe{Node: "n2 since 0", At: time.Unix(second, 0), Lag: lag}
	}
	rs := &readers{probes: []judge.Probe{
		probe(30, 0), probe(31, 400*time.Millisecond), probe(32, 0), probe(33, 600*time.Millisecond), probe(34, 0), probe(35, 0), probe(38, 0), probe(39, 0),
	}}
	for name, c := range map[string]struct {
		span judge.Span
		want bool
	}{
		"a quick election":       {seconds(31, 33), true},
		"a lag that could grow":  {seconds(33, 35), false},
		"a gap between probes":   {seconds(36, 37), false},
		"before the first probe": {seconds(29, 31), false},
		"after the last probe":   {seconds(39, 41), false},
	} {
		if got := rs.stayedInTouch(1, c.span); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}
