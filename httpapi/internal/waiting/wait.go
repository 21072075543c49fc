// Package waiting runs a wait for consumers: it waits in this cluster and behind its links, checks that the change still
// holds, and has waits.Decide give the verdict. No goroutine outlives a call. docs/drains.md has the rules.
package waiting

import (
	"context"
	"net/http"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

const (
	// responseMargin is what the last look and the response may take beyond a wait.
	responseMargin = 20 * time.Second
	// serviceBytes is the memory that a wait takes for each service.
	serviceBytes = 800
	// lately is for how long after its removal an instance may still run, and be in the list of a consumer that is behind.
	lately = 10 * time.Minute

	noMajority  = "this node cannot reach a majority, so it cannot tell which lists consumers have"
	emptyMirror = "The mirror there is empty, because that cluster has stopped reading this one: run rollcall doctor there, and repair the link. " +
		"Its consumers were judged by their present lists, and one that ignores an empty list may still call the instances that it had."
)

// State is this node's replicated state.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	Instance(registry.InstanceKey) *registry.Instance
	Services(namespace string) []*registry.Service
	Namespaces() []registry.Namespace
}

// Reach asks the members of this cluster; package reach documents the methods.
type Reach interface {
	Await(context.Context, waits.Request) (waits.Result, error)
	History(registry.ServiceKey) *consumers.History
}

// Links reaches other clusters; package linker documents the methods.
type Links interface {
	IsMirror(namespace string) bool
	LentTo(namespace string) []string
	Cross(context.Context, apiv1.LinkWait) (r apiv1.Rollout, lost bool)
	Arrive(ctx context.Context, namespace string, w *apiv1.LinkWait) (revision uint64, lacks string)
}

// Node is what a wait reads.
type Node struct {
	State     State
	Reach     Reach
	Links     Links
	Events    func(timeline.Query) []*timeline.Event
	Standing  func() standing.Rules
	Fallbacks func() fallback.Rules
	Now       func() time.Time
}

// Wait is one request, which is run once.
type Wait struct {
	Node
	Call *rest.Call
	// Names has the applications, as far as the caller may know them.
	Names *topology.View
	// Request gets its services and instances from the Change.
	Request waits.Request
	// Ignore is Request.Ignore as it was written, for other clusters.
	Ignore []string
	// Limit bounds the consumers that the result names.
	Limit int

	began time.Time
	// selected says that a rule has found the services. The caller has not named them, and may not be allowed to read them.
	selected bool
	// crossed says that the wait has come from another cluster, which checks the names and addresses.
	crossed bool
	// coversEmpty says that a standing drain covers an empty service, of whose last instances nothing is known.
	coversEmpty bool
	// result is that of this cluster's last look, if there was one.
	result    waits.Result
	histories map[registry.ServiceKey]readHistory
}

// Change is what a wait is for: *Services, *Host, *StandingDrain or *Fallback.
type Change interface {
	// subject is what the result names.
	subject() apiv1.ServiceKey
	// aim gives the request its services and instances. It returns the excuse in case there is no service.
	aim(*Wait) (ifNone string)
	// across describes the change to the clusters that mirror its namespaces. It is empty if their consumers are not concerned.
	across(*Wait) []*apiv1.LinkWait
	// missing says why there is nothing to wait for, or is "". The node has caught up.
	missing(*Wait) string
	// holds checks after the wait that the change is still in force. Its errors are those of CatchUp.
	holds(*Wait) (waits.Part, error)
}

// Run waits for a change that was made in this cluster.
func (w *Wait) Run(change Change) (apiv1.Rollout, error) {
	out := apiv1.Rollout{ServiceKey: change.subject(), Behind: []apiv1.Subscriber{}}
	if err := CatchUp(w.Call); err != nil {
		return out, err
	}
	if why := change.missing(w); why != "" {
		out.Warnings = w.aboutNamespace(out.Namespace)
		return waits.Decide(waits.Proof{Change: waits.Refuted(why)}, out), nil
	}
	w.began = time.Now()
	w.extendDeadlines()
	ifNone := change.aim(w)
	others := w.cross(change.across(w))
	defer others.stop()
	proof, err := w.awaitHere(&out, ifNone)
	if err != nil {
		return out, err
	}
	if !proof.Consumers.IsRefuted() {
		proof.Links = others.join(&out)
	}
	// Clusters and services finish one after the other, and the first ones may have got an instance back meanwhile.
	proof.Change, err = change.holds(w)
	if err != nil {
		return out, err
	}
	return waits.Decide(proof, out), nil
}

// RunInMirror is the other end of a crossing: the same wait in a mirror, once that has the source's changes.
// The node must have caught up.
func (w *Wait) RunInMirror(change Change, source *apiv1.LinkWait) (apiv1.Rollout, error) {
	out := apiv1.Rollout{ServiceKey: change.subject(), Behind: []apiv1.Subscriber{}}
	w.began = time.Now()
	w.extendDeadlines()
	revision, lacks := w.Links.Arrive(w.Call, out.Namespace, source)
	if lacks != "" {
		return waits.Decide(waits.Proof{Change: waits.Pending(lacks)}, out), nil
	}
	w.crossed = true
	w.Request.Revision = revision
	w.Request.Spent += time.Since(w.began)
	ifNone := change.aim(w)
	proof, err := w.awaitHere(&out, ifNone)
	if err != nil {
		return out, err
	}
	proof.Change = waits.Proved() // it has arrived, and the source checks that it still holds
	if source.LoanExpired {
		proof.Change = waits.Excused(emptyMirror)
	}
	return waits.Decide(proof, out), nil
}

// awaitHere adds this cluster's consumers to a result, and returns the parts for them and for the members.
func (w *Wait) awaitHere(out *apiv1.Rollout, ifNone string) (waits.Proof, error) {
	if w.coversEmpty {
		out.Warnings = append(out.Warnings, wasEmpty)
	}
	if len(w.Request.Services) == 0 {
		out.Warnings = append(out.Warnings, w.aboutNamespace(out.Namespace)...)
		return waits.Proof{Consumers: waits.Excused(ifNone)}, nil
	}
	if elsewhere := w.servedElsewhere(); elsewhere.IsRefuted() {
		return waits.Proof{Consumers: elsewhere}, nil
	}
	if w.crossed && w.Request.Removes() {
		w.Request.Mirrored = w.processesIn(w.Request.Services...)
	}
	further := len(w.Fallbacks().WithBorrowers(w.Request.Services)) - 1
	if err := w.Call.Request.Reserve(serviceBytes * further); err != nil {
		return waits.Proof{}, err
	}
	result, err := w.Reach.Await(w.Call, w.Request)
	if err != nil {
		return waits.Proof{}, request.LateRead(err, noMajority)
	}
	w.result = result
	r := report{Wait: w, Result: &w.result}
	r.addTo(out)
	proof := result.Proof(r.failure())
	if elsewhere := w.servedElsewhere(); elsewhere.IsRefuted() {
		proof.Consumers = elsewhere
	}
	return proof, nil
}

// CatchUp makes the following reads linearizable.
func CatchUp(c *rest.Call) error {
	return request.LateRead(c.Request.CatchUp(c), noMajority)
}

// extendDeadlines lets the response come after the wait's timeout. A writer without deadlines has none to move.
func (w *Wait) extendDeadlines() {
	rc := http.NewResponseController(w.Call.Request.Gin.Writer)
	_ = rc.SetReadDeadline(time.Time{})
	_ = rc.SetWriteDeadline(time.Now().Add(max(w.Request.Timeout-w.Request.Spent, 0) + responseMargin))
}

// readHistory is the history of one state of a service.
type readHistory struct {
	of *registry.Service
	*consumers.History
}

// history is read again only if the service has changed. A wait for a host asks several times for each of its services.
func (w *Wait) history(key registry.ServiceKey) *consumers.History {
	service := w.State.Service(key)
	read, found := w.histories[key]
	if found && read.of == service {
		return read.History
	}
	if w.histories == nil {
		w.histories = map[registry.ServiceKey]readHistory{}
	}
	w.histories[key] = readHistory{service, w.Reach.History(key)}
	return w.histories[key].History
}

func provedUnless(refutation string) waits.Part {
	if refutation != "" {
		return waits.Refuted(refutation)
	}
	return waits.Proved()
}
