package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// absent is the content of a configuration that does not exist.
const absent = ""

// pollPause keeps a client within its own limit of five equal requests a second.
const pollPause = 250 * time.Millisecond

// client is an SDK client that knows one node and listens to one configuration.
type client struct {
	*agent.Configs
	dataID string
	feed   *agent.Feed
	heard  int // callbacks that have been judged
}

// open makes a client, which may not have connected yet.
func open(ctx context.Context, k sdk, name string, n *cluster.Node, namespace string, as agent.Account) (*client, error) {
	c, err := k.OpenConfigs(ctx, name, n.HTTP, namespace, as)
	if err == nil && k.Has("supervise") {
		_, err = c.Supervise(ctx)
	}
	return &client{Configs: c, dataID: k.name + "-" + name}, err
}

// awaitRead waits until the client reads a content. No SDK but Java says in another way that it has connected.
func (c *client) awaitRead(ctx context.Context, dataID, want string) error {
	for {
		err := c.reads(ctx, dataID, want)
		if err == nil {
			return nil
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pollPause):
		}
	}
}

func (c *client) reads(ctx context.Context, dataID, want string) error {
	got, err := c.Read(ctx, dataID)
	if err == nil && got != want {
		err = fmt.Errorf("read %s: %q, want %q", dataID, got, want)
	}
	return err
}

func (c *client) listen(ctx context.Context) (err error) {
	c.feed, err = c.Listen(ctx, c.dataID)
	return err
}

// hears waits for a callback with a content. Before it, only what the client held may come again: some
// SDKs start with that.
func (c *client) hears(ctx context.Context, held, want string) error {
	l, err := c.feed.Await(ctx, c.heard, func(l agent.Line) bool { return l.Content != held })
	if err != nil {
		return fmt.Errorf("%s: waiting for %q: %w", c.dataID, want, err)
	}
	if l.Content != want {
		return fmt.Errorf("%s: called back with %q, want %q", c.dataID, l.Content, want)
	}
	c.heard += 1 + slices.IndexFunc(c.feed.Since(c.heard), func(l agent.Line) bool { return l.Content != held })
	return nil
}

// holds checks the snapshot file and a read.
func (c *client) holds(ctx context.Context, want string) error {
	if err := c.reads(ctx, c.dataID, want); err != nil {
		return err
	}
	if got, _ := c.Snapshot(c.dataID); got != want {
		return fmt.Errorf("snapshot of %s: %q, want %q", c.dataID, got, want)
	}
	return nil
}

// follows checks that the client hears of a change and then holds the new content.
func (c *client) follows(ctx context.Context, held, want string) error {
	if err := c.hears(ctx, held, want); err != nil {
		return err
	}
	return c.holds(ctx, want)
}
