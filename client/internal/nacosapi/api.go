// Package nacosapi asks servers of Nacos' HTTP API: which server is asked when, how often
// a call is repeated, tokens, and what each request says. It keeps nothing of what the
// answers say but the token and which server failed lately.
package nacosapi

import (
	"context"
	"crypto/tls"
	"net/http"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// Options say whom to ask and as whom. Credentials and one of Servers and Endpoint may be empty; they
// are as those of the client's own options of the same names.
type Options struct {
	Servers                 []string
	Endpoint                string
	Secure                  bool // the servers without a scheme, and those of the Endpoint, speak TLS
	Token                   string
	AccessKey, SecretKey    string
	ContextPath, Namespace  string
	Username, Password      string
	UserAgent, Version      string // Version is what Client-Version says
	Timeout, AttemptTimeout time.Duration
	Transport               http.RoundTripper
	Count                   func(op, code string) // called once for each request with its status, or "error"
}

// API is a registry as a client asks it. Make it with New. It is safe for concurrent use.
// Its calls take a context and block until a server has answered, for Options.Timeout and
// for the context at most. Their errors: *ServerError when a server refused or rights are
// lacking, ErrClosed once the API has ended, otherwise ErrUnavailable with the last
// failure, which may be the context's.
type API struct {
	opts     Options
	http     *http.Client
	servers  *servers
	endpoint *endpoint // nil without Options.Endpoint
	login    *login
	ctx      context.Context // of all calls
}

// New makes an API whose calls end with ctx. It sends nothing. Errors: *InvalidError for a
// server's address.
func New(ctx context.Context, o Options) (*API, error) {
	servers, err := newServers(o.Servers, o.Secure)
	if err != nil {
		return nil, err
	}
	a := &API{
		opts: o, servers: servers, ctx: ctx,
		http: &http.Client{Transport: o.Transport, CheckRedirect: noRedirect},
	}
	a.login = newLogin(a)
	if o.Endpoint != "" {
		a.endpoint, err = newEndpoint(o)
	}
	return a, err
}

// CloseIdle closes the connections that no call uses.
func (a *API) CloseIdle() { a.http.CloseIdleConnections() }

// NewTransport is one pool for everything that a client sends: config is for https servers,
// busy how many requests are often under way at once.
func NewTransport(config *tls.Config, busy int) *http.Transport {
	dialer := &sockets.Dialer{Timeout: 2 * time.Second, KeepAlive: 15 * time.Second}
	return &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         dialer.DialContext,
		TLSClientConfig:     config,
		TLSHandshakeTimeout: 3 * time.Second,
		MaxIdleConns:        256,
		MaxIdleConnsPerHost: max(16, busy),
		IdleConnTimeout:     60 * time.Second, // below the servers' own
	}
}

// noRedirect: a registry answers by itself, and a token goes nowhere else.
func noRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
