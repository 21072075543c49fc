package reach

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/waits"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// lone is the port of a single node, on which no service exists. A subscriber is behind unless it holds an empty list.
type lone struct {
	Port

	mu sync.Mutex
	// behindUntil has the services with a subscriber, from the time in behindFrom on.
	behindFrom, behindUntil map[registry.ServiceKey]time.Time
	// visits counts the services whose subscribers were asked for, and walks the walks of all connections.
	visits, walks int
}

type loneNode struct{ Node }

func (loneNode) ID() string                                                   { return "n1" }
func (loneNode) Members() []report.Member                                     { return []report.Member{{ID: "n1"}} }
func (loneNode) Condition() (c roster.Condition)                              { return c }
func (loneNode) Ready() error                                                 { return nil }
func (loneNode) QueryPeers(context.Context, string, []byte) map[string][]byte { return nil }
func (loneNode) ReadIndex(context.Context) (uint64, error)                    { return 1, nil }

type emptyState struct{ State }

func (emptyState) Members() (r roster.Roster)                    { return r }
func (emptyState) Applied() uint64                               { return 1 }
func (emptyState) WaitApplied(context.Context, uint64) error     { return nil }
func (emptyState) Service(registry.ServiceKey) *registry.Service { return nil }
func (emptyState) History(*registry.Service) *consumers.History  { return &consumers.History{} }

func (p *lone) Consumers(q *consumers.Query, visit func(consumers.Consumer)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.visits += len(q.Services)
	now := time.Now()
	for _, key := range q.Services {
		if until, found := p.behindUntil[key]; found && !now.Before(p.behindFrom[key]) {
			c := consumers.Consumer{Identity: consumers.Identity{Protocol: consumers.GRPC, Service: key}, Why: consumers.Unacknowledged, Heard: now.UnixNano()}
			c.Holds.Empty = !now.Before(until)
			visit(c)
		}
	}
}

func (p *lone) FromDisk(func(connection, namespace string)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.walks++
}

func (p *lone) await(t *testing.T, services []registry.ServiceKey, timeout time.Duration) waits.Result {
	r := New(Options{
		Node: loneNode{}, State: emptyState{}, Changes: emptyState{}, Port: p,
		Memory: consumers.NewMemory(time.Minute, consumers.DefaultBytes), WallClock: time.Now, ComeBack: time.Minute,
	})
	result, err := r.Await(t.Context(), waits.Request{Services: services, Switched: true, Timeout: timeout})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func manyServices() (keys []registry.ServiceKey) {
	for i := range 200 {
		keys = append(keys, registry.NewServiceKey("public", "G", fmt.Sprintf("s%03d", i)))
	}
	return keys
}

func TestAwait_FollowsOneServiceWhileItsConsumerIsBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		services := manyServices()
		p := &lone{behindUntil: map[registry.ServiceKey]time.Time{services[70]: time.Now().Add(3 * time.Second)}}
		if result := p.await(t, services, time.Minute); !result.Reached() || result.Current != 1 {
			t.Errorf("%+v", result)
		}
		if p.visits > 3*len(services) || p.walks != 2 {
			t.Errorf("%d visits of a service and %d walks of all connections, want those of two looks and some glances", p.visits, p.walks)
		}
	})
}

func TestAwait_SeesAConsumerThatFallsBehindInAnotherService(t *testing.T) {
	for _, firstLags := range []time.Duration{2 * time.Second, time.Hour} {
		synctest.Test(t, func(t *testing.T) {
			services, began := manyServices(), time.Now()
			first, late := services[70], services[9]
			p := &lone{
				behindFrom:  map[registry.ServiceKey]time.Time{late: began.Add(time.Second)},
				behindUntil: map[registry.ServiceKey]time.Time{first: began.Add(firstLags), late: began.Add(time.Hour)},
			}
			result := p.await(t, services, 4*time.Second)
			if result.Reached() || !slices.ContainsFunc(result.Consumers, func(c consumers.Consumer) bool { return c.Service == late }) {
				t.Errorf("with a first consumer that lags for %v: %+v", firstLags, result)
			}
		})
	}
}
