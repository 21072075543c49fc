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
type login struct {
	token atomic.Value
	// lifetime is the time.Duration that came with the token.
	lifetime atomic.Int64
}

// current is "" until a login has succeeded.
func (l *login) current() string {
	token, _ := l.token.Load().(string)
	return token
}

// start blocks for one round of the nodes, and leaves further ones to a goroutine. Meanwhile calls go without a token.
func (l *login) start(ctx context.Context, o *Options, spawn func(func())) {
	loggedIn := l.ensure(ctx, o)
	renews := o.RenewsLogin && o.Username != ""
	if loggedIn && !renews {
		return
	}
	spawn(func() {
		for !loggedIn && clock.Sleep(ctx, loginEvery) {
			loggedIn = l.ensure(ctx, o)
		}
		if renews {
			l.renew(ctx, o)
		}
	})
}

// renew logs in again after nine tenths of each token's lifetime, until ctx ends. While that fails, the old token stays.
func (l *login) renew(ctx context.Context, o *Options) {
	succeeded := true
	for {
		pause := loginEvery
		if succeeded {
			pause = time.Duration(l.lifetime.Load()) / 10 * 9
		}
		if !clock.Sleep(ctx, pause) {
			return
		}
		succeeded = l.ask(ctx, o)
	}
}

// ensure asks for a token, unless the client has one or needs none.
func (l *login) ensure(ctx context.Context, o *Options) bool {
	if o.Username == "" || l.current() != "" {
		return true
	}
	return l.ask(ctx, o)
}

// ask tries the nodes from the first one on.
func (l *login) ask(ctx context.Context, o *Options) bool {
	c := newHTTPClient(Options{Nodes: o.httpNodes(), Source: o.Source, Observer: o.Observer})
	defer c.Close()
	defer context.AfterFunc(ctx, c.cancel)()
	timeout := cmp.Or(o.SDK.callTimeout, connectTimeout)
	for _, node := range c.Nodes {
		var response struct {
			AccessToken string
			TokenTTL    int64
		}
		body, err := c.do(node, httpRequest{method: http.MethodPost, path: "/nacos/v1/auth/users/login", header: http.Header{},
			query: url.Values{"username": {o.Username}}, form: url.Values{"password": {o.Password}}, connect: timeout, answer: timeout})
		if err == nil && json.Unmarshal(body, &response) == nil {
			l.lifetime.Store(response.TokenTTL * int64(time.Second))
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
