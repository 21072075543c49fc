package proofs

import (
	"crypto/md5"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// Each SDK but Go 1.x uses the configuration service, and is judged by what it returns, calls back with and keeps on
// disk. It has two clients at different followers, one in the namespace "" and one in public, and each changes the
// configuration that the other listens to. No publish is repeated.
//
// Subtests are named SDK/CHECK. The checks build on each other, so the first failure ends the test.
func TestConfigs(t *testing.T) {
	inLockstep(t, allSDKs, configsJoin, func(all *lockstep[*configsSDK]) {
		// Both clusters run to the end, so that no client spends its time reconnecting.
		open := &configsRun{t: t, all: all, cluster: startCluster(t, configsFlags...)}
		guarded := &configsRun{t: t, all: all}
		guarded.cluster, _ = startWithAccounts(t, configsFlags...)
		configsWithoutAccounts(open)
		configsWithAccounts(guarded)
	})
}

const (
	// configsAbsent is the content of a configuration that does not exist.
	configsAbsent = ""
	configsPlain  = "timeout=30"
	// configsAwkward has what a trim, a change of line ends or of the charset, or a second decoding would alter.
	configsAwkward = " greeting=grüß 你好 🙂\r\nrate=100% + a&b %41 \"<x>\" \\n\r\n\n"
)

func configsWithoutAccounts(r *configsRun) {
	leader, err := r.cluster.Leader()
	must(r.t, err)
	followers := slices.DeleteFunc(slices.Clone(r.cluster.Nodes), func(n *cluster.Node) bool { return n == leader })
	r.awaitService()
	r.publish(r.t, leader, "first", configsPlain)

	r.check("read a configuration and an absent one", func(k *configsSDK) {
		k.blank = configsConnect(k, "blank", followers[0], "")
		k.public = configsConnect(k, "public", followers[1], "public")
	})
	r.awaitListeners(r.t, 2*len(r.all.members))
	r.check(`hear of a creation, in the namespaces "" and public`, configsChange(configsAbsent, configsPlain))
	r.check("hear of a deletion", configsChange(configsPlain, configsAbsent))
	r.check("non-ASCII text and CRLF keep their bytes", configsChange(configsAbsent, configsAwkward))
	configsIdle(r)
	r.checkOnly(grpcSDKs, "compare and swap", configsSwap)
	r.checkOnly(fuzzySDKs, "fuzzy watch", configsFuzzyWatch)

	// The first follower is the only node that the blank clients know. The change must be their next callback.
	must(r.t, r.cluster.Stop(followers[0], syscall.SIGKILL))
	for _, k := range r.all.members {
		r.publish(r.t, leader, k.blank.dataID, configsPlain)
	}
	r.start(followers[0])
	r.check("hear of a change made while their node was down", func(k *configsSDK) {
		k.hears(k.blank, configsAwkward, configsPlain)
	})
}

func configsConnect(k *configsSDK, name string, n *cluster.Node, namespace string) *configsClient {
	c := k.open(name, n, namespace, agent.Account{})
	k.awaitRead(c, "first", configsPlain)
	k.holds(c, configsAbsent)
	k.listen(c)
	return c
}

// configsChange is a check that the callback, a read and the snapshot file have exactly the bytes that were published.
func configsChange(from, to string) func(*configsSDK) {
	change := func(k *configsSDK, writer, listener *configsClient) {
		k.holds(listener, from)
		if to == configsAbsent {
			must(k.t, writer.Remove(k.ctx, listener.dataID))
		} else {
			must(k.t, writer.Publish(k.ctx, listener.dataID, to))
		}
		k.follows(listener, from, to)
	}
	return func(k *configsSDK) {
		change(k, k.public, k.blank)
		change(k, k.blank, k.public)
	}
}

// configsIdle looks for refresh loops. SDKs call back only when the content changes, so a loop shows in the reads alone.
func configsIdle(r *configsRun) {
	const (
		reads   = `rollcall_\w+_total\{.*(?:"ConfigQueryRequest"|"GET",route="[^"]*/v1/cs/configs")`
		idleFor = 3 * time.Second // the time for fifteen reads by a client in such a loop
	)
	before, err := r.metric(reads)
	must(r.t, err)
	if least := 14 * len(r.all.members); before < least { // what the checks so far read themselves
		r.t.Fatalf("the nodes counted %d reads of at least %d", before, least)
	}
	time.Sleep(idleFor)
	after, err := r.metric(reads)
	must(r.t, err)
	if after != before {
		r.t.Fatalf("idle listeners made %d reads in %s", after-before, idleFor)
	}
	r.check("no reads and no callbacks while idle", func(k *configsSDK) {
		for _, c := range []*configsClient{k.blank, k.public} {
			if more := c.feed.Since(c.heard); len(more) > 0 {
				k.t.Errorf("%s: called back with %q", c.dataID, more[0].Content)
			}
		}
	})
}

// configsSwap does what Dubbo does with its mapping: "0" creates but does not replace, the current md5 wins, and an
// old one loses.
func configsSwap(k *configsSDK) {
	c := k.blank
	dataID := k.name + "-swap"
	winsOnce := func(content, sum string) {
		must(k.t, c.Swap(k.ctx, dataID, content, sum))
		if c.Swap(k.ctx, dataID, "lost", sum) == nil {
			k.t.Fatalf("a second swap with the md5 %s succeeded", sum)
		}
		must(k.t, c.reads(k.ctx, dataID, content))
	}
	winsOnce(configsAwkward, "0")
	winsOnce(configsPlain, fmt.Sprintf("%x", md5.Sum([]byte(configsAwkward))))
}

// configsFuzzyWatch hears of existing, new and deleted keys, and of none outside the pattern.
func configsFuzzyWatch(k *configsSDK) {
	writer := k.public
	must(k.t, writer.Publish(k.ctx, "shop.old", configsPlain))
	feed, err := k.blank.Fuzzy(k.ctx, "shop.*")
	must(k.t, err)
	event := func(index int, want string) {
		k.t.Helper()
		l, err := feed.Await(k.ctx, index, func(agent.Line) bool { return true })
		must(k.t, err)
		if got := l.Change + " " + l.DataID; got != want {
			k.t.Fatalf("event %q, want %q", got, want)
		}
	}
	event(0, "ADD_CONFIG shop.old")
	must(k.t, writer.Publish(k.ctx, "other.new", configsPlain))
	must(k.t, writer.Publish(k.ctx, "shop.new", configsPlain))
	event(1, "ADD_CONFIG shop.new")
	must(k.t, writer.Remove(k.ctx, "shop.old"))
	event(2, "DELETE_CONFIG shop.old")
}

func configsWithAccounts(r *configsRun) {
	leader, err := r.cluster.Leader()
	must(r.t, err)
	r.token = adminToken(r.t, leader)
	r.awaitService()
	r.publish(r.t, leader, "first", configsPlain)
	// Java shares snapshots between the clients of a process, so no member reads this one before the stranger.
	r.publish(r.t, leader, "secret", configsPlain)

	r.check("with an account: publish, read and listen", func(k *configsSDK) {
		k.app = k.open("member", leader, "", agent.Account{User: "admin", Password: password})
		k.awaitRead(k.app, "first", configsPlain)
		k.listen(k.app)
		r.awaitListeners(k.t, len(r.all.members))
		k.holds(k.app, configsAbsent)
		must(k.t, k.app.Publish(k.ctx, k.app.dataID, configsPlain))
		k.follows(k.app, configsAbsent, configsPlain)
	})
	r.check("without one: no read and no publish", func(k *configsSDK) {
		stranger := k.open("stranger", leader, "", agent.Account{})
		if content, _ := stranger.Read(k.ctx, "secret"); content != configsAbsent {
			k.t.Fatal("it read a configuration")
		}
		if stranger.Publish(k.ctx, k.app.dataID, "overwritten") == nil {
			k.t.Fatal("its publish succeeded")
		}
		k.holds(k.app, configsPlain)
		must(k.t, k.app.reads(k.ctx, "secret", configsPlain))
	})
}
