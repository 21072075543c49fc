package main

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	group    = "DEFAULT_GROUP"
	services = 10
	// pythonClients is how many clients each Python SDK gets. They cannot be asked to move, and they only
	// subscribe: after a restart that SDK may drop its own instances (see the README).
	pythonClients = 3
	// javaClients is how many each Java SDK gets. Many more in one JVM starve one another of CPU at a
	// reconnect, and a client whose health check times out closes its own connection.
	javaClients = 25
	// pushWithin covers Python, which subscribes again from a loop that runs every 30 s.
	pushWithin = time.Minute
)

// member is one SDK client. It subscribes to one service and, unless it is Python, has an instance in it.
type member struct {
	*agent.Client
	name, service string
	feed          *agent.Feed
	seen          int // callbacks until its list was complete
}

// fleet is all clients and the processes that hold them.
type fleet struct {
	agents  []*agent.Agent
	members []*member
	sizes   map[string]int // instances by service
}

// start opens the clients and waits until each has its whole list. A command is KIND=COMMAND.
func (f *fleet) start(ctx context.Context, c *cluster.Cluster, clients int, commands []string) error {
	f.sizes = map[string]int{}
	kinds := map[string]*agent.Agent{}
	var turns []string // the kinds of the first clients
	rest := ""
	for _, text := range commands {
		kind, command, _ := strings.Cut(text, "=")
		a, err := agent.Start(ctx, kind, command, filepath.Join(c.Dir, kind))
		if err != nil {
			return err
		}
		f.agents, kinds[kind] = append(f.agents, a), a
		switch {
		case isPython(kind):
			turns = append(slices.Repeat([]string{kind}, pythonClients), turns...)
		case strings.HasPrefix(kind, "java"):
			turns = append(turns, slices.Repeat([]string{kind}, javaClients)...)
		default:
			rest = kind
		}
	}
	if rest == "" {
		return errors.New("no Go agent")
	}
	for i := range clients {
		kind := rest
		if i < len(turns) {
			kind = turns[i]
		}
		if err := f.add(ctx, kinds[kind], kind, c.Servers()); err != nil {
			return err
		}
	}
	return f.subscribe(ctx)
}

func isPython(kind string) bool { return strings.HasPrefix(kind, "py") }

func host(port int) agent.Host {
	return agent.Host{IP: "127.0.0.1", Port: port, Weight: 1, Cluster: "DEFAULT", Healthy: true, Ephemeral: true}
}

func (f *fleet) add(ctx context.Context, a *agent.Agent, kind, servers string) (err error) {
	number := len(f.members)
	m := &member{name: fmt.Sprint(kind, "-", number), service: fmt.Sprint("s", number%services)}
	f.members = append(f.members, m)
	if m.Client, err = a.Open(ctx, m.name, servers, ""); err != nil || isPython(kind) {
		return err
	}
	f.sizes[m.service]++
	_, err = m.Register(ctx, group, m.service, host(1+number))
	return err
}

func (f *fleet) subscribe(ctx context.Context) (err error) {
	for _, m := range f.members {
		if m.feed, err = m.Subscribe(ctx, group, m.service); err != nil {
			return err
		}
	}
	return f.awaitLists(ctx)
}

func (f *fleet) awaitLists(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pushWithin)
	defer cancel()
	for _, m := range f.members {
		if _, err := m.feed.Await(ctx, m.seen, func(l agent.Line) bool { return len(l.Hosts) == f.sizes[m.service] }); err != nil {
			return fmt.Errorf("%s has no whole list: %w", m.name, err)
		}
		m.seen = m.feed.Len()
	}
	return nil
}

// check fails if a consumer was given a short list, or if one does not hear of a new instance now.
func (f *fleet) check(ctx context.Context) error {
	short := 0
	for number, m := range f.members {
		if at, missed := f.firstMissed(number); missed && !isPython(m.name) {
			short++
			fmt.Printf("%s  the instance of %s, port %d, was missing\n", at.Format(clock), m.name, 1+number)
		}
	}
	fmt.Printf("%d consumers missed %d instances\n", len(f.members), short)
	if short > 0 {
		return errors.New("consumers missed instances")
	}
	// Each of the last clients adds an instance to the service of its predecessor.
	for i := len(f.members) - services; i < len(f.members); i++ {
		service := f.members[i-1].service
		f.sizes[service]++
		if _, err := f.members[i].Register(ctx, group, service, host(1+len(f.members))); err != nil {
			return err
		}
	}
	return f.awaitLists(ctx)
}

// firstMissed returns when a consumer was first given a list without the instance of that member.
func (f *fleet) firstMissed(number int) (at time.Time, missed bool) {
	for _, m := range f.members {
		if m.service != f.members[number].service {
			continue
		}
		for _, l := range m.feed.Since(m.seen) {
			listed := slices.ContainsFunc(l.Hosts, func(h agent.Host) bool { return h.Port == 1+number })
			if given := time.UnixMicro(l.Began); !listed && (!missed || given.Before(at)) {
				at, missed = given, true
			}
		}
	}
	return at, missed
}

func (f *fleet) close() {
	for _, a := range f.agents {
		a.Kill()
	}
}
