package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	orders     = "COMPAT/orders.yaml"
	dbPassword = "only-for-applications"

	firstStep  = "configs set " + orders + " -f - -n prod --gray-share 1 --strict --wait"
	secondStep = "configs set " + orders + " -f - -n prod --gray-share 25% --strict --wait"
	lastStep   = "configs promote " + orders + " beta -n prod --strict --wait"

	exitDenied, exitStopped = 4, 7
)

// textOf has the Spring applications show a release together with the password from the other group.
func textOf(release string) string { return "greeter:\n  motto: " + release + " ${db.password}\n" }

// fleet is ten replicas, of which the first two are Spring applications. A developer runs its pipeline.
type fleet struct {
	*suite
	replicas []*replica
}

func (s *suite) pipeline(ctx context.Context) error {
	if _, err := s.expect(ctx, 0, "alice", textOf("first"), "configs set "+orders+" -f - -n prod"); err != nil {
		return err
	}
	f := &fleet{suite: s}
	errs := make([]error, 10)
	var starting sync.WaitGroup
	for i := range errs {
		h, err := newHost(ctx, fmt.Sprint("127.0.9.", i+1), s.Nodes[i%len(s.Nodes)])
		if err != nil {
			return err
		}
		defer h.close()
		r := s.plain(ctx, h, s.jvm+" -cp "+s.agentPath+" Agent", "orders.yaml")
		if i < 2 {
			r = s.spring(ctx, h)
		}
		defer func() { r.kill() }()
		f.replicas = append(f.replicas, r)
	}
	for i, r := range f.replicas {
		starting.Go(func() { errs[i] = r.start() })
	}
	starting.Wait()
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if err := s.awaitListeners(ctx, orders, len(f.replicas)); err != nil {
		return err
	}
	for _, check := range []func(context.Context) error{f.passwords, f.goodRelease, f.badRelease} {
		if err := check(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (f *fleet) passwords(ctx context.Context) error {
	for _, r := range f.replicas[:2] {
		if got := r.holds(); got != "first "+dbPassword {
			return fmt.Errorf("the Spring application at %s shows %q", r.ip, got)
		}
	}
	for _, line := range []string{"get SECRETS/orders-db.yaml", "history SECRETS/orders-db.yaml", "clone SECRETS/orders-db.yaml --to-namespace dev --yes"} {
		if _, err := f.expect(ctx, exitDenied, "alice", "", "configs "+line+" -n prod"); err != nil {
			return err
		}
	}
	if _, err := f.expect(ctx, 0, "alice", "", "configs -A --content "+dbPassword, "No configurations found"); err != nil {
		return err
	}
	fmt.Println("ok    both Spring applications have the password; the developer can neither read, clone nor find it")
	return nil
}

// holders waits for that many replicas to hold a release, and checks after a pause that no other does.
func (f *fleet) holders(release string, want int) (found []*replica, err error) {
	count := func() bool {
		found = slices.DeleteFunc(slices.Clone(f.replicas), func(r *replica) bool { return !strings.Contains(r.holds(), release) })
		return len(found) >= want
	}
	err = cluster.Poll(patience, "too few replicas", count)
	time.Sleep(pause)
	count()
	if err != nil || len(found) != want {
		return nil, fmt.Errorf("%d replicas hold the release %q, want %d", len(found), release, want)
	}
	return found, nil
}

func (f *fleet) step(ctx context.Context, line, release string, want int) ([]*replica, error) {
	if _, err := f.expect(ctx, 0, "alice", textOf(release), line); err != nil {
		return nil, err
	}
	found, err := f.holders(release, want)
	if err == nil {
		fmt.Printf("ok    %s: %d of %d hold the text\n", line, len(found), len(f.replicas))
	}
	return found, err
}

// goodRelease also restarts the first canary's node, which must not look like a restart of the canary.
func (f *fleet) goodRelease(ctx context.Context) error {
	canaries, err := f.step(ctx, firstStep, "good", 1)
	if err != nil {
		return err
	}
	n := f.Nodes[slices.Index(f.replicas, canaries[0])%len(f.Nodes)]
	if err := errors.Join(f.Stop(n, syscall.SIGTERM), f.Start(n), f.Ready(n), f.awaitListeners(ctx, orders, len(f.replicas))); err != nil {
		return err
	}
	fmt.Printf("ok    the canary %s has reconnected after a restart of %s\n", canaries[0].ip, n.ID)
	if _, err := f.step(ctx, secondStep, "good", 3); err != nil {
		return err
	}
	_, err = f.step(ctx, lastStep, "good", 10)
	return err
}

func (f *fleet) badRelease(ctx context.Context) error {
	canaries, err := f.step(ctx, firstStep, "bad", 1)
	if err != nil {
		return err
	}
	canary := canaries[0]
	canary.kill()
	time.Sleep(pause)
	if err := f.stops(ctx, canary, "does not listen any more"); err != nil {
		return err
	}
	if err := errors.Join(canary.start(), f.awaitListeners(ctx, orders, len(f.replicas))); err != nil {
		return err
	}
	if err := f.stops(ctx, canary, "has restarted"); err != nil {
		return err
	}
	if _, err := f.step(ctx, firstStep, "mended", 1); err != nil {
		return err
	}
	// With all as canaries, the promotion also judges the Spring applications and their instances after a refresh.
	if _, err := f.step(ctx, strings.Replace(secondStep, "25%", "100%", 1), "mended", 10); err != nil {
		return err
	}
	_, err = f.step(ctx, lastStep, "mended", 10)
	return err
}

// stops checks that no step takes the bad release beyond its canary.
func (f *fleet) stops(ctx context.Context, canary *replica, cause string) error {
	for _, line := range []string{firstStep, secondStep, lastStep} {
		if _, err := f.expect(ctx, exitStopped, "alice", textOf("bad"), line, canary.ip+" "+cause); err != nil {
			return err
		}
	}
	f.exec(ctx, "alice", textOf("bad"), strings.Replace(firstStep, " --strict", "", 1))
	time.Sleep(pause)
	for _, r := range f.replicas {
		if held := r.holds(); r != canary && !strings.Contains(held, "good") {
			return fmt.Errorf("%s holds %q after the canary was lost", r.ip, held)
		}
	}
	fmt.Printf("ok    %s %s: all three steps exit with 7, and 0 of 9 others hold the text\n", canary.ip, cause)
	return nil
}
