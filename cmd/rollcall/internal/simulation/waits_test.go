package simulation

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// That all occur shows that waits meet faults and empty lists.
const (
	waitSucceeded    = "a wait for consumers succeeds"
	waitFailed       = "a wait for consumers fails"
	waitMeetsOldList = "a wait finds a consumer that ignores an empty list"
)

// success is a wait that has succeeded.
type success struct {
	at time.Time
	apiv1.Rollout
}

// leftOutAs is why the result names the consumer on a host as left out, or "".
func (s success) leftOutAs(host netip.Addr) string {
	for _, c := range s.LeftOut {
		if ip, _, _ := strings.Cut(c.Address, ":"); ip == host.String() {
			return c.LeftOutAs
		}
	}
	return ""
}

// stayOut lets some time pass after the instance has been taken out, in which a deployment hook waits for the consumers.
// If its first wait fails, it goes on without the silent ones.
func (a *app) stayOut(node int, d time.Duration) {
	done := a.await(node, "")
	end := time.Now().Add(d)
	for !done && time.Until(end) > hookTimeout && clock.Sleep(a.changes, time.Second) {
		done = a.await(node, "&ignore=silent")
	}
	clock.Sleep(a.changes, time.Until(end))
}

const hookTimeout = 3 * time.Second

func (a *app) await(node int, terms string) (done bool) {
	var result apiv1.Rollout
	target := fmt.Sprintf("/api/v1/subscribers/wait?timeout=%v&service=%s&instance=%s:%d%s", hookTimeout, a.instance.Service, a.host, appPort, terms)
	status, body, err := request(a.ctx, a.hooks, http.MethodGet, node, target)
	if err == nil && status == http.StatusOK {
		err = json.Unmarshal([]byte(body), &result)
	}
	if slices.ContainsFunc(result.Behind, func(c apiv1.Subscriber) bool { return c.Reason == apiv1.ReasonOldList }) {
		a.story.count(waitMeetsOldList)
	}
	if err != nil || !result.Done {
		a.story.count(waitFailed)
		return false
	}
	if *nodeLogs != "" {
		a.story.tell("the wait of %s at %s: %s", a.name, nodeID(node), body)
	}
	a.story.count(waitSucceeded)
	a.awaited = append(a.awaited, success{time.Now(), result})
	return true
}

// judgeWaits checks that no consumer had an instance between a wait that succeeded and the next call about it.
func (w *world) judgeWaits(report *judge.Report) {
	for _, provider := range w.fleet.apps {
		for _, done := range provider.awaited {
			out := judge.Span{From: done.at, To: w.ended}
			if next := slices.IndexFunc(provider.instance.Calls, func(c judge.Call) bool { return !c.From.Before(done.at) }); next >= 0 {
				out.To = provider.instance.Calls[next].From
			}
			for _, a := range w.fleet.apps {
				if !w.rightlyLeftOut(a, done) && !w.lostResponse(a, provider.instance.Service, done.at) {
					report.Awaited(provider.instance, judge.Consumer{Name: a.name, Lists: a.cache.seen}, out, a.sdk.HTTP())
				}
			}
			for _, r := range w.readers.all {
				if within(w.member(r.node), out) {
					report.Awaited(provider.instance, judge.Consumer{Name: "the reader of " + r.name(), Lists: r.lists.seen}, out, true)
				}
			}
		}
	}
}

// rightlyLeftOut reports whether the result names a consumer as left out, and a fault has lately kept that from its nodes.
func (w *world) rightlyLeftOut(a *app, done success) bool {
	const lately = 5 * time.Second
	return done.leftOutAs(a.host) != "" && !within(w.consumer(a).Served, after(done.at.Add(-lately), lately))
}

// lostResponse reports whether a poll had failed or hung on a faulty link, and the client had taken no list since. A node
// counts a list as held once it has sent it over HTTP.
func (w *world) lostResponse(a *app, service string, at time.Time) bool {
	return slices.ContainsFunc(a.badPolls[service], func(poll judge.Span) bool {
		return poll.From.Before(at) && !slices.ContainsFunc(a.cache.taken[service], judge.Span{From: poll.To, To: at}.Contains) &&
			slices.ContainsFunc(w.timeline.cutsOf(a.host), func(c cut) bool { return overlap(c.Span, poll) })
	})
}
