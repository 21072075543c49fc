package link

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"maps"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/hostdial"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

const (
	// dialTimeout covers the TLS handshake too. It allows for one lost packet.
	dialTimeout = 2 * time.Second
	// maxDocument bounds a response that is not a list of changes.
	maxDocument = 8 << 20
)

// Peer calls the other cluster of a link. Each call goes to one server, and after a failure the next goes to another. Errors of
// calls are *Failure. It is safe for concurrent use.
type Peer struct {
	Link
	*route
}

// route is the way to the servers of a link.
type route struct {
	dialer *hostdial.Dialer
	// polls keeps connections. A wait may be silent for long, so calls makes new ones, which show at once that a server is gone.
	polls, calls *http.Transport
	turn         atomic.Uint32
	// silentAt is when Silent last got no response from any server.
	silentAt atomic.Pointer[time.Time]
}

// NewDialer makes the one that all calls of a node share, so that each gains from the lookups of the others. Close it.
func (s Settings) NewDialer(log hclog.Logger) *hostdial.Dialer {
	o := hostdial.Options{Dial: s.Dial, LookUp: s.LookUp, Log: log}
	if o.Dial == nil {
		o.Dial = sockets.Dial
	}
	if o.LookUp == nil {
		o.LookUp = net.DefaultResolver.LookupNetIP
	}
	return hostdial.New(o)
}

// Peers makes one for each link of valid settings.
func (s Settings) Peers(dialer *hostdial.Dialer) (peers []*Peer) {
	for _, l := range s.Links {
		p := &Peer{Link: l, route: &route{dialer: dialer}}
		p.polls = &http.Transport{
			DialContext: p.dial, DialTLSContext: p.dialTLS, MaxIdleConnsPerHost: MaxNamespaces, IdleConnTimeout: silence, MaxResponseHeaderBytes: 64 << 10,
		}
		p.calls = p.polls.Clone()
		p.calls.DisableKeepAlives = true
		peers = append(peers, p)
	}
	return peers
}

// With is a Peer for a link with the same servers and files. It shares the connections of p, and goes on with the same server.
func (p *Peer) With(l Link) *Peer {
	l.Servers = p.Servers // in their order
	return &Peer{Link: l, route: p.route}
}

// CloseIdle closes the connections that no call uses.
func (p *Peer) CloseIdle() {
	p.polls.CloseIdleConnections()
	p.calls.CloseIdleConnections()
}

func (p *Peer) dial(ctx context.Context, _, address string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	return p.dialer.Dial(ctx, address)
}

func (p *Peer) dialTLS(ctx context.Context, _, address string) (net.Conn, error) {
	config, err := p.tls()
	if err != nil {
		return nil, &Failure{Problem: err.Error()}
	}
	config.ServerName, _, _ = net.SplitHostPort(address) // the transport has added a port
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := p.dialer.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	secured := tls.Client(conn, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		conn.Close()
		return nil, err
	}
	return secured, nil
}

// call is a request to the server whose turn it is.
type call struct {
	*Peer
	number uint32
	header http.Header
}

func (p *Peer) next() call { return call{Peer: p, number: p.turn.Load()} }

func (c call) server() string {
	return strings.TrimSuffix(c.Servers[c.number%uint32(len(c.Servers))], "/")
}

// failed names the server, and passes the turn on unless the caller has ended the request.
func (c call) failed(ctx context.Context, err error) *Failure {
	if context.Cause(ctx) != context.Canceled {
		c.passTurn()
	}
	f := *describe(err)
	f.Problem = plain(c.server() + ": " + f.Problem)
	return &f
}

// passTurn has the next call try another server, and the next call to this one try another node behind it.
func (c call) passTurn() {
	passed := c.turn.CompareAndSwap(c.number, c.number+1)
	if passed {
		u, _ := url.Parse(c.server()) // the settings are valid
		c.dialer.Failed(u.Hostname())
	}
	c.polls.CloseIdleConnections() // behind a load balancer, only a new connection reaches another node
}

// send returns the body of a response with status 200. It follows no redirect, which could hand the token to another host.
func (c call) send(ctx context.Context, over *http.Transport, target string, body []byte) (io.ReadCloser, error) {
	token, err := c.token()
	if err != nil {
		return nil, &Failure{Problem: err.Error()}
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.server()+apiv1.Prefix+target, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	maps.Copy(request.Header, c.header)
	request.Header.Set("User-Agent", "rollcall-link")
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	if body != nil {
		request.Method = http.MethodPost
		request.Header.Set("Content-Type", "application/json")
	}
	response, err := over.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK || response.Header.Get(nodeHeader) == "" {
		defer response.Body.Close()
		return nil, refusal(response, token != "", request.URL.Query().Get("namespace"))
	}
	return response.Body, nil
}

func (c call) document(ctx context.Context, target string, body []byte, into any) *Failure {
	response, err := c.send(ctx, c.calls, target, body)
	if err == nil {
		defer response.Close()
		err = json.NewDecoder(io.LimitReader(response, maxDocument)).Decode(into)
	}
	if err != nil {
		return c.failed(ctx, err)
	}
	return nil
}

// Wait has the other cluster wait for the consumers of its mirror.
func (p *Peer) Wait(ctx context.Context, w apiv1.LinkWait) (r apiv1.Rollout, failure *Failure) {
	body, _ := json.Marshal(w) // it has only texts and integers
	c := p.next()
	if w.LoanExpired {
		c.header = http.Header{apiv1.LoanExpiredHeader: {"true"}}
	}
	failure = c.document(ctx, "/link/wait", body, &r)
	return r, failure
}

// ClusterID is that of the other cluster, or "" if the next server does not tell it or lacks the link.
func (p *Peer) ClusterID(ctx context.Context) string {
	var end apiv1.LinkEnd
	if failure := p.next().document(ctx, "/link?link="+url.QueryEscape(p.Name), nil, &end); failure != nil || !end.Configured {
		return ""
	}
	return end.Cluster
}
