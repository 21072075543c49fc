package proofs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// calledBack makes a change and waits for a new callback with this list.
func (k *grpcTrial) calledBack(feed *agent.Feed, change func(), want ...agent.Host) {
	k.t.Helper()
	before := feed.Len()
	change()
	k.await(grpcSeenWithin, feed, before, grpcIsList(want...))
}

func grpcPushed(k *grpcTrial) {
	a, b, follower := k.pair()
	third := k.next(k.next(follower))
	service := k.name("pushed")
	one := grpcHost(1)
	two := grpcHost(2)
	feed := k.subscribe(b, service)
	k.calledBack(feed, func() { k.register(a, service, one) }, one)
	k.calledBack(feed, func() { k.registerByHTTP(third, service, two) }, one, two)
	k.calledBack(feed, func() { k.register(a, service, grpcMark(one, "v", "2")) }, one, two)
	k.calledBack(feed, func() { k.deregisterByHTTP(follower, service, two) }, one)
	k.calledBack(feed, func() { k.deregister(a, service, one) })
	k.calledBack(feed, func() { k.register(a, service, one) }, one)
}

// grpcBurst makes changes that share a millisecond, since SDKs drop a list whose time is not newer.
func grpcBurst(k *grpcTrial) {
	b := k.open(k.cluster.Nodes...)
	defer b.Close(k.ctx)
	service := k.name("burst")
	feed := k.subscribe(b, service)
	hosts := grpcHosts(30)
	errs := make([]error, len(hosts))
	var writes sync.WaitGroup
	for i, h := range hosts {
		at := k.cluster.Nodes[i%len(k.cluster.Nodes)]
		writes.Go(func() { errs[i] = k.write(at, http.MethodPost, service, h) })
	}
	writes.Wait()
	must(k.t, errors.Join(errs...))
	k.await(grpcScenarioTimeout, feed, 0, grpcIsList(hosts...))
}

// grpcDubboName uses characters that Nacos 1 refuses, and looks for the subscriber with the v3 admin API.
func grpcDubboName(k *grpcTrial) {
	c := k.open(k.cluster.Nodes[0])
	defer c.Close(k.ctx)
	service := k.name("providers:shop.Cart$Iface:*:")
	feed := k.subscribe(c, service)
	k.register(c, service, grpcHost(1))
	k.await(grpcScenarioTimeout, feed, 0, grpcIsList(grpcHost(1)))
	query := url.Values{"serviceName": {service}}
	k.until(grpcLateWithin, func(ctx context.Context) error {
		body, err := grpcFetch(ctx, k.cluster.Nodes[1], http.MethodGet, "/nacos/v3/admin/ns/service/subscribers", query)
		if err == nil && !bytes.Contains(body, []byte(`"agent":"Nacos-`)) {
			return fmt.Errorf("another node shows %s", body)
		}
		return err
	})
}

func grpcUnsubscribed(k *grpcTrial) {
	_, b, follower := k.pair()
	service := k.name("unsubscribed")
	feed := k.subscribe(b, service)
	k.calledBack(feed, func() { k.registerByHTTP(follower, service, grpcHost(1)) }, grpcHost(1))
	must(k.t, b.Unsubscribe(k.ctx, defaultGroup, service))
	before := feed.Len()
	k.registerByHTTP(follower, service, grpcHost(2))
	time.Sleep(grpcHoldFor)
	if slices.ContainsFunc(feed.Since(before), grpcIsList(grpcHosts(2)...)) {
		k.t.Fatal("called back with the second instance after unsubscribing")
	}
}

// grpcFuzzyWatch hears of a service that was there before, of a new one, and of its end.
func grpcFuzzyWatch(k *grpcTrial) {
	_, b, follower := k.pair()
	early := k.name("fuzzy-early")
	late := k.name("fuzzy-late")
	k.registerByHTTP(follower, early, grpcHost(1))
	feed, err := b.Fuzzy(k.ctx, defaultGroup, k.name("fuzzy-*"))
	must(k.t, err)
	hears := func(change, service string) {
		k.t.Helper()
		k.await(2*grpcSeenWithin, feed, 0, func(l agent.Line) bool { return l.Change == change && l.Service == service })
	}
	hears("ADD_SERVICE", early)
	k.registerByHTTP(follower, late, grpcHost(1))
	hears("ADD_SERVICE", late)
	k.deregisterByHTTP(follower, late, grpcHost(1))
	hears("DELETE_SERVICE", late)
}

// grpcLatency changes 20 services in turn through one node. It takes the time from the beginning of each call until a
// subscriber at another node is called back with that change or a newer one. Every change must arrive. The times are
// only shown, since they depend on the machine.
func grpcLatency(k *grpcTrial) {
	a, b, _ := k.pair()
	var services []string
	var feeds []*agent.Feed
	for i := range 20 {
		services = append(services, k.name(fmt.Sprint("latency-", i)))
		k.register(a, services[i], grpcMark(grpcHost(1), "seq", "0"))
		feeds = append(feeds, k.subscribe(b, services[i]))
	}
	var delays []int64
	for seq, began := range grpcChangeSteadily(k, a, services) {
		l := k.await(grpcSeenWithin, feeds[seq%len(feeds)], 0, func(l agent.Line) bool { return grpcSequence(l) > seq })
		delays = append(delays, (l.Began-began)/1000)
	}
	slices.Sort(delays)
	n := len(delays)
	k.t.Logf("%d changes: median %d ms, p99 %d ms, most %d ms", n, delays[n/2], delays[n*99/100], delays[n-1])
}

// grpcChangeSteadily returns when each of its calls began, in microseconds of the wall clock.
func grpcChangeSteadily(k *grpcTrial, a *agent.Client, services []string) []int64 {
	const (
		changes = 1000
		every   = 10 * time.Millisecond
	)
	began := make([]int64, changes)
	errs := make([]error, len(services))
	start := time.Now()
	var calls sync.WaitGroup
	for i, service := range services { // the changes of one service must not overtake each other
		calls.Go(func() {
			for seq := i; seq < changes; seq += len(services) {
				time.Sleep(time.Until(start.Add(time.Duration(seq) * every)))
				l, err := a.Register(k.ctx, defaultGroup, service, grpcMark(grpcHost(1), "seq", strconv.Itoa(seq+1)))
				if err != nil {
					errs[i] = err
					return
				}
				began[seq] = l.Began
			}
		})
	}
	calls.Wait()
	must(k.t, cmp.Or(errs...))
	return began
}

// grpcSequence is the number of the change that a callback brings, counted from 1, or 0 for none.
func grpcSequence(l agent.Line) int {
	if len(l.Hosts) != 1 {
		return 0
	}
	n, _ := strconv.Atoi(l.Hosts[0].Metadata["seq"])
	return n
}
