package proofs

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// Applications keep their local copies through each way of meeting an empty cluster, and a new user is still told that
// a key is absent. Subtests are named SCENARIO/SDK/CHECK.
func TestEmptyCluster(t *testing.T) {
	for _, scenario := range []struct {
		name string
		run  func(*emptyRun)
	}{
		{"new-user", emptyNewUser},
		{"lost-disks", emptyLostDisks},
		{"accounts", emptyAccounts},
		{"guide", emptyGuide},
		{"swapped-image", emptySwappedImage},
		{"dubbo-first", emptyDubboFirst},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			homes := newDir(t, "homes")
			join := func(t *testing.T, sdk string) *configsSDK {
				return &configsSDK{t: t, name: sdk, agent: startAgent(t, sdk, commandOf(t, sdk), filepath.Join(homes, sdk))}
			}
			inLockstep(t, allSDKs, join, func(all *lockstep[*configsSDK]) {
				scenario.run(&emptyRun{configsRun: configsRun{t: t, all: all}, homes: homes})
			})
		})
	}
}

// emptyRun has one application of each SDK, which knows the first node.
type emptyRun struct {
	configsRun
	homes    string
	account  agent.Account // of the applications
	operator shell
}

func emptyNewUser(r *emptyRun) {
	r.startOpen()
	r.check("listen to an unknown key", func(k *configsSDK) {
		k.app = k.open("app", r.cluster.Nodes[0], "", r.account)
		k.listen(k.app)
		r.awaitListeners(k.t, len(r.all.members))
	})
	r.check("hear that it is absent", func(k *configsSDK) { k.holds(k.app, configsAbsent) })
	r.awaitService() // Java also returns nothing for "unavailable"
	r.operator.run(r.t, "configs hold").want(r.t, 0, "protection is off")
}

func emptyLostDisks(r *emptyRun) {
	r.startOpen()
	r.check("read and listen", r.readsAndListens)
	r.loseDisks()
	r.awaitCopies()
	r.check("keep the copy while running", r.keepsCopy)
	r.restartApplications()
	r.check("start from the copy", r.startsFromCopy)
	r.operator.run(r.t, "problems").want(r.t, 7, "configs hold --release")
}

// The operator forgets --await-import and the accounts, so only refused listeners show that something is missing.
func emptyAccounts(r *emptyRun) {
	r.startGuarded()
	r.check("read and listen", r.readsAndListens)
	r.loseDisks()
	r.awaitCopies()
	r.operator.run(r.t, "configs hold --release --yes").want(r.t, 7, "Stop refused-client")
	r.check("keep the copy while refused", func(k *configsSDK) {
		_, _ = k.app.Read(k.ctx, k.app.dataID) // SDKs differ in whether they fail or use the copy
		k.hasSnapshot(k.app, configsPlain)
	})
	r.createAccount()
	r.restartApplications()
	r.check("start from the copy once let in", r.startsFromCopy)
}

// This is "All nodes lost" without a backup. The applications restart before any of them has listened.
func emptyGuide(r *emptyRun) {
	r.startGuarded()
	r.check("read", r.readsOnce)
	r.stopApplications()
	r.t.Setenv("ROLLCALL_AWAIT_IMPORT", "true")
	r.loseDisks()
	r.createAccount()
	r.restartApplications()
	r.check("start from the copy", r.startsFromCopy)
	r.awaitCopies()
	r.check("have the copy published", func(k *configsSDK) {
		saved, _ := k.app.Snapshot(k.app.dataID)
		r.operator.withInput(saved).must(k.t, fmt.Sprintf("configs set %s -g %s -f -", k.app.dataID, agent.ConfigGroup))
	})
	r.operator.withInput("y\n").must(r.t, "configs hold --release")
	r.check("keep it after the release", r.keepsCopy)
	r.awaitService()
}

// No application runs during the swap, so no listener shows that something is missing.
func emptySwappedImage(r *emptyRun) {
	r.startOpen()
	r.check("read", r.readsOnce)
	r.stopApplications()
	r.t.Setenv("MODE", "standalone")
	r.loseDisks()
	r.restartApplications()
	r.check("start from the copy", r.startsFromCopy)
	r.check("publish", func(k *configsSDK) {
		must(k.t, k.app.Publish(k.ctx, k.app.dataID, configsAwkward))
		k.awaitRead(k.app, k.app.dataID, configsAwkward)
	})
}

// The first node serves no configurations at first, so that its listeners come after Dubbo's mapping.
func emptyDubboFirst(r *emptyRun) {
	provider := startSDK(r.t, "dubbo")
	r.startOpen()
	r.check("read and listen", r.readsAndListens)
	first := r.cluster.Nodes[0]
	first.Flags = []string{"--config-service=false"}
	r.loseDisks()
	provideDubbo(r.t, provider, r.cluster.Nodes[1].HTTP)
	must(r.t, r.cluster.Stop(first, syscall.SIGTERM))
	first.Flags = nil
	r.start(first)
	r.awaitCopies()
	r.check("keep the copy", r.keepsCopy)
}

// A Dubbo provider that has a copy of its mapping publishes it again under the protection, so a new consumer finds it.
func TestEmptyClusterDubbo(t *testing.T) {
	command, home := commandOf(t, "dubbo"), newDir(t, "provider")
	r := &emptyRun{configsRun: configsRun{t: t}}
	r.startOpen()
	r.operator.withInput(dubboProvider).must(t, "configs set example.Greeter -g mapping -f -")
	provider := startAgent(t, "dubbo", command, home)
	provideDubbo(t, provider, r.cluster.Nodes[0].HTTP)
	provider.Kill()

	t.Setenv("MODE", "standalone")
	r.loseDisks()
	r.operator.run(t, "configs hold").want(t, 0, "protection is on")
	provideDubbo(t, startAgent(t, "dubbo", command, home), r.cluster.Nodes[0].HTTP)
	ctx, cancel := context.WithTimeout(t.Context(), configsPatience)
	defer cancel()
	consumer, err := startSDK(t, "dubbo").ConsumeDubbo(ctx, "shop", r.cluster.Servers())
	must(t, err)
	must(t, consumer.Call(ctx))
}

const dubboProvider = "greeter"

// provideDubbo returns when the node has the provider's mapping.
func provideDubbo(t *testing.T, provider *agent.Agent, node string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), configsPatience)
	defer cancel()
	must(t, provider.ProvideDubbo(ctx, dubboProvider, node))
	operator := shell{env: []string{"HOME=" + t.TempDir(), "ROLLCALL_ADDR=" + node}}
	operator.until(t, 30*time.Second, "configs get example.Greeter -g mapping")
}

func (r *emptyRun) startOpen() {
	r.cluster = startCluster(r.t, configsFlags...)
	r.operator = shellOf(r.cluster)
	r.awaitService()
}

func (r *emptyRun) startGuarded() {
	r.cluster, r.operator = startWithAccounts(r.t, configsFlags...)
	r.account = agent.Account{User: "shop", Password: password}
	r.createAccount()
}

func (r *emptyRun) createAccount() {
	r.operator.withInput(password).must(r.t, "accounts create shop")
	r.operator.must(r.t, "accounts bind shop shop")
	r.operator.must(r.t, "accounts grant shop public:*:config/* r")
	r.token = adminToken(r.t, r.cluster.Nodes[0])
}

// loseDisks returns when an empty cluster serves configurations at the same addresses.
func (r *emptyRun) loseDisks() {
	r.cluster.Close()
	for _, n := range r.cluster.Nodes {
		must(r.t, n.Wipe())
	}
	must(r.t, r.cluster.StartAll())
	r.token = ""
	r.operator.until(r.t, configsPatience, "configs list --addr "+r.cluster.Nodes[1].HTTP)
}

func (r *emptyRun) stopApplications() {
	r.all.each(func(k *configsSDK) { k.agent.Kill() })
}

// restartApplications starts new processes, which find the files of the old ones.
func (r *emptyRun) restartApplications() {
	r.stopApplications()
	r.all.each(func(k *configsSDK) {
		k.agent = startAgent(k.t, k.name, commandOf(k.t, k.name), filepath.Join(r.homes, k.name))
	})
}

// awaitCopies waits until `configs hold` names the configuration of each application.
func (r *emptyRun) awaitCopies() {
	eventually(r.t, configsPatience, func() error {
		time.Sleep(time.Second) // each command logs in
		shown := r.operator.must(r.t, "configs hold")
		if slices.ContainsFunc(r.all.members, func(k *configsSDK) bool { return !strings.Contains(shown, "/"+k.app.dataID) }) {
			return fmt.Errorf("some copies are not named:\n%s", shown)
		}
		return nil
	})
}

func (r *emptyRun) readsOnce(k *configsSDK) {
	first := r.cluster.Nodes[0]
	k.app = k.open("app", first, "", r.account)
	r.publish(k.t, first, k.app.dataID, configsPlain)
	k.awaitRead(k.app, k.app.dataID, configsPlain)
}

func (r *emptyRun) readsAndListens(k *configsSDK) {
	r.readsOnce(k)
	k.listen(k.app)
	r.awaitListeners(k.t, len(r.all.members))
}

// startsFromCopy reads before it listens, as applications do. It reads again once the node has its listener,
// so that the copy is the SDK's answer to the node and not to a missing connection.
func (r *emptyRun) startsFromCopy(k *configsSDK) {
	k.app = k.open("app", r.cluster.Nodes[0], "", r.account)
	k.awaitRead(k.app, k.app.dataID, configsPlain)
	k.listen(k.app)
	r.awaitListeners(k.t, len(r.all.members))
	r.keepsCopy(k)
	response, err := r.send(r.cluster.Nodes[0], http.MethodGet, k.app.dataID, "")
	must(k.t, err)
	if response.Status != http.StatusServiceUnavailable {
		k.t.Fatalf("a read gets %d %s", response.Status, response.Body)
	}
}

func (r *emptyRun) keepsCopy(k *configsSDK) {
	k.holds(k.app, configsPlain)
	for _, l := range k.app.feed.Since(0) {
		if l.Content != configsPlain {
			k.t.Fatalf("called back with %q", l.Content)
		}
	}
}
