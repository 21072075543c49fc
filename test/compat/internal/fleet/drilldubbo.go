package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/test/compat/agent"
	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/gate"
)

const (
	dubboCallEvery = 250 * time.Millisecond
	// dubboHost is the name under which test/compat/sdk has the provider bind and register.
	dubboHost = "provider.test"
)

// dubboPair is a Dubbo provider that lives through a drill, and a consumer that keeps calling it.
type dubboPair struct {
	world                    *world
	providerGate, callerGate *gate.Gate // nil until start
	running                  sync.WaitGroup

	mu       sync.Mutex
	calls    int
	failures []dubboFailure
}

type dubboFailure struct {
	at       time.Time
	consumer string
	err      error
}

// noProvider tells a consumer whose list is empty from a call that failed in another way.
func (f dubboFailure) noProvider() bool {
	return strings.Contains(f.err.Error(), "No provider available")
}

// start returns after the first call. The calls go on until the context ends.
func (p *dubboPair) start(ctx context.Context) (err error) {
	first, cancel := context.WithTimeout(ctx, 2*stepTimeout)
	defer cancel()
	a := p.world.processes[drillSDK].agent
	if p.providerGate, err = p.world.newGate(); err != nil {
		return err
	}
	if err := a.ProvideDubbo(first, "dubbo-greeter", p.providerGate.Servers()); err != nil {
		return err
	}
	if p.callerGate, err = p.world.newGate(); err != nil {
		return err
	}
	consumer, err := p.consume(first, p.callerGate, "dubbo-caller")
	if err != nil {
		return err
	}
	p.running.Go(func() {
		for sleep(ctx, dubboCallEvery) {
			if err := consumer.Call(ctx); ctx.Err() == nil {
				p.note("the running Dubbo consumer", err)
			}
		}
	})
	return nil
}

// arrive makes one call from a new application. Dubbo caches mappings by application, so it has none.
func (p *dubboPair) arrive(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, 2*stepTimeout)
	defer cancel()
	g, err := p.world.newGate()
	if err != nil {
		return err
	}
	_, err = p.consume(ctx, g, "dubbo-newcomer")
	p.note("the new Dubbo consumer", err)
	return nil
}

// consume starts a consumer and makes its first call.
func (p *dubboPair) consume(ctx context.Context, g *gate.Gate, name string) (*agent.DubboConsumer, error) {
	consumer, err := p.world.processes[drillSDK].agent.ConsumeDubbo(ctx, name, g.Servers())
	if err != nil {
		return nil, err
	}
	return consumer, consumer.Call(ctx)
}

func (p *dubboPair) note(consumer string, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.calls++; err != nil {
		p.failures = append(p.failures, dubboFailure{time.Now(), consumer, err})
	}
}

// verdict has a line for each consumer that failed, with times since start.
func (p *dubboPair) verdict(start time.Time, closes *selfCloses) (calls int, missing bool, lines []string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	failures := slices.DeleteFunc(slices.Clone(p.failures), func(f dubboFailure) bool {
		return f.noProvider() && closes.explains(dubboHost, judge.Span{From: f.at, To: f.at})
	})
	for i, f := range failures {
		if slices.IndexFunc(failures, func(o dubboFailure) bool { return o.consumer == f.consumer }) == i {
			lines = append(lines, fmt.Sprintf("%s first failed at %.2f s: %.300s", f.consumer, f.at.Sub(start).Seconds(), f.err))
		}
	}
	return p.calls, slices.ContainsFunc(failures, dubboFailure.noProvider), lines
}
