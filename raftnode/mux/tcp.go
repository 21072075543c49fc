package mux

import (
	"context"
	"errors"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"
)

const (
	// slowLookupTimeout lets the resolver give up on a silent name server once for each search domain.
	slowLookupTimeout = time.Minute
	// slowLookupTTL is how long dials use the result of a slow lookup.
	slowLookupTTL = 30 * time.Second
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
// in the background, and the following dials use its result. Other lookups are not cached.
type tcpDialer struct {
	network tcpNetwork
	log     hclog.Logger
	ctx     context.Context // of the lookups in the background
	cancel  context.CancelFunc
	lookups sync.WaitGroup

	mu      sync.Mutex
	running map[string]bool // by host, like found
	found   map[string]lookupResult
}

type lookupResult struct {
	ips     []netip.Addr
	expires time.Time
}

func newTCPDialer(network tcpNetwork, log hclog.Logger) *tcpDialer {
	d := &tcpDialer{network: network, log: log, running: make(map[string]bool), found: make(map[string]lookupResult)}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	return d
}

func (d *tcpDialer) dial(ctx context.Context, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	if ip, known := d.cached(host); known {
		conn, err := d.network.DialContext(ctx, "tcp", net.JoinHostPort(ip.Unmap().String(), port))
		if err != nil {
			d.forget(host, ip)
		}
		return conn, err
	}
	conn, err := d.network.DialContext(ctx, "tcp", address)
	if lookup, failed := errors.AsType[*net.DNSError](err); failed && lookup.IsTimeout {
		d.startLookup(host)
	}
	return conn, err
}

func (d *tcpDialer) cached(host string) (netip.Addr, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	result := d.found[host]
	if len(result.ips) == 0 || time.Now().After(result.expires) {
		delete(d.found, host)
		return netip.Addr{}, false
	}
	return result.ips[0], true
}

// forget makes the next dial try the host's next address, or after the last one its name.
func (d *tcpDialer) forget(host string, failed netip.Addr) {
	d.mu.Lock()
	defer d.mu.Unlock()
	result := d.found[host]
	result.ips = slices.DeleteFunc(result.ips, func(ip netip.Addr) bool { return ip == failed })
	d.found[host] = result
}

func (d *tcpDialer) startLookup(host string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.ctx.Err() == nil && !d.running[host] {
		d.running[host] = true
		d.lookups.Go(func() { d.lookUp(host) })
	}
}

func (d *tcpDialer) lookUp(host string) {
	ctx, cancel := context.WithTimeout(d.ctx, slowLookupTimeout)
	defer cancel()
	began := time.Now()
	ips, err := d.network.LookupNetIP(ctx, "ip", host)
	if took := time.Since(began); err == nil && took > dialTimeout {
		d.log.Warn("slow lookup of a peer's name delays new connections: check the name servers", "host", host, "took", took.Round(time.Millisecond))
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.running, host)
	d.found[host] = lookupResult{ips, time.Now().Add(slowLookupTTL)}
}

// close ends the lookups in the background and waits for them.
func (d *tcpDialer) close() {
	d.mu.Lock()
	d.cancel()
	d.mu.Unlock()
	d.lookups.Wait()
}
