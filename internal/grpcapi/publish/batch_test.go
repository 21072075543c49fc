package publish

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

const commitTime = 10 * time.Millisecond

// slowLog commits to a real state machine, in commitTime for each command.
type slowLog struct {
	*fsm.FSM
	*Manager
	t *testing.T
	// refuse, if set, stands for the leader's admission.
	refuse func(command.SessionPublish) *registry.Error
	// lose is the number of the command that is applied, but whose outcome is unknown.
	lose int

	mu       sync.Mutex
	flying   int
	commands []string // the services of each
}

// withEvents makes an FSM a State.
type withEvents struct{ *fsm.FSM }

func (s withEvents) Events(q timeline.Query) []*timeline.Event { return s.Inspector().Events(q) }

func withSlowLog(t *testing.T, test func(*testing.T, *slowLog)) {
	synctest.Test(t, func(t *testing.T) {
		l, o := &slowLog{FSM: fsm.New(fsm.Options{}), t: t}, DefaultOptions()
		defer l.FSM.Close()
		l.apply(command.FeatureLevel{Level: fsm.Level})
		o.State, o.Writer, o.Node, o.Epoch = withEvents{l.FSM}, l, "n1", 1
		o.IndexAt = func(context.Context, time.Time) uint64 { return l.Applied() }
		l.Manager = New(o)
		l.Open("c1", "127.0.0.1", "", "")
		defer l.reconcilers.Wait()
		defer l.Manager.Close("c1", true)
		test(t, l)
	})
}

func (l *slowLog) apply(c command.Command) command.Result {
	encoded, _ := codec.EncodeCommand(c)
	entry := &raft.Log{Index: l.Applied() + 1, Term: 1, Data: codec.PackEntry("n1", 1, time.Now().UnixMilli(), [][]byte{encoded})}
	return l.Apply(entry).([]command.Result)[0]
}

func (l *slowLog) ReadIndex(context.Context) (uint64, error) { return l.Applied(), nil }

func (l *slowLog) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	if _, err := codec.EncodeCommand(c); err != nil {
		return command.Result{}, err
	}
	batch, isBatch := c.(command.PublishBatch)
	if !isBatch {
		batch.Publishes = []command.SessionPublish{c.(command.SessionPublish)}
	}
	if isBatch && len(batch.Publishes) < 2 {
		l.t.Errorf("a batch of %d", len(batch.Publishes))
	}
	number := l.begin(batch)
	defer func() { l.mu.Lock(); l.flying--; l.mu.Unlock() }()
	select {
	case <-time.After(commitTime):
	case <-ctx.Done():
		return command.Result{}, registry.ErrTimeout
	}
	refusals := make([]*registry.Error, len(batch.Publishes))
	for i, p := range batch.Publishes {
		if l.refuse != nil {
			refusals[i] = l.refuse(p)
		}
		if refusals[i] == nil {
			refusals[i] = l.apply(p).Err
		}
	}
	switch {
	case number == l.lose:
		return command.Result{}, registry.ErrUncertain
	case isBatch:
		return command.Result{Refusals: refusals}, nil
	case refusals[0] != nil:
		return command.Result{}, refusals[0]
	}
	return command.Result{}, nil
}

func (l *slowLog) begin(batch command.PublishBatch) (number int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.flying++; l.flying > 1 {
		l.t.Error("two commands are in flight")
	}
	var names []string
	for _, p := range batch.Publishes {
		names = append(names, p.Service.Name())
	}
	l.commands = append(l.commands, strings.Join(names, " "))
	return len(l.commands)
}

func named(service string) registry.ServiceKey { return registry.NewServiceKey("", "", service) }

func set(service string, ports ...uint16) Change {
	c := Change{Service: named(service), Specs: specs(ports...)}
	for i := range c.Specs {
		c.Specs[i].Cluster, c.Specs[i].Ephemeral = registry.DefaultCluster, true
	}
	return c
}

// call is a client's request and its answer.
type call struct {
	err  error
	took time.Duration
}

// send makes the calls at the same instant, in order. wait returns once all are answered.
func (l *slowLog) send(changes ...Change) (wait func() []call) {
	var group sync.WaitGroup
	calls, began := make([]call, len(changes)), time.Now()
	for i, c := range changes {
		group.Go(func() { calls[i] = call{l.Publish(l.t.Context(), "c1", c), time.Since(began)} })
		synctest.Wait()
	}
	return func() []call { group.Wait(); synctest.Wait(); return calls }
}

func (l *slowLog) wantCommands(want ...string) {
	l.t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	if !slices.Equal(l.commands, want) {
		l.t.Errorf("commands %q, want %q", l.commands, want)
	}
	l.commands = nil
}

func (l *slowLog) wantListed(service string, ports ...uint16) {
	l.t.Helper()
	var got []uint16
	if s := l.Service(named(service)); s != nil {
		for _, in := range s.Instances() {
			got = append(got, in.Port)
		}
	}
	if !slices.Equal(got, ports) {
		l.t.Errorf("%s has the ports %v, want %v", service, got, ports)
	}
}

func TestBatch_CarriesWhatWaits(t *testing.T) {
	withSlowLog(t, func(t *testing.T, l *slowLog) {
		for _, c := range l.send(set("a", 1), set("b", 1), set("c", 1), set("b", 2), set("a", 3))() {
			if c.err != nil {
				t.Error(c.err)
			}
		}
		l.wantCommands("a", "b c a")
		l.wantListed("a", 3)
		l.wantListed("b", 2)
		l.wantListed("c", 1)
	})
}

func TestBatch_ThreadsShareEveryCommit(t *testing.T) {
	const rounds = 20
	for _, threads := range []int{1, 16, 200} {
		withSlowLog(t, func(t *testing.T, l *slowLog) {
			var group sync.WaitGroup
			began := time.Now()
			for k := range threads {
				group.Go(func() {
					for port := range uint16(rounds) {
						if err := l.Publish(t.Context(), "c1", set(fmt.Sprint("s", k), 1+port)); err != nil {
							t.Error(err)
						}
						time.Sleep(time.Microsecond) // the way to the client and back
					}
				})
			}
			group.Wait()
			if commits := time.Since(began) / commitTime; commits > rounds+1 {
				t.Errorf("%d calls of each of %d threads lasted %d commits", rounds, threads, commits)
			}
		})
	}
}

func TestBatch_ARefusalNeitherFailsNorDelaysTheOthers(t *testing.T) {
	withSlowLog(t, func(t *testing.T, l *slowLog) {
		old := set("returns", 1)
		l.apply(command.SessionPublish{Session: registry.SessionInfo{ID: "c0", Node: "n2", Epoch: 1, ClientIP: "127.0.0.1"}, Service: old.Service, Specs: old.Specs})
		roomAt := time.Now().Add(time.Second)
		l.refuse = func(p command.SessionPublish) *registry.Error {
			switch {
			case len(p.Specs) > 1:
				return registry.ErrTooManyInstances
			case p.Service == named("later") && time.Now().Before(roomAt):
				return registry.ErrOverloaded
			}
			return nil
		}
		calls := l.send(set("a", 1), set("large", 1, 2), set("returns", 1, 2), set("later", 1), set("b", 1))()
		for i, want := range []error{nil, registry.ErrTooManyInstances, registry.ErrTooManyInstances, nil, nil} {
			if !errors.Is(calls[i].err, want) {
				t.Errorf("call %d: %v, want %v", i, calls[i].err, want)
			}
		}
		if calls[4].took != 2*commitTime || calls[3].took < time.Second || len(l.commands) > 10 {
			t.Errorf("calls %v, commands %q", calls, l.commands)
		}
		l.wantListed("large")
		l.wantListed("later", 1)
		l.wantListed("b", 1)
		if in := l.Service(old.Service).Instances(); len(in) != 1 || in[0].Session != "c1" {
			t.Errorf("the new connection has not kept what was accepted: %+v", in)
		}
	})
}

func TestBatch_StaysWithinWhatTheLogTakes(t *testing.T) {
	withSlowLog(t, func(t *testing.T, l *slowLog) {
		changes := []Change{set("first", 1), set("no-encoding", 1)}
		changes[1].Specs[0].App = "\xff"
		for i := range 60 { // 1.8 MB
			c := set(fmt.Sprint("s", i), 1, 2)
			for k := range c.Specs {
				c.Specs[k].Metadata = registry.Metadata{{Key: "k", Value: strings.Repeat("v", 15_000)}}
			}
			changes = append(changes, c)
		}
		for i, c := range l.send(changes...)() {
			if errors.Is(c.err, registry.ErrInvalid) != (i == 1) || i != 1 && c.err != nil {
				t.Errorf("call %d: %v", i, c.err)
			}
		}
		if len(l.commands) > 15 {
			t.Errorf("commands %q", l.commands)
		}
	})
}

func TestBatch_LeavesOutRepeatsUnlessAnOutcomeIsUnknown(t *testing.T) {
	withSlowLog(t, func(t *testing.T, l *slowLog) {
		l.send(set("same", 1))()
		l.send(set("a", 1), set("b", 1), set("same", 1), set("c", 1))()
		l.wantCommands("same", "a", "b c")

		// The repeat that is spared beside the lost command says nothing about that command.
		l.lose = 2
		for _, c := range l.send(set("a", 2), set("b", 2), set("c", 2), set("same", 1))() {
			if c.err != nil {
				t.Error(c.err)
			}
		}
		l.wantCommands("a", "b c", "b c")
		l.lose = 1
		l.send(set("a", 3), set("same", 1))()
		l.wantCommands("a", "same a")
	})
}

func TestBatch_OnlyWithdrawalsOutliveTheirConnection(t *testing.T) {
	for _, withdrawalFirst := range []bool{true, false} {
		withSlowLog(t, func(t *testing.T, l *slowLog) {
			l.send(set("x", 1), set("y", 1))()
			changes, left := []Change{set("a", 1), set("x"), set("b", 1), set("y"), set("c", 1)}, []uint16(nil)
			if !withdrawalFirst {
				changes[1], changes[2], left = changes[2], changes[1], []uint16{1}
			}
			wait := l.send(changes...)
			time.Sleep(commitTime * 3 / 2)
			l.Manager.Close("c1", true)
			wait()
			l.reconcilers.Wait()
			l.wantListed("x", left...)
			l.wantListed("y", left...)
			l.wantListed("b")
			l.wantListed("c")
		})
	}
}
