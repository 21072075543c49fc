package proofs

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/internal/testkit/ports"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

var aiBothKinds = []string{aiMCP, aiA2A}

// aiProgram is a client library. It provides MCP servers or agents under its own name, and finds those of all.
type aiProgram struct {
	name, sdk       string
	provides, finds []string // kinds
	server          bool     // a real MCP server, with a process for each replica; the others run in an agent
	neverLatest     bool     // it does not make a new version the latest
	polls           bool     // it has no subscriptions, and asks one node for the latest versions

	command  string
	agent    *agent.Agent
	consumer *agent.AIClient
}

// aiReplica is one endpoint of a version.
type aiReplica struct {
	agent.Entry
	program *aiProgram
	host    agent.Host
	client  *agent.AIClient  // unless it is a server
	process *harness.Process // if it is one
	killed  bool
}

// aiStage is a cluster and what has been started around it, and so what consumers must hold.
type aiStage struct {
	*aiCluster
	programs []*aiProgram
	replicas []*aiReplica
	ports    ports.Set
	// onlyQueries leaves the consumers without subscriptions.
	onlyQueries bool
}

// newAIStage installs the programs and starts the nodes.
func newAIStage(t *testing.T, accounts bool, programs []*aiProgram) *aiStage {
	for _, p := range programs {
		p.command = commandOf(t, p.sdk)
	}
	s := &aiStage{aiCluster: startAICluster(t, accounts), programs: programs}
	t.Cleanup(func() { _ = s.ports.Release() })
	return s
}

func (s *aiStage) names() (names []string) {
	for _, p := range s.programs {
		names = append(names, p.name)
	}
	return names
}

func (s *aiStage) program(name string) *aiProgram { return s.programs[slices.Index(s.names(), name)] }

// startPrograms makes the accounts of docs/ai.md, and the consumers.
func (s *aiStage) startPrograms(ctx context.Context, t *testing.T) {
	s.addUser(ctx, t, "consumer", "r", "public:*:ai/*")
	var selected atomic.Int32
	eachSDK(t, s.names(), func(t *testing.T, name string) {
		selected.Add(1)
		p := s.program(name)
		entries := "public:*:ai/" + name
		if p.server {
			s.addUser(ctx, t, name, "rw", entries, "public:DEFAULT_GROUP:naming/"+name+"::*")
			return
		}
		if p.provides != nil {
			s.addUser(ctx, t, name, "rw", entries)
		}
		p.agent = s.startAgent(ctx, t, name, p.command)
		consumer, err := p.agent.OpenAI(ctx, "consumer", s.Servers(), s.account("consumer"))
		must(t, err)
		p.consumer = consumer
	})
	if int(selected.Load()) < len(s.programs) {
		t.Fatal("the pattern leaves out a program, but each needs the others")
	}
}

// provide starts some replicas of a version in each program. They release at the same moment, once all have connected.
func (s *aiStage) provide(ctx context.Context, t *testing.T, version string, count int) {
	var added []*aiReplica
	for _, p := range s.programs {
		for range count {
			added = append(added, s.connect(ctx, t, p, version)...)
		}
	}
	s.replicas = append(s.replicas, added...)
	var releases sync.WaitGroup
	for _, r := range added {
		releases.Go(func() {
			var err error
			if r.program.server {
				err = s.startServer(r)
			} else {
				err = r.client.Provide(ctx, r.Entry, r.host)
			}
			if err != nil {
				t.Error(err)
			}
		})
	}
	releases.Wait()
	if t.Failed() {
		t.FailNow()
	}
	aiEventually(t, func() error { return aiServersListen(t, added) })
}

// connect prepares a replica for each kind that a program provides. They share one client.
func (s *aiStage) connect(ctx context.Context, t *testing.T, p *aiProgram, version string) (replicas []*aiReplica) {
	var client *agent.AIClient
	for _, kind := range p.provides {
		address, err := s.ports.Add(0)
		must(t, err)
		if client == nil && !p.server {
			client, err = p.agent.OpenAI(ctx, address, s.Servers(), s.account(p.name))
			must(t, err)
		}
		parsed := netip.MustParseAddrPort(address)
		replicas = append(replicas, &aiReplica{
			Entry:   agent.Entry{Kind: kind, Name: p.name, Version: version},
			program: p,
			host:    agent.Host{IP: parsed.Addr().String(), Port: int(parsed.Port())},
			client:  client,
		})
	}
	return replicas
}
