package nacosapi

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

const (
	opEndpoint = "endpoint"
	// maxServerList bounds the answer of an address server, in bytes.
	maxServerList = 16 << 10
)

// endpoint is an address server: a URL that lists the registry's nodes, one on each line.
type endpoint struct {
	url     *url.URL
	tried   chan struct{}         // closed after the first request
	failure atomic.Pointer[error] // of the last request that failed
}

// newEndpoint fills in the defaults of the Java client: port 8080, the path and the namespace.
func newEndpoint(o Options) (*endpoint, error) {
	text, bare := o.Endpoint, !strings.Contains(o.Endpoint, "://")
	if bare {
		text = "http://" + text
	}
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, naming.Invalid("Endpoint", o.Endpoint, "must be host, host:port or an http(s) URL")
	}
	if bare && u.Port() == "" {
		u.Host += ":8080"
	}
	if strings.Trim(u.Path, "/") == "" {
		u.Path = o.ContextPath + "/serverlist"
	}
	if u.RawQuery == "" {
		u.RawQuery = url.Values{"namespace": {o.Namespace}}.Encode()
	}
	return &endpoint{url: u, tried: make(chan struct{})}, nil
}

// FollowEndpoint keeps the servers equal to the list of Options.Endpoint, and blocks until the API
// ends. A failed request and an empty or malformed list leave the servers as they are.
func (a *API) FollowEndpoint(interval time.Duration, failed func(error)) {
	tried := sync.OnceFunc(func() { close(a.endpoint.tried) })
	for retry := firstPause; ; {
		pause := interval
		if err := a.endpoint.refresh(a); err != nil {
			// Not wrapped: a 404 of the address server must not count as the registry's refusal.
			err = fmt.Errorf("server list from %s: %v", a.endpoint.url.Host, err)
			a.endpoint.failure.Store(&err)
			if a.ctx.Err() == nil {
				failed(err)
			}
			retry = min(2*retry, interval, downTime)
			pause = retry
		}
		tried()
		if !backoff.Pause(a.ctx, pause) {
			return
		}
	}
}

// refresh replaces the servers of a. It sends no credentials: the address server is not the registry.
func (e *endpoint) refresh(a *API) error {
	ctx, cancel := context.WithTimeout(a.ctx, a.opts.AttemptTimeout)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, e.url.String(), nil)
	if err != nil {
		return err
	}
	a.headers(req, "", "")
	req.Header.Set("Request-Module", "Naming")
	resp, err := a.http.Do(req)
	if err != nil {
		a.opts.Count(opEndpoint, "error")
		return withoutURL(err)
	}
	defer resp.Body.Close()
	a.opts.Count(opEndpoint, strconv.Itoa(resp.StatusCode))
	if resp.StatusCode != http.StatusOK {
		return errors.New(resp.Status)
	}
	body, err := io.ReadAll(http.MaxBytesReader(nil, resp.Body, maxServerList))
	if err != nil {
		return err
	}
	addresses, err := parseServerList(string(body), a.opts.Secure)
	if err != nil {
		return err
	}
	return a.servers.replace(addresses)
}

// parseServerList makes every entry an https URL when secure is set, so that a list cannot turn TLS off.
func parseServerList(text string, secure bool) (addresses []string, err error) {
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); line == "" || line[0] == '#' {
			continue
		}
		if strings.ContainsAny(line, `<>"{}, `) {
			return nil, fmt.Errorf("%.64q is not an address", line)
		}
		if secure && !strings.HasPrefix(line, "https://") {
			line = "https://" + strings.TrimPrefix(line, "http://")
		}
		addresses = append(addresses, line)
	}
	if len(addresses) == 0 {
		return nil, errors.New("the list is empty")
	}
	return addresses, nil
}

// awaitServers returns nil once a server is known. It waits for the address server's first answer.
func (a *API) awaitServers(ctx context.Context) error {
	if len(a.servers.list()) > 0 {
		return nil
	}
	select {
	case <-a.endpoint.tried:
	case <-ctx.Done():
		return ctx.Err()
	}
	if len(a.servers.list()) > 0 {
		return nil
	}
	return *a.endpoint.failure.Load()
}
