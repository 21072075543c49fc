package proofs

import (
	"context"
	"encoding/json"
	"flag"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var rotationTTL = flag.Duration("rotation-ttl", 2*time.Minute, "the lifetime of tokens in TestRotation")

// rotationAccessKey is the Go SDK that signs with an access key. All others log in with a password.
const rotationAccessKey = "access-key"

var rotationSDKs = []string{"java-1", "java-2", "go-v2", "py-3", rotationAccessKey}

// A new signing key costs Java 1.4.7 and 2.5.1, Go and Python 3 no call and no instance, although the leader is killed
// at once. After --now every application recovers by itself, and one with an access key notices nothing. The test logs
// each SDK's costs, which docs/security.md summarizes. No call is repeated.
func TestRotation(t *testing.T) {
	r := startRotationCluster(t)
	ctx, cancel := context.WithTimeout(t.Context(), 3*(*rotationTTL)+10*time.Minute)
	defer r.running.Wait()
	defer cancel()

	leader, err := r.Leader()
	must(t, err)
	followers := slices.DeleteFunc(slices.Clone(r.Nodes), func(n *cluster.Node) bool { return n == leader })
	r.steady = followers[0]
	r.open(ctx, t, "all-nodes", r.Servers())
	r.open(ctx, t, "followers", followers[0].HTTP+","+followers[1].HTTP)
	step(t, "rotation, leader killed, end of the grace", func(t *testing.T) { r.rotate(t, leader) })

	// Applications that have just logged in are the worst case.
	r.open(ctx, t, "new-login", r.Servers())
	r.open(ctx, t, "quiet", r.Servers())
	step(t, "--now", r.rotateNow)
}

// rotationCluster has accounts, and an agent of each SDK that holds its applications.
type rotationCluster struct {
	*cluster.Cluster
	admin shell
	// steady is a node that is never killed.
	steady  *cluster.Node
	agents  map[string]*agent.Agent
	apps    []*rotationApp
	running sync.WaitGroup
}

func startRotationCluster(t *testing.T) *rotationCluster {
	// The application with an access key uses go-v2.
	install(t, slices.DeleteFunc(slices.Clone(rotationSDKs), func(sdk string) bool { return sdk == rotationAccessKey }))
	r := &rotationCluster{agents: map[string]*agent.Agent{}}
	r.Cluster, r.admin = startWithAccounts(t, "--auth-token-ttl", rotationTTL.String())
	r.admin.withInput(password).must(t, "accounts create shop")
	r.admin.must(t, "accounts bind shop shop")
	r.admin.must(t, "accounts grant shop public:*:* rw")
	secret := r.admin.must(t, "tokens create "+rotationAccessKey+" public rw --access-key")
	for _, n := range r.Nodes {
		must(t, n.CatchUp())
	}
	for _, sdk := range rotationSDKs {
		if sdk == rotationAccessKey {
			r.agents[sdk] = startSDK(t, "go-v2", "AGENT_ACCESS_KEY="+rotationAccessKey, "AGENT_SECRET_KEY="+secret)
		} else {
			r.agents[sdk] = startSDK(t, sdk)
		}
		r.agents[sdk].AwaitConnection = true
	}
	return r
}

// rotate allows no refused call and no missed instance. An application that knows all nodes may lose calls with its
// connection to the leader, as without a rotation. One that knows only the followers may lose none.
func (r *rotationCluster) rotate(t *testing.T, leader *cluster.Node) {
	out := r.admin.must(t, "accounts rotate-key --yes -o json")
	var done struct {
		Key struct{ Accepted []struct{ Until time.Time } }
	}
	must(t, json.Unmarshal([]byte(out), &done))
	if len(done.Key.Accepted) != 1 {
		t.Fatalf("the rotation names no grace: %s", out)
	}
	must(t, r.Stop(leader, syscall.SIGKILL))
	time.Sleep(10 * time.Second)
	must(t, r.Start(leader))
	time.Sleep(time.Until(done.Key.Accepted[0].Until) + 15*time.Second)
	for _, app := range r.apps {
		t.Run(app.name(), func(t *testing.T) {
			c := app.take()
			t.Logf("%d calls, %d failed, %d of them refused; instance missed %d times %s",
				c.calls, c.failed, c.refused, c.missed, c.lastError)
			if c.refused > 0 || c.missed > 0 {
				t.Error("the rotation has cost calls or the instance")
			}
			if app.role == "followers" && c.failed > 0 {
				t.Error("calls to the followers have failed")
			}
		})
	}
}

func (r *rotationCluster) rotateNow(t *testing.T) {
	began := time.Now()
	r.admin.must(t, "accounts rotate-key --now --yes")
	time.Sleep(*rotationTTL + time.Minute)
	after := func(moment time.Time) float64 { return max(moment.Sub(began), 0).Seconds() }
	for _, app := range r.apps {
		t.Run(app.name(), func(t *testing.T) {
			c := app.take()
			missedFor := time.Duration(c.missed) * rotationPace
			t.Logf("%d of %d calls failed, the last after %.0f s", c.failed, c.calls, after(c.lastFailed))
			t.Logf("instance missed for %.0f s, the last time after %.0f s", missedFor.Seconds(), after(c.lastMissed))
			if min(time.Since(c.lastFailed), time.Since(c.lastMissed)) <= 5*time.Second {
				t.Error("the application has not recovered")
			}
			if app.sdk == rotationAccessKey && c.failed+c.missed > 0 {
				t.Error("the access key has failed")
			}
		})
	}
}
