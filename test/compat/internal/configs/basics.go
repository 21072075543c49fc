package main

import (
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"slices"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	plain = "timeout=30"
	// awkward has what a trim, a change of line ends or of the charset, or a second decoding would alter.
	awkward = " greeting=grüß 你好 🙂\r\nrate=100% + a&b %41 \"<x>\" \\n\r\n\n"

	// idleFor is the time for fifteen reads by a client in a refresh loop.
	idleFor = 3 * time.Second
)

// pair is two clients of one SDK at different followers, one for each spelling of the default namespace.
// Each changes the configuration that the other listens to.
type pair [2]*client

// basics is the run without accounts.
type basics struct {
	*suite
	cluster   nodes
	leader    *cluster.Node
	followers []*cluster.Node
	pairs     []pair
}

func (s *suite) basics(ctx context.Context, c nodes) error {
	leader, err := c.Leader()
	if err != nil {
		return err
	}
	b := &basics{suite: s, cluster: c, leader: leader, pairs: make([]pair, len(s.sdks)),
		followers: slices.DeleteFunc(slices.Clone(c.Nodes), func(n *cluster.Node) bool { return n == leader })}
	return inTurn(
		func() error { return c.awaitService() },
		func() error { return c.publish(leader, "first", plain) },
		func() error { return s.check(ctx, "read a configuration and an absent one", "", b.connect) },
		func() error { return c.awaitListeners(2 * len(s.sdks)) },
		func() error {
			return s.check(ctx, "hear of a creation, in the namespaces \"\" and public", "", b.change(absent, plain))
		},
		func() error { return s.check(ctx, "hear of a deletion", "", b.change(plain, absent)) },
		func() error {
			return s.check(ctx, "non-ASCII text and CRLF keep their bytes", "", b.change(absent, awkward))
		},
		func() error { return b.idle(ctx) },
		func() error { return s.check(ctx, "compare and swap", "swap", b.swap) },
		func() error { return s.check(ctx, "fuzzy watch", "fuzzy", b.fuzzy) },
		func() error { return b.missedChange(ctx) },
	)
}

func (b *basics) connect(ctx context.Context, i int, k sdk) error {
	for side, namespace := range []string{"", "public"} {
		c, err := open(ctx, k, []string{"blank", "public"}[side], b.followers[side], namespace, agent.Account{})
		if err != nil {
			return err
		}
		b.pairs[i][side] = c
		err = inTurn(
			func() error { return c.awaitRead(ctx, "first", plain) },
			func() error { return c.holds(ctx, absent) },
			func() error { return c.listen(ctx) },
		)
		if err != nil {
			return err
		}
	}
	return nil
}

func (b *basics) change(from, to string) func(context.Context, int, sdk) error {
	return func(ctx context.Context, i int, _ sdk) error {
		for side, listener := range b.pairs[i] {
			writer := b.pairs[i][1-side]
			write := func() error { return writer.Publish(ctx, listener.dataID, to) }
			if to == absent {
				write = func() error { return writer.Remove(ctx, listener.dataID) }
			}
			err := inTurn(func() error { return listener.holds(ctx, from) }, write, func() error { return listener.follows(ctx, from, to) })
			if err != nil {
				return err
			}
		}
		return nil
	}
}

// idle looks for refresh loops. SDKs call back only when the content changes, so a loop shows in the reads alone.
func (b *basics) idle(ctx context.Context) error {
	before, err := b.cluster.sum(readsSeries)
	if err != nil {
		return err
	}
	if least := 14 * len(b.sdks); before < least { // what the checks so far read themselves
		return fmt.Errorf("the nodes counted %d reads of at least %d", before, least)
	}
	time.Sleep(idleFor)
	after, err := b.cluster.sum(readsSeries)
	if err != nil || after != before {
		return errors.Join(err, fmt.Errorf("idle listeners made %d reads in %s", after-before, idleFor))
	}
	return b.check(ctx, "no reads and no callbacks while idle", "", func(_ context.Context, i int, _ sdk) error {
		for _, c := range b.pairs[i] {
			if more := c.feed.Since(c.heard); len(more) > 0 {
				return fmt.Errorf("%s: called back with %q", c.dataID, more[0].Content)
			}
		}
		return nil
	})
}

// swap does what Dubbo does with its mapping, where "0" stands for an absent configuration.
func (b *basics) swap(ctx context.Context, i int, k sdk) error {
	c, dataID := b.pairs[i][0], k.name+"-swap"
	sum := fmt.Sprintf("%x", md5.Sum([]byte(awkward)))
	loses := func(md5 string) error {
		if c.Swap(ctx, dataID, "lost", md5) == nil {
			return fmt.Errorf("a swap with the md5 %s succeeded", md5)
		}
		return nil
	}
	return inTurn(
		func() error { return c.Swap(ctx, dataID, awkward, "0") },
		func() error { return loses("0") },
		func() error { return c.reads(ctx, dataID, awkward) },
		func() error { return c.Swap(ctx, dataID, plain, sum) },
		func() error { return loses(sum) },
		func() error { return c.reads(ctx, dataID, plain) },
	)
}

func (b *basics) fuzzy(ctx context.Context, i int, _ sdk) error {
	watcher, writer := b.pairs[i][0], b.pairs[i][1]
	var feed *agent.Feed
	seen := 0
	next := func(want string) error {
		l, err := feed.Await(ctx, seen, func(agent.Line) bool { return true })
		if got := l.Change + " " + l.DataID; err != nil || got != want {
			return errors.Join(err, fmt.Errorf("event %q, want %q", got, want))
		}
		seen++
		return nil
	}
	return inTurn(
		func() error { return writer.Publish(ctx, "shop.old", plain) },
		func() (err error) { feed, err = watcher.Fuzzy(ctx, "shop.*"); return err },
		func() error { return next("ADD_CONFIG shop.old") },
		func() error { return writer.Publish(ctx, "other.new", plain) },
		func() error { return writer.Publish(ctx, "shop.new", plain) },
		func() error { return next("ADD_CONFIG shop.new") },
		func() error { return writer.Remove(ctx, "shop.old") },
		func() error { return next("DELETE_CONFIG shop.old") },
	)
}

// missedChange publishes while the only node that some listeners know is down.
func (b *basics) missedChange(ctx context.Context) error {
	err := b.cluster.restart(b.followers[0], syscall.SIGKILL, func() (err error) {
		for _, p := range b.pairs {
			err = errors.Join(err, b.cluster.publish(b.leader, p[0].dataID, plain))
		}
		return err
	})
	if err != nil {
		return err
	}
	return b.check(ctx, "hear of a change made while their node was down", "", func(ctx context.Context, i int, _ sdk) error {
		return b.pairs[i][0].hears(ctx, awkward, plain)
	})
}
