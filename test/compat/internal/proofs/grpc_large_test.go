package proofs

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	grpcLargeService = "large"
	grpcLargeSize    = 20_000
	// grpcPythonSize fits in 4 MiB, the most that the Python SDK receives whatever it is configured to.
	grpcPythonSize = 15_000
	grpcLargeBatch = 2_500 // fits in a log entry
)

// grpcLarge is a service of the greatest size. Its publishers are Go clients, and so is a subscriber whose callback
// never returns: that SDK then neither acknowledges nor reads its stream.
type grpcLarge struct {
	size       int
	hung       *agent.Client
	at         *cluster.Node   // where all subscribers connect
	publishers []*agent.Client // the first publishes the instance that changes
}

// grpcLargeLists reads counters of the whole cluster, so nothing else may use it meanwhile.
// The SDKs take turns, since decoding such a list takes a core.
func grpcLargeLists(t *testing.T, s *grpcSuite) {
	l := &grpcLarge{size: 1}
	if !s.inTurn(t, "a push that is not acknowledged is sent again", []string{"go-v2"}, l.hang) {
		return
	}
	push := func(size int, sdks ...string) {
		name := fmt.Sprintf("a large list is pushed while a subscriber hangs: %d instances", size)
		s.inTurn(t, name, sdks, func(k *grpcTrial) { l.push(k, size) })
	}
	push(grpcPythonSize, "py-2", "py-3")
	push(grpcLargeSize, "go-v2", "java-2", "java-3")
	s.inTurn(t, "a subscriber that stopped reading is dropped", []string{"go-v2"}, l.drop)
}

func (l *grpcLarge) hang(k *grpcTrial) {
	const repeats = "rollcall_grpc_push_retries_total"
	publisher, hung, follower := k.pair()
	l.publishers = []*agent.Client{publisher}
	l.hung = hung
	l.at = k.next(follower)
	before := k.metric(repeats, l.at)
	must(k.t, hung.Hang(k.ctx, defaultGroup, grpcLargeService))
	l.changeUntil(k, repeats, before+2) // a push right after a subscription is repeated once anyway
}

// change publishes the first instance with new metadata.
func (l *grpcLarge) change(ctx context.Context, value string) error {
	_, err := l.publishers[0].Register(ctx, defaultGroup, grpcLargeService, grpcMark(grpcHost(1), "change", value))
	return err
}

// changeUntil makes a change and waits for a metric. It changes again from time to time, because a subscriber that
// reconnected meanwhile has no push outstanding.
func (l *grpcLarge) changeUntil(k *grpcTrial, series string, want int) {
	k.t.Helper()
	const changeAgain = 20 * time.Second // longer than two repeats of a push take
	k.until(grpcScenarioTimeout, func(ctx context.Context) error {
		changed := l.change(ctx, time.Now().String())
		return errors.Join(changed, grpcPoll(ctx, changeAgain, grpcReaches(series, want, l.at)))
	})
}

// grow brings the service to a size. It also makes a subscriber hang, if -run has left that scenario out.
func (l *grpcLarge) grow(k *grpcTrial, size int) {
	k = k.using("go-v2")
	if l.hung == nil {
		l.hang(k)
	}
	for part := range slices.Chunk(grpcHosts(size)[l.size:], grpcLargeBatch) {
		publisher := k.open(k.cluster.Nodes...)
		l.publishers = append(l.publishers, publisher)
		l.size += len(part)
		k.batch(publisher, grpcLargeService, part...)
	}
}

func (l *grpcLarge) push(k *grpcTrial, size int) {
	const gzipped = `rollcall_grpc_pushed_bytes_total{encoding="gzip"}`
	l.grow(k, size)
	subscriber := k.open(l.at)
	defer k.close(subscriber)
	before := k.metric(gzipped, l.at)
	feed := k.subscribe(subscriber, grpcLargeService)
	must(k.t, l.change(k.ctx, k.sdk))
	k.await(grpcScenarioTimeout, feed, 0, func(got agent.Line) bool {
		return len(got.Hosts) == size && grpcMarked(got.Hosts, "change", k.sdk) == 1
	})
	if k.sdk != "go-v2" { // the others offer gzip
		k.until(grpcLateWithin, grpcReaches(gzipped, before+1, l.at))
	}
}

func (l *grpcLarge) drop(k *grpcTrial) {
	l.grow(k, grpcLargeSize)
	defer k.close(append(l.publishers, l.hung)...)
	l.changeUntil(k, `rollcall_grpc_connections_ended_total{reason="blocked"}`, 1)
}
