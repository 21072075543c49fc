package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	group      = "DEFAULT_GROUP"
	seenWithin = 45 * time.Second  // for what takes milliseconds on an idle machine; below the session TTL
	lateWithin = 150 * time.Second // for what waits for a timer, such as Python's redo every 30 s
	mostFaces  = 3                 // wrong instances in a report
	holdFor    = 1500 * time.Millisecond
	pollStep   = 10 * time.Millisecond
	slowStep   = time.Second // between looks that cost a node much
	retries    = 10          // of a call during an election
)

// world is what all kinds of clients share.
type world struct {
	settings
	cluster *cluster.Cluster
	started atomic.Int64 // agents
	figures *figures

	refusing sync.Mutex // held while refusals are counted
}

// certificates is the directory of the CA and of the certificate that all nodes show.
func (w *world) certificates() string { return filepath.Join(w.cluster.Dir, "certs") }

// kit is what the scenarios of one kind of client work with.
type kit struct {
	*world
	kind    string
	command string
	agent   *agent.Agent
	opened  atomic.Int64
}

// startKits starts an agent of each kind, all at once.
func startKits(ctx context.Context, w *world) ([]*kit, error) {
	programs := w.agents
	kits := make([]*kit, len(programs))
	errs := make([]error, len(programs))
	var wg sync.WaitGroup
	for i, p := range programs {
		kind, command, _ := strings.Cut(p, "=")
		kits[i] = &kit{world: w, kind: kind, command: command}
		wg.Go(func() { kits[i].agent, errs[i] = kits[i].start(ctx, fmt.Sprint("main-", w.started.Add(1))) })
	}
	wg.Wait()
	return kits, errors.Join(errs...)
}

func closeKits(kits []*kit) {
	for _, k := range kits {
		if k.agent != nil {
			k.agent.Kill()
		}
	}
}

// start runs one more agent of this kind.
func (k *kit) start(ctx context.Context, name string) (*agent.Agent, error) {
	a, err := agent.Start(ctx, k.kind, k.command, filepath.Join(k.cluster.Dir, k.kind+"-"+name))
	if err == nil {
		a.Cluster, a.Retries, a.AwaitConnection = k.cluster, retries, true
	}
	return a, err
}

// name is that of a service which only this kind uses.
func (k *kit) name(what string) string { return k.kind + "." + what }

// open makes a client that knows only these nodes.
func (k *kit) open(ctx context.Context, nodes ...*cluster.Node) (*agent.Client, error) {
	return k.openIn(ctx, k.agent, "", nodes...)
}

// openIn makes a client within an agent and a namespace.
func (k *kit) openIn(ctx context.Context, a *agent.Agent, namespace string, nodes ...*cluster.Node) (*agent.Client, error) {
	var servers []string
	for _, n := range nodes {
		servers = append(servers, n.HTTP)
	}
	return a.Open(ctx, fmt.Sprintf("c%d", k.opened.Add(1)), strings.Join(servers, ","), namespace)
}

// pair opens a client at a follower and one at another node, which may be the leader.
func (k *kit) pair(ctx context.Context) (a, b *agent.Client, at, other *cluster.Node, err error) {
	leader, err := k.cluster.Leader()
	if err != nil {
		return nil, nil, nil, nil, err
	}
	at = k.next(leader)
	other = k.next(at)
	if a, err = k.open(ctx, at); err != nil {
		return nil, nil, nil, nil, err
	}
	b, err = k.open(ctx, other)
	return a, b, at, other, err
}

// next is the node after n in the order of the cluster, and after the last the first.
func (w *world) next(n *cluster.Node) *cluster.Node {
	all := w.cluster.Nodes
	return all[(slices.Index(all, n)+1)%len(all)]
}

// instance is the nth instance that a scenario uses.
func instance(n int) agent.Host {
	return agent.Host{IP: fmt.Sprintf("10.9.%d.%d", n/256, n%256), Port: 8000 + n, Weight: 1,
		Healthy: true, Ephemeral: true, Metadata: map[string]string{"n": strconv.Itoa(n)}}
}

// numbered returns instances 1 to n.
func numbered(n int) (hosts []agent.Host) {
	for i := range n {
		hosts = append(hosts, instance(i+1))
	}
	return hosts
}

// marked counts the hosts with an entry in their metadata.
func marked(hosts []agent.Host, key, value string) (n int) {
	for _, h := range hosts {
		if h.Metadata[key] == value {
			n++
		}
	}
	return n
}

// with is the instance with one more entry in its metadata.
func with(h agent.Host, key, value string) agent.Host {
	m := map[string]string{key: value}
	for k, v := range h.Metadata {
		if k != key {
			m[k] = v
		}
	}
	h.Metadata = m
	return h
}

// addresses are the sorted addresses of instances, in one text.
func addresses(hosts []agent.Host) string {
	var all []string
	for _, h := range hosts {
		all = append(all, h.IP+":"+strconv.Itoa(h.Port))
	}
	slices.Sort(all)
	return "[" + strings.Join(all, " ") + "]"
}

// compared says how many instances there are, which of those wanted is missing and which
// is there that should not.
func compared(got, want []agent.Host) string {
	have := make(map[string]int)
	for _, h := range got {
		have[h.IP]++
	}
	var text []string
	for _, h := range want {
		if have[h.IP]--; have[h.IP] < 0 && len(text) < mostFaces {
			text = append(text, "no "+h.IP)
		}
	}
	for ip, n := range have {
		if n > 0 && len(text) < 2*mostFaces {
			text = append(text, "also "+ip)
		}
	}
	return fmt.Sprintf("%d instances: %s", len(got), strings.Join(text, ", "))
}

// isList says whether a callback brought exactly these addresses.
func isList(want ...agent.Host) func(agent.Line) bool {
	return func(l agent.Line) bool { return addresses(l.Hosts) == addresses(want) }
}

func pause(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-t.C:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}
