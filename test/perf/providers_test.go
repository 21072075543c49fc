package perf

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
	"github.com/rollcall-io/rollcall/test/grpcclient"
)

// besideTurns is the number of turns behind a ratio to -previous.
const besideTurns = 7

// builds are this build, and that of -previous if it is given.
func builds(b *testing.B) []string {
	if *previous == "" {
		return []string{binary(b)}
	}
	return []string{binary(b), *previous}
}

// besidePrevious prints a figure of this build, and its ratio to that of -previous if there is one.
func besidePrevious(name, unit string, ofBuilds ...turns.Series) {
	text := ofBuilds[0].Text(0) + " " + unit
	if len(ofBuilds) > 1 {
		text += fmt.Sprintf("; previous %s; ratio %s", ofBuilds[1].Text(0), ofBuilds[0].Over(ofBuilds[1]).Text(2))
	}
	figure(name, "%s", text)
}

// providers are connections that each register one instance in several services, as a Dubbo provider does for its
// interfaces. Ten of them share their services.
type providers struct {
	b        *testing.B
	clients  []*grpcclient.Light
	services int
}

// connectProviders deals connections out to some nodes.
func connectProviders(b *testing.B, to []*nodes.Node, count, services int) *providers {
	p := &providers{b: b, clients: make([]*grpcclient.Light, count), services: services}
	p.each(func(i int) (err error) {
		p.clients[i], err = grpcclient.DialLight(grpcclient.LightOptions{Addr: to[i%len(to)].GRPC, Module: "naming", Timeout: time.Minute})
		return err
	})
	return p
}

func (p *providers) each(do func(i int) error) {
	var group errgroup.Group
	group.SetLimit(conns)
	for i := range p.clients {
		group.Go(func() error { return do(i) })
	}
	if err := group.Wait(); err != nil {
		p.b.Fatal(err)
	}
}

// providerRounds gives each round of registrations new services.
var providerRounds atomic.Int64

// register makes all registrations, each connection one after the other, and returns their number.
func (p *providers) register() int {
	round := providerRounds.Add(1)
	p.each(func(i int) error {
		for service := range p.services {
			_, err := p.clients[i].Call("InstanceRequest", fmt.Appendf(nil,
				`{"serviceName":"provider-%d-%d-%d","groupName":"DEFAULT_GROUP","type":"registerInstance",`+
					`"instance":{"ip":%q,"port":80,"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{"zone":"a"}}}`,
				round, i/10, service, loopback(i+1)))
			if err != nil {
				return err
			}
		}
		return nil
	})
	return len(p.clients) * p.services
}

func (p *providers) close() {
	for _, c := range p.clients {
		c.Close()
	}
}

// BenchmarkProviders registers over gRPC on three nodes, with 20 and with 200 services for each connection.
func BenchmarkProviders(b *testing.B) {
	const registrations = 12_800
	var clusters []*clientFleet
	for _, path := range builds(b) {
		clusters = append(clusters, startOn(b, path, nodes.New(b, path, 3)))
	}
	for _, services := range []int{20, 200} {
		of := map[*clientFleet]*throughput{}
		for _, f := range clusters {
			of[f] = new(throughput)
		}
		for _, f := range turns.Alternate(besideTurns, clusters...) {
			p := connectProviders(b, f.Nodes(), registrations/services, services)
			used := f.cpuSeconds(f.Nodes())
			began := time.Now()
			count := float64(p.register())
			of[f].rate.Add(count / time.Since(began).Seconds())
			of[f].micros.Add(1e6 * (f.cpuSeconds(f.Nodes()) - used) / count)
			p.close()
			f.awaitNoSessions()
		}
		var rates, micros []turns.Series
		for _, f := range clusters {
			rates = append(rates, of[f].rate)
			micros = append(micros, of[f].micros)
		}
		besidePrevious(fmt.Sprint(services, " services for a connection"), "a second", rates...)
		besidePrevious("", "µs of CPU each", micros...)
	}
	b.ReportMetric(0, "ns/op")
}
