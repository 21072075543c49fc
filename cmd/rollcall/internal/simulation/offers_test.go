package simulation

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// service is in the default group. The default namespace is "".
type service struct{ namespace, name string }

func (s service) String() string {
	if s.namespace == "" {
		return s.name
	}
	return s.namespace + "/" + s.name
}

func servicesIn(namespace string, names ...string) (all []service) {
	for _, name := range names {
		all = append(all, service{namespace, name})
	}
	return all
}

func (s service) namespaceID() string { return cmp.Or(s.namespace, "public") }
func (s service) query() string       { return "namespaceId=" + s.namespaceID() + "&serviceName=" + s.name }

// offer is one instance of one provider. One goroutine at a time makes the calls that concern it, also the operator's,
// so they never overlap.
type offer struct {
	service service
	addr    netip.AddrPort
	cluster string
	version int
	calls   []judge.Call
	waits   []wait
}

// described is the present version. In turn, it differs from the one before in its weight and in its metadata.
func (o *offer) described() sdkmodel.Instance {
	return sdkmodel.Instance{IP: o.addr.Addr().String(), Port: int(o.addr.Port()), Cluster: o.cluster, Weight: float64(1 + o.version/2%3),
		Metadata: map[string]string{judge.VersionKey: strconv.Itoa((o.version + 1) / 2)}}
}

// lasting is the present version as a script registers it, which sends no heartbeats, and the parameters for that.
func (o *offer) lasting() (in sdkmodel.Instance, params string) {
	in = o.described()
	in.Metadata["preserved.heart.beat.timeout"], in.Metadata["preserved.ip.delete.timeout"] = "900000", "900000"
	metadata, _ := json.Marshal(in.Metadata)
	return in, fmt.Sprintf("&weight=%g&metadata=%s", in.Weight, url.QueryEscape(string(metadata)))
}

func registration(in sdkmodel.Instance) judge.Change {
	return judge.Change{Op: judge.Register, Weight: in.Weight, Metadata: in.Metadata}
}

func (o *offer) target() string {
	return fmt.Sprintf("/nacos/v1/ns/instance?%s&clusterName=%s&ip=%s&port=%d", o.service.query(), o.cluster, o.addr.Addr(), o.addr.Port())
}

// commandLine is a command such as drain for this instance.
func (o *offer) commandLine(name string, more ...string) []string {
	return append([]string{name, o.service.name, o.addr.String(), "--namespace", o.service.namespaceID(), "--cluster", o.cluster}, more...)
}

func (o *offer) history(provider string) judge.Instance {
	return judge.Instance{Service: o.service.String(), IP: o.addr.String(), Cluster: o.cluster, Provider: provider, Calls: slices.Clone(o.calls)}
}

// effects are what one call does to each instance.
type effects map[*offer]judge.Change

func (e effects) record(began time.Time, err error) {
	for o, change := range e {
		c := judge.Call{Change: change, Span: judge.Span{From: began, To: time.Now()}, Acked: err == nil}
		if err != nil {
			c.Error = err.Error()
		}
		if !errors.Is(err, errNoEffect) {
			o.calls = append(o.calls, c)
		}
	}
}

// errNoEffect marks a failure after which nothing can have changed.
var errNoEffect = errors.New("nothing was changed")

// operator makes the calls of people and deployment hooks. It is safe for concurrent use.
type operator struct {
	// ctx ends with the run, and changes when nobody begins anything new.
	ctx, changes context.Context
	story        *story
	nodes        []int // in every client's list, also those that do not run
	hooks        *http.Client
	// waiting holds a token for each wait under way. None goes on after lastWait.
	waiting  chan struct{}
	lastWait time.Time
	linked   bool // waits cross to another site
	// deregistering counts the deregistrations that are under way.
	deregistering atomic.Int32
}

// insist repeats a call until it is acknowledged or the run ends, and records each attempt.
func (op *operator) insist(e effects, call func() error) {
	for {
		began := time.Now()
		err := op.attempt(e, call)
		if e.record(began, err); err == nil {
			return
		}
		if !clock.Sleep(op.ctx, time.Second) {
			op.story.check(judge.Available, false, "a call never got through: %v", err)
			return
		}
	}
}

func (op *operator) attempt(e effects, call func() error) error {
	for _, change := range e {
		if change.Op == judge.Deregister {
			op.deregistering.Add(1)
			defer op.deregistering.Add(-1)
		}
	}
	return call()
}

// through has the nodes from a given one on.
func (op *operator) through(first int) string {
	first %= len(op.nodes)
	return addrFlag(slices.Concat(op.nodes[first:], op.nodes[:first])...)
}

func outcome(r clitest.Result) error {
	switch r.Code {
	case cli.ExitOK:
		return nil
	case cli.ExitUnavailable:
		return fmt.Errorf("%w: %s", errNoEffect, r.Stderr)
	}
	return errors.New(r.Stderr)
}

// order is an operator's command for one instance, with its effect.
type order struct {
	change judge.Change
	name   string
	flags  []string
}

// anyStop lets the operator do harm on purpose: the rules judge what clients get, whatever was ordered.
const anyStop = "--allow=outage,stale-failover,below-minimum,unknown-result,lost-canary,untried,later-change"

var (
	drain   = order{judge.Change{Op: judge.Drain}, "drain", []string{"--yes", anyStop}}
	undrain = order{judge.Change{Op: judge.Undrain}, "drain", []string{"--undo"}}
)

// carryOut tries a given node first.
func (op *operator) carryOut(o *offer, node int, what order) {
	op.insist(effects{o: what.change}, func() error {
		return outcome(rollcall(append(o.commandLine(what.name, what.flags...), op.through(node))...))
	})
}

// carryOutOnHost drains all instances of a host, or ends that. The command takes those that are registered, so it is
// repeated until it has met all.
func (op *operator) carryOutOnHost(all []*offer, what order) {
	e := effects{}
	for _, o := range all {
		e[o] = what.change
	}
	args := append([]string{what.name, "--ip", all[0].addr.Addr().String(), "--namespace", all[0].service.namespaceID(), "-o", "json", op.through(0)}, what.flags...)
	op.insist(e, func() error {
		var met []struct{ DrainedSeparately bool }
		if r := rollcall(args...); r.Code != cli.ExitOK || json.Unmarshal([]byte(r.Stdout), &met) != nil || len(met) < len(all) {
			return fmt.Errorf("met %d instances: %s", len(met), r.Stderr)
		}
		for _, result := range met {
			if result.DrainedSeparately && what.change.Op == judge.Undrain { // an earlier drain has outlasted a deregistration
				return op.undrainEach(all)
			}
		}
		return nil
	})
}

func (op *operator) undrainEach(all []*offer) error {
	for _, o := range all {
		if r := rollcall(append(o.commandLine(undrain.name, undrain.flags...), op.through(0))...); r.Code != cli.ExitOK {
			return errors.New(r.Stderr)
		}
	}
	return nil
}

// send makes a v1 request about an instance, through each node in turn from a given one.
func (op *operator) send(o *offer, node int, change judge.Change, method, params string) {
	op.insist(effects{o: change}, func() error {
		node++
		return op.sendOnce(o, node-1, method, params)
	})
}

func (op *operator) sendOnce(o *offer, node int, method, params string) error {
	status, body, err := request(op.ctx, op.hooks, method, op.nodes[node%len(op.nodes)], o.target()+params)
	if err == nil && status != http.StatusOK {
		err = errors.New(body)
	}
	return err
}

// enable is a deployment hook's v1 PUT. With any other agent than Java's, it would register an instance that is absent.
func (op *operator) enable(o *offer, node int, enabled bool) {
	op.send(o, node, judge.Change{Op: judge.Edit, Enabled: &enabled}, http.MethodPut, fmt.Sprint("&enabled=", enabled))
}
