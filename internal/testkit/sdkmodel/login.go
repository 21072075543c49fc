package sdkmodel

import (
	"cmp"
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

const (
	loginEvery = 5 * time.Second
	// grpcOffset is how far a node's gRPC port lies above its HTTP port.
	grpcOffset = 1000
)

// login is a client's access token: Java's SecurityProxy, Go's NacosAuthClient and Python's AuthClient.
type login struct{ token atomic.Value }

// current is "" until a login has succeeded.
func (l *login) current() string {
	token, _ := l.token.Load().(string)
	return token
}

// start blocks for one round of the nodes, and leaves further ones to a goroutine. Meanwhile calls go without a token.
func (l *login) start(ctx context.Context, o *Options, spawn func(func())) {
	if !l.ensure(ctx, o) {
		spawn(func() {
			for clock.Sleep(ctx, loginEvery) && !l.ensure(ctx, o) {
			}
		})
	}
}

// ensure asks the nodes for a token, from the first one on, unless the client has one or needs none.
func (l *login) ensure(ctx context.Context, o *Options) bool {
	if o.Username == "" || l.current() != "" {
		return true
	}
	c := newHTTPClient(Options{Nodes: o.httpNodes(), Source: o.Source, Observer: o.Observer})
	defer c.Close()
	defer context.AfterFunc(ctx, c.cancel)()
	timeout := cmp.Or(o.SDK.callTimeout, connectTimeout)
	for _, node := range c.Nodes {
		var response struct{ AccessToken string }
		body, err := c.do(node, httpRequest{method: http.MethodPost, path: "/nacos/v1/auth/users/login", header: http.Header{},
			query: url.Values{"username": {o.Username}}, form: url.Values{"password": {o.Password}}, connect: timeout, answer: timeout})
		if err == nil && json.Unmarshal(body, &response) == nil {
			l.token.Store(response.AccessToken)
			return true
		}
	}
	return false
}

func (o *Options) httpNodes() (nodes []string) {
	if o.SDK.HTTP() {
		return o.Nodes
	}
	for _, node := range o.Nodes {
		host, port, _ := net.SplitHostPort(node) // a bad address fails when it is dialled
		number, _ := strconv.Atoi(port)
		nodes = append(nodes, net.JoinHostPort(host, strconv.Itoa(number-grpcOffset)))
	}
	return nodes
}
