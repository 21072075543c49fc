package proofs

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// grpcTrial is one scenario with one SDK. Its methods end the subtest when a call fails.
type grpcTrial struct {
	*grpcObserver
	sdk   string
	agent *agent.Agent
}

func (s *grpcSuite) trial(t *testing.T, sdk string) *grpcTrial {
	a := s.agents.get(t, sdk)
	return &grpcTrial{grpcObserver: s.observer(t), sdk: sdk, agent: a}
}

// using is the same trial, with the clients of another SDK.
func (k *grpcTrial) using(sdk string) *grpcTrial {
	return &grpcTrial{grpcObserver: k.grpcObserver, sdk: sdk, agent: k.agents.get(k.t, sdk)}
}

// name is that of a service which only this SDK uses.
func (k *grpcTrial) name(what string) string { return k.sdk + "." + what }

// open makes a client that knows only these nodes.
func (k *grpcTrial) open(nodes ...*cluster.Node) *agent.Client {
	k.t.Helper()
	return k.openIn(k.agent, "", nodes...)
}

func (k *grpcTrial) openIn(a *agent.Agent, namespace string, nodes ...*cluster.Node) *agent.Client {
	k.t.Helper()
	c, err := a.Open(k.ctx, fmt.Sprint("c", k.opened.Add(1)), serversOf(nodes...), namespace)
	must(k.t, err)
	return c
}

// pair opens a at a follower, and b at the next node, which may be the leader.
func (k *grpcTrial) pair() (a, b *agent.Client, follower *cluster.Node) {
	k.t.Helper()
	follower = k.next(k.leader())
	return k.open(follower), k.open(k.next(follower)), follower
}

func (k *grpcTrial) close(all ...*agent.Client) {
	k.t.Helper()
	for _, c := range all {
		must(k.t, c.Close(k.ctx))
	}
}

func (k *grpcTrial) register(c *agent.Client, service string, h agent.Host) {
	k.t.Helper()
	_, err := c.Register(k.ctx, defaultGroup, service, h)
	must(k.t, err)
}

func (k *grpcTrial) deregister(c *agent.Client, service string, h agent.Host) {
	k.t.Helper()
	must(k.t, c.Deregister(k.ctx, defaultGroup, service, h))
}

func (k *grpcTrial) batch(c *agent.Client, service string, hosts ...agent.Host) {
	k.t.Helper()
	must(k.t, c.Batch(k.ctx, defaultGroup, service, hosts...))
}

func (k *grpcTrial) query(c *agent.Client, service string) []agent.Host {
	k.t.Helper()
	hosts, err := c.Query(k.ctx, defaultGroup, service)
	must(k.t, err)
	return hosts
}

func (k *grpcTrial) subscribe(c *agent.Client, service string) *agent.Feed {
	k.t.Helper()
	feed, err := c.Subscribe(k.ctx, defaultGroup, service)
	must(k.t, err)
	return feed
}

// await returns the first wanted callback after the first n.
func (k *grpcTrial) await(within time.Duration, feed *agent.Feed, n int, want func(agent.Line) bool) agent.Line {
	k.t.Helper()
	ctx, cancel := context.WithTimeout(k.ctx, within)
	defer cancel()
	l, err := feed.Await(ctx, n, want)
	must(k.t, err)
	return l
}

// grpcHost is the nth instance that a scenario uses.
func grpcHost(n int) agent.Host {
	return agent.Host{
		IP: fmt.Sprintf("10.9.%d.%d", n/256, n%256), Port: 8000 + n,
		Weight: 1, Healthy: true, Ephemeral: true, Metadata: map[string]string{"n": strconv.Itoa(n)},
	}
}

// grpcHosts returns instances 1 to n.
func grpcHosts(n int) (hosts []agent.Host) {
	for i := range n {
		hosts = append(hosts, grpcHost(i+1))
	}
	return hosts
}

// grpcMark returns the instance with one more entry in its metadata.
func grpcMark(h agent.Host, key, value string) agent.Host {
	h.Metadata = maps.Clone(h.Metadata)
	h.Metadata[key] = value
	return h
}

// grpcMarked counts the instances with an entry in their metadata.
func grpcMarked(hosts []agent.Host, key, value string) (n int) {
	for _, h := range hosts {
		if h.Metadata[key] == value {
			n++
		}
	}
	return n
}

// grpcAddresses are the sorted addresses of instances, in one text.
func grpcAddresses(hosts ...agent.Host) string {
	var all []string
	for _, h := range hosts {
		all = append(all, h.IP+":"+strconv.Itoa(h.Port))
	}
	slices.Sort(all)
	return fmt.Sprint(all)
}

// grpcIsList accepts a callback with exactly these addresses.
func grpcIsList(want ...agent.Host) func(agent.Line) bool {
	return func(l agent.Line) bool { return grpcAddresses(l.Hosts...) == grpcAddresses(want...) }
}
