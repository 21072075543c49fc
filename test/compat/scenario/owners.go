package main

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const (
	callTimeout = 3 * time.Second // after which the clients repeat a request themselves
	watchFor    = 3 * time.Second // how long a client has to ask again after a permanent error
	redoEvery   = 3 * time.Second // how often the Java clients do
)

func persistent(ctx context.Context, k *kit) error {
	a, b, _, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service, h := k.name("persistent"), instance(1)
	h.Ephemeral = false
	if _, err := a.Register(ctx, group, service, h); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, h); err != nil {
		return err
	}
	if err := a.Close(ctx); err != nil {
		return err
	}
	if err := k.stays(ctx, service, h); err != nil {
		return err
	}
	got, err := b.Query(ctx, group, service)
	if err != nil || len(got) != 1 || got[0].Ephemeral {
		return fmt.Errorf("the other client has %+v, %v", got, err)
	}
	if err := b.Deregister(ctx, group, service, h); err != nil {
		return err
	}
	_, err = k.lists(ctx, seenWithin, service)
	return err
}

// sharedKey: two clients publish one address; each leaves, in turn, and the other stays.
func sharedKey(ctx context.Context, k *kit) error {
	service, h := k.name("shared"), instance(1)
	for _, first := range []bool{false, true} {
		a, b, _, _, err := k.pair(ctx)
		if err != nil {
			return err
		}
		if _, err := a.Register(ctx, group, service, with(h, "of", "a")); err != nil {
			return err
		}
		if _, err := b.Register(ctx, group, service, with(h, "of", "b")); err != nil {
			return err
		}
		if _, err := k.lists(ctx, seenWithin, service, h); err != nil {
			return err
		}
		leaves, stays, of := b, a, "a"
		if first {
			leaves, stays, of = a, b, "b"
		}
		if err := leaves.Close(ctx); err != nil {
			return err
		}
		if err := k.stays(ctx, service, h); err != nil {
			return fmt.Errorf("the first client left: %t: %w", first, err)
		}
		if err := k.ownedBy(ctx, service, of); err != nil {
			return err
		}
		if err := stays.Close(ctx); err != nil {
			return err
		}
		if _, err := k.lists(ctx, seenWithin, service); err != nil {
			return err
		}
	}
	return nil
}

// ownedBy waits until the shared instance is the one that a client registered.
func (w *world) ownedBy(ctx context.Context, service, client string) error {
	return eventually(ctx, seenWithin, func() error {
		got, err := instances(ctx, w.cluster.Nodes[0], service)
		if err == nil && marked(got, "of", client) != 1 {
			err = fmt.Errorf("want what %s registered, got %+v", client, got)
		}
		return err
	})
}

// mixedKey: a gRPC and an HTTP client publish one address; the instance is there as long
// as one of them keeps it, and a deregistration removes it for both.
func mixedKey(ctx context.Context, k *kit) error {
	a, b, at, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service, h := k.name("mixed"), instance(1)
	if err := register(ctx, at, service, h); err != nil {
		return err
	}
	if _, err := a.Register(ctx, group, service, h); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, h); err != nil {
		return err
	}
	if err := a.Close(ctx); err != nil {
		return err
	}
	if err := k.stays(ctx, service, h); err != nil {
		return fmt.Errorf("the gRPC client left: %w", err)
	}
	if _, err := b.Register(ctx, group, service, h); err != nil {
		return err
	}
	if err := deregister(ctx, at, service, h); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service); err != nil {
		return err
	}
	if err := k.stays(ctx, service); err != nil {
		return fmt.Errorf("deregistered by HTTP: %w", err)
	}
	return nil
}

// killed: a program dies that registered one instance and a batch of two.
func killed(ctx context.Context, k *kit) error {
	victim, err := k.start(ctx, "victim")
	if err != nil {
		return err
	}
	defer victim.Kill()
	a, err := k.openIn(ctx, victim, "", k.cluster.Nodes...)
	if err != nil {
		return err
	}
	b, err := k.open(ctx, k.cluster.Nodes...)
	if err != nil {
		return err
	}
	one, two := k.name("killed-one"), k.name("killed-two")
	if _, err := a.Register(ctx, group, one, instance(1)); err != nil {
		return err
	}
	if err := a.Batch(ctx, group, two, instance(2), instance(3)); err != nil {
		return err
	}
	feed, err := b.Subscribe(ctx, group, one)
	if err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, two, instance(2), instance(3)); err != nil {
		return err
	}
	if _, err := feed.Await(ctx, 0, isList(instance(1))); err != nil {
		return err
	}
	before, start := feed.Len(), time.Now()
	victim.Kill()
	for _, service := range []string{one, two} {
		if _, err := k.lists(ctx, seenWithin, service); err != nil {
			return err
		}
	}
	gone := time.Since(start)
	wait, cancel := context.WithTimeout(ctx, seenWithin)
	defer cancel()
	told, err := feed.Await(wait, before, isList())
	k.figures.set("client killed: until all nodes list nothing, until another client is told", k.kind,
		fmt.Sprintf("%d ms, %d ms", gone.Milliseconds(), (told.Began-start.UnixMicro())/1000))
	return err
}

// permanentError: what can never succeed is answered so that a client gives up, and does
// not ask again and again. One kind at a time: the nodes do not say whom they refused.
func permanentError(ctx context.Context, k *kit) error {
	a, _, at, _, err := k.pair(ctx)
	if err != nil {
		return err
	}
	service, h := k.name("permanent"), instance(1)
	h.Ephemeral = false
	if err := register(ctx, at, service, h); err != nil {
		return err
	}
	if _, err := k.lists(ctx, seenWithin, service, h); err != nil {
		return err
	}
	k.refusing.Lock()
	defer k.refusing.Unlock()
	before, err := k.refusals(ctx)
	if err != nil {
		return err
	}
	h.Ephemeral = true
	called := time.Now()
	if a.Once(ctx, "register", group, service, h) == nil {
		return errors.New("an ephemeral instance was registered over a persistent one")
	}
	took := time.Since(called)
	if err := pause(ctx, watchFor); err != nil {
		return err
	}
	after, err := k.refusals(ctx)
	if err != nil {
		return err
	}
	asked, most := after-before, 1+int(took/callTimeout)
	if strings.HasPrefix(k.kind, "java") { // asks again with each round of its redo
		most += int(time.Since(called)/redoEvery) + 1
	}
	k.figures.set(fmt.Sprintf("permanent error: requests within %s", watchFor), k.kind, strconv.Itoa(asked))
	if asked < 1 || asked > most {
		return fmt.Errorf("%d requests, want 1 to %d", asked, most)
	}
	return a.Close(ctx)
}
