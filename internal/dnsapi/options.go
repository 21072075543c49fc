// Package dnsapi answers DNS queries for services from the node's own memory, over UDP and
// TCP. docs/dns.md describes the names. It changes nothing and knows no accounts.
//
// Goroutines: one reader for each of the two sockets and one for each query or connection
// in flight; Run ends them and waits.
package dnsapi

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"

	"github.com/miekg/dns"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Settings are what an operator chooses.
type Settings struct {
	// Addr is the host:port for UDP and TCP; empty turns DNS off.
	Addr string
	// Domain is the zone that holds all services.
	Domain string
	// Namespaces are those that are published. DNS carries no credentials, so none is
	// published without being named.
	Namespaces []string
	// TTL is how long resolvers may keep an answer, a negative one too: whole seconds,
	// from 0 to an hour.
	TTL time.Duration
	// Recursors are the ip:port of resolvers that get queries outside Domain, tried in
	// turn. Without any, such queries are refused.
	Recursors []string
	// UDPSize bounds a response over UDP in bytes, whatever the client offers; 0 is 1,232.
	UDPSize int
}

// DefaultSettings have DNS off.
func DefaultSettings() Settings {
	return Settings{Domain: "rollcall", Namespaces: []string{registry.DefaultNamespace}, TTL: 5 * time.Second, UDPSize: defaultUDPSize}
}

// maxDomain leaves room for the longest name made here, an IPv6 address under "addr".
const maxDomain = 200

// Validate reports every setting that cannot work, joined, under the name of its flag.
func (s Settings) Validate() error {
	if s.Addr == "" {
		return nil
	}
	var bad []error
	refuse := func(flag string, value any, want string) {
		bad = append(bad, fmt.Errorf("--dns-%s %q: must be %s", flag, value, want))
	}
	if _, _, err := net.SplitHostPort(s.Addr); err != nil {
		refuse("addr", s.Addr, "host:port or :port")
	}
	if len(s.Domain) > maxDomain || !isName(strings.TrimSuffix(s.Domain, ".")) {
		refuse("domain", s.Domain, fmt.Sprintf("a domain name of at most %d characters", maxDomain))
	}
	for _, namespace := range s.Namespaces {
		if !isLabel(namespace) {
			refuse("namespaces", namespace, "1 to 63 letters, digits and - _ :")
		}
	}
	if s.TTL < 0 || s.TTL > time.Hour || s.TTL%time.Second != 0 {
		refuse("ttl", s.TTL, "whole seconds from 0s to 1h")
	}
	if s.UDPSize != 0 && (s.UDPSize < dns.MinMsgSize || s.UDPSize > maxUDPSize) {
		refuse("udp-size", strconv.Itoa(s.UDPSize), fmt.Sprintf("from %d to %d bytes", dns.MinMsgSize, maxUDPSize))
	}
	for _, recursor := range s.Recursors {
		if _, err := netip.ParseAddrPort(recursor); err != nil {
			refuse("recursors", recursor, "ip:port")
		}
	}
	return errors.Join(bad...)
}

// State is the replicated state of this node. It is safe for concurrent use.
type State interface {
	// Service is the present value of a service, nil when it is not there.
	Service(registry.ServiceKey) *registry.Service
	// Services are those of a namespace.
	Services(namespace string) []*registry.Service
	// Applied is the index that the state stands at.
	Applied() uint64
}

// Options make a Server. Only Metrics may be nil.
type Options struct {
	Settings
	State State
	// Host is this node's name or address for the NS record. It counts if Addr names no IP address.
	Host string
	// Condition decides whether clients are served.
	Condition func() roster.Condition
	// AwaitCurrent is called before each read. It may hold the read back for a moment
	// while this node catches up.
	AwaitCurrent func(context.Context)
	Metrics      prometheus.Registerer
}
