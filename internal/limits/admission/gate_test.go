package admission_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/admission"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

const budget = 8 << 20

// leader is a gate before a real state machine.
type leader struct {
	*admission.Gate
	tb    testing.TB
	state *fsm.FSM
	index uint64
	now   int64
}

func newLeader(tb testing.TB) *leader { return newLeaderAt(tb, fsm.Level) }

func newLeaderAt(tb testing.TB, level uint32) *leader {
	l := &leader{tb: tb, state: fsm.New(fsm.Options{}), now: 1_000_000}
	tb.Cleanup(l.state.Close)
	l.Gate = admission.New(l.state.Meter(), admission.Budget{Bytes: budget, Node: "n1"}, nil)
	l.apply(command.FeatureLevel{Level: level})
	return l
}

func (l *leader) apply(c command.Command) {
	l.tb.Helper()
	encoded, err := codec.EncodeCommand(c)
	if err != nil {
		l.tb.Fatal(err)
	}
	l.index++
	entry := &raft.Log{Index: l.index, Term: 1, Data: codec.PackEntry("n1", 1, l.now, [][]byte{encoded})}
	if r := l.state.Apply(entry).([]command.Result)[0]; r.Err != nil {
		l.tb.Fatalf("%T: %v", c, r.Err)
	}
}

func (l *leader) write(c command.Command) *registry.Error {
	l.tb.Helper()
	ticket, err := l.Admit(c)
	if err == nil {
		if amended, is := ticket.Amended(); is {
			c = amended
		}
		l.apply(c)
		ticket.Release()
	}
	return err
}

func (l *leader) must(all ...command.Command) {
	l.tb.Helper()
	for i, c := range all {
		if err := l.write(c); err != nil {
			l.tb.Fatalf("command %d, a %T: %v", i, command.Open(c).Command, err)
		}
	}
}

func (l *leader) refuses(c command.Command, text string) {
	l.tb.Helper()
	if err := l.write(c); err == nil || !err.Is(registry.ErrTooManyInstances) || !strings.Contains(err.Error(), text) {
		l.tb.Fatalf("%T: got %v, want a refusal with %q", command.Open(c).Command, err, text)
	}
}

// flood writes until the first refusal, and returns how many commands were taken.
func (l *leader) flood(next func(i int) command.Command) int {
	l.tb.Helper()
	for i := 0; l.used() <= budget; i++ {
		if l.write(next(i)) != nil {
			return i
		}
	}
	l.tb.Fatalf("the state has %d bytes, the budget is %d", l.used(), budget)
	return 0
}

func (l *leader) used() int64 { return l.state.Meter().Summary().Bytes }

func service(name ...any) registry.ServiceKey {
	return registry.NewServiceKey("", "", fmt.Sprint(name...))
}

func metadata(bytes int) registry.Metadata {
	return registry.Metadata{{Key: "k", Value: strings.Repeat("v", bytes)}}
}

func spec(port, bytes int) registry.Spec {
	return registry.Spec{
		Address:   registry.Address{Cluster: registry.DefaultCluster, IP: "127.0.0.1", Port: uint16(port)},
		Ephemeral: true, Enabled: true, Healthy: true, Weight: 1, Metadata: metadata(bytes),
	}
}

// All clients have one address and one program, as behind a NAT.
var origin = registry.Origin{Addr: "127.0.0.1", Agent: "sdk"}

func register(k registry.ServiceKey, port, bytes int) command.Command {
	return command.Envelope{Command: command.Register{Service: k, Spec: spec(port, bytes)}, Note: command.Note{Origin: origin}}
}

func publish(session string, k registry.ServiceKey, count, bytes int) command.Command {
	c := command.SessionPublish{
		Session: registry.SessionInfo{ID: session, Node: "n1", Epoch: 1, ClientIP: origin.Addr, Agent: origin.Agent}, Service: k,
	}
	for port := range count {
		c.Specs = append(c.Specs, spec(port, bytes))
	}
	return c
}

func disconnect(session string) command.Command {
	return command.SessionClose{Items: []registry.SessionRef{{ID: session, Published: 1 << 40}}}
}

func TestFlood_IsRefusedWhileItsNeighboursRegister(t *testing.T) {
	if testing.Short() {
		t.Skip("takes over a second; scripts/test.sh --rest runs it")
	}
	for name, next := range map[string]func(i int) command.Command{
		"one connection":                    func(i int) command.Command { return publish("f", service(i), 5, 16_000) },
		"one connection, small instances":   func(i int) command.Command { return publish("f", service(i), 50, 10) },
		"many connections":                  func(i int) command.Command { return publish(fmt.Sprint(i), service(i), 1, 16_000) },
		"many connections, small instances": func(i int) command.Command { return publish(fmt.Sprint(i), service(i), 50, 10) },
		"HTTP, one service":                 func(i int) command.Command { return register(service("f"), i, 1000) },
		"HTTP, many services":               func(i int) command.Command { return register(service(i), 1, 16_000) },
		"services": func(i int) command.Command {
			return command.ServiceCreate{Key: service(i), Spec: registry.ServiceSpec{Metadata: metadata(2000)}}
		},
		"namespaces": func(i int) command.Command {
			return command.NamespaceCreate{Namespace: registry.Namespace{ID: fmt.Sprint(i), Description: strings.Repeat("d", 2000)}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			l := newLeader(t)
			taken := l.flood(next)
			if l.used() < budget*83/100 {
				t.Errorf("refused at %d of %d bytes", l.used(), budget)
			}
			for i := range 40 {
				l.must(publish("neighbour", service("grpc", i), 1, 100), register(service("http"), i, 100))
			}
			l.refuses(next(taken), "--state-budget of node n1")
		})
	}
}

func TestFlood_OfClientsThatLookAlikeLeavesRoomForOtherPrograms(t *testing.T) {
	l := newLeader(t)
	l.flood(func(i int) command.Command { return register(service(i), 1, 10) })
	for i := range 40 {
		l.must(publish("neighbour", service("grpc", i), 1, 100))
	}
}

func TestOverBudget_OnlyGrowthIsRefused(t *testing.T) {
	l, a, b := newLeader(t), service("a"), service("b")
	l.must(publish("c1", a, 50, 16_000), register(b, 1, 1000), register(b, 2, 1000))
	l.SetBudget(admission.Budget{Bytes: l.used() / 2, Node: "n2"})
	for _, c := range []command.Command{
		register(b, 3, 1), register(b, 1, 2000), publish("c1", a, 51, 16_000), publish("c9", b, 1, 1),
		command.Patch{Key: spec(1, 0).In(b), Metadata: new(metadata(2000))},
		command.Patch{Key: spec(1, 0).In(a), Metadata: new(metadata(1))},
		command.MetadataBatch{Service: b, Metadata: metadata(2000)},
		command.ServiceUpdate{Key: a, Spec: registry.ServiceSpec{Metadata: metadata(1)}},
		command.ClusterUpdate{Key: a, Cluster: registry.NewCluster("new")},
		command.OverrideSet{Override: registry.Override{Key: spec(1, 0).In(a), Metadata: metadata(1)}},
	} {
		l.refuses(c, "state budget exceeded")
	}
	l.must(register(b, 1, 1000), register(b, 1, 10), publish("c1", a, 49, 16_000), command.Deregister{Key: spec(2, 0).In(b)},
		command.Patch{Key: spec(1, 0).In(a), Enabled: new(false)},
		command.OverrideSet{Override: registry.Override{Key: spec(1, 0).In(b), Weight: new(0.0)}})
	// The client comes back while its old session stands, and again after its connection has ended.
	l.must(publish("c2", a, 49, 16_000), disconnect("c1"), disconnect("c2"), publish("c3", a, 49, 16_000))
	l.refuses(register(b, 2, 1000), "state budget exceeded") // it was deregistered
	l.must(disconnect("c3"))
	l.now += 11 * 60 * 1000
	l.must(command.NoOp{})
	l.refuses(publish("c4", a, 49, 16_000), "state budget exceeded")
}

func TestEvictedInstance_Returns(t *testing.T) {
	l, a := newLeader(t), service("a")
	l.must(register(a, 1, 100), register(a, 2, 100))
	l.SetBudget(admission.Budget{Bytes: 100})
	l.must(command.EvictBatch{Term: 1, Items: []registry.LeaseRef{l.state.Instance(spec(1, 0).In(a)).LeaseRef()}})
	l.refuses(register(a, 1, 200), "state budget exceeded")
	l.must(register(a, 1, 100))
}

func TestReturns_CannotGrowTheStateWithoutEnd(t *testing.T) {
	l := newLeader(t)
	var sets []registry.ServiceKey
	for round := range 3 {
		id := fmt.Sprint("round", round)
		l.flood(func(i int) command.Command {
			sets = append(sets, service(id, i))
			return publish(id, service(id, i), 20, 16_000)
		})
		l.must(disconnect(id))
	}
	for copies := range 5 {
		for _, k := range sets {
			_ = l.write(publish(fmt.Sprint("back", copies), k, 20, 16_000)) // most are refused
		}
		if limit := int64(budget) * 111 / 100 * int64(min(copies+1, 2)); l.used() > limit {
			t.Fatalf("%d copies make %d bytes, the budget is %d", copies+1, l.used(), budget)
		}
	}
}

func TestInFlight_CountsUntilItIsReleased(t *testing.T) {
	l := newLeader(t)
	var tickets []admission.Ticket
	for i := range 100 {
		if ticket, err := l.Admit(publish(fmt.Sprint(i), service(i), 50, 16_000)); err == nil {
			tickets = append(tickets, ticket)
		}
	}
	if n := len(tickets); n == 0 || n*50*16_000 > budget {
		t.Fatalf("%d batches of 800 KB are in flight, the budget is %d", n, budget)
	}
	for _, ticket := range tickets {
		ticket.Release()
	}
	l.must(publish("c", service("a"), 50, 16_000))
}

func quota(limit registry.Amount) command.Command {
	return command.QuotaSet{Quota: registry.Quota{Namespace: registry.DefaultNamespace, Limit: limit}}
}

func TestQuota_IsExactWithCommandsInFlight(t *testing.T) {
	l, a := newLeader(t), service("a")
	l.must(quota(registry.Amount{Instances: 3}))
	for port := range 3 {
		if _, err := l.Admit(register(a, port, 1)); err != nil {
			t.Fatalf("instance %d: %v", port, err)
		}
		if port < 2 {
			l.apply(register(a, port, 1)) // in the state, and not released yet
		}
	}
	l.refuses(register(a, 3, 1), `namespace "public" has a quota of 3 instances, holds 3`)
}

func TestQuota_LimitsEachAmountOfItsNamespaceAlone(t *testing.T) {
	l, a := newLeader(t), service("a")
	l.SetBudget(admission.Budget{})
	l.must(quota(registry.Amount{Instances: 3, Services: 1, Bytes: 10_000}), publish("c1", a, 2, 1))
	l.refuses(register(service("b"), 1, 1), "quota of 1 services")
	l.refuses(register(a, 9, 10_000), "quota of 10000 bytes")
	l.refuses(publish("c1", a, 4, 1), "quota of 3 instances")
	l.must(register(registry.NewServiceKey("dev", "", "a"), 1, 16_000))
	// Others take the places of a client that reconnects.
	l.must(disconnect("c1"), register(a, 7, 1), register(a, 8, 1), publish("c2", a, 2, 1))
	l.refuses(register(a, 9, 1), "quota of 3 instances")
	l.must(quota(registry.Amount{}), register(a, 9, 1))
}

func TestAdmit_WellBelowTheBudgetAllocatesNothing(t *testing.T) {
	l := newLeader(t)
	for _, c := range []command.Command{register(service("a"), 1, 100), publish("c", service("a"), 1, 100)} {
		if n := testing.AllocsPerRun(100, func() { ticket, _ := l.Admit(c); ticket.Release() }); n != 0 {
			t.Errorf("%T: %g allocations", c, n)
		}
	}
}

func BenchmarkAdmit(b *testing.B) {
	l, c := newLeader(b), publish("c", service("a"), 1, 100)
	run := func(b *testing.B) {
		for b.Loop() {
			ticket, _ := l.Admit(c)
			ticket.Release()
		}
	}
	b.Run("below the budget", run)
	l.must(quota(registry.Amount{Instances: 10}))
	b.Run("with a quota", run)
}

// Two node losses in a row leave two dead claims behind each instance.
func TestReturns_BehindTooManyOldClaimsAreRepeatedAndSmallOnesAreTaken(t *testing.T) {
	l := newLeader(t)
	l.must(publish("small0", service("small"), 50, 100))
	sets := l.flood(func(i int) command.Command { return publish("large0", service(i), 1, 16_000) })
	var refused command.Command
	for _, session := range []string{"large1", "large2"} {
		for i := range sets {
			c := publish(session, service(i), 1, 16_000)
			if err := l.write(c); err != nil && !err.Is(registry.ErrOverloaded) {
				t.Fatalf("a refusal that no node repeats: %v", err)
			} else if err != nil {
				refused = c
			}
		}
	}
	if refused == nil {
		t.Fatal("old claims are not bounded")
	}
	l.must(publish("small1", service("small"), 50, 100))
	l.must(disconnect("large0"), disconnect("large1"), refused)
}

func TestRefusals_AreLoggedOnceInAWhile(t *testing.T) {
	l, lines := newLeader(t), new(strings.Builder)
	l.Log = hclog.New(&hclog.LoggerOptions{Output: lines})
	l.must(quota(registry.Amount{Instances: 1}))
	for range 3 {
		l.refuses(publish("a", service("a"), 2, 0), "quota exceeded")
	}
	if strings.Count(lines.String(), "quota exceeded") != 1 {
		t.Errorf("the log has %q", lines)
	}
}
