// Package nacos reads the data and the clients of, and writes mirrors to, Nacos 1.x, 2.x and 3.x and of r-nacos
// over HTTP, for a migration.
package nacos

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// EnvPassword is the environment variable with the password of the account in a source URL.
const EnvPassword = "NACOS_PASSWORD"

// Config describes a Nacos cluster and the caller.
type Config struct {
	// Bases are the URLs of the nodes, with the context path.
	Bases          []string
	User, Password string
	// Timeout bounds one request to one node.
	Timeout time.Duration
	// Rate bounds the requests per second, beats excepted. It must be positive.
	Rate int
}

// ParseURL reads nacos[+https]://[USER@]HOST[:PORT][,HOST[:PORT]...][/CONTEXT]. The port defaults
// to 8848 and the context path to /nacos. Its errors never repeat the text, which may hold a password.
func ParseURL(text string) (cfg Config, err error) {
	scheme, rest, _ := strings.Cut(text, "://")
	if at := strings.LastIndex(rest, "@"); at >= 0 {
		if strings.Contains(rest[:at], ":") {
			return cfg, errors.New("the source holds a password, which other users can see: put it in " + EnvPassword)
		}
		cfg.User, rest = rest[:at], rest[at+1:]
	}
	hosts, contextPath, explicit := strings.Cut(rest, "/")
	if !explicit {
		contextPath = "nacos"
	}
	for host := range strings.SplitSeq(hosts, ",") {
		base, err := api.BaseURL(host+"/"+contextPath, scheme == "nacos+https")
		if err != nil || scheme != "nacos" && scheme != "nacos+https" {
			return cfg, errors.New("the source must be nacos://[USER@]HOST[:PORT][/CONTEXT], or nacos+https:// for TLS")
		}
		cfg.Bases = append(cfg.Bases, base)
	}
	return cfg, nil
}

// edition is a family of servers with the same routes and behaviour.
type edition int

const (
	nacos1 edition = iota + 1
	nacos2
	nacos3
	rnacos
)

// Client calls one Nacos cluster. After Connect it is safe for concurrent use.
type Client struct {
	cfg     Config
	http    *http.Client
	limiter *rate.Limiter
	first   atomic.Int64 // index of the node that answered last
	login   login
	edition edition
	product string
	// connecting guards the first Connect of callers that started during an outage.
	connecting sync.Mutex
	// rollcall is set once an answer has the headers of a rollcall node.
	rollcall atomic.Bool
}

// New returns a client that has not connected yet. The caller must close it.
func New(cfg Config) *Client {
	return &Client{cfg: cfg, limiter: rate.NewLimiter(rate.Limit(cfg.Rate), api.Workers), http: &http.Client{
		Timeout: cfg.Timeout,
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DialContext: sockets.Dial, ForceAttemptHTTP2: true, MaxIdleConnsPerHost: 2 * api.Workers,
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}}
}

// Close closes the idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// Product names the server, such as "Nacos 2.5.1".
func (c *Client) Product() string { return c.product }

// Connect logs in and finds out which server answers. It must succeed before any call but Read and Configs.
// Like those, it returns an *Error for a refusal, or an error that matches ErrUnavailable.
func (c *Client) Connect(ctx context.Context) error {
	if c.cfg.User != "" {
		if _, err := c.logIn(ctx); err != nil {
			return err
		}
	}
	var denied error
	for _, path := range []string{"/v1/console/server/state", "/v3/admin/core/state"} {
		var state struct{ Version string }
		err := c.get(ctx, path, nil, &state)
		major, _, _ := strings.Cut(state.Version, ".")
		switch number, _ := strconv.Atoi(major); {
		case number > 0:
			c.edition, c.product = min(edition(number), nacos3), "Nacos "+state.Version
			return nil
		case IsDenied(err):
			denied = err
		case err != nil && !IsRefusal(err):
			return err
		}
	}
	health, err := c.send(ctx, http.MethodGet, "/health", nil)
	if string(health) == "success" {
		c.edition, c.product = rnacos, "r-nacos"
		return nil
	}
	if err != nil && !IsRefusal(err) {
		return err
	}
	return cmp.Or(denied, unknownServer(c.cfg.Bases[c.first.Load()]))
}

func (c *Client) connectOnce(ctx context.Context) error {
	c.connecting.Lock()
	defer c.connecting.Unlock()
	if c.edition != 0 {
		return nil
	}
	return c.Connect(ctx)
}

func unknownServer(base string) error {
	return fmt.Errorf("%s is neither Nacos nor r-nacos: name the port and context path that clients use", base)
}

// ClusterID returns the id of a source that is a rollcall cluster. It is "" for any other server,
// and when the source does not tell it.
func (c *Client) ClusterID(ctx context.Context) string {
	if !c.rollcall.Load() {
		return ""
	}
	token, _ := c.login.token.Load().(string)
	// The path of the base is a proxy's prefix and the context path; either may have any length.
	for root := c.cfg.Bases[c.first.Load()]; strings.Contains(root, "://"); root = root[:strings.LastIndex(root, "/")] {
		_, body, err := c.attempt(ctx, http.MethodGet, root+api.Path("status"), nil, token)
		var status apiv1.Status
		if err == nil && json.Unmarshal(body, &status) == nil && status.ClusterID != "" {
			return status.ClusterID
		}
	}
	return ""
}

// hasConnections reports whether the server is Nacos 2 or 3, whose clients can connect over gRPC.
func (c *Client) hasConnections() bool { return c.edition == nacos2 || c.edition == nacos3 }

// HidesNamespaces reports whether Namespaces and CountConfigs may miss those that have no record.
func (c *Client) HidesNamespaces() bool { return c.edition == nacos3 }

// route selects the path of a call.
func (c *Client) route(v1, v3 string) string {
	if c.edition == nacos3 {
		return "/v3" + v3
	}
	return "/v1" + v1
}

// with returns a copy of params with more names and values in turn.
func with(params url.Values, pairs ...string) url.Values {
	more := api.Query(pairs...)
	for name, values := range params {
		more[name] = values
	}
	return more
}
