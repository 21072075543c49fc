package peers

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/report"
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
	question, _ := json.Marshal(key) // two strings
	if answer, err := p.QueryLeader(ctx, TopicProbeTimes, question); err != nil || json.Unmarshal(answer, &times) != nil {
		return nil
	}
	return times
}

// Answer answers another node. It fails for a question that cannot be read.
func (p Probes) Answer(question []byte) ([]byte, error) {
	var key registry.ServiceKey
	if err := json.Unmarshal(question, &key); err != nil {
		return nil, fmt.Errorf("question about probe times: %w", err)
	}
	return json.Marshal(p.Local(key))
}
