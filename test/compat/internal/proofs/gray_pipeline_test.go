package proofs

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	grayOrders = "COMPAT/orders.yaml"

	grayToOne     = "configs set " + grayOrders + " -f - -n prod --gray-share 1 --wait"
	grayToQuarter = "configs set " + grayOrders + " -f - -n prod --gray-share 25% --wait"
	grayToAll     = "configs set " + grayOrders + " -f - -n prod --gray-share 100% --wait"
	grayPromote   = "configs promote " + grayOrders + " beta -n prod --wait"
)

// grayFleet is ten JVMs, of which the first two are the Spring Cloud example.
type grayFleet struct {
	*grayCluster
	replicas []*grayReplica
}

// pipeline releases a good text in steps, then a bad one that loses its canary, and then a corrected one.
func (c *grayCluster) pipeline(t *testing.T) {
	f := &grayFleet{grayCluster: c}
	f.withText("first").must(t, "configs set "+grayOrders+" -f - -n prod")
	for i := range 10 {
		r := newGrayReplica(t, fmt.Sprint("127.0.9.", i+1), c.Nodes[i%len(c.Nodes)])
		f.replicas = append(f.replicas, r)
		f.start(t, r)
	}
	f.awaitListeners(t, grayOrders, len(f.replicas))
	step(t, "both Spring applications have the password; the developer can neither read, clone nor find it", f.passwords)

	canary := f.release(t, grayToOne, "good", 1)
	// A restart of its node must not look like a restart of the canary.
	step(t, "the canary has reconnected after a restart of its node", func(t *testing.T) {
		must(t, c.Stop(canary.node, syscall.SIGTERM))
		must(t, c.Start(canary.node))
		must(t, c.Ready(canary.node))
		f.awaitListeners(t, grayOrders, len(f.replicas))
	})
	f.release(t, grayToQuarter, "good", 3)
	f.release(t, grayPromote, "good", 10)

	canary = f.release(t, grayToOne, "bad", 1)
	canary.kill()
	time.Sleep(grayPause)
	f.wantStopped(t, canary, "does not listen any more")
	f.start(t, canary)
	f.awaitListeners(t, grayOrders, len(f.replicas))
	f.wantStopped(t, canary, "has restarted")

	f.release(t, grayToOne, "mended", 1)
	// With all as canaries, the promotion also judges the Spring applications and their instances after a refresh.
	f.release(t, grayToAll, "mended", 10)
	f.release(t, grayPromote, "mended", 10)
}

func (f *grayFleet) start(t *testing.T, r *grayReplica) {
	if slices.Index(f.replicas, r) < 2 {
		r.startSpring(t)
	} else {
		r.startListener(t, "java-2", "orders.yaml")
	}
}

// withText has a text as its input. The Spring applications show its release with the password from the other group.
func (f *grayFleet) withText(release string) shell {
	return f.developer.withInput("greeter:\n  motto: " + release + " ${db.password}\n")
}

func (f *grayFleet) passwords(t *testing.T) {
	for _, r := range f.replicas[:2] {
		if got := r.holds(); got != "first "+grayDBPassword {
			t.Fatalf("the Spring application at %s shows %q", r.ip, got)
		}
	}
	f.developer.run(t, "configs get SECRETS/orders-db.yaml -n prod").want(t, grayExitDenied)
	f.developer.run(t, "configs history SECRETS/orders-db.yaml -n prod").want(t, grayExitDenied)
	f.developer.run(t, "configs clone SECRETS/orders-db.yaml --to-namespace dev --yes -n prod").want(t, grayExitDenied)
	f.developer.run(t, "configs -A --content "+grayDBPassword).want(t, 0, "No configurations found")
}

// release is a subtest that runs a command, after which exactly that many replicas hold the text. It returns the first.
func (f *grayFleet) release(t *testing.T, line, release string, want int) (first *grayReplica) {
	step(t, fmt.Sprintf("%s: %d of %d hold the text", line, want, len(f.replicas)), func(t *testing.T) {
		f.withText(release).must(t, line)
		err := cluster.Poll(grayPatience, "too few replicas", func() bool { return len(f.holders(release)) >= want })
		time.Sleep(grayPause)
		holders := f.holders(release)
		if err != nil || len(holders) != want {
			t.Fatalf("%d replicas hold the release %q, want %d", len(holders), release, want)
		}
		first = holders[0]
	})
	return first
}

func (f *grayFleet) holders(release string) (found []*grayReplica) {
	for _, r := range f.replicas {
		if strings.Contains(r.holds(), release) {
			found = append(found, r)
		}
	}
	return found
}

// wantStopped is a subtest in which no command takes the bad release beyond its canary.
func (f *grayFleet) wantStopped(t *testing.T, canary *grayReplica, cause string) {
	step(t, "the canary "+cause+": all three steps exit with 7, and 0 of 9 others hold the text", func(t *testing.T) {
		bad := f.withText("bad")
		for _, line := range []string{grayToOne + " --strict", grayToQuarter, grayPromote} {
			bad.run(t, line).want(t, grayExitStopped, canary.ip+" "+cause)
		}
		bad.run(t, grayToOne)
		time.Sleep(grayPause)
		for _, r := range f.replicas {
			if held := r.holds(); r != canary && !strings.Contains(held, "good") {
				t.Fatalf("%s holds %q after the canary was lost", r.ip, held)
			}
		}
	})
}
