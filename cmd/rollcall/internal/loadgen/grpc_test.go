package loadgen

import (
	"context"
	"errors"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
)

func TestGRPC_LoadsRunAgainstANodeAndLeaveNothing(t *testing.T) {
	c := cluster.StartCalm(t, 1, nil)
	node := c.Leader().Node
	for _, op := range []string{OpGRPC, OpGRPCIdle} {
		o := Options{
			Addrs: []string{node.HTTPAddr()}, GRPCAddrs: []string{node.GRPC().Addr().String()}, Op: op, Prefix: op,
			Conns: 4, Instances: 20, Rate: 20, Duration: time.Second, Interval: time.Second,
		}
		r, err := Run(t.Context(), o, io.Discard)
		if err != nil || r.Done == 0 || slices.ContainsFunc(r.Phases, func(p Report) bool { return p.Failed+p.Unhealthy > 0 }) {
			t.Fatalf("%s: %+v, %v", op, r, err)
		}
		if op == OpGRPC && r.Done != instancesPerService*r.Phases[2].Done {
			t.Errorf("%d deliveries of %d changes", r.Done, r.Phases[2].Done)
		}
		if op == OpGRPCIdle && (r.Cost == nil || r.Phases[2].Done != o.Instances) {
			t.Errorf("cost %v, %d clients came back", r.Cost, r.Phases[2].Done)
		}
		c.Until("no session", func() bool { return node.State().SessionCount() == 0 })
	}
	t.Run("only a first call that overtook the set-up gets a new connection", func(t *testing.T) {
		results := []error{errors.New("call to node: error 301: Connection is unregistered."), errRefused, nil}
		var used []*simclient.Client
		o := simclient.Options{Addr: node.GRPC().Addr().String()}
		_, err := new(fleet).dial(t.Context(), t.Context(), o, func(_ context.Context, c *simclient.Client) error {
			used = append(used, c)
			return results[len(used)-1]
		})
		if !errors.Is(err, errRefused) || len(used) != 2 || used[0] == used[1] || !ended(used[0]) || !ended(used[1]) {
			t.Errorf("%d connections, %v", len(used), err)
		}
	})
}

func TestPushes_AMergedPushDeliversEarlierChangesOnce(t *testing.T) {
	p := newPushes(Options{Addrs: make([]string, 2), Instances: 4}) // clients 1 and 3 are on the other node
	for range 3 {
		p.expect(0)
	}
	for _, subscriber := range []int{1, 1, 2} {
		p.received(subscriber, []simclient.Instance{{IP: ipOf(0), Metadata: map[string]string{changeKey: "2"}}})
	}
	if len(p.latencies) != 2 || p.outstanding() != 4 {
		t.Errorf("%d delivered, %d outstanding; want 2 and 4", len(p.latencies), p.outstanding())
	}
}

func TestLogEntries_TellsDigestChecksFromOtherEntries(t *testing.T) {
	const index, checks = "rollcall_raft_applied_index", `rollcall_fsm_commands_total{kind="digest_check",outcome="ok"}`
	for sum, want := range map[float64]int{33: 0, 34: 1, 39: 2} {
		digests, others := logEntries(samples{index: 30, checks: 3}, samples{index: sum, checks: 6}, 3)
		if digests != 1 || others != want {
			t.Errorf("indexes sum to %v: %d checks and %d others, want 1 and %d", sum, digests, others, want)
		}
	}
}
