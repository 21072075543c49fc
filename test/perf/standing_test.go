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
	clients []*grpcclient.Light
	writes  atomic.Int64
}

func newDrainedSite(b *testing.B, clients int) *drainedSite {
	c := nodes.New(b, binary(b), 1)
	s := &drainedSite{b: b, node: c.Nodes()[0], clients: make([]*grpcclient.Light, clients)}
	s.node.GRPC = c.FreeAddress()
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

// BenchmarkStandingDrainDelay sets and ends a rule over 100,000 instances of 1,000 clients with 10,000 subscriptions, and
// times another client's slowest write until all consumers have the change.
func BenchmarkStandingDrainDelay(b *testing.B) {
	const instances, clients, selector = 100_000, 1000, "?select=metadata.zone=a"
	for _, services := range []int{1000, 10_000} {
		b.Run(fmt.Sprint("services=", services), func(b *testing.B) {
			s := newDrainedSite(b, clients)
			s.each(instances, func(i int) error { return s.register(i%clients, "public", i/(instances/services)) })
			s.each(10*clients, func(i int) error {
				_, err := s.clients[i/10].Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","groupName":"DEFAULT_GROUP","subscribe":true}`, i%services))
				return err
			})
			slowest, took := map[string]turns.Series{}, map[string]turns.Series{}
			steps := []string{"idle", http.MethodPut, http.MethodDelete}
			for range turns.Enough {
				for _, step := range steps {
					time.Sleep(2 * time.Second)
					began := time.Now()
					slowest[step] = append(slowest[step], millis(s.slowestWrite(func() error {
						if step == "idle" {
							time.Sleep(time.Second)
							return nil
						}
						if err := s.send(step, "/standing-drain"+selector, fmt.Sprint(`"instances":`, instances)); err != nil {
							return err
						}
						return s.send(http.MethodGet, fmt.Sprint("/standing-drain/wait", selector, "&end=", step == http.MethodDelete), `"done":true`)
					})))
					took[step] = append(took[step], millis(time.Since(began)))
				}
			}
			for _, step := range steps {
				figure(step, "the slowest other write %s ms within %s ms", slowest[step].Text(0), took[step].Text(0))
			}
			b.ReportMetric(0, "ns/op")
		})
	}
}

// BenchmarkStandingDrainRate registers under the most rules with the most terms, of which only the last fails, in turns with no rule.
func BenchmarkStandingDrainRate(b *testing.B) {
	const clients, registrations = 64, 20_000
	s := newDrainedSite(b, clients)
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
