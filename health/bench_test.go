package health

import (
	"context"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// benchNode is the least that a monitor needs: one service of many instances, read
// without a lock, and a leader reached by a call.
type benchNode struct {
	service *registry.Service
	leases  []registry.Lease
	sw      registry.Switches
	leader  *Monitor // nil: this node leads
}

func newBenchNode(n int) *benchNode {
	d := registry.NewDraft(testService, 0)
	b := &benchNode{sw: registry.DefaultSwitches()}
	for i := range n {
		in := &registry.Instance{
			Spec: specOf(address(i)), Timeouts: registry.DefaultTimeouts(),
			Lease: uint32(i + 1), Grant: registry.Position{Index: uint64(i + 1)},
		}
		d.Put(in)
		b.leases = append(b.leases, registry.Lease{
			LeaseRef: in.LeaseRef(), Timeouts: in.Timeouts, Key: in.Address.In(testService), Healthy: true,
		})
	}
	b.service = d.Service()
	return b
}

func (b *benchNode) Instance(k registry.InstanceKey) *registry.Instance {
	return b.service.Instance(k.Address())
}
func (b *benchNode) Service(registry.ServiceKey) *registry.Service { return b.service }
func (b *benchNode) Services(string) []*registry.Service           { return nil }
func (b *benchNode) NamespaceIDs() []string                        { return nil }
func (b *benchNode) Tombstone(registry.InstanceKey) (int64, bool)  { return 0, false }
func (b *benchNode) Switches() registry.Switches                   { return b.sw }
func (b *benchNode) Applied() uint64                               { return 1 }
func (b *benchNode) WaitApplied(context.Context, uint64) error     { return nil }
func (b *benchNode) Lease(uint32) (registry.Lease, bool)           { return registry.Lease{}, false }
func (b *benchNode) VerifyLeader(context.Context) error            { return nil }
func (b *benchNode) Leader() (id string, term uint64, self bool)   { return "n1", 1, b.leader == nil }
func (b *benchNode) ObserveLeases(o registry.LeaseObserver) (s func()) {
	for _, l := range b.leases {
		o.LeaseGranted(l)
	}
	return func() {}
}
func (b *benchNode) Propose(context.Context, command.Command) (command.Result, error) {
	return command.Result{}, nil
}
func (b *benchNode) ProposeAsLeader(context.Context, uint64, command.Command) (command.Result, error) {
	return command.Result{}, nil
}
func (b *benchNode) SendBeats(ctx context.Context, batch liveness.BeatBatch) (liveness.BeatAnswer, error) {
	return b.leader.HandleBeats(ctx, batch)
}

// benchMonitor starts a monitor; stop ends it and waits.
func benchMonitor(tb testing.TB, n *benchNode) (k *Monitor, stop func()) {
	o := DefaultOptions()
	o.Node, o.State, o.Cluster = "n", n, n
	k, err := New(o)
	if err != nil {
		tb.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	var group sync.WaitGroup
	group.Go(func() { _ = k.Run(ctx) })
	if n.leader == nil {
		group.Go(func() { k.Lead(ctx, 1) })
		wait.Until(tb, "leader work", func() bool { return k.term.Load() != nil })
	} else {
		wait.Until(tb, "beat taken", func() bool { _, err := k.Beat(ctx, liveness.Beat{Key: n.leases[0].Key}); return err == nil })
	}
	return k, func() { cancel(); group.Wait() }
}

const benchInstances = 1000

func benchBeats(b *testing.B, k *Monitor, n *benchNode) {
	ctx := context.Background()
	b.ReportAllocs()
	b.SetParallelism(32) // 64 connections on two cores
	b.RunParallel(func(pb *testing.PB) {
		for i := 0; pb.Next(); i++ {
			key := n.leases[i%benchInstances].Key
			if reply, err := k.Beat(ctx, liveness.Beat{Key: key}); err != nil || !reply.Known {
				b.Errorf("beat: %+v, %v", reply, err)
				return
			}
		}
	})
}

func BenchmarkBeatLeader(b *testing.B) {
	n := newBenchNode(benchInstances)
	k, stop := benchMonitor(b, n)
	defer stop()
	benchBeats(b, k, n)
}

func BenchmarkBeatFollower(b *testing.B) {
	n := newBenchNode(benchInstances)
	leader, stopLeader := benchMonitor(b, n)
	defer stopLeader()
	f := *n
	f.leader = leader
	k, stop := benchMonitor(b, &f)
	defer stop()
	benchBeats(b, k, &f)
}

func (*benchNode) HeartbeatRenewalDue(registry.InstanceKey, int64) bool { return false }
