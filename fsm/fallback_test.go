package fsm

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func fallbackOf(scope string, sources ...string) (r fallback.Rule) {
	r.Scope, _ = fallback.ParseScope(scope)
	for _, text := range sources {
		source, _ := fallback.ParseScope(text)
		r.Sources = append(r.Sources, source)
	}
	return r
}

func payIn(scope string) registry.ServiceKey {
	s, _ := fallback.ParseScope(scope)
	return registry.NewServiceKey(s.Namespace, s.Group, "pay")
}

func startsIn(scope, ip string) command.Register {
	return command.Register{Service: payIn(scope), Spec: spec(ip, 80)}
}

func stopsIn(scope, ip string) command.Deregister {
	return command.Deregister{Key: spec(ip, 80).In(payIn(scope)), Kind: registry.AnyKind}
}

// richFallbacks is richStanding with borrowed services.
func richFallbacks(t testing.TB) *node {
	n := richStanding(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelFallbacks}, startsIn("shared/S", "10.0.0.1"),
		fallbackOf("laptop", "public", "shared"), fallbackOf("public/GATE", "shared/S")))
	return n
}

func genFallback(t *rapid.T) command.Command {
	return rapid.SampledFrom([]fallback.Rule{
		fallbackOf("dev", "public"), fallbackOf("public", "dev"), fallbackOf("prod", "dev", "public"), fallbackOf("prod", "public", "dev"),
		fallbackOf("prod/G", "dev"), fallbackOf("public/H", "public/G"), fallbackOf("dev", "dev"),
		fallbackOf("dev"), fallbackOf("public"), fallbackOf("prod"), fallbackOf("prod/G"), fallbackOf("public/H"),
	}).Draw(t, "fallback")
}

// laptop is a consumer of one service that, like the Go SDK, discards a list whose stamp is not higher.
type laptop struct {
	*node
	scope string
	stamp int64
	holds []string
}

// after applies one entry, and checks the consumer's list, also against a node that has started from a snapshot.
func (l *laptop) after(want string, commands ...command.Command) {
	l.tb.Helper()
	l.time -= second // the clock stands still
	for _, result := range l.Apply(l.entry(commands...)).([]command.Result) {
		if result.Err != nil {
			l.tb.Fatal(result.Err)
		}
	}
	loaded := newFSM(l.tb, Options{})
	load(l.tb, loaded, save(l.tb, l.FSM))
	if got, want := contents(l.tb, loaded), contents(l.tb, l.FSM); got != want {
		l.tb.Fatalf("loaded\n%s\nwant\n%s", got, want)
	}
	if s := cmp.Or(l.Service(payIn(l.scope)).Served(), &registry.Service{Stamp: l.DeletedStamp()}); s.Stamp > l.stamp {
		l.stamp, l.holds = s.Stamp, nil
		for _, h := range registry.SelectV2(s, registry.Query{}).Hosts {
			l.holds = append(l.holds, h.IP)
		}
	}
	if got := strings.Join(l.holds, " "); got != want {
		l.tb.Errorf("the consumer holds %q, want %q", got, want)
	}
}

func TestFallback_EverySwitchReachesAConsumerThatComparesStamps(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "public"}
	own := spec("own", 80).In(payIn("public"))
	l.after("", startsIn("shared", "shared"))
	l.after("shared", fallbackOf("public", "dev", "shared"))
	l.after("dev1", startsIn("dev", "dev1"))
	l.after("dev1 dev2", startsIn("dev", "dev2"))
	for _, ails := range []func(*registry.Spec){
		func(s *registry.Spec) { s.Healthy = false }, func(s *registry.Spec) { s.Enabled = false }, func(s *registry.Spec) { s.Weight = 0 },
	} {
		l.after("own", startsIn("public", "own"))
		l.after("dev1 dev2", changed(startsIn("public", "own"), ails))
	}
	l.after("dev1 dev2", startsIn("public", "own"), drainOf("all"))
	l.after("own", endOf(drainOf("all")))
	l.after("dev1 dev2", command.Deregister{Key: own, Kind: registry.AnyKind}, command.ServiceDelete{Key: own.Service})
	l.after("shared", stopsIn("dev", "dev1"), stopsIn("dev", "dev2"), command.ServiceDelete{Key: payIn("dev")}, command.NamespaceDelete{ID: "dev", Confirmed: true})
	l.after("dev3", startsIn("dev", "dev3"), fallbackOf("public", "dev", "shared"))
	l.after("shared", fallbackOf("public", "shared", "dev"))
	l.after("", fallbackOf("public"))
	l.after("dev3", command.ServiceDelete{Key: own.Service}, fallbackOf("public", "dev"))
}

func TestFallback_OfAGroupReplacesTheNamespacesAndFormsNoChain(t *testing.T) {
	l := laptop{node: clusterNamed(t, "own"), scope: "public/GATE"}
	l.after("", startsIn("far/GATE", "far"), startsIn("public/SHOP", "shop"), fallbackOf("dev", "public", "far"), fallbackOf("public", "dev"))
	l.after("dev", startsIn("dev/GATE", "dev"))
	l.after("", fallbackOf("public/GATE", "public/PAY"))
	l.after("shop", fallbackOf("public/GATE", "public/PAY", "public/SHOP"))
	l.after("", stopsIn("public/SHOP", "shop"))
	l.after("dev", fallbackOf("public/GATE"), startsIn("dev/mcp-endpoints", "tool"))
	if s := l.Service(payIn("public/mcp-endpoints")); s != nil {
		t.Errorf("%+v", s)
	}
}

func TestFallback_InARestore(t *testing.T) {
	l, old := laptop{node: clusterNamed(t, "own"), scope: "public"}, newNode(t)
	old.ok(command.FeatureLevel{Level: command.LevelFallbacks - 1})
	without := save(t, l.FSM)
	l.after("dev1", startsIn("dev", "dev1"), startsIn("shared", "shared"), fallbackOf("public", "dev"))
	with := save(t, l.FSM)
	l.after("shared", stopsIn("dev", "dev1"), startsIn("dev", "dev2"), fallbackOf("public", "shared"))
	for _, step := range []struct {
		file []byte
		want string
	}{{save(t, old.FSM), "shared"}, {with, "dev2"}, {without, ""}, {with, "dev2"}} {
		l.restoreLive(step.file)
		l.after(step.want)
	}
	l.after("own", startsIn("public", "own"))
	l.restoreLive(with)
	l.after("own")
	l.all(restoreSteps("exact", with, false)...)
	l.after("dev1")
}

func TestFallback_ABorrowedServiceIsNobodysOwn(t *testing.T) {
	n, k := clusterNamed(t, "own"), payIn("laptop")
	n.all(startsIn("dev", "dev"), fallbackOf("laptop", "dev"))
	if held, empty := n.state.Ledger().Namespace("laptop"), n.EmptyServices(1<<60, 9); held != (registry.Amount{}) || len(empty) > 0 {
		t.Errorf("it counts as %+v, and %v would be cleaned up", held, empty)
	}
	if d := n.state.Demand(startsIn("laptop", "own")); d.Adds.Services != 1 {
		t.Errorf("an own instance demands %+v", d)
	}
	if rule, service := n.state.Demand(fallbackOf("other", "dev")), n.state.Demand(startsIn("dev/G", "dev")); rule.Other == 0 || service.Other == 0 {
		t.Errorf("new borrowers demand %+v and %+v", rule, service)
	}
	n.refused(command.NamespaceDelete{ID: "laptop"}, registry.ErrNamespaceNotEmpty)
	n.refused(command.ServiceDelete{Key: k, IfRevision: n.Service(k).Revision}, registry.ErrGuardFailed)
	n.all(command.IfRevision(command.ServiceCreate{Key: k}, 0), command.ServiceDelete{Key: k})
	if err := n.refused(command.ServiceDelete{Key: k}, registry.ErrInvalid); !strings.Contains(err.Error(), "falls back to dev") {
		t.Error(err)
	}
	n.time += 1000 * second
	n.ok(fallbackOf("laptop"))
	if early, due := n.EmptyServices(n.LastTime()-1, 9), n.EmptyServices(n.LastTime(), 9); len(early) > 0 || len(due) != 1 {
		t.Errorf("cleaned up early: %v; in time: %v", early, due)
	}
}

func TestFallback_TellsOfSwitches(t *testing.T) {
	n := clusterNamed(t, "own")
	n.all(subscribeAll, startsIn("dev", "dev1"), startsIn("shared", "shared"))
	n.wantAnnounced("service.switched ann", command.Annotate(fallbackOf("public", "dev", "shared"), &command.Note{Origin: registry.Origin{User: "ann"}}, Level))
	n.wantAnnounced("", startsIn("dev", "dev2"), stopsIn("dev", "dev1"))
	n.wantAnnounced("service.switched pay; service.down pay deregistered", stopsIn("dev", "dev2"))
	n.wantAnnounced("service.switched pay", startsIn("public", "own"))
	var got []string
	for _, e := range n.Inspector().Events(timeline.Query{Namespace: "public", Kind: timeline.ServiceEdited}) {
		got = append(got, e.Summary())
	}
	if want := []string{"no longer falls back to shared", "falls back to shared instead of dev", "falls back to dev, on a request by ann"}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
	n.wantAnnounced("service.switched pay; service.down pay deregistered", stopsIn("public", "own"))
	if events := backlog(n.FSM, "all").Events; events[len(events)-1].To != "shared" {
		t.Errorf("%+v", events[len(events)-1])
	}
	n.wantAnnounced("service.switched pay; service.down pay borrowing_ended; service.down pay deregistered", stopsIn("shared", "shared"))
}

func TestFallback_IsRefusedBelowItsLevelAndBeyondItsLimits(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelFallbacks - 1})
	n.refused(fallbackOf("a", "b"), registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelFallbacks})
	refused := func(r fallback.Rule, cause string) {
		t.Helper()
		if err := n.refused(r, registry.ErrInvalid); !strings.Contains(err.Error(), cause) {
			t.Error(err)
		}
	}
	refused(fallbackOf("a", strings.Fields("1 2 3 4 5 6 7 8 9")...), "at most 8 sources")
	refused(fallbackOf("a/G", "a"), "the namespace or group itself")
	refused(fallbackOf("a/G", "b", "b/G"), "twice")
	refused(fallbackOf("a", "b/G"), "one group too")
	refused(fallbackOf("a/G@", "b"), "one valid group")
	refused(fallbackOf("a", "b,c"), "one namespace")
	for i := range fallback.MaxRules {
		if i == fallback.MaxBorrowers {
			refused(fallbackOf("a", "s0"), "source of 64 fallbacks")
		}
		n.Apply(n.entry(fallbackOf(fmt.Sprint("b", i), fmt.Sprint("s", i/fallback.MaxBorrowers))))
	}
	refused(fallbackOf("a", "b"), "1024 fallbacks")
	n.all(fallbackOf("b0", "b", "s0"), fallbackOf("b1"), fallbackOf("a", "s0"))
}

// servedLists follows the lists that consumers get by the events alone, as a wait's history does.
type servedLists map[registry.InstanceKey]registry.Spec

func (servedLists) EventsReset(uint64) {}

func (l servedLists) EventsApplied(_ time.Time, events []notify.ServiceEvent) {
	for _, e := range events {
		for _, c := range cmp.Or(e.Borrowed, &notify.Borrowed{Changes: e.Changes}).Changes {
			if c.After == nil {
				delete(l, c.Before.In(e.Service))
			} else {
				l[c.After.In(e.Service)] = c.After.Spec
			}
		}
	}
}

func specsOf(s *registry.Service) (specs []registry.Spec) {
	for _, in := range cmp.Or(s, &registry.Service{}).Instances() {
		specs = append(specs, in.Spec)
	}
	return specs
}

// dueList is what the manual promises the consumers of a service.
func dueList(f *FSM, k registry.ServiceKey) []registry.Spec {
	rules := f.Inspector().Fallbacks()
	rule := cmp.Or(rules.Get(fallback.Scope{Namespace: k.Namespace, Group: k.Group()}), rules.Get(fallback.Scope{Namespace: k.Namespace}), &fallback.Rule{})
	live := slices.DeleteFunc(slices.Clone(rule.Sources), func(s fallback.Scope) bool { return slices.Contains(f.Inspector().Mirrors().Stale(), s.Namespace) })
	for _, s := range slices.Concat([]fallback.Scope{{Namespace: k.Namespace}}, live, rule.Sources) {
		specs := specsOf(f.Service(registry.NewServiceKey(s.Namespace, cmp.Or(s.Group, k.Group()), k.Name())))
		if slices.ContainsFunc(specs, func(s registry.Spec) bool { return s.Healthy && s.Enabled && s.Weight > 0 }) {
			return specs
		}
	}
	return specsOf(f.Service(k))
}

func TestFallback_ListsStampsAndEventsFollowAnyLog(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		f, batched, s, told := New(Options{}), New(Options{}), newScript(t), servedLists{}
		defer f.Close()
		defer batched.Close()
		f.ListenEvents(told)
		logs, last := []*raft.Log{s.entry(command.FeatureLevel{Level: Level}, subscribeAll, genFallback(rt), genFallback(rt))}, map[registry.ServiceKey]*registry.Service{}
		f.Apply(logs[0])
		for range 30 {
			s.time -= second
			logs = append(logs, s.entry(rapid.SliceOfN(rapid.OneOf(
				rapid.Custom(func(t *rapid.T) command.Command { return genCommand(t, f, s) }),
				rapid.Custom(func(t *rapid.T) command.Command {
					return command.Register{Service: genServiceKey(t), Spec: spec("10.0.0.1", 80)}
				}),
				rapid.Custom(genInstanceCommand), rapid.Custom(genFallback),
				rapid.Custom(func(t *rapid.T) command.Command { return genLinkCommand(t, s) }),
				rapid.Custom(func(t *rapid.T) command.Command { return genStandingDrain(t, s) }),
			), 1, 4).Draw(rt, "commands")...))
			f.Apply(logs[len(logs)-1])
			want := servedLists{}
			for _, namespace := range []string{"public", "dev", "prod"} {
				for _, grouped := range []string{"G@@a", "G@@b", "H@@a", "H@@b"} {
					k := registry.ServiceKey{Namespace: namespace, Grouped: grouped}
					list, before := f.Service(k).Served(), cmp.Or(last[k], &registry.Service{})
					if !slices.EqualFunc(specsOf(list), dueList(f, k), registry.Spec.Equal) {
						rt.Fatalf("%s serves %+v, want %+v", k, specsOf(list), dueList(f, k))
					}
					if list == nil {
						continue
					}
					if list.Stamp < before.Stamp || !slices.EqualFunc(specsOf(list), specsOf(before), registry.Spec.Equal) && (list.Stamp == before.Stamp || list.Revision <= before.Revision) {
						rt.Fatalf("%+v follows %+v", list, before)
					}
					last[k] = list
					for _, in := range list.Instances() {
						want[in.In(k)] = in.Spec
					}
				}
			}
			if !reflect.DeepEqual(told, want) {
				rt.Fatalf("the events add up to %+v, want %+v", told, want)
			}
		}
		batched.ApplyBatch(logs)
		compareReplicas(rt, t, f, batched)
	})
}

func (servedLists) EventsReplaced(time.Time, uint64, []notify.ServiceEvent, bool) {}
