package raftnode

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/raftnode/member"
	"github.com/rollcall-io/rollcall/registry/command"
)

// surveyTimeout is how long a leader below command.MinServingLevel waits for a silent member.
const surveyTimeout = time.Second

// reachMinLevel raises a new cluster, or one with old data, to at least command.MinServingLevel. It runs before the
// term takes any command, so that no client meets an older rule of Apply.
func (l *leadership) reachMinLevel(ctx context.Context, r *raft.Raft, term uint64) error {
	if l.level() >= command.MinServingLevel {
		return nil
	}
	servers := l.local.Servers()
	level, err := firstLevel(servers, l.survey(ctx, servers))
	if err != nil {
		return err
	}
	if err := l.commit(r, term, command.FeatureLevel{Level: level}); err != nil {
		return fmt.Errorf("raise the feature level to %d: %w", level, err)
	}
	l.log.Info("feature level raised", "level", level)
	return nil
}

// responses are what the members that have responded said about themselves.
type responses map[raft.ServerID]*peerpb.ProgressResponse

// firstLevel is the level to which a cluster below command.MinServingLevel may rise: the highest that all members know.
//
// The minimum itself needs only a majority, or one dead member would keep the cluster from ever serving. If that member
// is older, it stops when it returns. An older voter that responds can still serve, and is asked to lead instead.
func firstLevel(servers []raft.Server, said responses) (uint32, error) {
	var voters, responding int
	var levels []uint32
	var older []raft.Server
	for _, s := range servers {
		response := said[s.ID]
		levels = append(levels, response.GetLevel())
		if s.Suffrage != raft.Voter {
			continue
		}
		voters++
		if response == nil {
			continue
		}
		responding++
		if response.Level < command.MinServingLevel {
			older = append(older, s)
		}
	}
	if len(older) > 0 {
		// One that is not ready may be stopping, and may just have handed the lead to this node.
		ready := slices.IndexFunc(older, func(s raft.Server) bool { return said[s.ID].Ready })
		return 0, &olderVoterError{older[max(ready, 0)]}
	}
	if responding <= voters/2 {
		return 0, fmt.Errorf("feature level %d needs a majority, and %d of %d voters respond", command.MinServingLevel, responding, voters)
	}
	return max(slices.Min(levels), command.MinServingLevel), nil
}

// olderVoterError names the voter that must lead in place of this node.
type olderVoterError struct{ voter raft.Server }

func (e *olderVoterError) Error() string {
	return fmt.Sprintf("this version needs feature level %d, and %s runs an older one or has a lower --max-feature-level",
		command.MinServingLevel, member.NodeOf(e.voter.ID))
}

// survey asks the members about themselves, until all have responded or surveyTimeout has passed.
//
// It calls every address at which Raft looks for members, and goes by who responds. Members that have moved get their
// new addresses into the configuration only once the term is established.
func (l *leadership) survey(ctx context.Context, servers []raft.Server) responses {
	addresses := l.movedAddrs()
	for _, s := range servers {
		addresses = append(addresses, string(s.Address))
	}
	addresses = slices.DeleteFunc(addresses, func(address string) bool { return address == l.local.Address })

	var group sync.WaitGroup
	defer group.Wait()
	ctx, cancel := context.WithTimeout(ctx, surveyTimeout)
	defer cancel()
	arrived := make(chan *peerpb.ProgressResponse, len(addresses))
	for _, address := range addresses {
		group.Go(func() { arrived <- l.progressAt(ctx, address) })
	}

	said := responses{l.local.ID(): {Level: l.opts.Level}}
	silent := func(s raft.Server) bool { return said[s.ID] == nil }
	for pending := len(addresses); pending > 0 && slices.ContainsFunc(servers, silent); pending-- {
		if response := <-arrived; response != nil {
			said[member.ServerID(response.Node, response.Incarnation)] = response
		}
	}
	return said
}

// progressAt is nil if nobody responds at the address before ctx ends. It waits for a connection, since a member that
// has just started must not count as silent.
func (l *leadership) progressAt(ctx context.Context, address string) *peerpb.ProgressResponse {
	client, err := l.peers.Connected(ctx, address)
	if err != nil {
		return nil
	}
	response, err := client.Progress(ctx, &peerpb.ProgressRequest{})
	if err != nil {
		return nil
	}
	return response
}
