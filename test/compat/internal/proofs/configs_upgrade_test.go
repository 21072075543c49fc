package proofs

import (
	"flag"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

var configsPrevious = flag.String("previous", "",
	"TestConfigsUpgrade: the absolute `path` of a rollcall without a configuration service; by default, release 0.2.0 is built")

const configsHoldPath = "/api/v1/configs/hold"

// Clients that have snapshots from Nacos use the first upgraded node of a cluster that had no configuration service.
// They keep their snapshots while an old member remains and under the hold, and work after its release.
// Subtests are named as in TestConfigs.
func TestConfigsUpgrade(t *testing.T) {
	inLockstep(t, allSDKs, configsJoin, func(all *lockstep[*configsSDK]) {
		previous := configsPreviousBinary(t)
		// This cluster stands in for Nacos. The older one takes over its addresses, which name Java's snapshot folder.
		r := &configsRun{t: t, all: all, cluster: startCluster(t, configsFlags...)}
		nodes := r.cluster.Nodes
		r.awaitService()
		r.check("save a snapshot", r.saveSnapshot)
		r.replaceCluster(previous)

		r.upgrade(nodes[0])
		r.check("start listening at an upgraded node", r.restartApplication)
		r.check("keep the snapshot beside two old members", r.keepsSnapshot)
		r.upgrade(nodes[1])
		r.check("keep the snapshot beside one old member", r.keepsSnapshot)
		r.upgrade(nodes[2])
		r.check("keep the snapshot under the hold", r.isHeld)

		r.releaseHold()
		r.check("publish and hear of it after the release", func(k *configsSDK) {
			k.follows(k.app, configsPlain, configsAbsent) // nothing was imported
			must(k.t, k.app.Publish(k.ctx, k.app.dataID, configsAwkward))
			k.follows(k.app, configsAbsent, configsAwkward)
		})
	})
}

// configsPreviousBinary does not default to .ci/baseline, which has a configuration service already.
func configsPreviousBinary(t *testing.T) string {
	if *configsPrevious != "" {
		return *configsPrevious
	}
	binary := filepath.Join(t.TempDir(), "previous")
	output, err := exec.CommandContext(t.Context(), "../../../../scripts/build-baseline.sh", binary, "0.2.0").CombinedOutput()
	if err != nil {
		t.Fatalf("build release 0.2.0: %v\n%s", err, output)
	}
	return binary
}

func (r *configsRun) saveSnapshot(k *configsSDK) {
	first := r.cluster.Nodes[0]
	c := k.open("app", first, "", agent.Account{})
	r.publish(k.t, first, c.dataID, configsPlain)
	k.awaitRead(c, c.dataID, configsPlain)
}

func (r *configsRun) replaceCluster(binary string) {
	r.cluster.Close()
	for _, n := range r.cluster.Nodes {
		must(r.t, n.Wipe())
		n.Binary = binary
	}
	must(r.t, r.cluster.StartAll())
}

func (r *configsRun) upgrade(n *cluster.Node) {
	must(r.t, r.cluster.Stop(n, syscall.SIGTERM))
	n.Binary = rollcallBinary
	r.start(n)
}

// restartApplication makes a new client. Once the node holds all listeners, every client is connected, so that a
// snapshot is its answer to the node's refusal and not to an outage.
func (r *configsRun) restartApplication(k *configsSDK) {
	k.app = k.open("app", r.cluster.Nodes[0], "", agent.Account{})
	k.listen(k.app)
	r.awaitListeners(k.t, len(r.all.members))
}

func (r *configsRun) keepsSnapshot(k *configsSDK) {
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		response, err := r.send(r.cluster.Nodes[0], method, k.app.dataID, "too early")
		must(k.t, err)
		if response.Status != http.StatusServiceUnavailable {
			k.t.Fatalf("%s: %d %s, want 503", method, response.Status, response.Body)
		}
	}
	for _, l := range k.app.feed.Since(0) {
		if l.Content != configsPlain {
			k.t.Fatalf("called back with %q", l.Content)
		}
	}
	k.holds(k.app, configsPlain)
}

func (r *configsRun) isHeld(k *configsSDK) {
	must(k.t, cluster.Poll(configsPatience, "the hold does not name "+k.app.dataID, func() bool {
		response, _ := r.fetch(r.cluster.Nodes[0], http.MethodGet, configsHoldPath)
		return strings.Contains(response.Body, strconv.Quote(k.app.dataID))
	}))
	k.holds(k.app, configsPlain)
}

func (r *configsRun) releaseHold() {
	response, err := r.fetch(r.cluster.Nodes[0], http.MethodDelete, configsHoldPath)
	must(r.t, err)
	if response.Status != http.StatusOK {
		r.t.Fatalf("release the hold: %d %s", response.Status, response.Body)
	}
}
