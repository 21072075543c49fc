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
	reach         *Reach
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
	return p.hold(t, services, timeout, timeout)
}

// hold makes one request of a wait.
func (p *lone) hold(t *testing.T, services []registry.ServiceKey, hold, timeout time.Duration) waits.Result {
	if p.reach == nil {
		p.reach = New(Options{
			Node: loneNode{}, State: emptyState{}, Changes: emptyState{}, Port: p,
			Memory: consumers.NewMemory(time.Minute, consumers.DefaultBytes), WallClock: time.Now, ComeBack: time.Minute,
		})
	}
	result, err := p.reach.Await(t.Context(), waits.Request{Services: services, Switched: true, Timeout: timeout, Spent: timeout - hold})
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

func TestAwait_LooksOnceInEachFurtherRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		services := manyServices()
		p := &lone{behindUntil: map[registry.ServiceKey]time.Time{services[70]: time.Now().Add(time.Hour)}}
		for _, step := range []struct {
			name     string
			pause    time.Duration
			services []registry.ServiceKey
			looks    int
		}{
			{"the first request", 0, services, 2},
			{"the second", 0, services, 1},
			{"the third", 0, services, 1},
			{"another wait", 0, services[1:], 2},
			{"a late request", 2 * resumeWithin, services[1:], 2},
		} {
			time.Sleep(step.pause)
			p.walks = 0
			result := p.hold(t, step.services, 5*time.Second, time.Minute)
			if p.walks != step.looks || len(result.Consumers) != 1 {
				t.Errorf("%s: %d looks, want %d: %+v", step.name, p.walks, step.looks, result)
			}
		}
	})
}

func TestAwait_TakesNoSuccessFromAnEarlierRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		services, began := manyServices(), time.Now()
		for i := range partServices {
			services = append(services, registry.NewServiceKey("public", "G", fmt.Sprintf("t%03d", i)))
		}
		first, late := services[0], services[len(services)-1]
		p := &lone{
			behindFrom:  map[registry.ServiceKey]time.Time{late: began.Add(time.Second)},
			behindUntil: map[registry.ServiceKey]time.Time{first: began.Add(3 * time.Second), late: began.Add(time.Hour)},
		}
		p.hold(t, services, 2*time.Second, time.Minute)
		result := p.hold(t, services, 5*time.Second, time.Minute)
		if len(result.Consumers) != 1 || result.Consumers[0].Service != late {
			t.Errorf("%+v", result)
		}
	})
}
