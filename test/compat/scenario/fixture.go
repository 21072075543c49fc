package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	placings  = 60  // how often a client is opened until one is at the wanted node
	mostFaces = 3   // of what was seen wrong, in a report
	crowdWave = 100 // connections that are opened at once
	// slowWave is several times what a wave takes on two idle cores.
	slowWave = 1500 * time.Millisecond
)

// fixture is what one kind of client has running while nodes stop: a service with one
// publisher at each node, and a subscriber. All clients know all nodes.
type fixture struct {
	*kit
	service string
	pubs    []*agent.Client
	hosts   []agent.Host
	feed    *agent.Feed
	spare   *agent.Client // for calls while there is no leader

	mark int // callbacks before the phase

	mu    sync.Mutex
	wrong []sighting
}

// sighting is a list that somebody had.
type sighting struct {
	who   string
	hosts []agent.Host
}

// setUp opens the clients, the subscriber at the given node.
func (f *fixture) setUp(ctx context.Context, subscriberAt *cluster.Node) error {
	f.hosts = numbered(len(f.cluster.Nodes))
	for i, n := range f.cluster.Nodes {
		p, err := f.place(ctx, n)
		if err != nil {
			return err
		}
		f.pubs = append(f.pubs, p)
		if _, err := p.Register(ctx, group, f.service, f.hosts[i]); err != nil {
			return err
		}
	}
	sub, err := f.place(ctx, subscriberAt)
	if err != nil {
		return err
	}
	if _, err = f.lists(ctx, seenWithin, f.service, f.hosts...); err != nil {
		return err
	}
	if f.feed, err = sub.Subscribe(ctx, group, f.service); err != nil {
		return err
	}
	_, err = f.feed.Await(ctx, 0, isList(f.hosts...))
	return err
}

// addCrowd adds publishers, and stops early on an overloaded machine. There their health checks would
// time out, and their reconnects would keep it overloaded.
func (f *fixture) addCrowd(ctx context.Context, size int) error {
	for wave := range slices.Chunk(numbered(len(f.pubs) + size)[len(f.pubs):], crowdWave) {
		start := time.Now()
		if err := f.pubs[0].Crowd(ctx, group, f.service, wave...); err != nil {
			return err
		}
		if f.hosts = append(f.hosts, wave...); time.Since(start) > slowWave {
			break
		}
	}
	_, errNodes := f.lists(ctx, lateWithin, f.service, f.hosts...)
	_, err := f.feed.Await(ctx, 0, isList(f.hosts...))
	return errors.Join(errNodes, err)
}

// place opens clients that know all nodes until one has chosen n; the others are closed.
func (k *kit) place(ctx context.Context, n *cluster.Node) (*agent.Client, error) {
	for range placings {
		c, err := k.open(ctx, k.cluster.Nodes...)
		if err != nil {
			return nil, err
		}
		service, probe := k.name("placing"), instance(int(k.opened.Load()))
		if _, err := c.Register(ctx, group, service, probe); err != nil {
			return nil, err
		}
		conn, err := connectionOf(ctx, n, service, probe)
		if err = errors.Join(err, c.Deregister(ctx, group, service, probe)); err != nil || conn.Node == n.ID {
			return c, err
		}
		if err := c.Close(ctx); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%s: no client of %d chose %s", k.kind, placings, n.ID)
}

// watch looks at the list of every node that answers until the context ends, and notes
// when an instance is missing.
func (f *fixture) watch(ctx context.Context) {
	start := time.Now()
	tick := time.NewTicker(slowStep)
	defer tick.Stop()
	for {
		for _, n := range f.cluster.Nodes {
			got, err := instances(ctx, n, f.service)
			if err == nil && addresses(got) != addresses(f.hosts) {
				f.note(sighting{fmt.Sprintf("after %.1f s %s", time.Since(start).Seconds(), n.ID), got})
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

func (f *fixture) note(what sighting) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wrong = append(f.wrong, what)
}

// begin forgets what was seen before a phase.
func (f *fixture) begin() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.wrong, f.mark = nil, f.feed.Len()
}

// whole says whether neither the nodes nor the subscriber missed an instance since begin.
func (f *fixture) whole() error {
	wrong := f.faults()
	if len(wrong) == 0 {
		return nil
	}
	return fmt.Errorf("want %d instances all the time; %d times not: %s", len(f.hosts), len(wrong),
		strings.Join(wrong[:min(mostFaces, len(wrong))], "; "))
}

func (f *fixture) faults() (wrong []string) {
	f.mu.Lock()
	all := slices.Clone(f.wrong)
	f.mu.Unlock()
	for _, l := range f.feed.Since(f.mark) {
		all = append(all, sighting{"the subscriber", l.Hosts})
	}
	abandoned := f.abandoned()
	f.figures.set("publishers that closed their own connection, whose gaps are excused", f.kind,
		fmt.Sprintf("%d of %d", len(abandoned), len(f.hosts)))
	judged := func(hosts []agent.Host) []agent.Host {
		return slices.DeleteFunc(slices.Clone(hosts), func(h agent.Host) bool { return abandoned[h.IP] })
	}
	want := judged(f.hosts)
	for _, s := range all {
		if got := judged(s.hosts); addresses(got) != addresses(want) {
			wrong = append(wrong, s.who+" had "+compared(got, want))
		}
	}
	return wrong
}

// abandoned returns the ips of the publishers that closed a connection or fell silent, by the nodes' logs.
// An SDK does so when a health check times out on a stalled machine, Python 3 also after two reconnects
// at once. To a node that is the client's death, and it must remove the instance.
func (f *fixture) abandoned() map[string]bool {
	ips := make(map[string]bool)
	line := regexp.MustCompile(`reason=(?:client_gone|silent) service=` + regexp.QuoteMeta(f.service) + ` ip=(\S+)`)
	for _, match := range line.FindAllStringSubmatch(f.cluster.Logs(math.MaxInt), -1) {
		ips[match[1]] = true
	}
	return ips
}

// change checks that the publishers still own their instances and that the subscriber is still told.
func (f *fixture) change(ctx context.Context) error {
	value := time.Now().Format(time.RFC3339Nano)
	for i, p := range f.pubs {
		if _, err := p.Register(ctx, group, f.service, with(f.hosts[i], "changed", value)); err != nil {
			return err
		}
	}
	_, err := f.feed.Await(ctx, f.mark, func(l agent.Line) bool {
		return marked(l.Hosts, "changed", value) == len(f.pubs) && isList(f.hosts...)(l)
	})
	return err
}

func (f *fixture) leave(ctx context.Context) error {
	for _, p := range f.pubs {
		if err := p.Close(ctx); err != nil {
			return err
		}
	}
	_, err := f.lists(ctx, lateWithin, f.service)
	if err == nil && len(f.abandoned()) == 0 {
		err = errors.New("the nodes' logs do not show that the clients closed their connections")
	}
	return err
}
