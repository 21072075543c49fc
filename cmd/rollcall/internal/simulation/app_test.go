package simulation

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	appPort = 8080
	nowhere = -1
)

// seat is the node at which a gRPC client had all its registrations and subscriptions, by its own account.
type seat struct {
	at   time.Time
	node int
}

// app is one process on a host of its own. It provides one service and consumes all. One goroutine
// makes all calls that concern its instance, also the operator's, so they never overlap.
type app struct {
	*fleet
	name      string
	host      netip.Addr
	sdk       sdkmodel.SDK
	gateway   bool // has more subscriptions than a connection gets for free
	discovery sdkmodel.Discovery
	// lists has what the nodes have delivered, and cache what the SDK has kept of that. They differ after an empty list.
	lists, cache *lists
	instance     judge.Instance
	version      int
	awaited      []success

	// repeats are the SDK's own registrations. The fleet's lock guards them.
	repeats []judge.Call
	// badPolls are those that failed or hung, by service. The fleet's lock guards them.
	badPolls  map[string][]judge.Span
	stopWatch func()
	seats     []seat
	// died is when its process was killed or its host died, and left when it ended in any way. The fleet's lock guards left.
	died, left time.Time
	hostDied   bool
}

// Listed, IgnoredEmpty, Polled, Repeated and Failed make the app an observer of its SDK.
func (a *app) Listed(service string, body []byte) {
	a.lists.stillHeld()
	a.lists.take(service, body)
	a.cache.stillHeld()
	a.cache.take(service, body)
}

func (a *app) IgnoredEmpty(service string, body []byte) {
	a.lists.stillHeld()
	a.lists.take(service, body)
}

func (a *app) Polled(service string, _ int, began time.Time, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if err != nil || time.Since(began) > judge.ResponseTime {
		a.badPolls[service] = append(a.badPolls[service], judge.Span{From: began, To: time.Now()})
	}
}

func (a *app) Repeated(_ string, all []sdkmodel.Instance, began time.Time) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.repeats = append(a.repeats, judge.Call{Change: judge.Change{Op: judge.Register, Weight: 1, Metadata: all[0].Metadata},
		Span: judge.Span{From: began, To: time.Now()}, Error: string(judge.LateRedo)})
}

func (a *app) Failed(step sdkmodel.Step, err error) {
	if *nodeLogs != "" {
		a.story.tell("%s: step %d failed: %v", a.name, step, err)
	}
}

func (a *app) node() int {
	if naming, isGRPC := a.discovery.(*sdkmodel.Naming); isGRPC {
		if node, _, settled := naming.Settled(); settled {
			return node
		}
	}
	return nowhere
}

func (a *app) awaits(node int) bool {
	requester, isHTTP := a.discovery.(sdkmodel.Requester)
	return isHTTP && requester.Awaits(node)
}

const seatEvery = 250 * time.Millisecond

func (a *app) watchSeat() {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	a.stopWatch = inOrder(cancel, running.Wait)
	running.Go(func() {
		for !a.sdk.HTTP() && clock.Sleep(ctx, seatEvery) {
			a.seats = append(a.seats, seat{time.Now(), a.node()})
		}
	})
}

// errNoEffect marks a failure after which nothing can have changed.
var errNoEffect = errors.New("nothing was changed")

// insist repeats a call until it is acknowledged or the run ends, and records each attempt.
func (a *app) insist(change judge.Change, call func() error) {
	for {
		c := judge.Call{Change: change, Span: judge.Span{From: time.Now()}}
		err := call()
		if c.To, c.Acked = time.Now(), err == nil; err != nil {
			c.Error = err.Error()
		}
		if !errors.Is(err, errNoEffect) {
			a.instance.Calls = append(a.instance.Calls, c)
		}
		if err == nil {
			return
		}
		if !clock.Sleep(a.ctx, time.Second) {
			a.story.check(judge.Available, false, "%s never got through: %v", a.name, c)
			return
		}
	}
}

func (a *app) described() sdkmodel.Instance {
	return sdkmodel.Instance{IP: a.host.String(), Port: appPort, Metadata: map[string]string{judge.VersionKey: strconv.Itoa(a.version)}}
}

// register registers the next version of the instance.
func (a *app) register() {
	a.version++
	in := a.described()
	a.insist(judge.Change{Op: judge.Register, Weight: 1, Metadata: in.Metadata}, func() error { return a.discovery.Register(a.instance.Service, in) })
}

func (a *app) deregister() {
	a.insist(judge.Change{Op: judge.Deregister}, func() error { return a.discovery.Deregister(a.instance.Service, a.described()) })
}

func (a *app) subscribe() {
	var wanted []string
	for i := 0; a.gateway && i < 45; i++ {
		wanted = append(wanted, fmt.Sprint("backend-", i))
	}
	for _, service := range append(wanted, services...) {
		for a.discovery.Subscribe(service) != nil && clock.Sleep(a.ctx, time.Second) {
		}
	}
}

// override is an operator's `rollcall drain` or its undo.
func (a *app) override(op judge.Op) {
	args := []string{"drain", a.instance.Service, netip.AddrPortFrom(a.host, appPort).String(), addrFlag(a.nodes...)}
	if op == judge.Undrain {
		args = append(args, "--undo")
	}
	a.insist(judge.Change{Op: op}, func() error {
		switch r := rollcall(args...); r.Code {
		case cli.ExitOK:
			return nil
		case cli.ExitUnavailable:
			return fmt.Errorf("%w: %s", errNoEffect, r.Stderr)
		default:
			return errors.New(r.Stderr)
		}
	})
}

// edit is a deployment hook's v1 PUT, through each node in turn. With any other agent than Java's, it would register
// an instance that is absent.
func (a *app) edit(enabled bool) {
	attempt := a.version
	a.insist(judge.Change{Op: judge.Edit, Enabled: &enabled}, func() error {
		attempt++
		target := fmt.Sprintf("/nacos/v1/ns/instance?serviceName=%s&ip=%s&port=%d&enabled=%t", a.instance.Service, a.host, appPort, enabled)
		status, body, err := request(a.ctx, a.hooks, http.MethodPut, a.nodes[attempt%len(a.nodes)], target)
		if err == nil && status != http.StatusOK {
			err = errors.New(body)
		}
		return err
	})
}

// die ends the process without a deregistration. If its host dies, no node hears of that.
func (a *app) die(withHost bool) {
	if a.died, a.hostDied = time.Now(), withHost; withHost {
		a.network.harm(silence(a.host)...)
	}
	a.instance.Calls = append(a.instance.Calls, judge.Call{Change: judge.Change{Op: judge.Die}, Span: after(a.died, 0), Acked: true})
	a.exit()
}

func (a *app) exit() {
	a.close()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.left = time.Now()
}

// gone reports whether the application has ended. Its fields then no longer change.
func (a *app) gone() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return !a.left.IsZero()
}

func (a *app) close() {
	a.stopWatch()
	a.lists.close()
	a.cache.close()
	a.discovery.Close()
}
