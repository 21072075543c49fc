package perf

import (
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// drainedSite is one node. Three would apply the same entry at the same time, on cores that real nodes do not share.
type drainedSite struct {
	b       *testing.B
	node    *nodes.Node
	fleet   *clientFleet // nil in a linkedSite
	clients []*grpcclient.Light
	writes  atomic.Int64
}

func newDrainedSite(b *testing.B, path string, clients int) *drainedSite {
	c := newClientFleet(b, path, nodes.New(b, path, 1))
	s := &drainedSite{b: b, fleet: c, node: c.Nodes()[0], clients: make([]*grpcclient.Light, clients)}
	s.node.Start()
	c.WaitReady(s.node)
	c.Until("the feature level", func() bool { return s.node.Get(b.Context(), "/standing-drain/plan?select=all", new(struct{})) == nil })
	s.each(clients, func(i int) (err error) {
		s.clients[i], err = grpcclient.DialLight(grpcclient.LightOptions{Addr: s.node.GRPC, Module: "naming", Timeout: time.Minute})
		if err == nil {
			b.Cleanup(s.clients[i].Close)
		}
		return err
	})
	return s
}

func (s *drainedSite) each(n int, do func(i int) error) {
	var group errgroup.Group
	group.SetLimit(64)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	if err := group.Wait(); err != nil {
		s.b.Fatal(err)
	}
}

// register always writes, since the weight differs from the last.
func (s *drainedSite) register(client int, namespace string, service int) error {
	_, err := s.clients[client].Call("InstanceRequest", fmt.Appendf(nil, `{"namespace":%q,"serviceName":"s%d","groupName":"DEFAULT_GROUP","type":"registerInstance",`+
		`"instance":{"ip":"127.1.%d.%d","port":80,"weight":1.%09d,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{"zone":"a","version":"2"}}}`,
		namespace, service, client/250, client%250+1, s.writes.Add(1)))
	return err
}

func (s *drainedSite) send(method, route, want string) error {
	a, err := s.node.Native(s.b.Context(), method, route, "")
	if err == nil && (a.Status != http.StatusOK || !strings.Contains(a.Body, want)) {
		err = fmt.Errorf("%s %s: %d %.300s", method, route, a.Status, a.Body)
	}
	return err
}

// slowestWrite registers in another namespace without a pause, for as long as something else takes.
func (s *drainedSite) slowestWrite(meanwhile func() error) (slowest time.Duration) {
	var done atomic.Bool
	s.each(2, func(i int) (err error) {
		if i == 1 {
			defer done.Store(true)
			return meanwhile()
		}
		for err == nil && !done.Load() {
			began := time.Now()
			err = s.register(0, "other", 0)
			slowest = max(slowest, time.Since(began))
		}
		return err
	})
	return slowest
}

// zoneInstances is the size of the zone that BenchmarkStandingDrainDelay drains.
const zoneInstances = 100_000

// fillZone registers the zone's instances, and gives each client ten subscriptions.
func (s *drainedSite) fillZone(services int) {
	s.each(zoneInstances, func(i int) error { return s.register(i%len(s.clients), "public", i/(zoneInstances/services)) })
	s.each(10*len(s.clients), func(i int) error {
		_, err := s.clients[i/10].Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","groupName":"DEFAULT_GROUP","subscribe":true}`, i%services))
		return err
	})
}

// drainZone sets or ends the rule, and waits until all consumers have the change.
func (s *drainedSite) drainZone(method string) error {
	const selector = "?select=metadata.zone=a"
	if err := s.send(method, "/standing-drain"+selector, fmt.Sprint(`"instances":`, zoneInstances)); err != nil {
		return err
	}
	return s.send(http.MethodGet, fmt.Sprint("/standing-drain/wait", selector, "&end=", method == http.MethodDelete), `"done":true`)
}

// BenchmarkStandingDrainDelay sets and ends a rule over 100,000 instances of 1,000 clients with 10,000 subscriptions, and
// times another client's slowest write until all consumers have the change.
func BenchmarkStandingDrainDelay(b *testing.B) {
	for _, services := range []int{1000, 10_000} {
		b.Run(fmt.Sprint("services=", services), func(b *testing.B) { measureDrainDelay(b, services) })
	}
}

func measureDrainDelay(b *testing.B, services int) {
	var sites []*drainedSite
	var order []int
	for i, path := range builds(b) {
		sites = append(sites, newDrainedSite(b, path, 1000))
		sites[i].fillZone(services)
		order = append(order, i)
	}
	type step struct {
		name               string
		do                 func(*drainedSite) error
		slowest, took, cpu [2]turns.Series
	}
	steps := []*step{
		{name: "idle", do: func(*drainedSite) error { time.Sleep(time.Second); return nil }},
		{name: "the drain", do: func(s *drainedSite) error { return s.drainZone(http.MethodPut) }},
		{name: "its end", do: func(s *drainedSite) error { return s.drainZone(http.MethodDelete) }},
	}
	profiled := sites[0].fleet.profile("drain", sites[0].fleet.Nodes())
	for _, i := range turns.Alternate(besideTurns, order...) {
		s := sites[i]
		for _, step := range steps {
			time.Sleep(time.Second)
			used := s.fleet.cpuSeconds(s.fleet.Nodes())
			began := time.Now()
			step.slowest[i].Add(millis(s.slowestWrite(func() error { return step.do(s) })))
			step.took[i].Add(millis(time.Since(began)))
			step.cpu[i].Add(1000 * (s.fleet.cpuSeconds(s.fleet.Nodes()) - used))
		}
	}
	profiled()
	for _, step := range steps {
		besidePrevious(step.name, "ms for the slowest other write", step.slowest[:len(sites)]...)
		besidePrevious("", "ms in all", step.took[:len(sites)]...)
		besidePrevious("", "ms of CPU", step.cpu[:len(sites)]...)
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkStandingDrainRate registers under the most rules with the most terms, of which only the last fails, in turns with no rule.
func BenchmarkStandingDrainRate(b *testing.B) {
	const clients, registrations = 64, 20_000
	s := newDrainedSite(b, binary(b), clients)
	s.each(standing.MaxInNamespace, func(i int) error {
		route := fmt.Sprintf("/standing-drain?namespace=ruled&select=network=10.%d.0.0/16", i)
		for key := range standing.MaxTerms - 1 {
			route += fmt.Sprintf("&select=metadata.key%d!=a", key)
		}
		return s.send(http.MethodPut, route, `"changed":true`)
	})
	rates := map[string]turns.Series{}
	for _, namespace := range turns.Alternate(9, "plain", "ruled") {
		rates[namespace] = append(rates[namespace], s.rate(registrations, func(client, i int) error { return s.register(client, namespace, i%100) }))
	}
	figure("registrations", "%s a second without rules; with them %s of that", rates["plain"].Text(0), rates["ruled"].Over(rates["plain"]).Text(2))
	b.ReportMetric(0, "ns/op")
}
