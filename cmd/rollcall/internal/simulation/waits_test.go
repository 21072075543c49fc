package simulation

import (
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// That both occur shows that waits meet faults.
const waitSucceeded, waitFailed = "a wait for consumers succeeds", "a wait for consumers fails"

// await is a deployment hook's wait for the consumers, after the instance has been taken out.
func (a *app) await(node int) {
	var result struct{ Done bool }
	status, body, err := request(a.ctx, a.hooks, http.MethodGet, node, "/api/v1/subscribers/wait?timeout=3s&service="+a.instance.Service)
	if err != nil || status != http.StatusOK || json.Unmarshal([]byte(body), &result) != nil || !result.Done {
		a.story.count(waitFailed)
		return
	}
	a.story.count(waitSucceeded)
	a.awaited = append(a.awaited, time.Now())
}

// judgeWaits checks that no consumer had an instance between a wait that succeeded and the next call about it.
func (w *world) judgeWaits(report *judge.Report) {
	for _, provider := range w.fleet.apps {
		for _, done := range provider.awaited {
			out := judge.Span{From: done, To: w.ended}
			if next := slices.IndexFunc(provider.instance.Calls, func(c judge.Call) bool { return !c.From.Before(done) }); next >= 0 {
				out.To = provider.instance.Calls[next].From
			}
			for _, a := range w.fleet.apps {
				if !w.unseen(a, done) {
					report.Awaited(provider.instance, w.consumer(a), out, a.sdk.HTTP())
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

// unseen reports whether docs/consumers.md says that a wait at that time could not know of a consumer: a faulty link had made it close
// its own connection, or had lost a response over HTTP.
func (w *world) unseen(a *app, at time.Time) bool {
	return slices.ContainsFunc(w.timeline.cutsOf(a.host), func(c cut) bool {
		if a.sdk.HTTP() {
			return longer(c.Span, pollBackOff).Contains(at)
		}
		gaveUp := c.From.Add(giveUpAfter)
		if c.resets {
			gaveUp = c.From
		}
		return a.touchedBy(c) && judge.Span{From: gaveUp, To: a.seatedAfter(c.To.Add(time.Second))}.Contains(at)
	})
}
