package nacosapi

import (
	"context"
	"math/rand/v2"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// downTime is how long a server that failed is asked only after the others.
const downTime = 5 * time.Second

// server is one node with its mark.
type server struct {
	base      string       // http://host:port
	downUntil atomic.Int64 // Unix nanoseconds
}

func (s *server) failed(now time.Time) { s.downUntil.Store(now.Add(downTime).UnixNano()) }
func (s *server) works()               { s.downUntil.Store(0) }
func (s *server) hasFailed() bool      { return s.downUntil.Load() != 0 }

// isDown tells whether the others should be asked first. When the mark has run out, one
// caller finds out how the server is, and the mark stands on for everybody else: one that
// swallows requests must not hold up all workers at once.
func (s *server) isDown(now time.Time) bool {
	until := s.downUntil.Load()
	if until == 0 {
		return false
	}
	return until > now.UnixNano() || !s.downUntil.CompareAndSwap(until, now.Add(downTime).UnixNano())
}

// servers hands out the nodes in turn.
type servers struct {
	all  atomic.Pointer[[]*server]
	turn atomic.Uint64
}

// newServers gives the addresses without a scheme https if secure, so that a forgotten prefix leaks no password.
func newServers(addresses []string, secure bool) (*servers, error) {
	addresses = slices.Clone(addresses)
	for i, address := range addresses {
		if secure && !strings.Contains(address, "://") {
			addresses[i] = "https://" + strings.TrimSpace(address)
		}
	}
	s := &servers{}
	s.all.Store(new([]*server))
	s.turn.Store(uint64(rand.Uint32())) // not every process starts at the first
	return s, s.replace(addresses)
}

func (s *servers) list() []*server { return *s.all.Load() }

// replace swaps the list, unless an address is invalid. Servers that stay keep their marks.
func (s *servers) replace(addresses []string) error {
	var all []*server
	known := map[string]*server{}
	for _, at := range s.list() {
		known[at.base] = at
	}
	for _, a := range addresses {
		base, err := baseURL(a)
		if err != nil {
			return err
		}
		if known[base] == nil {
			known[base] = &server{base: base}
		}
		if !slices.Contains(all, known[base]) {
			all = append(all, known[base])
		}
	}
	s.all.Store(&all)
	return nil
}

// Servers returns the base URLs of all servers, at least one. While none is known it waits for the
// address server's first answer, and returns its error.
func (a *API) Servers(ctx context.Context) (bases []string, err error) {
	err = a.awaitServers(ctx)
	for _, at := range a.servers.list() {
		bases = append(bases, at.base)
	}
	return bases, err
}

// order is every server once, in turn, those that failed lately last.
func (s *servers) order() []*server {
	all := s.list()
	n := uint64(len(all))
	start, now := s.turn.Add(1), time.Now()
	order, down := make([]*server, 0, n), []*server(nil)
	for i := range n {
		if at := all[(start+i)%n]; at.isDown(now) {
			down = append(down, at)
		} else {
			order = append(order, at)
		}
	}
	return append(order, down...)
}

// orderFrom is order, unless first names a server by its base. That one has just been heard of, so it comes first
// whatever its mark. Such a request takes no turn and no other server's probe.
func (s *servers) orderFrom(first string) []*server {
	if first == "" {
		return s.order()
	}
	var named, working, failed []*server
	for _, at := range s.list() {
		switch {
		case at.base == first:
			named = append(named, at)
		case at.hasFailed():
			failed = append(failed, at)
		default:
			working = append(working, at)
		}
	}
	return slices.Concat(named, working, failed)
}

// baseURL makes "http://host:port" of what an operator writes.
func baseURL(server string) (string, error) {
	text := strings.TrimSpace(server)
	if !strings.Contains(text, "://") {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" {
		return "", naming.Invalid("Servers", server, "must be host, host:port or http(s)://host:port")
	}
	if u.Scheme != "http" && u.Scheme != "https" {
		return "", naming.Invalid("Servers", server, "scheme must be http or https")
	}
	if u.User != nil || u.RawQuery != "" || strings.Trim(u.Path, "/") != "" {
		return "", naming.Invalid("Servers", u.Host, "must have no user, path or query: see Username and ContextPath")
	}
	if u.Port() == "" {
		u.Host = u.Host + ":8848"
	}
	return u.Scheme + "://" + u.Host, nil
}

// LocalIP is this host's address towards the first server for which it is known; empty for
// none. It sends nothing, but may look up the servers' names and wait as Servers does.
func (a *API) LocalIP() string {
	bases, err := a.Servers(a.ctx)
	if err != nil { // the address server is likely to be on the same network
		bases = []string{"//" + net.JoinHostPort(a.endpoint.url.Hostname(), "80")}
	}
	for _, base := range bases {
		if ip := localIP(base); ip != "" {
			return ip
		}
	}
	return ""
}

// localIP is this host's address towards a server; empty when that is not known. Nothing
// is sent for it.
func localIP(base string) string {
	u, err := url.Parse(base)
	if err != nil {
		return ""
	}
	conn, err := net.DialTimeout("udp", u.Host, time.Second)
	if err != nil {
		return ""
	}
	defer conn.Close()
	return conn.LocalAddr().(*net.UDPAddr).IP.String()
}
