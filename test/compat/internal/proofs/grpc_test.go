package proofs

import (
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// The gRPC SDKs register, subscribe and recover as they do with Nacos. Each scenario is written once for all SDKs, and
// verified over HTTP on every node. Subtests are named SCENARIO/SDK, and each of these works alone.
//
// A failed call fails its scenario, unless the Raft term has changed since the last accepted write. Then it is
// repeated, with a line "--- again" that CI counts. Client.Once never repeats.
func TestGRPC(t *testing.T) {
	s := startGRPCSuite(t)
	goSDK := []string{"go-v2"}

	// This measures, so it comes while nobody else uses the cluster.
	s.sideBySide(t, "a hundred changes a second reach a subscriber of another node", goSDK, grpcLatency)

	s.sideBySide(t, "registered over a follower, read over another node", grpcSDKs, grpcOverFollower)
	s.sideBySide(t, "a second registration replaces the first", grpcSDKs, grpcReplaced)
	s.sideBySide(t, "a batch of three, two, none", grpcSDKs, grpcBatches)
	s.sideBySide(t, "pushes for changes by others", grpcSDKs, grpcPushed)
	s.sideBySide(t, "pushes of a burst end with the last list", grpcSDKs, grpcBurst)
	s.sideBySide(t, "pushes under a Dubbo name, to a subscriber that other nodes show", grpcSDKs, grpcDubboName)
	s.sideBySide(t, "no pushes after unsubscribing", grpcSDKs, grpcUnsubscribed)
	s.sideBySide(t, "services are listed in pages", grpcSDKs, grpcListed)
	s.sideBySide(t, `namespaces "" and public are one`, grpcSDKs, grpcNamespaces)
	s.sideBySide(t, "a persistent instance outlives its client", grpcSDKs, grpcPersistent)
	s.sideBySide(t, "one key of two clients", grpcSDKs, grpcSharedKey)
	s.sideBySide(t, "one key of a gRPC and an HTTP client", grpcSDKs, grpcMixedKey)
	s.sideBySide(t, "a client killed", grpcSDKs, grpcKilled)
	s.sideBySide(t, "a permanent error is asked once", grpcSDKs, grpcPermanentError)
	s.sideBySide(t, "TLS and plain text on one port", grpcSDKs, grpcTLS)
	s.sideBySide(t, "a fuzzy watch", fuzzySDKs, grpcFuzzyWatch)
	if s.opened.Load() > 0 { // otherwise the pattern has selected none of the scenarios above
		t.Run("the nodes knew every message", func(t *testing.T) { grpcUnderstood(s.observer(t)) })
	}

	s.inTurn(t, oversizedScenario, goSDK, oversizedIsWithheld)
	grpcLargeLists(t, s)

	// The rest disturbs the cluster. New agents keep the clients of earlier scenarios out of it.
	s.agents.kill()
	s.agents = s.newAgents(t)
	t.Run("calls made while there is no leader take effect", s.leaderless)
	t.Run("clients whose sessions the cluster dropped register again", s.droppedSessions)
}

const (
	grpcScenarioTimeout = 5 * time.Minute
	// grpcSessionTTL is above grpcSeenWithin, so that no scenario passes because a session expired.
	grpcSessionTTL = time.Minute
	grpcSeenWithin = 45 * time.Second  // for what takes milliseconds on an idle machine
	grpcLateWithin = 150 * time.Second // for what waits for a timer, such as Python's redo every 30 s
	grpcHoldFor    = 1500 * time.Millisecond
	grpcRetries    = 10 // of a call during an election
)

// grpcSuite is what all scenarios share.
type grpcSuite struct {
	cluster      *cluster.Cluster
	certificates string // the directory of the CA, and of the certificate that all nodes show
	agents       *sdkPool
	opened       atomic.Int64 // clients
	refusing     sync.Mutex   // held while refusals are counted
}

func startGRPCSuite(t *testing.T) *grpcSuite {
	install(t, grpcSDKs)
	c := newCluster(t)
	s := &grpcSuite{cluster: c, certificates: filepath.Join(c.Dir, "certs")}
	must(t, c.Command("tls", "init", s.certificates, "--nodes", "localhost"))
	c.Flags = []string{
		"--session-ttl", grpcSessionTTL.String(),
		"--grpc-tls-cert-file", filepath.Join(s.certificates, "localhost.pem"),
		"--grpc-tls-key-file", filepath.Join(s.certificates, "localhost-key.pem"),
	}
	must(t, c.StartAll())
	c.Settle()
	s.agents = s.newAgents(t)
	return s
}

func (s *grpcSuite) newAgents(t *testing.T) *sdkPool {
	agents := newSDKPool(t)
	agents.prepare = func(a *agent.Agent) { grpcRideOutElections(a, s.cluster) }
	return agents
}

// grpcRideOutElections has an agent repeat a call after an election, and wait up to 30 s for a new client to connect.
func grpcRideOutElections(a *agent.Agent, c *cluster.Cluster) {
	a.Cluster = c
	a.Retries = grpcRetries
	a.AwaitConnection = true
}

// sideBySide runs a scenario with these SDKs at the same time.
func (s *grpcSuite) sideBySide(t *testing.T, name string, sdks []string, scenario func(*grpcTrial)) {
	t.Run(name, func(t *testing.T) {
		eachSDK(t, sdks, func(t *testing.T, sdk string) { scenario(s.trial(t, sdk)) })
	})
}

// inTurn runs a scenario with one SDK after the other.
func (s *grpcSuite) inTurn(t *testing.T, name string, sdks []string, scenario func(*grpcTrial)) bool {
	return t.Run(name, func(t *testing.T) {
		for _, sdk := range sdks {
			t.Run(sdk, func(t *testing.T) { scenario(s.trial(t, sdk)) })
		}
	})
}

// next is the node after n, and after the last the first.
func (s *grpcSuite) next(n *cluster.Node) *cluster.Node {
	all := s.cluster.Nodes
	return all[(slices.Index(all, n)+1)%len(all)]
}
