package perf

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// overviewRoutes are what the console's overview reads every overviewInterval, but the last only about every third time.
var overviewRoutes = []string{"/status", "/whoami", "/namespaces", "/cluster", "/problems", "/changes?since=1h&limit=5"}

const overviewInterval = 3 * time.Second

// estate is three nodes with five clients for each service. Each client registers one instance and subscribes to ten services.
type estate struct {
	b *testing.B
	*nodes.Cluster
}

// popular has 300 consuming applications, or all if there are fewer.
const popular = "s0"

// misdirected is how many subscriptions are in the wrong group, since a company is seldom without a problem.
const misdirected = 12

func newEstate(b *testing.B, services int) *estate {
	e := &estate{b, nodes.New(b, binary(b), 3)}
	for _, n := range e.Nodes() {
		n.GRPC = e.FreeAddress()
		n.Start()
	}
	e.WaitReady(e.Nodes()...)
	clients := make([]*grpcclient.Light, 5*services)
	each := func(do func(i int) error) {
		var group errgroup.Group
		group.SetLimit(32)
		for i := range clients {
			group.Go(func() error { return do(i) })
		}
		if err := group.Wait(); err != nil {
			b.Fatal(err)
		}
	}
	each(func(i int) (err error) {
		if clients[i], err = grpcclient.DialLight(grpcclient.LightOptions{Addr: e.Nodes()[i%3].GRPC, Module: "naming", Timeout: time.Minute}); err != nil {
			return err
		}
		b.Cleanup(clients[i].Close)
		_, err = clients[i].Call("InstanceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","groupName":"DEFAULT_GROUP","type":"registerInstance",`+
			`"instance":{"ip":"127.1.%d.%d","port":80,"weight":1,"healthy":true,"enabled":true,"ephemeral":true}}`, i/5, i/250, i%250+1))
		return err
	})
	each(func(i int) (err error) {
		for n := 1; n <= 10 && err == nil; n++ {
			service := fmt.Sprint("s", 1+(i/5+n*n*7)%(services-1))
			if n == 1 && i/5 <= 300 {
				service = popular
			}
			group := "DEFAULT_GROUP"
			if n == 10 && i < misdirected {
				service, group = fmt.Sprint("s", i), "OTHER"
			}
			_, err = clients[i].Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":%q,"groupName":%q,"subscribe":true}`, service, group))
		}
		return err
	})
	return e
}

// read asks one follower for all routes at once, as a page does.
func (e *estate) read(routes ...string) time.Duration {
	began, via := time.Now(), e.Nodes()[0]
	var group errgroup.Group
	for _, route := range routes {
		group.Go(func() error { return via.Get(e.b.Context(), route, new(struct{})) })
	}
	if err := group.Wait(); err != nil {
		e.b.Error(err)
	}
	return time.Since(began)
}

// cpu is the share of a core that the three nodes take together while so many consoles show the overview.
func (e *estate) cpu(consoles int) float64 {
	const rounds = 6
	used := func() (sum time.Duration) {
		for _, n := range e.Nodes() {
			cpu, err := n.CPU()
			if err != nil {
				e.b.Fatal(err)
			}
			sum += cpu
		}
		return sum
	}
	before, began := used(), time.Now()
	var open sync.WaitGroup
	for i := range consoles {
		open.Go(func() {
			for round := range rounds {
				time.Sleep(time.Until(began.Add(time.Duration(round*consoles+i) * overviewInterval / time.Duration(consoles))))
				routes := overviewRoutes
				if (round+i)%3 != 0 {
					routes = routes[:len(routes)-1]
				}
				e.read(routes...)
			}
		})
	}
	time.Sleep(rounds * overviewInterval)
	open.Wait()
	return float64(used()-before) / float64(time.Since(began))
}

// BenchmarkProblems times the overview and a graph with 2,000 services, 10,000 clients and 100,000 subscriptions, in turns with a
// tenth of that, and measures what five open consoles cost, in turns with none.
func BenchmarkProblems(b *testing.B) {
	small, large := newEstate(b, 200), newEstate(b, 2000)
	var g apiv1.Graph
	if err := large.Nodes()[0].Get(b.Context(), "/graph?service="+popular, &g); err != nil || len(g.Incomplete) > 0 || len(g.Dependents) < 300 {
		b.Fatal(len(g.Dependents), g.Incomplete, err)
	}
	var found apiv1.Problems
	if err := large.Nodes()[0].Get(b.Context(), "/problems", &found); err != nil || found.Total != misdirected {
		b.Fatal(found.Total, found.Incomplete, err)
	}
	figure("graph", "%d dependents in %d nodes and %d edges", len(g.Dependents), len(g.Nodes), len(g.Edges))
	for name, routes := range map[string][]string{"overview": overviewRoutes, "graph": {"/graph?service=" + popular}} {
		ms := map[*estate]turns.Series{}
		for _, e := range turns.Alternate(7, small, large) {
			time.Sleep(3 * time.Second) // so that no census is shared
			ms[e] = append(ms[e], millis(e.read(routes...)))
		}
		figure(name, "%s ms; at a tenth of the size %s ms; ratio %s", ms[large].Text(0), ms[small].Text(0), ms[large].Over(ms[small]).Text(1))
	}
	var costs turns.Series
	for range turns.Enough {
		costs.Add(100 * (large.cpu(5) - large.cpu(0)))
	}
	figure("five consoles", "%s %% of a core on all nodes together", costs.Text(1))
	b.ReportMetric(0, "ns/op")
}
