package peers

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

// TopicProbeTimes asks the leader, which alone probes, how long that takes for a service.
const TopicProbeTimes = "probe times"

// Probes asks and answers TopicProbeTimes.
type Probes struct {
	QueryLeader func(ctx context.Context, topic string, question []byte) ([]byte, error)
	// Local are the times that this node has measured.
	Local func(registry.ServiceKey) map[string]report.ProbeTimes
}

// Times returns the leader's times by cluster, nil when it does not answer within half a second.
func (p Probes) Times(ctx context.Context, key registry.ServiceKey) (times map[string]report.ProbeTimes) {
	ctx, cancel := context.WithTimeout(ctx, 500*time.Millisecond)
	defer cancel()
	times, _ = gather.Leader[map[string]report.ProbeTimes](ctx, p.QueryLeader, TopicProbeTimes, key)
	return times
}

// Answer answers another node. It fails for a question that cannot be read.
func (p Probes) Answer(question []byte) ([]byte, error) {
	return gather.Answer(question, "question about probe times", p.Local)
}
