package mux

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	// slowLookup is the time from which a lookup leaves too little for the rest of a dial.
	slowLookup = dialTimeout / 2
	// slowLookupTimeout lets the resolver give up on a silent name server once for each search domain.
	slowLookupTimeout = time.Minute
	// slowLookupTTL is how long dials use the result of a slow lookup.
	slowLookupTTL = 30 * time.Second
	// failedLookupPause keeps a name server that fails at once from filling the log.
	failedLookupPause = 5 * time.Second
)

// tcpNetwork is the part of package net that a tcpDialer needs.
type tcpNetwork interface {
	DialContext(ctx context.Context, network, address string) (net.Conn, error)
	LookupNetIP(ctx context.Context, network, host string) ([]netip.Addr, error)
}

type systemNetwork struct {
	*net.Dialer
	*net.Resolver
}

// tcpDialer connects to peers, also while name lookups take longer than a dial may.
//
// A dial has two seconds, but a resolver waits five for a silent name server before it asks the
// next, so no dial would ever get that far. After a lookup has timed out, it is therefore repeated
// in the background. If it is slow again, the following dials use its result. Nothing else is cached.
type tcpDialer struct {
	network tcpNetwork
	log     hclog.Logger
	ctx     context.Context // of the lookups in the background
	cancel  context.CancelFunc
	lookups sync.WaitGroup

	mu      sync.Mutex
	running map[string]bool // by host, like the others
	failed  map[string]time.Time
	found   map[string]lookupResult
}

type lookupResult struct {
	ips     []netip.Addr
	expires time.Time
}

func newTCPDialer(network tcpNetwork, log hclog.Logger) *tcpDialer {
	d := &tcpDialer{network: network, log: log, running: map[string]bool{}, failed: map[string]time.Time{}, found: map[string]lookupResult{}}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	return d
}

func (d *tcpDialer) dial(ctx context.Context, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil || ctx.Err() != nil { // a failure would say nothing about the name
		return d.network.DialContext(ctx, "tcp", address)
	}
	if ips := d.cached(host); ips != nil {
		conn, err := d.dialEach(ctx, ips, port)
		if err != nil {
			d.refresh(address)
		}
		return conn, err
	}
	conn, err := d.network.DialContext(ctx, "tcp", address)
	if lookup, failed := errors.AsType[*net.DNSError](err); failed && lookup.IsTimeout && d.cached(host) == nil {
		d.startLookup(host)
	}
	return conn, err
}

// dialEach gives each address an equal share of the time that is left. Like package net, it returns the first error if all fail.
func (d *tcpDialer) dialEach(ctx context.Context, ips []netip.Addr, port string) (_ net.Conn, first error) {
	deadline, limited := ctx.Deadline()
	if !limited {
		deadline = time.Now().Add(dialTimeout)
	}
	for i, ip := range ips {
		share, cancel := context.WithTimeout(ctx, time.Until(deadline)/time.Duration(len(ips)-i))
		conn, err := d.network.DialContext(share, "tcp", net.JoinHostPort(ip.Unmap().String(), port))
		cancel()
		if err == nil {
			return conn, nil
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

func (d *tcpDialer) cached(host string) []netip.Addr {
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Now().After(d.found[host].expires) {
		delete(d.found, host)
	}
	return d.found[host].ips
}

// refresh looks a cached name up again after a failure, since the peer may have moved. Dials use the old result
// meanwhile: most failures, such as a peer that is still starting, say nothing about its address.
func (d *tcpDialer) refresh(address string) {
	if host, _, _ := net.SplitHostPort(address); d.cached(host) != nil {
		d.startLookup(host)
	}
}

func (d *tcpDialer) startLookup(host string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ctx.Err() == nil && !d.running[host] && time.Since(d.failed[host]) >= failedLookupPause {
		d.running[host] = true
		d.lookups.Go(func() { d.lookUp(host) })
	}
}

func (d *tcpDialer) lookUp(host string) {
	ctx, cancel := context.WithTimeout(d.ctx, slowLookupTimeout)
	defer cancel()
	began := time.Now()
	ips, err := d.network.LookupNetIP(ctx, "ip", host)
	took := time.Since(began)
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.running, host)
	switch {
	case d.ctx.Err() != nil:
	case err != nil:
		d.failed[host] = began
		if lookup, failed := errors.AsType[*net.DNSError](err); failed && lookup.IsNotFound {
			delete(d.found, host)
		}
		d.log.Warn("lookup of a peer's name failed", "host", host, "took", took.Round(time.Millisecond), "error", err)
	case took > slowLookup:
		d.found[host] = lookupResult{ips, time.Now().Add(slowLookupTTL)}
		d.log.Warn("slow lookup of a peer's name delays new connections: check the name servers", "host", host, "took", took.Round(time.Millisecond))
	default:
		delete(d.found, host)
	}
}

// close ends the lookups in the background and waits for them.
func (d *tcpDialer) close() {
	d.mu.Lock()
	d.cancel()
	d.mu.Unlock()
	d.lookups.Wait()
}
