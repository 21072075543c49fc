package fsm

import (
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// mirrored puts instances into the service pay of a mirror, and removes those that begin with a minus.
func mirrored(term uint64, namespace string, ips ...string) mirror.Update {
	change := mirror.Change{Key: payIn(namespace)}
	for _, ip := range ips {
		if gone, removes := strings.CutPrefix(ip, "-"); removes {
			change.Remove = append(change.Remove, spec(gone, 80).Address)
		} else {
			change.Put = append(change.Put, spec(ip, 80))
		}
	}
	return mirror.Update{Term: term, Mirrors: []mirror.Mirror{{Namespace: namespace, Link: "l", Source: "public", Cluster: "other"}}, Services: []mirror.Change{change}}
}

func turnsStale(term uint64, namespace string) mirror.Update {
	c := mirrored(term, namespace)
	c.Mirrors[0].Stale = true
	return c
}

func lent(expiresAfter uint64, forget bool) mirror.Lend {
	return mirror.Lend{Loans: []mirror.Loan{{Link: "l", Namespace: "public", DurationMs: 1000, Renewed: expiresAfter, Expired: expiresAfter != 0}}, Forget: forget}
}

// richLinks is richFallbacks with a mirror and a loan.
func richLinks(t testing.TB) *node {
	n := richFallbacks(t)
	n.time -= second
	n.Apply(n.entry(mirrored(n.term, "west", "10.2.0.1"), turnsStale(n.term, "west"), lent(0, false)))
	return n
}

func genLinkCommand(t *rapid.T, s *script) command.Command {
	key := genServiceKey(t)
	switch rapid.IntRange(0, 9).Draw(t, "link command") {
	case 0:
		return lent(rapid.Uint64Range(0, 3).Draw(t, "renewed"), rapid.Bool().Draw(t, "forget"))
	case 1:
		return mirror.Update{Term: s.term, Drop: key.Namespace}
	case 2, 3:
		return mirror.Keep{Namespace: key.Namespace, Until: rapid.Int64Range(-1, 3).Draw(t, "until") << 28}
	}
	c := mirrored(s.term, key.Namespace, rapid.SliceOfN(rapid.SampledFrom([]string{"10.0.0.1", "10.0.0.2", "-10.0.0.1", "-10.0.0.2", "no ip"}), 0, 3).Draw(t, "ips")...)
	c.Services[0].Key, c.Mirrors[0].Stale, c.Bulk = key, rapid.Bool().Draw(t, "stale"), rapid.Bool().Draw(t, "bulk")
	c.Mirrors[0].Index = rapid.Uint64Range(0, 3).Draw(t, "index")
	return c
}

// writesTo are all commands that a mirror with the instance w1 refuses.
func writesTo(namespace string) []command.Command {
	k := payIn(namespace)
	in := spec("w1", 80)
	return []command.Command{
		startsIn(namespace, "own"), stopsIn(namespace, "w1"), command.Update{Service: k, Spec: in}, command.Patch{Key: in.In(k), Weight: new(2.0)},
		command.SessionPublish{Service: k, Specs: []registry.Spec{in}}, command.MetadataBatch{Service: k},
		command.OverrideSet{Override: registry.Override{Key: in.In(k), Enabled: new(true)}},
		command.OverrideSet{Override: registry.Override{Key: in.In(k), Enabled: new(false), Weight: new(2.0)}},
		command.ServiceCreate{Key: k}, command.ServiceUpdate{Key: k}, command.ServiceMinimum{Key: k}, command.ServiceDelete{Key: k},
		command.ClusterUpdate{Key: k, Cluster: registry.NewCluster("DEFAULT")}, command.NamespaceDelete{ID: namespace}, fallbackOf(namespace, "dev"),
	}
}

func drainIn(namespace, ip string) command.OverrideSet {
	return command.OverrideSet{Override: registry.Override{Key: spec(ip, 80).In(payIn(namespace)), Enabled: new(false)}}
}

func TestMirror_TakesNoWritesButDrains(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "west"}
	l.after("w1 w2", mirrored(l.term, "west", "w1", "w2"))
	for _, c := range writesTo("west") {
		if err := l.refused(c, registry.ErrInvalid); !strings.Contains(err.Error(), "is a mirror") {
			t.Errorf("%T: %v", c, err)
		}
	}
	svc := l.Service(payIn("west"))
	if _, same := l.Unchanged(command.Register{Service: svc.Key, Spec: svc.Instances()[0].Spec}); same {
		t.Error("an equal registration is acknowledged")
	}
	if svc.Instances()[0].Ephemeral || svc.Clusters[0].Checker.Type != registry.CheckNone {
		t.Errorf("a lease or a probe could end it: %+v", svc)
	}
	l.after("w2", drainIn("west", "w1"))
	l.after("w2", mirrored(l.term, "west", "-w1"), mirrored(l.term, "west", "w1"))
	l.refused(mirror.Update{Term: l.term, Drop: "west"}, registry.ErrNamespaceNotEmpty)
	l.after("", mirrored(l.term, "west", "-w1", "-w2"))
	l.wantOutages("")
	l.after("own", mirror.Update{Term: l.term, Drop: "west"}, startsIn("west", "own"))
	l.refused(mirrored(l.term, "west"), registry.ErrNamespaceNotEmpty)
	l.refused(mirrored(l.term+1, "north"), registry.ErrGuardFailed)
}

func TestMirror_RanksAfterLiveSourcesWhileItIsStale(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "public"}
	l.after("w", mirrored(l.term, "west", "w"), mirrored(l.term, "north", "n"), fallbackOf("public", "west", "north"))
	l.after("n", turnsStale(l.term, "west"))
	l.after("n", fallbackOf("public", "west", "dev", "north"))
	l.after("w", turnsStale(l.term, "north"))
	l.after("d", startsIn("dev", "d"))
	l.after("w", mirrored(l.term, "west"))
}

func TestMirror_InARestore(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "public"}
	l.after("old", mirrored(l.term, "west", "old"), mirrored(l.term, "north", "n"), fallbackOf("public", "west", "north"))
	file := save(t, l.FSM)
	l.after("new", mirrored(l.term, "west", "-old", "new", "drained"), drainIn("west", "drained"), lent(0, false),
		mirrored(l.term, "north", "-n"), mirror.Update{Term: l.term, Drop: "north"})
	l.restoreLive(file)
	l.after("new")
	l.all(restoreSteps("exact", file, false)...)
	l.after("drained new")
	l.after("", mirrored(l.term, "west", "-new", "-drained"))
	if records := l.Inspector(); len(records.Mirrors()) != 1 || len(records.Loans()) != 1 {
		t.Error(records.Mirrors(), records.Loans())
	}

	other := clusterNamed(t, "other")
	other.ok(startsIn("west", "own"))
	steps := restoreSteps("conflict", save(t, other.FSM), false)
	l.all(steps[:len(steps)-1]...)
	if err := l.do(steps[len(steps)-1]).Err; err == nil || !strings.Contains(err.Error(), "is a mirror now") {
		t.Error(err)
	}
}

func TestMirror_ABulkUpdateSparesTheTimeline(t *testing.T) {
	n := clusterNamed(t, "own")
	c := mirrored(n.term, "west", "a", "b", "no ip")
	c.Bulk = true
	if result, events := n.ok(c), n.Inspector().Events(timeline.Query{Namespace: "west"}); result.Skipped != 1 || len(events) != 1 {
		t.Error(result, events)
	}
}

func TestLoan_DoesNotExpireAfterARenewal(t *testing.T) {
	n := clusterNamed(t, "own")
	first, second := n.ok(lent(0, false)).Index, n.ok(lent(0, false)).Index
	for _, step := range []struct {
		mirror.Lend
		found, expired bool
	}{{lent(first, false), true, false}, {lent(first, true), true, false}, {lent(second, false), true, true}, {lent(second, true), false, false}} {
		n.ok(step.Lend)
		if loan, found := n.Inspector().Loans().Get("l", "public"); found != step.found || loan.Expired != step.expired {
			t.Errorf("after %+v: %+v", step, loan)
		}
	}
}
