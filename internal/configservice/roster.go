package configservice

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
)

// A client that long-polls has no watch from the response until its next poll, which is just when it lacks
// the new content. So polls that have ended are remembered, within these bounds.
const (
	pollMemory      = 45 * time.Second
	maxEndedWatches = 100_000
)

// Roster knows the listeners of a cluster. It is safe for concurrent use.
type Roster interface {
	// Listeners asks all members, within a time limit of its own, and names those that did not respond.
	Listeners(context.Context, ListenerQuery) (found []Listening, unanswered []string)
}

// ListenerQuery selects the watches of one key, or if Key is zero those of one client address.
type ListenerQuery struct {
	Key     config.Key `json:"key"`
	Address string     `json:"address,omitempty"`
	// Ended adds the polls of Key that have ended lately. Pass the result of all nodes to Clients.
	Ended bool `json:"ended,omitempty"`
}

// Listening is one watch: a client and the checksum that it last reported for a key.
type Listening struct {
	Address string        `json:"address"`
	Key     config.Key    `json:"key"`
	MD5     string        `json:"md5"`
	Client  config.Client `json:"client"`
	// Node is left to the caller.
	Node string `json:"node,omitempty"`
	// Poll is nil for a connection.
	Poll *Poll `json:"poll,omitempty"`
}

// Poll is the course of a long poll. It holds ages, since the clocks of nodes differ.
type Poll struct {
	Began time.Duration `json:"began"`
	// Ended is 0 while it waits.
	Ended time.Duration `json:"ended,omitempty"`
	// Left says that the client closed the connection instead of taking the response.
	Left bool `json:"left,omitempty"`
}

// endedPoll is what is remembered of a poll.
type endedPoll struct {
	client       config.Client
	watches      []Watch
	began, ended time.Time
	left         bool
}

// endedPolls holds the oldest first. The service's lock guards it.
type endedPolls struct {
	polls   []endedPoll
	watches int
}

func (e *endedPolls) add(p endedPoll) {
	e.polls, e.watches = append(e.polls, p), e.watches+len(p.watches)
	e.expire(p.ended)
}

func (e *endedPolls) expire(now time.Time) {
	for len(e.polls) > 0 && (e.watches > maxEndedWatches || now.Sub(e.polls[0].ended) > pollMemory) {
		e.watches -= len(e.polls[0].watches)
		e.polls[0], e.polls = endedPoll{}, e.polls[1:]
	}
}

// ListenPoll is Listen for one long poll. The caller ends it with EndPoll.
func (s *Service) ListenPoll(client config.Client, n Notifier) *Listener {
	return s.listen(client, n, time.Now())
}

// EndPoll is Close for a long poll. left says that the client did not wait for the response.
func (l *Listener) EndPoll(left bool) {
	s := l.service
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(l.watches) > 0 {
		p := endedPoll{l.client, make([]Watch, 0, len(l.watches)), l.pollBegan, time.Now(), left}
		for _, w := range l.watches {
			p.watches = append(p.watches, w.Watch)
		}
		s.ended.add(p)
	}
	l.close()
}

func listening(client config.Client, w Watch, poll *Poll) Listening {
	return Listening{Address: cmp.Or(client.Claimed, client.Address), Key: w.Key(), MD5: w.MD5, Client: client, Poll: poll}
}

// Listeners lists the watches on this node that a query selects, in no order.
func (s *Service) Listeners(q ListenerQuery) (found []Listening) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if q.Key == (config.Key{}) {
		return s.listenersAt(q.Address)
	}
	now := time.Now()
	for w := range s.watchers[q.Key] {
		var poll *Poll
		if began := w.listener.pollBegan; !began.IsZero() {
			poll = &Poll{Began: now.Sub(began)}
		}
		found = append(found, listening(w.listener.client, w.Watch, poll))
	}
	if !q.Ended {
		return found
	}
	s.ended.expire(now)
	for _, p := range s.ended.polls {
		for _, w := range p.watches {
			if w.DataID == q.Key.DataID && w.Key() == q.Key {
				found = append(found, listening(p.client, w, &Poll{now.Sub(p.began), max(now.Sub(p.ended), 1), p.left}))
			}
		}
	}
	return found
}

func (s *Service) listenersAt(address string) (found []Listening) {
	for l := range s.listeners {
		if l.client.Address != address && (l.client.Claimed == "" || l.client.Claimed != address) {
			continue
		}
		for _, w := range l.watches {
			found = append(found, Listening{Address: address, Key: w.Key(), MD5: w.MD5})
		}
	}
	return found
}

// Clients reduces the watches of one key, from all nodes, to one for each client. Polls have no identity,
// so a poll counts as the successor of one from the same address and tag that ended before it.
func Clients(watches []Listening) (clients []Listening) {
	type source struct{ address, tag string }
	polls := make(map[source][]Listening)
	for _, w := range watches {
		if from := (source{w.Address, w.Client.Tag}); w.Poll != nil {
			polls[from] = append(polls[from], w)
		} else {
			clients = append(clients, w)
		}
	}
	for _, same := range polls {
		clients = append(clients, lastPolls(same)...)
	}
	return clients
}

// lastPolls are those that wait, and those that got a response and have no successor.
func lastPolls(polls []Listening) (last []Listening) {
	var ended, open []Listening
	for _, p := range polls {
		if p.Poll.Ended > 0 {
			ended = append(ended, p)
		} else {
			last = append(last, p)
		}
	}
	slices.SortFunc(ended, func(a, b Listening) int { return cmp.Compare(b.Poll.Ended, a.Poll.Ended) })
	slices.SortFunc(polls, func(a, b Listening) int { return cmp.Compare(b.Poll.Began, a.Poll.Began) })
	for _, p := range polls {
		for ; len(ended) > 0 && ended[0].Poll.Ended > p.Poll.Began; ended = ended[1:] {
			if !ended[0].Poll.Left {
				open = append(open, ended[0])
			}
		}
		if len(open) > 0 {
			i := predecessor(open, p)
			open = slices.Delete(open, i, i+1)
		}
	}
	return slices.Concat(last, open, slices.DeleteFunc(ended, func(p Listening) bool { return p.Poll.Left }))
}

// predecessor is the index of the poll that ended last on the node of p, or else on any.
func predecessor(ended []Listening, p Listening) int {
	for i, candidate := range slices.Backward(ended) {
		if candidate.Node == p.Node {
			return i
		}
	}
	return len(ended) - 1
}
