package main

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"syscall"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

// upgrade points clients that have snapshots from Nacos at the first upgraded node of an older cluster.
type upgrade struct {
	*suite
	cluster nodes
	first   *cluster.Node
	clients []*client
}

func (s *suite) upgrade(ctx context.Context, previous string) error {
	// This cluster stands in for Nacos. The older one takes over its addresses, which name Java's snapshot folder.
	c, err := s.startCluster("cluster")
	if err != nil {
		return err
	}
	u := &upgrade{suite: s, cluster: c, first: c.Nodes[0], clients: make([]*client, len(s.sdks))}
	return inTurn(
		func() error { return c.awaitService() },
		func() error { return s.check(ctx, "save a snapshot", "", u.saveSnapshot) },
		func() error { return u.replaceCluster(previous) },
		func() error { return u.upgradeNode(c.Nodes[0]) },
		func() error { return s.check(ctx, "start listening at an upgraded node", "", u.listen) },
		func() error { return s.check(ctx, "keep the snapshot beside two old members", "", u.keepsSnapshot) },
		func() error { return u.upgradeNode(c.Nodes[1]) },
		func() error { return s.check(ctx, "keep the snapshot beside one old member", "", u.keepsSnapshot) },
		func() error { return u.upgradeNode(c.Nodes[2]) },
		func() error { return s.check(ctx, "keep the snapshot under the hold", "", u.isHeld) },
		u.release,
		func() error { return s.check(ctx, "publish and hear of it after the release", "", u.publishes) },
	)
}

func (u *upgrade) saveSnapshot(ctx context.Context, _ int, k sdk) error {
	c, err := open(ctx, k, "app", u.first, "", agent.Account{})
	if err != nil {
		return err
	}
	return inTurn(
		func() error { return u.cluster.publish(u.first, c.dataID, plain) },
		func() error { return c.awaitRead(ctx, c.dataID, plain) },
	)
}

func (u *upgrade) replaceCluster(binary string) error {
	u.cluster.Close()
	for _, n := range u.cluster.Nodes {
		if err := n.Wipe(); err != nil {
			return err
		}
		n.Binary = binary
	}
	return u.cluster.StartAll()
}

func (u *upgrade) upgradeNode(n *cluster.Node) error {
	return u.cluster.restart(n, syscall.SIGTERM, func() error { n.Binary = u.binary; return nil })
}

// listen makes a new client, as a restart of the application does. Once the node holds all listeners, every
// client is connected, so that a snapshot is its answer to the node's refusal and not to an outage.
func (u *upgrade) listen(ctx context.Context, i int, k sdk) (err error) {
	if u.clients[i], err = open(ctx, k, "app", u.first, "", agent.Account{}); err != nil {
		return err
	}
	if err := u.clients[i].listen(ctx); err != nil {
		return err
	}
	return u.cluster.awaitListeners(len(u.sdks))
}

func (u *upgrade) keepsSnapshot(ctx context.Context, i int, _ sdk) error {
	c := u.clients[i]
	for _, method := range []string{http.MethodGet, http.MethodPost} {
		if status, body, err := u.cluster.send(u.first, method, c.dataID, "too early"); status != http.StatusServiceUnavailable {
			return fmt.Errorf("%s: %d %s %v, want 503", method, status, body, err)
		}
	}
	for _, l := range c.feed.Since(0) {
		if l.Content != plain {
			return fmt.Errorf("called back with %q", l.Content)
		}
	}
	return c.holds(ctx, plain)
}

func (u *upgrade) hold(method string) (status int, body string, err error) {
	return u.cluster.fetch(method, "http://"+u.first.HTTP+"/api/v1/configs/hold")
}

// isHeld does not read: the upgraded cluster would respond "absent".
func (u *upgrade) isHeld(_ context.Context, i int, _ sdk) error {
	c := u.clients[i]
	err := cluster.Poll(patience, "the hold does not name "+c.dataID, func() bool {
		_, body, _ := u.hold(http.MethodGet)
		return strings.Contains(body, strconv.Quote(c.dataID))
	})
	if got, _ := c.Snapshot(c.dataID); err == nil && got != plain {
		err = fmt.Errorf("snapshot of %s: %q, want %q", c.dataID, got, plain)
	}
	return err
}

func (u *upgrade) release() error {
	status, body, err := u.hold(http.MethodDelete)
	if err == nil && status != http.StatusOK {
		err = fmt.Errorf("release the hold: %d %s", status, body)
	}
	return err
}

// publishes starts with a deletion: nothing was imported, and the hold has been released.
func (u *upgrade) publishes(ctx context.Context, i int, _ sdk) error {
	c := u.clients[i]
	return inTurn(
		func() error { return c.follows(ctx, plain, absent) },
		func() error { return c.Publish(ctx, c.dataID, awkward) },
		func() error { return c.follows(ctx, absent, awkward) },
	)
}
