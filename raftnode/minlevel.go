package raftnode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/rollcall-io/rollcall/internal/codec/peerpb"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/raftnode/member"
)

// surveyTimeout is how long a leader below command.MinServingLevel waits for a silent member.
const surveyTimeout = time.Second

// reachMinLevel raises a new cluster, or one with old data, to at least command.MinServingLevel. It runs before the
// term takes any command, so that no client meets an older rule of Apply.
func (l *leadership) reachMinLevel(ctx context.Context, r *raft.Raft, term uint64) error {
	if l.state.FeatureLevel() >= command.MinServingLevel {
		return nil
	}
	servers := l.local.Servers()
	isNew := l.state.ClusterID() == "" // the first established term names the cluster
	level, err := firstLevel(servers, l.survey(ctx, servers), isNew)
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
//
// A new cluster does not count silent members at all. It has no version to go back to, and its clients would lose their
// copies of configurations if it served without the empty-cluster protection of the newer levels.
func firstLevel(servers []raft.Server, said responses, isNew bool) (uint32, error) {
	if err := checkVoters(servers, said); err != nil {
		return 0, err
	}
	var levels []uint32
	for _, s := range servers {
		if response := said[s.ID]; response != nil || !isNew {
			levels = append(levels, response.GetLevel())
		}
	}
	return max(slices.Min(levels), command.MinServingLevel), nil
}

// checkVoters returns an error unless a majority of the voters responds, and none of those is below command.MinServingLevel.
func checkVoters(servers []raft.Server, said responses) error {
	voters := slices.DeleteFunc(slices.Clone(servers), func(s raft.Server) bool { return s.Suffrage != raft.Voter })
	responding := slices.DeleteFunc(slices.Clone(voters), func(s raft.Server) bool { return said[s.ID] == nil })
	older := slices.DeleteFunc(slices.Clone(responding), func(s raft.Server) bool { return said[s.ID].Level >= command.MinServingLevel })
	if len(older) > 0 {
		return &olderVoterError{fittest(older, said)}
	}
	if len(responding) <= len(voters)/2 {
		return fmt.Errorf("feature level %d needs a majority, and %d of %d voters respond", command.MinServingLevel, len(responding), len(voters))
	}
	return nil
}

// fittest is the voter that is furthest, since a transfer to one that cannot catch up fails. Those that are ready come
// first: another may be stopping, and may just have handed the lead to this node.
func fittest(voters []raft.Server, said responses) raft.Server {
	ready := slices.DeleteFunc(slices.Clone(voters), func(s raft.Server) bool { return !said[s.ID].Ready })
	if len(ready) > 0 {
		voters = ready
	}
	return slices.MaxFunc(voters, func(a, b raft.Server) int { return cmp.Compare(said[a.ID].Applied, said[b.ID].Applied) })
}

// olderVoterError names the voter that must lead in place of this node.
type olderVoterError struct{ voter raft.Server }

func (e *olderVoterError) Error() string {
	return fmt.Sprintf("this version needs feature level %d, and %s runs an older version or has a lower --max-feature-level",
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
