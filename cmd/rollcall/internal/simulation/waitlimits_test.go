package simulation

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// This file recognizes rollcall's own limits in waits.

// oldConnectionOf says whose limit has held a wait up. An SDK cannot name the connection that it has left behind a silent
// link. rollcall's client and a watch could, and it is the nodes that remember Python's anew.
func (w *world) oldConnectionOf(o *offer, wait wait, due time.Time) allowance {
	for _, a := range w.consumersOf(o) {
		own := a.sdk == ownSDK || a.sdk == watchSDK || a.sdk == sdkmodel.Python && len(w.timeline.cutsOf(a.host)) == 0
		if own && meets(w.abandoned(a, o, wait), judge.Span{From: due, To: wait.To}) {
			return keptConnection
		}
	}
	return oldConnection
}

// polledAsStranger reports whether a list came from a node that the wait has named as lost, and that did not know the poller.
// Such a node takes it for a starting application, which needs a list also without a majority.
func (w *world) polledAsStranger(a *app, o *offer, wait wait, at time.Time) bool {
	all := a.cache.of[o.service]
	i := slices.IndexFunc(all, func(d *delivery) bool { return d.held[0].Equal(at) })
	if i < 0 || !a.sdk.HTTP() || !slices.Contains(wait.result.Lost, nodeID(all[i].node)) {
		return false
	}
	node := all[i].node
	return slices.ContainsFunc(w.timeline.troublesOf(node), func(t *trouble) bool {
		known := slices.ContainsFunc(a.polls[o.service.name], func(p seat) bool {
			earlier := p.From.Before(at.Add(-settle)) // a poll may wait 3 s for its connection
			return p.node == node && earlier && p.To.After(t.From.Add(w.setup.sessionTTL))
		})
		return t.isolated && longer(t.Span, settle).Contains(at) && !known
	})
}

// heldByUnknownLists reports whether only consumers of other services or clusters held a wait at its deadline, after
// a node had restarted or missed changes. Such a node cannot rule out that an old list of theirs has the instance.
func (w *world) heldByUnknownLists(o *offer, wait wait, due time.Time) bool {
	_, said, _ := strings.Cut(wait.saidBy(due), " ")
	var result apiv1.Rollout
	err := json.Unmarshal([]byte(said), &result)
	concerned := func(c apiv1.Subscriber) bool {
		if c.Service != o.service.name {
			return result.Service != "" // only a wait for a whole namespace has to guess its services
		}
		return c.Clusters == "" || slices.Contains(strings.Split(c.Clusters, ","), o.cluster)
	}
	held := err == nil && len(result.Behind) > 0 && len(result.Incomplete) == 0 && !slices.ContainsFunc(result.Behind, concerned)
	return held && slices.ContainsFunc(w.timeline.troubles, func(t *trouble) bool { return (t.down || t.behind) && t.From.Before(due) })
}
