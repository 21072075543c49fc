package proofs

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// configsSDK is one SDK and its clients. During a check, t and ctx are those of that check.
type configsSDK struct {
	t     *testing.T
	ctx   context.Context
	name  string
	agent *agent.Agent

	blank, public *configsClient // in the two spellings of the default namespace
	app           *configsClient // where one client is enough
}

// configsClient knows one node and listens to one configuration.
type configsClient struct {
	*agent.Configs
	dataID string
	feed   *agent.Feed
	heard  int // callbacks that have been judged
}

func configsJoin(t *testing.T, sdk string) *configsSDK {
	return &configsSDK{t: t, name: sdk, agent: startSDK(t, sdk)}
}

func (k *configsSDK) check(name string, run func(*configsSDK)) {
	parent := k.t
	selected := false
	parent.Run(name, func(t *testing.T) {
		selected = true
		ctx, cancel := context.WithTimeout(t.Context(), configsPatience)
		defer cancel()
		k.t = t
		k.ctx = ctx
		run(k)
	})
	k.t = parent
	if !selected {
		parent.Fatalf("%q is left out, but the checks build on each other: select only SDKs", name)
	}
}

// open makes a client, which may not have connected yet.
func (k *configsSDK) open(name string, n *cluster.Node, namespace string, as agent.Account) *configsClient {
	k.t.Helper()
	c, err := k.agent.OpenConfigs(k.ctx, name, n.HTTP, namespace, as)
	must(k.t, err)
	if k.agent.Has("supervise") {
		_, err = c.Supervise(k.ctx)
		must(k.t, err)
	}
	return &configsClient{Configs: c, dataID: k.name + "-" + name}
}

func (c *configsClient) reads(ctx context.Context, dataID, want string) error {
	got, err := c.Read(ctx, dataID)
	if err == nil && got != want {
		return fmt.Errorf("read %s: %q, want %q", dataID, got, want)
	}
	return err
}

// awaitRead waits until a client reads a content. No SDK but Java says in another way that it has connected.
func (k *configsSDK) awaitRead(c *configsClient, dataID, want string) {
	k.t.Helper()
	for {
		err := c.reads(k.ctx, dataID, want)
		if err == nil {
			return
		}
		select {
		case <-k.ctx.Done():
			k.t.Fatal(err)
		case <-time.After(250 * time.Millisecond): // within a client's own limit of five equal requests a second
		}
	}
}

func (k *configsSDK) listen(c *configsClient) {
	k.t.Helper()
	feed, err := c.Listen(k.ctx, c.dataID)
	must(k.t, err)
	c.feed = feed
}

// hears waits for a callback with a content. Before it, only what the client held may come again: some SDKs start
// with that.
func (k *configsSDK) hears(c *configsClient, held, want string) {
	k.t.Helper()
	isNew := func(l agent.Line) bool { return l.Content != held }
	l, err := c.feed.Await(k.ctx, c.heard, isNew)
	if err != nil {
		k.t.Fatalf("%s: waiting for %q: %v", c.dataID, want, err)
	}
	if l.Content != want {
		k.t.Fatalf("%s: called back with %q, want %q", c.dataID, l.Content, want)
	}
	c.heard += 1 + slices.IndexFunc(c.feed.Since(c.heard), isNew)
}

// holds checks a read and the snapshot file.
func (k *configsSDK) holds(c *configsClient, want string) {
	k.t.Helper()
	must(k.t, c.reads(k.ctx, c.dataID, want))
	k.hasSnapshot(c, want)
}

func (k *configsSDK) hasSnapshot(c *configsClient, want string) {
	k.t.Helper()
	if got, _ := c.Snapshot(c.dataID); got != want {
		k.t.Fatalf("snapshot of %s: %q, want %q", c.dataID, got, want)
	}
}

// follows checks that a client hears of a change and then holds the new content.
func (k *configsSDK) follows(c *configsClient, held, want string) {
	k.t.Helper()
	k.hears(c, held, want)
	k.holds(c, want)
}
