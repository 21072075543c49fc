package consumers

import "strings"

// lapse is how long a node keeps the requests of an SDK's poller that it has forgotten. The node that served the next
// poll knows the poller for that much longer, and would take the missing requests for a long pause.
const lapse = int64(usualPoll + burst)

// Polls are the requests of a poller at one node.
type Polls struct {
	Identity
	Requests Requests
}

// pollsEvenly reports whether the consumer is an SDK's poller.
func (id *Identity) pollsEvenly() bool { return id.polls() && strings.HasPrefix(id.Agent, "Nacos-") }

func (r *memo) lapsed(oldest int64) bool {
	return r.forgotten(oldest) && !r.forgotten(oldest-lapse) && r.pollsEvenly()
}

// Lapsed returns the requests of up to limit pollers of the query's Services that this node has just forgotten.
func (m *Memory) Lapsed(q *Query, limit int) (polls []Polls) {
	oldest := m.oldest()
	for _, k := range q.Services {
		s := m.shardOf(k)
		s.mu.Lock()
		for _, e := range s.services[k] {
			if len(polls) < limit && e.lapsed(oldest) {
				polls = append(polls, Polls{e.Identity, e.Requests})
			}
		}
		s.mu.Unlock()
	}
	return polls
}
