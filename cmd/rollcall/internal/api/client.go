// Package api is the command line's client of /api/v1. It tries the nodes of a cluster in
// turn, waits out an election, and never repeats a write whose outcome is unknown.
package api

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

const defaultPort = "8848"

// Config describes a cluster and the caller.
type Config struct {
	// Addrs are HOST, HOST:PORT or URLs. Without a scheme they use HTTPS if a certificate
	// file is set, and the port defaults to 8848.
	Addrs []string
	// Token is sent as a bearer token; without one, User and Password use basic authentication.
	Token, User, Password string
	// CAFile replaces the system's roots. CertFile and KeyFile are the client certificate.
	CAFile, CertFile, KeyFile string
	// Stale lets a node answer reads from its own memory. Otherwise reads are linearizable.
	Stale bool
	// Timeout bounds one attempt, and the time in which a request starts new rounds of attempts.
	Timeout time.Duration
}

// Client sends requests to one cluster. It is safe for concurrent use.
type Client struct {
	cfg   Config
	agent string // the User-Agent, unless empty
	bases []string
	http  *http.Client
	first atomic.Int64 // index of the node that answered last
	roots sync.Map     // by base, what root has found
	once  atomic.Bool  // see StopWaiting
}

// New checks the configuration and reads the certificate files. It does not connect.
func New(cfg Config) (*Client, error) {
	if len(cfg.Addrs) == 0 {
		return nil, errors.New("--addr: name at least one node")
	}
	if cfg.Token = input.Word(cfg.Token); strings.ContainsFunc(cfg.Token, unicode.IsControl) {
		return nil, errors.New("the token has several lines or control characters: it must be the secret alone")
	}
	c := &Client{cfg: cfg}
	for _, addr := range cfg.Addrs {
		base, err := BaseURL(addr, cfg.Secure())
		if err != nil {
			return nil, err
		}
		c.bases = append(c.bases, base)
	}
	tlsConfig, err := cfg.TLS()
	if err != nil {
		return nil, err
	}
	dialer := sockets.Dialer{Timeout: cfg.Timeout / 3} // a host that is off leaves time for the others
	c.http = &http.Client{
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DialContext: dialer.DialContext,
			TLSClientConfig: tlsConfig, TLSHandshakeTimeout: cfg.Timeout, MaxIdleConnsPerHost: 2 * Workers,
		},
		// The API never redirects, and following one would turn a write into a GET.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return c, nil
}

// As returns a client with another User-Agent, which shares the connections of c.
func (c *Client) As(agent string) *Client {
	return &Client{cfg: c.cfg, agent: agent, bases: c.bases, http: c.http}
}

// StopWaiting makes later requests try each node only once. It is for a caller that knows that
// a node is not ready and has many requests, each of which would wait for the timeout.
func (c *Client) StopWaiting() { c.once.Store(true) }

// BaseURL completes an address to a URL without a trailing slash. secure selects the scheme
// of an address that has none.
func BaseURL(addr string, secure bool) (string, error) {
	addr, _, _ = strings.Cut(input.Word(addr), "#") // the page, in an address copied from a browser
	full, bare := addr, !strings.Contains(addr, "://")
	if bare && secure {
		full = "https://" + addr
	} else if bare {
		full = "http://" + addr
	}
	u, err := url.Parse(full)
	if err != nil || u.Host == "" || u.User != nil || u.RawQuery != "" || u.Scheme != "http" && u.Scheme != "https" {
		return "", fmt.Errorf("--addr %q: must be HOST, HOST:PORT or http(s)://HOST:PORT", addr)
	}
	if bare && u.Port() == "" {
		u.Host = net.JoinHostPort(u.Hostname(), defaultPort)
	}
	return strings.TrimRight(u.String(), "/"), nil
}

// Secure reports whether addresses without a scheme use HTTPS.
func (cfg Config) Secure() bool { return cfg.CAFile != "" || cfg.CertFile != "" }

// TLS reads the certificate files.
func (cfg Config) TLS() (*tls.Config, error) {
	t := &tls.Config{MinVersion: tls.VersionTLS12}
	if cfg.CAFile != "" {
		var err error
		if t.RootCAs, err = input.CertPool(cfg.CAFile); err != nil {
			return nil, fmt.Errorf("--ca-file: %w", err)
		}
	}
	if cfg.CertFile != "" || cfg.KeyFile != "" {
		pair, err := input.KeyPair(cfg.CertFile, cfg.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("--cert-file %q and --key-file %q: %w", cfg.CertFile, cfg.KeyFile, err)
		}
		t.Certificates = []tls.Certificate{pair}
	}
	return t, nil
}

// Config returns the configuration, with the addresses completed to URLs.
func (c *Client) Config() Config {
	cfg := c.cfg
	cfg.Addrs = append([]string(nil), c.bases...)
	return cfg
}

// Host returns the host name or IP address of the node that answered last.
func (c *Client) Host() string {
	u, _ := url.Parse(c.bases[c.first.Load()]) // New has parsed it before
	return u.Hostname()
}

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }
