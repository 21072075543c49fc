package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// testCase is one cause of refusals, met at an application's start or after a reconnect.
type testCase struct {
	name      string
	reconnect bool
	cause     cause
	traits
}

// traits say what a cause needs and what it does.
type traits struct {
	flags []string
	// evidence is a pattern of metric series that count its refusals.
	evidence string
	// refused are the services that may be refused. With crowded, any 20 may.
	refused []string
	crowded bool
	// moves is how often a node may move an application.
	moves int
}

// cause makes nodes refuse something between begin and end.
type cause interface {
	// prepare comes before the applications, and returns the servers that they know.
	prepare(ctx context.Context, w *world) ([]*cluster.Node, error)
	// begin also ends the connections of the applications that run already.
	begin(ctx context.Context, w *world) error
	end(ctx context.Context, w *world) error
}

func allCases() (all []testCase) {
	memory := traits{flags: []string{"--subscription-memory", fmt.Sprint(subscriptionMemory)}, evidence: "rollcall_inflight_refused_total", crowded: true, moves: 3}
	for _, reconnect := range []bool{true, false} {
		add := func(name string, c cause, t traits) {
			all = append(all, testCase{name + map[bool]string{true: "-reconnect", false: "-start"}[reconnect], reconnect, c, t})
		}
		add("subscriptions", &fullNodes{}, memory)
		if reconnect {
			room := memory
			room.crowded, room.moves = false, 1
			add("room", &fullNodes{lastHasRoom: true}, room)
		}
		add("oversized", &oversized{}, traits{flags: []string{"--grpc-max-list-size", "1"}, evidence: "rollcall_grpc_oversized_lists_total", refused: special})
		add("requests", &stalledUploads{}, traits{flags: []string{"--request-memory", fmt.Sprint(requestMemory)}, evidence: failedSubscriptions, refused: special})
		add("quota", &quota{}, traits{evidence: `rollcall_grpc_calls_total.*"refused"`})
		add("permission", &permission{}, traits{flags: []string{"--auth"}, evidence: `rollcall_grpc_calls_total.*"denied"`, refused: special})
		add("not-ready", &notReady{}, traits{evidence: `rollcall_grpc_calls_total.*"starting"`})
	}
	return all
}

const (
	subscriptionMemory  = 1 << 20
	failedSubscriptions = `rollcall_grpc_calls_total.*"failed".*"SubscribeServiceRequest"`
)

// loseNode kills the applications' node, if there are any yet.
func (w *world) loseNode() error {
	if !w.reconnect {
		return nil
	}
	return w.Stop(w.Nodes[0], syscall.SIGKILL)
}

// reachable are the first nodes, without the one that will be lost.
func (w *world) reachable(count int) []*cluster.Node {
	if w.reconnect {
		return w.Nodes[1:count]
	}
	return w.Nodes[:count]
}

// fullNodes have no subscription memory left.
type fullNodes struct {
	lastHasRoom bool
	fillers     []*agent.Client
}

func (*fullNodes) prepare(_ context.Context, w *world) ([]*cluster.Node, error) { return w.Nodes, nil }

func (f *fullNodes) begin(ctx context.Context, w *world) error {
	full := w.reachable(3)
	if f.lastHasRoom {
		full = w.reachable(2)
	}
	for _, n := range full {
		filler, err := w.fill(ctx, n)
		if f.fillers = append(f.fillers, filler); err != nil {
			return err
		}
	}
	return w.loseNode()
}

// fill takes the four fifths that one address may have. It stops just short of a refusal, so that its client is not moved.
func (w *world) fill(ctx context.Context, n *cluster.Node) (*agent.Client, error) {
	const subscriptionAtMost = 2 << 10
	filler, err := w.helper(ctx, n)
	for i, more := 0, 1; err == nil && more > 0; i++ {
		_, err = filler.Subscribe(ctx, group, fmt.Sprint("filler-", i))
		if more--; more == 0 {
			more = (subscriptionMemory*4/5 - int(w.metric(ctx, n, `rollcall_inflight_bytes.*"subscription"`))) / subscriptionAtMost
		}
	}
	return filler, err
}

func (f *fullNodes) end(ctx context.Context, w *world) error { return w.close(ctx, f.fillers...) }

// oversized makes the special lists too large.
type oversized struct{ padding []*agent.Client }

func (*oversized) prepare(_ context.Context, w *world) ([]*cluster.Node, error) {
	return w.Nodes[:2], nil
}

func (o *oversized) begin(ctx context.Context, w *world) error {
	var err error
	if o.padding, err = w.pad(ctx); err != nil {
		return err
	}
	return w.loseNode()
}

func (o *oversized) end(ctx context.Context, w *world) error { return w.close(ctx, o.padding...) }

// pad makes the special lists a little larger than 1 MiB. It takes two clients, since a batch must fit into a log entry.
func (w *world) pad(ctx context.Context) (padding []*agent.Client, err error) {
	for part := range 2 {
		var hosts []agent.Host
		for i := range 35 {
			hosts = append(hosts, host(fmt.Sprintf("127.9.%d.%d", 10+part, i+1), "pad", strings.Repeat("x", 16_000)))
		}
		c, err := w.helper(ctx, w.Nodes[2])
		for _, service := range special {
			if err == nil {
				err = c.Batch(ctx, group, service, hosts...)
			}
		}
		if padding = append(padding, c); err != nil {
			return nil, err
		}
	}
	return padding, nil
}

// quota has room for the applications' first instances, and refuses three more of each.
type quota struct{}

func (*quota) prepare(_ context.Context, w *world) ([]*cluster.Node, error) { return w.Nodes[:2], nil }

func (q *quota) begin(ctx context.Context, w *world) error {
	if err := w.Command("quotas", "set", "public", "--instances", fmt.Sprint(len(services)+len(w.sdks))); err != nil {
		return err
	}
	return errors.Join(q.registerMore(ctx, w), w.loseNode())
}

func (*quota) registerMore(ctx context.Context, w *world) error {
	for _, a := range w.apps {
		for i := range 3 {
			if _, err := a.Register(ctx, group, fmt.Sprint("more-", i), a.own); err == nil {
				return fmt.Errorf("%s: a registration beyond the quota was accepted", a.kind)
			}
		}
	}
	return nil
}

func (*quota) end(_ context.Context, w *world) error {
	return w.Command("quotas", "set", "public", "--instances", "0")
}

// permission lets the applications do all but read the special services. To withdraw it closes their connections.
type permission struct{}

const specialResource = "public:" + group + ":naming/special-*"

func (p *permission) prepare(ctx context.Context, w *world) ([]*cluster.Node, error) {
	w.account = agent.Account{User: "app", Password: "a password for tests"}
	return w.Nodes[:2], errors.Join(
		w.send(ctx, http.MethodPost, "/nacos/v1/auth/users", "username", w.account.User, "password", w.account.Password),
		w.send(ctx, http.MethodPost, "/nacos/v1/auth/roles", "username", w.account.User, "role", "apps"),
		w.send(ctx, http.MethodPost, "/nacos/v1/auth/permissions", "role", "apps", "resource", "public:"+group+":naming/plain-*", "action", "rw"),
		p.end(ctx, w))
}

func (*permission) begin(ctx context.Context, w *world) error {
	return w.send(ctx, http.MethodDelete, "/nacos/v1/auth/permissions", "role", "apps", "resource", specialResource, "action", "r")
}

func (*permission) end(ctx context.Context, w *world) error {
	return w.send(ctx, http.MethodPost, "/nacos/v1/auth/permissions", "role", "apps", "resource", specialResource, "action", "r")
}

// listServices fails unless a Go client that does nothing else gets an error each time. The account may not read the namespace.
func (*permission) listServices(ctx context.Context, w *world) error {
	c, err := w.open(ctx, w.helpers, w.account, w.Nodes[2])
	if err != nil {
		return err
	}
	w.clients = append(w.clients, c)
	for i := range 5 {
		_, _, err := c.List(ctx, "", group, 1, 10)
		if err == nil || !strings.Contains(err.Error(), "authorization failed") {
			return fmt.Errorf("forbidden list %d returned the error %v", i+1, err)
		}
	}
	return nil
}

// notReady has a node that never finds its cluster in the applications' lists, next after the one that is lost.
type notReady struct{}

func (*notReady) prepare(_ context.Context, w *world) ([]*cluster.Node, error) {
	lone, err := w.startLoneNode()
	if !w.reconnect { // SDKs begin at random, and two of their three attempts may fail
		return []*cluster.Node{lone, lone, w.Nodes[0]}, err
	}
	return []*cluster.Node{w.Nodes[0], lone, w.Nodes[1]}, err
}

func (*notReady) begin(_ context.Context, w *world) error { return w.loseNode() }

func (*notReady) end(context.Context, *world) error { return nil }
