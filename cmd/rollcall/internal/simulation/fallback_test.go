package simulation

import (
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

const (
	// laptopNamespace has no providers, and borrows all that the applications provide. So its consumers must hold what theirs do.
	laptopNamespace = "laptop"
	// switchingService has one instance in the applications' namespace, and one in each of two sources.
	switchingService = "cart"

	failsOver       = "a list switches because an instance comes or goes"
	fallbackChanged = "a list switches because its fallback changes"
)

// setFallback sends one request, which removes the rule if there are no sources.
func (op *operator) setFallback(node int, namespace string, sources []string) error {
	method, body := http.MethodDelete, ""
	if len(sources) > 0 {
		method, body = http.MethodPut, `{"sources":["`+strings.Join(sources, `","`)+`"]}`
	}
	req, _ := http.NewRequestWithContext(op.ctx, method, "http://"+httpAddr(op.nodes[node%len(op.nodes)])+"/api/v1/fallback?namespace="+namespace, strings.NewReader(body))
	req.Header.Set("Content-Type", "application/json")
	authorize(req)
	response, err := op.hooks.Do(req)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if text, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK {
		return errors.New(string(text))
	}
	return nil
}

// lender is an instance of the switching service.
type lender struct {
	// real is where it is registered. seen is how consumers get it: to the judge it registers when it becomes their list, and
	// deregisters when another does.
	real, seen            *offer
	absent, drained, held bool
}

// failover changes one thing at a time about the switching service, and works out which instance its consumers must then have.
type failover struct {
	*operator
	service  service
	restores bool
	// turn holds a token while somebody makes calls. It guards what follows.
	turn           chan struct{}
	lenders        []*lender // the own one first
	sources, saved []string
	listed         *lender
}

func startFailover(op *operator, s setup) *failover {
	f := &failover{operator: op, service: service{s.namespace, switchingService}, restores: s.restores(), turn: make(chan struct{}, 1)}
	for i, namespace := range []string{f.service.namespaceID(), "near", "far"} {
		addr := netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 2, 2, byte(1 + i)}), appPort)
		l := &lender{real: &offer{service: service{namespace, switchingService}, addr: addr, cluster: defaultCluster}, seen: &offer{service: f.service, addr: addr, cluster: defaultCluster}}
		f.lenders = append(f.lenders, l)
		f.register(l, 0)
	}
	f.setSources(0, "near", "far")
	f.toggleDrain(f.lenders[0], 0)
	f.try(0, func(node int) error { return f.setFallback(node, laptopNamespace, []string{f.service.namespaceID()}) })
	return f
}

// due is the instance that the manual promises the consumers, or nil.
func (f *failover) due() *lender {
	for _, namespace := range append([]string{f.service.namespaceID()}, f.sources...) {
		for _, l := range f.lenders {
			if l.real.service.namespace == namespace && !l.absent && !l.drained && !l.held {
				return l
			}
		}
	}
	return nil
}

// switchOver returns what consumers see of the change that has just been noted.
func (f *failover) switchOver() effects {
	e, next := effects{}, f.due()
	if f.listed != nil && f.listed != next {
		e[f.listed.seen] = judge.Change{Op: judge.Deregister}
	}
	if next != nil && (f.listed != next || next.seen.version != next.real.version) {
		in, _ := next.real.lasting()
		e[next.seen], next.seen.version = registration(in), next.real.version
	}
	f.listed = next
	return e
}

// try makes that change, through each node in turn.
func (f *failover) try(node int, call func(node int) error) {
	f.insist(f.switchOver(), func() error {
		node++
		return call(node - 1)
	})
}

func (f *failover) register(l *lender, node int) {
	l.absent = false
	l.real.version++
	_, params := l.real.lasting()
	f.try(node, func(node int) error { return f.sendOnce(l.real, node, http.MethodPost, params) })
}

func (f *failover) setSources(node int, sources ...string) {
	f.sources = sources
	f.try(node, func(node int) error { return f.setFallback(node, f.service.namespaceID(), sources) })
}

func (f *failover) toggleDrain(l *lender, node int) {
	l.drained = !l.drained
	f.command(node, l.real.commandLine("drain", fmt.Sprint("--undo=", !l.drained)))
}

func (f *failover) command(node int, args []string) {
	first := node
	f.try(node, func(node int) error {
		ran := rollcall(append(args, "--yes", anyStop, f.through(node))...)
		if ran.Code == cli.ExitNotFound && node != first && slices.Contains(args, "--undo=true") { // an attempt of unknown outcome has ended it
			return nil
		}
		return outcome(ran)
	})
}

// step makes one change, unless another is under way. If that takes an instance from the consumers, it waits for them.
func (f *failover) step(r *rand.Rand, node int) {
	select {
	case f.turn <- struct{}{}:
		defer func() { <-f.turn }()
	default:
		return
	}
	before := f.listed
	event, waitAt := f.alter(r, node)
	if f.listed == before {
		return
	}
	f.story.count(event)
	if before == nil || waitAt == "" || f.restores || r.IntN(2) == 0 { // a restore needs the turn, which a wait can keep for minutes
		return
	}
	if w := f.beginWait(r); w != nil {
		f.askAt(waitAt, w, node, shortTimeout)
		f.endWait(before.seen, w)
	}
}

// alter returns the route that waits for its change, if that can remove an instance.
func (f *failover) alter(r *rand.Rand, node int) (event, waitAt string) {
	l := pick(r, f.lenders...)
	if f.listed != nil && r.IntN(2) == 0 {
		l = f.listed
	}
	held := rule{l.real.service, []netip.Addr{l.real.addr.Addr()}, "lane", "spare"}
	switch choice := r.IntN(7); {
	case choice < 2:
		f.setSources(node, pick(r, nil, []string{"far"}, []string{"far", "near"}, []string{"near", "far"}, []string{"unused", "near"})...)
		return fallbackChanged, "/api/v1/fallback/wait?" + url.Values{"namespace": {f.service.namespaceID()}, "source": f.sources, "limit": {"1000"}}.Encode()
	case l.absent, choice == 2:
		f.register(l, node)
	case l.drained:
		f.toggleDrain(l, node)
	case l.held:
		l.held = false
		f.command(node, held.commandLine("--undo=true"))
	case choice == 3:
		l.held = true
		f.command(node, held.commandLine())
		waitAt = held.waitTarget()
	case choice == 4 || f.restores: // a restore gives a service without instances those of its backup
		f.toggleDrain(l, node)
		waitAt = l.real.waitTarget(true)
	default:
		l.absent = true
		f.try(node, func(node int) error { return f.sendOnce(l.real, node, http.MethodDelete, "") })
		waitAt = l.real.waitTarget(true)
	}
	return failsOver, waitAt
}

// live also makes changes between the faults.
func (f *failover) live(r *rand.Rand) {
	for clock.Sleep(f.changes, between(r, 0, pick(r, time.Second, 30*time.Second))) {
		f.step(r, pick(r, f.nodes...))
	}
}

// beforeBackup takes the turn until restored gives it back. These methods allow a nil failover.
func (f *failover) beforeBackup() {
	if f != nil {
		f.turn <- struct{}{}
		f.saved = f.sources
	}
}

// afterBackup changes the rule, which the restore must undo.
func (f *failover) afterBackup() {
	if f != nil {
		f.setSources(0, "far", "unused")
	}
}

func (f *failover) restored(s judge.Span) {
	if f != nil {
		f.sources = f.saved
		f.switchOver().record(s.From, nil)
		<-f.turn
	}
}

func (f *failover) offers() (all []*offer) {
	for i := 0; f != nil && i < len(f.lenders); i++ {
		all = append(all, f.lenders[i].seen)
	}
	return all
}

// judgeStamps checks that each new list of the switching service at a node has a higher stamp, since SDKs discard it otherwise.
func (w *world) judgeStamps(report *judge.Report) {
	for _, r := range w.readers.all {
		var last list
		for _, d := range r.lists.of[service{w.setup.namespace, switchingService}] {
			if d.stamp == 0 { // the service has been cleaned up
				continue
			}
			grows := d.stamp > last.stamp || d.stamp == last.stamp && reflect.DeepEqual(d.usable, last.usable)
			report.Check(judge.Forward, grows, "at %s, the reader of %s got %v after %v", judge.Clock(d.held[0]), r.name(), d.list, last)
			last = d.list
		}
	}
}
