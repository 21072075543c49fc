package main

import (
	"context"
	"errors"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const dnsTimeout = time.Second

// resolver is the DNS consumer. It has no cache, and queries one node until that fails.
type resolver struct {
	nodes    []*cluster.Node
	log      *faultLog
	services []string
	blocked  atomic.Pointer[cluster.Node]
	answers  notebook
}

func (r *resolver) Block(node int) { r.blocked.Store(r.nodes[node]) }

func (r *resolver) Unblock() { r.blocked.Store(nil) }

func (r *resolver) follow(ctx context.Context, node int) {
	for sleep(ctx, sampleEvery) {
		for _, service := range r.services {
			start := time.Now()
			if hosts, err := r.lookUp(ctx, r.nodes[node], service); err == nil {
				r.answers.add(service, start, hosts)
			} else {
				node = (node + 1) % len(r.nodes)
			}
		}
	}
}

func (r *resolver) lookUp(ctx context.Context, n *cluster.Node, service string) (map[string]judge.Values, error) {
	if n == r.blocked.Load() {
		return nil, errors.New("partitioned")
	}
	ctx, cancel := context.WithTimeout(ctx, dnsTimeout)
	defer cancel()
	stub := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, n.DNS)
	}}
	ips, err := stub.LookupIP(ctx, "ip4", service+"."+strings.ToLower(group)+".public.rollcall.")
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok && dnsErr.IsNotFound {
		err = nil // an answer without addresses
	}
	hosts := map[string]judge.Values{}
	for _, ip := range ips {
		hosts[ip.String()] = judge.Values{}
	}
	return hosts, err
}

func (r *resolver) view() judge.Consumer {
	served := judge.Without(always, r.log.outages().Of(gate.Any)...)
	return judge.Consumer{Name: "dns", Served: served, Lag: pushLag, AddressesOnly: true, Lists: r.answers.snapshot()}
}
