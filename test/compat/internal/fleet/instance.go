package main

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/evidence"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/plan"
)

const (
	// A step is attempted until it is acknowledged, since only that settles its outcome.
	attemptPause = 400 * time.Millisecond
	stepTimeout  = 75 * time.Second
	// inspectEvery is how often an idle instance looks for an outdated registration by its SDK.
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

// repair repeats a call that an outdated registration may have undone.
func (in *instance) repair(ctx context.Context, fail func(error)) {
	if change, needed := in.overtaken(); needed && ctx.Err() == nil {
		if err := in.settle(ctx, change); err != nil {
			fail(err)
		}
	}
}

// overtaken returns the provider's last call if its SDK has sent an outdated registration since.
func (in *instance) overtaken() (judge.Change, bool) {
	h, now := in.history(), time.Now()
	if !slices.ContainsFunc(h.Excuses, func(e judge.Excuse) bool { return e.Reason == judge.LateRedo && e.Contains(now) }) {
		return judge.Change{}, false
	}
	calls := slices.DeleteFunc(h.Calls, func(c judge.Call) bool { return c.Op == judge.Edit })
	return calls[len(calls)-1].Change, true
}

func (in *instance) settle(ctx context.Context, change judge.Change) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for {
		// A v1 PUT creates what is absent, so an edit during a gap would make a new instance.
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
	h.Excuses = slices.Concat(in.log.outages().Gaps(in.IP, links, in.client.sdk.redoLimit), evidence.LateRedos(h, links))
	return h
}
