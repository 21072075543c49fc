package reach

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/gather"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxEvidence bounds the closed subscriptions, and the connections, in one node's response.
const maxEvidence = 5000

// maxLapsed bounds the forgotten pollers in it. One that is left out can only make a wait longer.
const maxLapsed = 500

// maxVanished bounds the vanished consumers in a response to a wait, which counts the others.
const maxVanished = 1000

// watchDelivery is the time that a watch's client gets to act on an event. A watch acknowledges nothing, and rollcall's
// client then still has to fetch the list.
const watchDelivery = 100 * time.Millisecond

// longestHandover is how long rollcall's client is taken to use its old connection beside the new one. It does so until
// its instances have moved, so the old one's last sign of life can follow the opening of the new one.
const longestHandover = time.Minute

// question and response are JSON, so that nodes of different versions understand each other.
type question struct {
	consumers.Query
	// Bars, unless empty, has one for each of the Services. The consumers that clear it are counted and not listed.
	Bars []waits.Bar `json:",omitempty"`
	// Since, unless 0, asks for the connections and deregistrations from that time on. The consumers on those
	// connections are always listed, since they may stand for others that have left.
	Since int64 `json:",omitempty"`
	// Vanished asks for the vanished consumers as evidence.
	Vanished bool `json:",omitempty"`
	// Hosts, unless empty, selects the consumers that have one of these values of hostAndService. It is sorted.
	Hosts []string `json:",omitempty"`
	// FollowsUp asks for the connections although there are Hosts. A question with a Filter leaves them to that.
	FollowsUp bool `json:",omitempty"`
	// Filter is judged by the state of the index Applied, or a later one.
	Filter  consumers.Filter `json:",omitzero"`
	Applied uint64           `json:",omitempty"`
	// Glance says that the response needs no Idle, which takes a walk of all connections.
	Glance bool `json:",omitempty"`
	// NoConnections spares a glance another such walk. They explain only the absence of a gRPC consumer.
	NoConnections bool `json:",omitempty"`
	// Stopping is set by AnnounceStop.
	Stopping bool `json:",omitempty"`
}

type response struct {
	Consumers []consumers.Consumer `json:",omitempty"`
	Counted   int                  `json:",omitempty"`
	// Unacknowledged are the watches among those that were counted.
	Unacknowledged int `json:",omitempty"`
	consumers.Evidence
	// Unlisted counts the consumers for which Vanished had no room. AnyVanished also covers those that clear their bar.
	Unlisted    int  `json:",omitempty"`
	AnyVanished bool `json:",omitempty"`
	// Crowded says that the node has lately had to forget a vanished consumer early.
	Crowded bool `json:",omitempty"`
	// Idle counts the namespace's clients that subscribe to none of the Services, and whose SDK may use lists from its disk.
	Idle int `json:",omitempty"`
	// Bridged says that the bridge to Nacos has lately read the namespace of one of the Services.
	Bridged bool `json:",omitempty"`
	// Delivering says that a watch was sent an event within watchDelivery.
	Delivering bool `json:",omitempty"`
	// Cut says that there were too many consumers for a response, and Full too many for the node's memory.
	Cut  bool `json:",omitempty"`
	Full bool `json:",omitempty"`
	// AllEvidence is false if there was too much of that.
	AllEvidence bool `json:",omitempty"`
	// Lists is what the node would give a consumer of each of the Services, and empty if it turns all away.
	// It is never null, which 1.4.0 takes for the response of an older release.
	Lists       []consumers.List
	Incarnation string
	absent
}

// counts reports whether a consumer need not be listed.
func (q *question) counts(c *consumers.Consumer) bool {
	bar, found := q.barOf(c)
	return found && bar.ClearedBy(c) && !q.mayReplace(c)
}

func (q *question) barOf(c *consumers.Consumer) (bar waits.Bar, found bool) {
	i, found := slices.BinarySearchFunc(q.Services, c.Service, registry.ServiceKey.Compare)
	if !found || i >= len(q.Bars) {
		return bar, false
	}
	return q.Bars[i], true
}

// hostAndService keeps a review small. A poller asks any node, so each has some that seem absent.
func hostAndService(c *consumers.Consumer) string { return c.Process().Host + " " + c.Service.Grouped }

// passesOver reports whether the question is about other hosts or services than a consumer's.
func (q *question) passesOver(c *consumers.Consumer) bool {
	if len(q.Hosts) == 0 {
		return false
	}
	_, found := slices.BinarySearch(q.Hosts, hostAndService(c))
	return !found
}

func (q *question) filters() bool { return q.Filter != consumers.Filter{} }

func (q *question) wantsConnections() bool {
	return q.FollowsUp || len(q.Hosts) == 0 && !q.filters() && !q.NoConnections
}

// mayReplace reports whether a consumer's connection is new enough to stand for one that has left.
func (q *question) mayReplace(c *consumers.Consumer) bool {
	if q.Since == 0 {
		return false
	}
	if c.Dial.Number > 1 {
		return c.Opened >= q.Since-int64(longestHandover)
	}
	return c.Opened >= q.Since
}

// Answer serves another node's question. It fails on malformed JSON.
func (r *Reach) Answer(text []byte) ([]byte, error) {
	return gather.Answer(text, "question about consumers", r.respond)
}

func (r *Reach) respond(q question) response {
	if q.Stopping {
		r.opts.Memory.Prolong()
	}
	return r.local(q)
}

func (r *Reach) local(q question) response {
	out := response{Incarnation: r.opts.Incarnation, absent: r.absences.look(), Lists: []consumers.List{}}
	// First, so that a request which begins later gets this list or a newer one.
	if r.opts.Node.Condition().Serves() {
		for _, key := range q.Services {
			out.Lists = append(out.Lists, consumers.ListOf(r.opts.State.Service(key)))
		}
	}
	out.Bridged = r.bridges.serve(q.Services)
	bytes, subscribed := 0, map[string]bool{}
	visit := func(c consumers.Consumer) {
		if c.Protocol == consumers.Watch && time.Since(time.Unix(0, c.Holds.At)) < watchDelivery {
			out.Delivering = true
		}
		if len(q.Bars) > 0 && sdk.Of(c.Agent).StartsFromDisk {
			subscribed[c.Connection] = true
		}
		switch {
		case q.passesOver(&c):
		case q.counts(&c):
			out.Counted++
			if !c.Acknowledges() {
				out.Unacknowledged++
			}
		case len(out.Consumers) == maxListed || bytes > maxBytes:
			out.Cut = true
		default:
			if n := len(out.Consumers); n == cap(out.Consumers) { // append would grow a long list in many small steps
				out.Consumers = slices.Grow(out.Consumers, n)
			}
			out.Consumers = append(out.Consumers, c)
			bytes += textBytes(&c)
		}
	}
	out.Full = !r.each(&q, visit)
	if len(q.Bars) > 0 || q.Since != 0 {
		r.addEvidence(&out, &q)
	}
	if len(q.Bars) > 0 && !q.Glance {
		out.Idle = r.idle(q.Services, subscribed)
	}
	if q.Vanished {
		r.addVanished(&out, &q)
	}
	return out
}

// each visits this node's consumers, and reports what Memory.Each does. The port comes first: a connection that ends
// in between is then seen twice rather than not at all.
func (r *Reach) each(q *question, visit func(consumers.Consumer)) (complete bool) {
	if q.filters() {
		return r.eachFiltered(q, visit)
	}
	if r.opts.Port != nil {
		r.opts.Port.Consumers(&q.Query, visit)
	}
	return r.opts.Memory.Each(&q.Query, visit)
}

// addVanished lists the vanished consumers that may lack a change, or that may stand for one that does.
func (r *Reach) addVanished(out *response, q *question) {
	limit := maxVanished
	if len(q.Hosts) > 0 {
		limit = maxEvidence
	}
	bytes := 0
	out.Crowded = !r.opts.Memory.EachVanished(&q.Query, func(c consumers.Consumer) {
		out.AnyVanished = true
		bar, found := q.barOf(&c)
		mayHaveDiscarded := c.Pushed.At > c.Polled // Java 1.x does so with the first response after a push
		holds := found && bar.HeldBy(&c) && !mayHaveDiscarded
		switch {
		case q.passesOver(&c), holds && !q.mayReplace(&c):
		case len(out.Vanished) < limit && bytes <= maxBytes/4:
			out.Vanished = append(out.Vanished, c)
			bytes += textBytes(&c)
		case !holds && !c.ClosedInOrder():
			out.Unlisted++
		}
	})
}

func textBytes(c *consumers.Consumer) int {
	return len(c.Service.Grouped) + len(c.Clusters) + len(c.Agent) + len(c.App)
}

// idle is response.Idle, given the connections that subscribe to one of the services.
func (r *Reach) idle(services []registry.ServiceKey, subscribed map[string]bool) (n int) {
	if r.opts.Port == nil {
		return 0
	}
	r.opts.Port.FromDisk(func(connection, namespace string) {
		_, asked := slices.BinarySearchFunc(services, namespace, func(k registry.ServiceKey, id string) int { return strings.Compare(k.Namespace, id) })
		if (asked || namespace == "") && !subscribed[connection] {
			n++
		}
	})
	return n
}

func (r *Reach) addEvidence(out *response, q *question) {
	cut, bytes := false, 0
	kept := r.opts.Memory.EachClosed(&q.Query, func(c consumers.Consumer) {
		switch {
		case q.passesOver(&c), q.counts(&c), !q.Filter.Locates(&c.Identity):
		case len(out.Closed) == maxEvidence || bytes > maxBytes/4:
			cut = true
		default:
			out.Closed = append(out.Closed, c)
			bytes += textBytes(&c)
		}
	})
	if r.opts.Port != nil && q.Since != 0 && q.wantsConnections() {
		r.opts.Port.Naming(q.Since, func(opened consumers.Sign) {
			if len(out.Connections) == maxEvidence {
				cut = true
				return
			}
			_, provides := r.opts.State.Session(opened.Connection)
			// An SDK repeats its calls one after the other, so the awaited subscription may be the next.
			opened.InUse = (opened.InUse || provides) && time.Since(time.Unix(0, opened.Heard)) > longestCall
			out.Connections = append(out.Connections, opened)
		})
	}
	if q.Since != 0 {
		out.Deregistrations = r.opts.Memory.Deregistrations(q.Since)
	}
	out.Forgotten = time.Now().Add(-r.opts.ComeBack).UnixNano()
	out.Lapsed = r.opts.Memory.Lapsed(&q.Query, maxLapsed)
	out.Denied, out.AllEvidence = r.opts.Memory.Denied(&q.Query), kept && !cut
}

// ask returns the responses of this node and of the others that give one in time, by member.
func (r *Reach) ask(ctx context.Context, q question) map[string]response {
	responses := gather.Others[response](ctx, r.opts.Node.QueryPeers, Topic, q, peerTimeout)
	responses[r.opts.Node.ID()] = r.local(q)
	return responses
}

// Census lists the consumers that a query selects, at least as far as they pass the filter. It waits up to two seconds for
// other members, and with a filter perhaps twice.
func (r *Reach) Census(ctx context.Context, query consumers.Query, filter consumers.Filter) consumers.Census {
	asked := time.Now()
	q := question{Query: query, Since: asked.Add(-r.opts.ComeBack).UnixNano(), Filter: filter, Applied: r.opts.State.Applied()}
	responses := r.ask(ctx, q)
	if q.filters() {
		r.followUp(ctx, q, responses)
	}
	census := r.doubts(responses)
	reports, evidence := r.join(responses)
	census.Consumers = consumers.Present(reports, evidence, asked)
	return census
}

// History is a service with its last changes.
func (r *Reach) History(key registry.ServiceKey) *consumers.History {
	return r.opts.Changes.History(r.opts.State.Service(key))
}

func (r *Reach) doubts(responses map[string]response) consumers.Census {
	return doubts(responses, r.opts.Node.Members(), r.opts.State.Members(), r.opts.ComeBack)
}

func (r *Reach) join(responses map[string]response) (reports []consumers.Consumer, evidence consumers.Evidence) {
	var lists [][]consumers.Consumer
	for node, response := range responses {
		lists = append(lists, consumers.At(node, response.Consumers))
		evidence.Add(node, response.Evidence)
	}
	if len(lists) == 1 {
		reports = lists[0]
	} else {
		reports = slices.Concat(lists...)
	}
	for _, list := range [][]consumers.Consumer{reports, evidence.Closed, evidence.Vanished} {
		for i := range list {
			c := &list[i]
			c.Proxied = c.ClientIP != "" && r.opts.IsProxy(c.Addr.Addr().String())
		}
	}
	return reports, evidence
}

// longestCall is how long a registration over gRPC can take.
const longestCall = 3 * time.Second
