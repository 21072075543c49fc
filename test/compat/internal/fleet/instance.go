package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

const (
	// A step is attempted until it is acknowledged, since only that settles its outcome.
	attemptPause = 400 * time.Millisecond
	stepTimeout  = 75 * time.Second
	// inspectEvery is how often an idle instance looks for an outdated call by its SDK.
	inspectEvery = time.Second
)

// instance makes the calls about one address, one after the other, and records them.
type instance struct {
	plan.Instance
	provider plan.Provider
	client   *client
	operator *operator
	log      *faultLog
	queue    chan job
	repaired time.Time // only work uses it

	mu    sync.Mutex
	calls []judge.Call
}

// job is a step with its time.
type job struct {
	judge.Change
	due  time.Time
	done *sync.WaitGroup
}

// work runs until the queue is closed or its provider has left. It reports steps that were never acknowledged to fail.
func (in *instance) work(ctx context.Context, fail func(error)) {
	tick := time.NewTicker(inspectEvery)
	defer tick.Stop()
	for {
		select {
		case j, open := <-in.queue:
			if !open {
				return
			}
			if sleep(ctx, time.Until(j.due)) {
				in.repair(ctx, fail)
				if err := in.settle(ctx, j.Change); err != nil {
					fail(err)
				}
			}
			j.done.Done()
			if in.provider.Role == plan.Leaver && j.Op == judge.Deregister { // its last step
				in.repair(ctx, fail)
				_ = in.client.Close(ctx) // Python's may outlast the run
				return
			}
		case <-tick.C:
			in.repair(ctx, fail)
		}
	}
}

// repair repeats the calls that an outdated one may have undone, so that their outcome is known again.
func (in *instance) repair(ctx context.Context, fail func(error)) {
	now := time.Now()
	changes := overtaken(in.history(), in.repaired, now)
	in.repaired = now
	for _, change := range changes {
		if ctx.Err() != nil {
			return
		}
		if err := in.settle(ctx, change); err != nil {
			fail(err)
		}
	}
}

// overtaken returns the provider's last call if an outdated one is in effect now. If the SDK has sent an outdated
// deregistration since the last repair, it returns that call and the edits of the current registration.
func overtaken(h judge.Instance, repaired, now time.Time) []judge.Change {
	var last judge.Change
	var edits []judge.Change
	for _, c := range h.Calls {
		switch {
		case c.Op == judge.Register:
			last = c.Change
		case c.Op != judge.Edit:
			last, edits = c.Change, nil
		case c.Acked:
			edits = append(edits, c.Change)
		}
	}
	late := slices.DeleteFunc(slices.Clone(h.Excuses), func(e judge.Excuse) bool { return e.Reason != judge.LateRedo })
	switch {
	case slices.ContainsFunc(late, func(e judge.Excuse) bool { return e.Version == "" && e.From.After(repaired) }):
		return append([]judge.Change{last}, edits...)
	case slices.ContainsFunc(late, func(e judge.Excuse) bool { return e.Contains(now) }):
		return []judge.Change{last}
	}
	return nil
}

func (in *instance) settle(ctx context.Context, change judge.Change) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for {
		// An edit during a gap finds no instance.
		for change.Op == judge.Edit && (in.inGap() || !in.log.working(gate.Any)) && sleep(ctx, attemptPause) {
		}
		call := judge.Call{Change: change, Span: judge.Span{From: time.Now()}}
		err := in.attempt(ctx, change)
		if call.To, call.Acked = time.Now(), err == nil; err != nil {
			call.Error = err.Error()
		}
		in.mu.Lock()
		in.calls = append(in.calls, call)
		in.mu.Unlock()
		if err == nil {
			return nil
		}
		if !sleep(ctx, attemptPause) {
			return fmt.Errorf("%s of %s in %s by %s was not acknowledged: %w", change.Op, in.IP, in.Service, in.provider.Name, err)
		}
	}
}

func (in *instance) attempt(ctx context.Context, c judge.Change) error {
	switch c.Op {
	case judge.Edit:
		return in.operator.put(ctx, in.Instance, c)
	case judge.Die:
		in.client.gate.Silence()
		return nil
	}
	host := agent.Host{IP: in.IP, Port: instancePort, Weight: max(1, c.Weight), Healthy: true, Ephemeral: true, Metadata: c.Metadata}
	return in.client.Once(ctx, string(c.Op), group, in.Service, host)
}

func (in *instance) inGap() bool {
	now := time.Now()
	return slices.ContainsFunc(in.history().Excuses, func(e judge.Excuse) bool { return e.Version == "" && e.Contains(now) })
}

// history returns the calls so far, with the excuses that the provider's gate supports.
func (in *instance) history() judge.Instance {
	h := judge.Instance{Service: in.Service, IP: in.IP, Provider: in.provider.Name, Heartbeats: in.client.sdk.heartbeats}
	in.mu.Lock()
	h.Calls = slices.Clone(in.calls)
	in.mu.Unlock()
	links := in.client.gate.Links()
	outages := in.log.outages()
	h.Excuses = slices.Concat(outages.Gaps(in.IP, links, in.client.sdk.redoLimit), outages.LateRedos(h, links),
		outages.SecondRegistrations(h, in.client.gate.Requests()))
	return h
}
