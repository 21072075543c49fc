package fsm

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// copied completes a mirror's copy, which has no instances.
func copied(term uint64, namespace string) mirror.Update {
	c := mirrored(term, namespace)
	c.Mirrors[0].Index = 7
	return c
}

func richKeeps(t testing.TB) *node {
	n := richCalls(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelKeptMirrors}, copied(n.term, "west"), mirror.Keep{Namespace: "west", Until: n.time + 60*second}))
	return n
}

func (n *node) wantKept(until int64) {
	n.tb.Helper()
	if got := n.Inspector().Keeps().Until("west"); got != until {
		n.tb.Errorf("the mirror is kept until %d, want %d", got, until)
	}
}

func TestLevels_Keeps(t *testing.T) {
	fromLevel(t, command.LevelKeptMirrors, "a mirror can be kept", func(n *node) bool {
		n.ok(copied(n.term, "west"))
		return n.do(mirror.Keep{Namespace: "west", Until: 5}).Err == nil
	})
}

func TestKeep_OutlastsTheLeadersRecordsButNotTheMirror(t *testing.T) {
	n := clusterNamed(t, "own")
	keep := mirror.Keep{Namespace: "west", Until: n.time + 60*second}
	emptied := turnsStale(n.term, "west")
	emptied.Mirrors[0].Cluster = ""
	for _, end := range []command.Command{mirror.Keep{Namespace: "west"}, emptied, mirror.Update{Term: n.term, Drop: "west"}} {
		if !n.all(copied(n.term, "west"), keep).Changed || n.ok(keep).Changed {
			t.Error("only the first of two equal keeps is a change")
		}
		n.ok(turnsStale(n.term, "west"))
		n.wantKept(keep.Until)
		n.ok(end)
		n.wantKept(0)
	}
}

func TestKeep_LastsAtMostSevenDays(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(copied(n.term, "west"), mirror.Keep{Namespace: "west", Until: 1 << 62})
	n.wantKept(n.state.Globals.LastTime + 7*24*3600*second)
}

func TestKeep_NeedsAMirrorThatIsNotBeingEmptied(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(copied(n.term, "west"), turnsStale(n.term, "west"))
	for namespace, want := range map[string]string{"public": "is no mirror", "west": "has been emptied"} {
		err := n.refused(mirror.Keep{Namespace: namespace, Until: n.time + 60*second}, registry.ErrInvalid)
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", namespace, err)
		}
	}
	n.wantKept(0)
}

func TestKeep_ARestoreLeavesThePresentDeadline(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "west"}
	l.all(copied(l.term, "west"), mirror.Keep{Namespace: "west", Until: 5})
	file := save(t, l.FSM)
	for _, until := range []int64{9, 0} {
		l.ok(mirror.Keep{Namespace: "west", Until: until})
		l.all(restoreSteps("exact"+strings.Repeat("x", int(until)), file, false)...)
		l.wantKept(until)
	}
	l.ok(mirror.Keep{Namespace: "west", Until: 11})
	l.restoreLive(file)
	l.wantKept(11)
	save(t, l.FSM)
}
