package reach

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// wait is one part of a call of Await.
type wait struct {
	*Reach
	judge waits.Judge
	names *topology.View
	// since is the Since of the next question. Mostly no consumer is absent, and no evidence is needed.
	since int64
	// last is the result of the last look, and lastBars were its question. They are known to hold up to the index compared.
	last     waits.Result
	lastBars []waits.Bar
	compared uint64
}

func (r *Reach) newWait(request waits.Request) *wait {
	w := &wait{Reach: r, names: topology.NewView(r.opts.State, request.MayRead)}
	w.judge = waits.Judge{Request: &request, Goals: map[registry.ServiceKey]*waits.Goal{}, State: w, Began: time.Now()}
	return w
}

// Application implements waits.State.
func (w *wait) Application(id *consumers.Identity) string {
	return w.names.Consumer(new(topology.PeerOf(id)), id.Service.Namespace).Text
}

// Provides implements waits.State.
func (w *wait) Provides(id *consumers.Identity) bool { return w.providers.has(id, w.opts.State) }

// bars brings the goals up to this node's state.
func (w *wait) bars() (bars []waits.Bar) {
	request, goals := w.judge.Request, w.judge.Goals
	for _, key := range request.Services {
		if s := w.opts.State.Service(key); !goals[key].IsOf(s) {
			request.Revision = cmp.Or(request.Revision, consumers.ListOf(s).Revision) // of a service that has come since
			goals[key] = request.GoalFor(key, w.opts.Changes.History(s))
		}
		bars = append(bars, goals[key].Bar)
	}
	return bars
}

// look asks the members, and again if their responses raise a further question. Its errors are those of a linearizable read.
func (w *wait) look(ctx context.Context) (result waits.Result, err error) {
	const rounds = 2
	for range rounds {
		// Times count up to the question, so that a slow member makes nobody else's consumers look silent.
		q := question{Query: consumers.Query{Services: w.judge.Request.Services}, Vanished: true, Bars: w.bars(), Since: w.since}
		w.lastBars = q.Bars
		asked := time.Now()
		responses := w.ask(ctx, q)
		result = w.result(q, responses, asked)
		w.since = result.Since
		if !q.covers(result.Since) {
			continue
		}
		if result.Reached() && delivering(responses) {
			time.Sleep(watchDelivery)
		}
		mayBeStale := w.judge.Request.Removes() || slices.ContainsFunc(result.Members, waits.Part.IsLost)
		if !result.Reached() || !mayBeStale {
			return result, nil
		}
		// A node that is cut off takes all others for lost. And a consumer may hold a newer list than this node, in
		// which the instance is back.
		if err := w.catchUp(ctx); err != nil {
			return result, err
		}
		unchanged := slices.Equal(w.bars(), q.Bars)
		result = w.result(q, responses, asked)
		if unchanged && q.covers(result.Since) {
			return result, nil
		}
	}
	if result.Reached() {
		result.Members = append(result.Members, waits.Pending("the service or its consumers changed during the last look"))
	}
	return result, nil
}

func delivering(responses map[string]response) bool {
	for _, r := range responses {
		if r.Delivering {
			return true
		}
	}
	return false
}

// covers reports whether the responses have the evidence from a time on, which is 0 if none is needed.
func (q *question) covers(since int64) bool { return since == 0 || q.Since != 0 && q.Since <= since }

func (w *wait) result(q question, responses map[string]response, asked time.Time) waits.Result {
	reports, evidence := w.join(responses)
	result := w.judge.Look(reports, evidence, asked)
	result.Revision = w.judge.Request.Revision
	result.Members = w.memberParts(q, responses)
	for id, response := range responses {
		result.Current += response.Counted
		result.Bridged = result.Bridged || response.Bridged
		result.Idle += response.Idle
		result.Unacknowledged += response.Unacknowledged
		result.Unlisted += response.Unlisted
		result.RemembersVanished = result.RemembersVanished || response.AnyVanished
		result.Crashed = append(result.Crashed, response.Crashed...) // Result.Add sorts them and drops repeats
		if response.Crowded {
			result.Crowded = append(result.Crowded, id)
		}
		if !response.AllEvidence {
			result.Forgetful = append(result.Forgetful, id)
		}
	}
	slices.Sort(result.Forgetful)
	return result
}

// memberParts has a part for each member that has responded. The doubts have one for each that has not.
func (w *wait) memberParts(q question, responses map[string]response) (parts []waits.Part) {
	doubts := w.doubts(responses)
	for _, why := range doubts.Incomplete {
		parts = append(parts, waits.Pending(why))
	}
	for _, id := range doubts.Lost {
		parts = append(parts, waits.Lost(id))
	}
	for _, id := range slices.Sorted(maps.Keys(responses)) {
		response := responses[id]
		if why := response.lags(q.Bars); why != "" {
			parts = append(parts, waits.Pending(id+" "+why))
		} else {
			parts = append(parts, waits.Proved())
		}
	}
	return parts
}

// lags says why a member may still hand out a list that is too old, or is "".
func (r *response) lags(bars []waits.Bar) string {
	for i := range min(len(r.Lists), len(bars)) {
		if !r.Lists[i].Has(bars[i].Want) {
			return "has not applied the change yet"
		}
	}
	return ""
}
