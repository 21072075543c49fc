package client_test

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// target is a registry and the protocol to use with it. Each protocol has a namespace of its name.
type target struct {
	servers  []string
	grpc     map[string]string // by HTTP address
	protocol client.Protocol
}

func targetOf(nodes *cluster.Cluster) target {
	at := target{grpc: map[string]string{}, protocol: client.Auto}
	for _, m := range nodes.Members() {
		at.servers = append(at.servers, m.HTTP)
		at.grpc[m.Node.HTTPAddr()] = m.Node.GRPC().Addr().String()
	}
	return at
}

// client has, in real time, timeouts that a busy machine does not reach, so that it changes no connection by itself.
func (at target) client(t *testing.T, tweak func(*client.Options)) *client.Client {
	return newClient(t, func(o *client.Options) {
		o.Protocol, o.Namespace = at.protocol, string(at.protocol)
		if memnet.Current() == nil {
			o.Timeout, o.AttemptTimeout = 2*time.Minute, time.Minute
		}
		o.GRPCAddr = func(hostPort string) string { return at.grpc[hostPort] }
		if tweak != nil {
			tweak(o)
		}
	}, at.servers...)
}

func neverPoll(o *client.Options) { o.PollInterval, o.NoPush = time.Hour, true }

// instances are n registrations that do not expire during a test.
func instances(service string, n int) (all []client.Registration) {
	for i := range n {
		hour := map[string]string{client.MetaBeatTimeout: "3600000", client.MetaDeleteTimeout: "3600000"}
		all = append(all, client.Registration{Service: service, IP: "10.0.0.1", Port: 80 + i, Metadata: hour})
	}
	return all
}

// grpcCluster is three nodes whose sessions outlast a test, for clients with Protocol Auto.
type grpcCluster struct {
	*cluster.Cluster
	target
}

// owners counts the instances of a service by their session, which is "" for those that beat.
func (g grpcCluster) owners(service string) map[string]int {
	owners := map[string]int{}
	for _, s := range g.Running()[0].Node.State().Services(string(g.protocol)) {
		if s.Key.Name() == service {
			for _, in := range s.Instances() {
				owners[in.Session]++
			}
		}
	}
	return owners
}

// connection waits until one open connection other than old owns all n instances of a service.
func (g grpcCluster) connection(t *testing.T, service string, n int, old string) (node *cluster.Member, id string) {
	t.Helper()
	wait.Until(t, "one connection owns "+service, func() bool {
		for _, node = range g.Running() {
			for _, c := range node.Node.GRPC().Roster().Connections("") {
				if id = c.ID; id != old && g.owners(service)[id] == n {
					return true
				}
			}
		}
		return false
	}, func() string { return fmt.Sprint(g.owners(service)) })
	return node, id
}

// subscribed are the nodes that push a service over gRPC.
func (g grpcCluster) subscribed(service string) []*cluster.Member {
	q := notify.SubscriberQuery{Namespace: string(g.protocol), Group: client.DefaultGroup, Name: service}
	return slices.DeleteFunc(g.Running(), func(m *cluster.Member) bool {
		return len(m.Node.GRPC().Roster().Subscribers(q)) == 0
	})
}

// blockable returns a client whose new gRPC connections are refused while blocked is set.
func (g grpcCluster) blockable(t *testing.T, p client.Protocol) (c *client.Client, blocked *atomic.Bool) {
	blocked, closed := new(atomic.Bool), freeport.FreeAddress(t)
	return g.client(t, func(o *client.Options) {
		o.Protocol = p
		o.GRPCAddr = func(hostPort string) string {
			if blocked.Load() {
				return closed
			}
			return g.grpc[hostPort]
		}
	}), blocked
}

func TestGRPC(t *testing.T) {
	run := func(name string, scenario func(grpcCluster, *testing.T)) {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				nodes, _ := startNodes(t, func(o *server.Options) { o.SessionTTL = 10 * time.Minute })
				scenario(grpcCluster{nodes, targetOf(nodes)}, t)
			})
		})
	}
	run("redo after a kick, a reset and a node's stop", grpcCluster.redo)
	run("a program is named by its option, or else after its service", grpcCluster.naming)
	run("a refused instance leaves the set alone", grpcCluster.refusal)
	run("deregistration while disconnected", grpcCluster.deregisterDisconnected)
	run("falls back to beats when the port goes away", grpcCluster.fallback)
	run("a large set overflows to beats", grpcCluster.overflow)
	run("the last handle unsubscribes", grpcCluster.unsubscribe)
	run("names by selector", grpcCluster.selectNames)
	run("leaves a node that is cut off", grpcCluster.cutOff)
}

func (g grpcCluster) redo(t *testing.T) {
	c := g.client(t, func(o *client.Options) { neverPoll(o); o.Protocol = client.GRPC })
	all := instances("redo", 3)
	for _, r := range all {
		r.Metadata[client.MetaBeatInterval] = "3600000" // so that only the redo can publish them
	}
	must(t, c.RegisterAll(t.Context(), all))
	s := followed(t, c, "redone")
	node, id := g.connection(t, "redo", 3, "")
	node.Node.GRPC().Kick(id)
	node, id = g.connection(t, "redo", 3, id)
	wait.Until(t, "a reset, which young connections do not get", func() bool {
		return node.Node.GRPC().Redirect(id, "", "") || g.owners("redo")[id] == 0
	})
	node, id = g.connection(t, "redo", 3, id)
	node.Stop()
	g.connection(t, "redo", 3, id)
	wait.Until(t, "subscribed again", func() bool { return len(g.subscribed("redone")) > 0 })
	for n, r := range instances("redone", 3) {
		must(t, c.Register(t.Context(), r))
		wait.Until(t, "the push", func() bool { return healthy(s) == n+1 })
	}
}

func (g grpcCluster) refusal(t *testing.T) {
	c, _ := g.blockable(t, client.GRPC)
	all := instances("refusal", 3)
	all[1].Cluster = "no spaces"
	must(t, c.Register(t.Context(), all[0]))
	err := c.Register(t.Context(), all[1])
	if e, ok := errors.AsType[*client.ServerError](err); !ok || !e.Refused() || !strings.Contains(e.Text, "no spaces") {
		t.Errorf("an invalid cluster: %v", err)
	}
	must(t, c.Register(t.Context(), all[2]))
	g.connection(t, "refusal", 2, "")
}

// A kicked session keeps its instances, like that of a dead node.
func (g grpcCluster) deregisterDisconnected(t *testing.T) {
	c, blocked := g.blockable(t, client.GRPC)
	all := instances("leaving", 2)
	must(t, c.RegisterAll(t.Context(), all))
	node, id := g.connection(t, "leaving", 2, "")
	blocked.Store(true)
	node.Node.GRPC().Kick(id)
	wait.Until(t, "the end of the connection", func() bool { return !node.Node.GRPC().Kick(id) })
	if err := c.Deregister(shortly(t), all[0].Key()); !errors.Is(err, client.ErrPending) {
		t.Fatalf("without a connection: %v", err)
	}
	blocked.Store(false)
	wait.Until(t, "one instance, and nothing left of the old session", func() bool {
		owners := g.owners("leaving")
		return owners[id] == 0 && slices.Equal(slices.Collect(maps.Values(owners)), []int{1})
	}, func() string { return fmt.Sprint(g.owners("leaving")) })
}

func (g grpcCluster) fallback(t *testing.T) {
	c, blocked := g.blockable(t, client.Auto)
	must(t, c.RegisterAll(t.Context(), instances("fallback", 2)))
	blocked.Store(true)
	for _, m := range g.Running() {
		for _, conn := range m.Node.GRPC().Roster().Connections("") {
			m.Node.GRPC().Kick(conn.ID)
		}
	}
	wait.Until(t, "both beat", func() bool { return g.owners("fallback")[""] == 2 })
	if c.Protocol() != client.HTTP {
		t.Errorf("protocol %s", c.Protocol())
	}
}

func (g grpcCluster) overflow(t *testing.T) {
	c, all := g.client(t, nil), instances("overflow", 130)
	must(t, c.RegisterAll(t.Context(), all[:128]))
	must(t, c.RegisterAll(t.Context(), all[128:]))
	wait.Until(t, "two beat", func() bool { return g.owners("overflow")[""] == 2 })
	must(t, c.DeregisterAll(t.Context(), []client.Key{all[0].Key(), all[129].Key()}))
	g.connection(t, "overflow", 127, "")
	wait.Until(t, "one beats", func() bool { return g.owners("overflow")[""] == 1 })
}

func (g grpcCluster) unsubscribe(t *testing.T) {
	c := g.client(t, func(o *client.Options) { neverPoll(o); o.Protocol = client.GRPC })
	whole, part := follow(t, c), follow(t, c, client.DefaultCluster)
	for n, r := range instances("orders", 4) {
		must(t, c.Register(t.Context(), r))
		wait.Until(t, "the push", func() bool { return healthy(part) == n+1 })
		whole.Close()
	}
	part.Close()
	wait.Until(t, "no subscription", func() bool { return len(g.subscribed("orders")) == 0 })
}

// The isolated node goes on answering health checks and pushes nothing.
func (g grpcCluster) cutOff(t *testing.T) {
	followed(t, g.client(t, pollFast), "cut")
	var nodes []*cluster.Member
	wait.Until(t, "subscribed", func() bool { nodes = g.subscribed("cut"); return len(nodes) == 1 })
	g.Isolate(nodes[0], cluster.Fault{Drop: true})
	defer g.Heal()
	writer, changes := g.Others(nodes[0])[0], 0
	wait.Until(t, "subscribed elsewhere", func() bool {
		changes++ // some writes fail, during an election
		_, _ = writer.Register("cut", "10.0.0.1", 80, "namespaceId=auto", fmt.Sprint("weight=", changes%10_000))
		return slices.ContainsFunc(g.subscribed("cut"), func(m *cluster.Member) bool { return m != nodes[0] })
	})
}

func TestAuto_UsesHTTPWhereThereIsNoGRPC(t *testing.T) {
	for _, name := range []string{"refused", "silent"} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				var addr func(string) string
				if name == "silent" {
					silent, err := sockets.Listen("tcp", "127.0.0.1:0")
					must(t, err)
					defer silent.Close()
					addr = func(string) string { return silent.Addr().String() }
				}
				s := startFake(t)
				c := newClient(t, func(o *client.Options) {
					o.Protocol, o.GRPCAddr, o.AttemptTimeout, o.Timeout = "", addr, time.Second, time.Minute
				}, s.URL())
				must(t, c.Register(t.Context(), quick("orders", "10.0.0.1", 80)))
				wait.Until(t, "beats", func() bool { return s.Beats() > 0 && c.Protocol() == client.HTTP })
			})
		})
	}
}

func TestAuto_AnOutageDecidesNothing(t *testing.T) {
	s := startFake(t)
	s.Pause()
	c := newClient(t, func(o *client.Options) { o.Protocol = client.Auto }, s.URL())
	_, err := c.Follow(t.Context(), client.ServiceName{Name: "orders"})
	if !errors.Is(err, client.ErrUnavailable) || c.Protocol() != client.Auto {
		t.Errorf("protocol %s, %v", c.Protocol(), err)
	}
	must(t, s.Restart())
	wait.Until(t, "HTTP", func() bool { return c.Protocol() == client.HTTP })
}

func TestGRPC_ForcedNeverFallsBack(t *testing.T) {
	c := newClient(t, func(o *client.Options) { o.Protocol = client.GRPC }, startFake(t).URL())
	_, err := c.Follow(t.Context(), client.ServiceName{Name: "orders"})
	if !errors.Is(err, client.ErrUnavailable) || !strings.Contains(err.Error(), "no gRPC connection") {
		t.Error(err)
	}
}

func (g grpcCluster) naming(t *testing.T) {
	for service, userAgent := range map[string]string{"orders": "", "cart": "shop/1.2"} {
		c := g.client(t, func(o *client.Options) { o.UserAgent = userAgent })
		must(t, c.Register(t.Context(), instances(service, 1)[0]))
		node, id := g.connection(t, service, 1, "")
		state := node.Node.State()
		wait.Until(t, "the session", func() bool {
			_, found := state.Session(id)
			return found
		})
		want := map[string]string{"orders": "orders", "cart": "shop"}[service]
		if got := topology.NewView(state, nil).Connection(id, ""); got != want {
			t.Errorf("the provider of %s is named %q, want %q", service, got, want)
		}
	}
}
