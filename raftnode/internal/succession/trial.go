package succession

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	// trialWait is for how long a recovered node asks old members that do not respond.
	trialWait    = 3 * time.Second
	trialPause   = 100 * time.Millisecond
	trialTimeout = time.Second
)

// Peers calls other nodes as a node of no cluster, which members of every cluster admit.
type Peers interface {
	Client(address string) (peerpb.PeerClient, error)
}

// OnTrial reports whether this node was recovered and has not passed Try. It ends nobody until then.
func (g *Guard) OnTrial() bool { return g.trial.Load() != nil }

// Try asks the old members whether they have a leader, and reports whether this node may run. Members that
// respond without one get three election timeouts more to elect it. A failure is for good, so that a
// restart during a short outage of the old cluster does not end it. The error is that of ctx or of a file.
func (g *Guard) Try(ctx context.Context, peers Peers, electionTimeout time.Duration) (passed bool, err error) {
	t, own := *g.trial.Load(), g.opts.Identity.Identity()
	if t.rivalOf(own.Cluster) != nil {
		return false, nil
	}
	addresses := union(t.Addresses, g.opts.Join)
	// Time is counted by rounds, not by the clock: a process that is paused hears nobody.
	for asked, wait := time.Duration(0), trialWait; len(addresses) > 0 && asked < wait; {
		began := time.Now()
		for _, old := range g.ask(ctx, peers, addresses) {
			// A follower names a stopped leader for a moment, and that may have been this node.
			if leader := old.Leader.GetId(); leader != "" && (leader != own.Node || old.Node.GetId() == leader) {
				t.Rival = &rival{Of: own.Cluster, Cluster: old.Cluster, Member: old.Node.GetId(), Leader: leader}
				g.halt(rivalError(*t.Rival))
				return false, save(g.opts.Dir, recoveredFile, t)
			}
			wait = trialWait + 3*electionTimeout
		}
		asked += min(time.Since(began), trialTimeout) + trialPause
		if !clock.Sleep(ctx, trialPause) {
			return false, ctx.Err()
		}
	}
	if err := remove(g.opts.Dir, recoveredFile); err != nil {
		return false, err
	}
	g.trial.Store(nil)
	return true, nil
}

// ask returns the responses of the members of related clusters.
func (g *Guard) ask(ctx context.Context, peers Peers, addresses []string) (responses []*peerpb.HelloResponse) {
	ctx, cancel := context.WithTimeout(ctx, trialTimeout)
	defer cancel()
	var group sync.WaitGroup
	var mu sync.Mutex
	for _, address := range addresses {
		group.Go(func() {
			client, err := peers.Client(address)
			if err != nil {
				return
			}
			resp, err := client.Hello(ctx, &peerpb.HelloRequest{})
			if err != nil || resp.Empty || !related(resp.Cluster, g.opts.Identity.Cluster()) {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			responses = append(responses, resp)
		})
	}
	group.Wait()
	return responses
}

func rivalError(r rival) error {
	return fmt.Errorf("this node was recovered, but the old cluster %s still works: its member %s has the leader %s; "+
		"stop this node, empty its data directory and start it again, so that it rejoins; to replace that cluster "+
		"instead, stop its members and repeat `rollcall members recover`", r.Cluster, r.Member, r.Leader)
}
