package proofs

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const rebalanceServices = 10

// rebalanceSDK returns the SDK of the client with that number.
func rebalanceSDK(number int) string {
	// Python's clients cannot be asked to move, so they are few. Many more Java clients in one JVM starve one another
	// of CPU at a reconnect, and a client whose health check times out closes its own connection.
	first := slices.Concat(
		slices.Repeat([]string{"py-3"}, 3),
		slices.Repeat([]string{"py-2"}, 3),
		slices.Repeat([]string{"java-2"}, 25),
		slices.Repeat([]string{"java-3"}, 25))
	if number < len(first) {
		return first[number]
	}
	return "go-v2"
}

// rebalanceMember is one SDK client, which subscribes to one service.
type rebalanceMember struct {
	*agent.Client
	name, service string
	// provides tells whether it has an instance in that service, at port. Python's clients have none, since that SDK
	// may drop its own instances after a restart.
	provides bool
	port     int
	feed     *agent.Feed
	seen     int // callbacks until its list was complete
}

// rebalanceFleet is all clients and the processes that hold them.
type rebalanceFleet struct {
	agents  map[string]*agent.Agent
	members []*rebalanceMember
	sizes   map[string]int // instances by service
}

func startRebalanceFleet(t *testing.T) *rebalanceFleet {
	f := &rebalanceFleet{agents: map[string]*agent.Agent{}, sizes: map[string]int{}}
	for _, sdk := range []string{"go-v2", "java-2", "java-3", "py-2", "py-3"} {
		f.agents[sdk] = startSDK(t, sdk)
	}
	return f
}

// connect opens the clients and waits until each has its whole list.
func (f *rebalanceFleet) connect(ctx context.Context, t *testing.T, servers string, clients int) {
	var err error
	for number := range clients {
		sdk := rebalanceSDK(number)
		m := &rebalanceMember{
			name:     fmt.Sprint(sdk, "-", number),
			service:  fmt.Sprint("s", number%rebalanceServices),
			provides: !strings.HasPrefix(sdk, "py"),
			port:     1 + number,
		}
		m.Client, err = f.agents[sdk].Open(ctx, m.name, servers, "")
		must(t, err)
		if m.provides {
			f.register(ctx, t, m, m.service, m.port)
		}
		f.members = append(f.members, m)
	}
	for _, m := range f.members {
		m.feed, err = m.Subscribe(ctx, defaultGroup, m.service)
		must(t, err)
	}
	f.awaitLists(ctx, t)
}

func (f *rebalanceFleet) register(ctx context.Context, t *testing.T, m *rebalanceMember, service string, port int) {
	host := agent.Host{IP: "127.0.0.1", Port: port, Weight: 1, Cluster: "DEFAULT", Healthy: true, Ephemeral: true}
	_, err := m.Register(ctx, defaultGroup, service, host)
	must(t, err)
	f.sizes[service]++
}

func (f *rebalanceFleet) awaitLists(ctx context.Context, t *testing.T) {
	t.Helper()
	// A minute covers Python, which subscribes again from a loop that runs every 30 s.
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for _, m := range f.members {
		whole := func(l agent.Line) bool { return len(l.Hosts) == f.sizes[m.service] }
		if _, err := m.feed.Await(ctx, m.seen, whole); err != nil {
			t.Fatalf("%s has no whole list: %v", m.name, err)
		}
		m.seen = m.feed.Len()
	}
}

// firstMissed returns when a consumer was first given a list without the instance of a provider.
func (f *rebalanceFleet) firstMissed(provider *rebalanceMember) (at time.Time, missed bool) {
	var times []int64
	for _, m := range f.members {
		if m.service != provider.service {
			continue
		}
		for _, l := range m.feed.Since(m.seen) {
			if !slices.ContainsFunc(l.Hosts, func(h agent.Host) bool { return h.Port == provider.port }) {
				times = append(times, l.Began)
			}
		}
	}
	if len(times) == 0 {
		return time.Time{}, false
	}
	return time.UnixMicro(slices.Min(times)), true
}
