package perf

import (
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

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
