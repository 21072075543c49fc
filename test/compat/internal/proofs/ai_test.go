package proofs

import (
	"context"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// The clients of docs/ai.md provide MCP servers and agents under their own names, and find those of all others, with
// only the permissions listed there. After each step, every consumer's query and subscription must return exactly the
// expected version, tools and URLs. Two providers are real MCP servers: examples/mcp and a Spring Boot application.
func TestAI(t *testing.T) {
	t.Run("open", func(t *testing.T) { aiLifecycle(t, false) })
	t.Run("accounts", func(t *testing.T) { aiLifecycle(t, true) })
}

func aiLifecycle(t *testing.T, accounts bool) {
	// Programs are killed in this order, so that another one is left to see it.
	s := newAIStage(t, accounts, []*aiProgram{
		{name: "wrapper", sdk: "ai-wrapper", provides: []string{aiMCP}, server: true, neverLatest: true},
		{name: "spring-server", sdk: "ai-spring-server", provides: []string{aiMCP}, server: true},
		{name: "agentscope", sdk: "ai-agentscope", provides: []string{aiA2A}, finds: []string{aiA2A}},
		{name: "python", sdk: "ai-python", provides: aiBothKinds, finds: aiBothKinds},
		{name: "java", sdk: "ai-java-3.2", provides: aiBothKinds, finds: aiBothKinds},
		{name: "spring", sdk: "ai-spring", finds: []string{aiMCP}},
		{name: "router", sdk: "ai-router", finds: []string{aiMCP}, polls: true},
	})
	aiStep(t, "start of "+strings.Join(s.names(), ", "), s.startPrograms)
	aiStep(t, "two replicas of each start at once, and all find them", s.release("1.0.0", 2))
	if accounts {
		aiStep(t, "an account reaches only its own name", s.refusals)
	}
	aiStep(t, "tools are called at the addresses found", s.callTools)
	aiStep(t, "the router stores tools", s.storeTools)
	aiStep(t, "endpoints stay while each node is killed in turn", s.killNodes)
	aiStep(t, "a killed MCP server leaves, and its replica is called", s.killServers)
	aiStep(t, "all see a new version", s.release("2.0.0", 1))
	aiStep(t, "its tools are called", s.callTools)
	aiStep(t, "the endpoints of each killed SDK leave", s.killAgents)
}

// Java 3.1.1 and Python provide and find MCP servers and agents, with accounts. Unlike TestAI, this kills no node and
// uses no subscription, since those poll only every 10 s or 30 s.
func TestAIQuick(t *testing.T) {
	s := newAIStage(t, true, []*aiProgram{
		{name: "python", sdk: "ai-python", provides: aiBothKinds, finds: aiBothKinds},
		{name: "java", sdk: "ai-java-3.1", provides: aiBothKinds, finds: aiBothKinds},
	})
	s.onlyQueries = true
	aiStep(t, "start of python, java", s.startPrograms)
	aiStep(t, "two replicas of each start at once, and all find them", s.release("1.0.0", 2))
	aiStep(t, "an account reaches only its own name", s.refusals)
	aiStep(t, "all see a new version", s.release("2.0.0", 1))
	aiStep(t, "the endpoints of each killed SDK leave", s.killAgents)
}

func (s *aiStage) release(version string, replicas int) func(context.Context, *testing.T) {
	return func(ctx context.Context, t *testing.T) {
		s.provide(ctx, t, version, replicas)
		s.allFind(ctx, t)
	}
}

// callTools calls each real server at the URLs that the Java SDK gets for it. Each must name its version and address.
func (s *aiStage) callTools(ctx context.Context, t *testing.T) {
	for query := range s.expected() {
		if !s.program(query.Name).server {
			continue
		}
		found, err := s.program("java").consumer.Query(ctx, query)
		must(t, err)
		if len(found.URLs) == 0 {
			t.Fatalf("no address of %v", query)
		}
		for _, url := range found.URLs {
			said, err := s.program("router").consumer.CallTool(ctx, url)
			must(t, err)
			want := "hello world from " + found.Version + " at " + strings.Split(url, "/")[2]
			if strings.Trim(said, `"`) != want {
				t.Fatalf("%s said %q, want %q", url, said, want)
			}
		}
	}
}

// refusals wants 403 when an SDK reads another name with its provider's account, or releases with the consumer's.
func (s *aiStage) refusals(ctx context.Context, t *testing.T) {
	wantRefused := func(what string, err error) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), "403") {
			t.Fatalf("%s did not get 403: %v", what, err)
		}
	}
	others := map[string]string{"java": "python", "python": "java"}
	for _, r := range s.replicas {
		other := others[r.Name]
		if other == "" {
			continue
		}
		_, err := r.client.Query(ctx, agent.Entry{Kind: r.Kind, Name: other})
		wantRefused(r.Name+"'s query of "+other, err)
		err = r.program.consumer.Provide(ctx, agent.Entry{Kind: r.Kind, Name: r.Name, Version: "9.0.0"}, r.host)
		wantRefused("the consumer's release of "+r.Name, err)
	}
	s.allFind(ctx, t)
}

// storeTools writes a server's whole detail back, as the router does after it has connected to one. The router must
// read its description back, and all else must stay.
func (s *aiStage) storeTools(ctx context.Context, t *testing.T) {
	const description = "Stored by the router"
	for _, name := range []string{"wrapper", "spring-server", "java"} {
		writer, err := s.program("router").agent.OpenAI(ctx, name, s.Servers(), s.account(name))
		must(t, err)
		got, err := writer.StoreTools(ctx, agent.Entry{Kind: aiMCP, Name: name}, description)
		must(t, err)
		if got != description {
			t.Fatalf("the tool of %s is described as %q", name, got)
		}
	}
	s.allFind(ctx, t)
}

// killNodes kills every node for 35 s, and so that of every provider. No consumer may miss an endpoint until 100 s
// after the last kill. The old sessions have then ended, so an endpoint is listed only if it was registered again.
func (s *aiStage) killNodes(ctx context.Context, t *testing.T) {
	for _, n := range s.Nodes {
		t.Logf("%s is killed", n.ID)
		must(t, s.Stop(n, syscall.SIGKILL))
		if s.wantUnchanged(ctx, t, aiPythonRedo) == 0 {
			t.Fatalf("without %s, no query of the Java SDK got a response", n.ID)
		}
		must(t, s.Start(n))
		must(t, s.Ready(n))
	}
	s.wantUnchanged(ctx, t, aiSessionEnd-aiPythonRedo)
	s.allFind(ctx, t)
	s.callTools(ctx, t)
}

// aiVerdict matches the errors that are a node's verdict on a query.
var aiVerdict = regexp.MustCompile(`\b40[034]\b`)

// wantUnchanged verifies all subscriptions for some time. They poll too seldom to see a short gap, so Java also
// queries. It returns how many of these queries got a response.
func (s *aiStage) wantUnchanged(ctx context.Context, t *testing.T, d time.Duration) (responses int) {
	java := s.program("java")
	query := func(ctx context.Context, e agent.Entry) (agent.Found, error) {
		found, err := java.consumer.Query(ctx, e)
		if err != nil && !aiVerdict.MatchString(err.Error()) { // it is between two nodes
			return s.expected()[e], nil
		}
		responses++
		return found, err
	}
	aiThroughout(t, d, func() error {
		must(t, s.verify(ctx, java, query))
		for _, p := range s.programs {
			if p.consumer != nil && !p.polls {
				must(t, s.verify(ctx, p, p.consumer.Held))
			}
		}
		return ctx.Err()
	})
	return responses
}

// killServers kills one replica of each real server.
func (s *aiStage) killServers(ctx context.Context, t *testing.T) {
	for _, p := range s.programs {
		if p.server {
			first := slices.IndexFunc(s.replicas, func(r *aiReplica) bool { return r.program == p })
			s.replicas[first].killed = true
			must(t, s.replicas[first].process.Kill())
		}
	}
	s.allFind(ctx, t)
	s.callTools(ctx, t)
}

// killAgents kills the providers that run in agents, except the last consumer.
func (s *aiStage) killAgents(ctx context.Context, t *testing.T) {
	for _, p := range s.programs[:len(s.programs)-1] {
		if p.agent == nil || p.provides == nil {
			continue
		}
		p.agent.Kill()
		p.consumer = nil
		for _, r := range s.replicas {
			if r.program == p {
				r.killed = true
			}
		}
		step(t, "without "+p.name, func(t *testing.T) { s.allFind(ctx, t) })
	}
}
