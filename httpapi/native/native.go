// Package native holds the handlers of /api/v1 for what the registry stores: namespaces, services,
// instances, overrides, events and switches. Other resources are in its sub-packages; rest is what
// all are built with. It starts no goroutines.
package native

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/internal/waiting"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/observe/problems"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/explain"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// State reads this node's replicated state. Values are immutable and lists sorted by key; what does
// not exist is nil. No method blocks.
type State interface {
	Service(registry.ServiceKey) *registry.Service
	Instance(registry.InstanceKey) *registry.Instance
	Services(namespace string) []*registry.Service
	NamespaceIDs() []string
	Namespaces() []registry.Namespace
	Dependents(namespace string) dependents.Outlook
	Switches() registry.Switches
	Accounts() *account.Accounts
	Session(id string) (*registry.Session, bool)
	IsMirror(namespace string) bool
	FeatureLevel() uint32
	Members() roster.Roster
	Configs() *config.View
	// Challenges are the claims that wait for the leader's verdict.
	Challenges() []registry.Challenge
	// TimelineGaps is documented in package fsm.
	TimelineGaps(since int64) (all int64, byService map[registry.ServiceKey]int64)
	ReadOutbox(func(*outbox.Outbox))
}

// Inspector reads overrides, rules and the timeline, under the rules of State.
type Inspector interface {
	standing.Source
	fallback.Reader
	Override(registry.InstanceKey) *registry.Override
	Overrides() []*registry.Override
	Events(timeline.Query) []*timeline.Event
	Activity() []timeline.Minute
	Explain(explain.Question) explain.Answer
}

// Roster lists the clients of all nodes that answer within its own time limit.
type Roster interface {
	Connections(context.Context, report.ConnectionQuery) []report.Connection
}

// Reach tells what the consumers of all nodes hold; package reach documents the methods.
type Reach interface {
	waiting.Reach
	Census(context.Context, consumers.Query, consumers.Filter) consumers.Census
	Wait(ctx context.Context, caller string, key registry.ServiceKey, revision uint64, timeout time.Duration) (consumers.Progress, error)
	Problems(ctx context.Context, view *topology.View, allClients bool) (*problems.Set, topology.Census)
	BridgeHasRead(namespaces []string)
}

// API serves the registry's resources. All fields are required and safe for concurrent use; those that take a context
// may wait for other nodes, and bound that wait.
type API struct {
	State     State
	Inspector HealthInspector
	Roster    Roster
	Reach     Reach
	Links     Linker
	// Configs binds the configuration service to the caller of a request.
	Configs func(*request.Context) configservice.Access
	// Mistakes asks all members what they have seen of clients that are set up wrongly.
	Mistakes func(context.Context, mistakes.Question) mistakes.Report
	// Beat renews a lease.
	Beat func(context.Context, liveness.Beat) (liveness.BeatReply, error)
	// LastBeats tells when leases were renewed, in milliseconds since 1970; 0 when unknown.
	LastBeats func(context.Context, []registry.LeaseRef) []int64
	// Statuses are those of the members that answer, this node's first.
	Statuses func(context.Context) []apiv1.Status
	// Now is the wall clock.
	Now func() time.Time
	// V1Compat2 tells that v1 lists follow the rules of Nacos 2.
	V1Compat2 bool
}

// Endpoints returns all endpoints of the package.
func (a *API) Endpoints() []rest.Endpoint {
	return slices.Concat(described(), overview{a}.endpoints(), namespaces{a}.endpoints(), services{a}.endpoints(),
		instances{a}.endpoints(), overrides{a}.endpoints(), drains{a}.endpoints(), hostDrains{a}.endpoints(), events{a}.endpoints(), clients{a}.endpoints(),
		standingDrains{a}.endpoints(), fallbacks{a}.endpoints(), plans{a}.endpoints(), links{a}.endpoints(), subscribers{a}.endpoints(), troubles{a}.endpoints(), applications{a}.endpoints())
}

func metadataOf(m map[string]string) registry.Metadata {
	pairs := make([]registry.Pair, 0, len(m))
	for k, v := range m {
		pairs = append(pairs, registry.Pair{Key: k, Value: v})
	}
	return registry.NewMetadata(pairs)
}

func valueOr[T any](given *T, fallback T) T {
	if given == nil {
		return fallback
	}
	return *given
}

func notFound(what string, key fmt.Stringer) error {
	return rest.Errorf(apiv1.CodeNotFound, "%s %s does not exist", what, key)
}
