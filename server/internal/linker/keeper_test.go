package linker

import (
	"context"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// loneLeader applies commands at once. It calls before ahead of each command of a keeper.
type loneLeader struct {
	Node
	Limits
	t      *testing.T
	state  *fsm.FSM
	index  uint64
	before func()
}

func (n *loneLeader) apply(c command.Command) command.Result {
	encoded, err := codec.EncodeCommand(c)
	if err != nil {
		n.t.Fatal(err)
	}
	n.index++
	entry := &raft.Log{Index: n.index, Term: 1, Type: raft.LogCommand, Data: codec.PackEntry("n1", 1, time.Now().UnixMilli(), [][]byte{encoded})}
	return n.state.Apply(entry).([]command.Result)[0]
}

func (n *loneLeader) ProposeAsLeader(_ context.Context, _ uint64, c command.Command) (command.Result, error) {
	n.before()
	return n.apply(c), nil
}

func (*loneLeader) MirrorRoom(string) usage.MirrorRoom { return usage.MirrorRoom{} }

func TestAge_AKeepAtTheLastMomentHoldsOrIsRefused(t *testing.T) {
	for overtakes, wantKept := range map[int]bool{1: true, 2: false} {
		n := &loneLeader{t: t, state: fsm.New(fsm.Options{})}
		t.Cleanup(n.state.Close)
		old := mirror.Mirror{Namespace: "west", Link: "l", Source: "public", Cluster: "other", Index: 7, Contact: 1, TTLMs: 60_000}
		tax := registry.NewServiceKey("west", "", "tax")
		in := registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: "127.2.0.1", Port: 80}, Enabled: true, Healthy: true, Weight: 1}
		n.apply(command.FeatureLevel{Level: command.MinServingLevel})
		n.apply(mirror.Update{Term: 1, Mirrors: []mirror.Mirror{old}, Services: []mirror.Change{{Key: tax, Put: []registry.Spec{in}}}})

		keep := func() bool {
			return n.apply(mirror.Keep{Namespace: "west", Until: time.Now().Add(time.Hour).UnixMilli()}).Err == nil
		}
		commits, accepted := 0, false
		n.before = func() {
			commits++
			if commits == overtakes {
				accepted = keep()
			}
		}
		l := &Linker{opts: Options{State: n.state, Records: n.state.Inspector(), Limits: n, Now: time.Now}}
		k := &keeper{Linker: l, journal: &journal{node: n, term: 1, turn: make(chan struct{}, 1)}, namespace: "west", log: hclog.NewNullLogger()}
		k.adopt(old)
		if err := k.age(t.Context(), "no leader"); err != nil {
			t.Fatal(err)
		}
		listed := n.state.Service(tax).Len() == 1
		renewed := keep()
		if accepted != wantKept || listed != wantKept || renewed != wantKept {
			t.Errorf("a keep ahead of commit %d: accepted %t, instance listed %t, renewed %t", overtakes, accepted, listed, renewed)
		}
	}
}
