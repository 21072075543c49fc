package proofs

import (
	"sync"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// grpcRedo is one SDK in a scenario in which all must repeat calls by themselves.
type grpcRedo struct {
	*grpcTrial
	client *agent.Client
}

func (s *grpcSuite) joinRedo(t *testing.T, sdk string) *grpcRedo {
	return &grpcRedo{grpcTrial: s.trial(t, sdk)}
}

// leaderless registers and deregisters once each, at a follower, just after the leader is killed.
// Whatever the calls return, both must take effect.
func (s *grpcSuite) leaderless(t *testing.T) {
	h := grpcHost(1)
	inLockstep(t, grpcSDKs, s.joinRedo, func(all *lockstep[*grpcRedo]) {
		leader := s.observer(t).leader()
		all.each(func(k *grpcRedo) {
			k.client = k.open(s.next(leader))
			k.register(k.client, k.name("late-deregistered"), h)
		})
		must(t, s.cluster.Stop(leader, syscall.SIGKILL))
		all.each(func(k *grpcRedo) {
			var calls sync.WaitGroup
			calls.Go(func() { _ = k.client.Once(k.ctx, "register", defaultGroup, k.name("late-registered"), h) })
			calls.Go(func() { _ = k.client.Once(k.ctx, "deregister", defaultGroup, k.name("late-deregistered"), h) })
			calls.Wait()
			k.listsWithin(grpcLateWithin, k.name("late-registered"), h)
			k.listsWithin(grpcLateWithin, k.name("late-deregistered"))
		})
		must(t, s.cluster.StartAll())
		s.cluster.Settle()
	})
}

// droppedSessions restores a backup that lacks the clients' instances, while their connections are healthy.
func (s *grpcSuite) droppedSessions(t *testing.T) {
	const (
		backup = "before.rcbak"
		closed = `rollcall_grpc_connections_ended_total{reason="session_closed"}`
	)
	h := grpcHost(1)
	nodes := s.cluster.Nodes
	inLockstep(t, grpcSDKs, s.joinRedo, func(all *lockstep[*grpcRedo]) {
		o := s.observer(t)
		must(t, s.cluster.Command("backup", "save", backup))
		all.each(func(k *grpcRedo) { k.register(k.open(nodes...), k.name("dropped"), h) })
		before := o.metric(closed, nodes...)
		must(t, s.cluster.Command("backup", "restore", backup, "--yes", "--exact"))
		o.until(grpcLateWithin, grpcReaches(closed, before+len(all.members), nodes...))
		all.each(func(k *grpcRedo) { k.listsWithin(grpcLateWithin, k.name("dropped"), h) })
	})
}
