package simulation

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"reflect"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const configGroup = "DEFAULT_GROUP"

// configCount is large enough that a configuration changes seldom, so that its next change hides no lost notification.
const configCount = 16

// What happens to a configuration.
const (
	configPublished = "a configuration is published"
	configTwice     = "a configuration is published twice in a row"
	configCreated   = "an absent configuration is created"
	configDeleted   = "a configuration is deleted"
	configRestored  = "a restore changes a configuration"
	grayPublished   = "a gray release starts or changes"
	grayStopped     = "a gray release is stopped"
	grayPromoted    = "a gray release is promoted"
)

var configEvents = []string{configPublished, configTwice, configCreated, configDeleted, configRestored, grayPublished, grayStopped, grayPromoted}

// contents are the state of a configuration. The zero value is an absent one.
type contents struct {
	formal, gray string
	grayHosts    string // with commas between them
}

func (c contents) at(host netip.Addr) string {
	if slices.Contains(strings.Split(c.grayHosts, ","), host.String()) {
		return c.gray
	}
	return c.formal
}

// revision is a change, from its first attempt to its acknowledgement.
type revision struct {
	judge.Span
	contents
}

// configuration belongs to the goroutine that has taken it from the publisher, except for its names.
type configuration struct {
	namespace, dataID string
	now               contents
	revisions         []revision
	// doubtful is a change with an attempt of unknown outcome. Since that may still take effect, no other follows it.
	doubtful *revision
}

// publisher changes the configurations that have listeners. It is safe for concurrent use.
type publisher struct {
	ctx       context.Context // ends with the run
	setup     setup
	story     *story
	hosts     []netip.Addr // for gray releases
	all       []*configuration
	http      *http.Client
	sdk       *sdkmodel.Configs // in the default namespace
	failures  atomic.Int64      // of the SDK's tries
	published func(*rand.Rand, *configuration)
	running   sync.WaitGroup

	mu     sync.Mutex
	idle   []*configuration // the one that has rested longest comes first
	paused bool
}

// anyRoute leaves a change to the SDK if that can make it, and otherwise to any node.
const anyRoute = -1

// startConfigs starts the publisher, and listeners of which one for each SDK is on the given host.
func (w *world) startConfigs(ctx, changes context.Context, r *rand.Rand, hosts []netip.Addr) {
	host := w.network.newHost()
	p := &publisher{ctx: ctx, setup: w.setup, story: w.story, hosts: hosts, http: httpFrom(host, 5*time.Second), published: w.readBack}
	o := sdkOptions(r, pick(r, sdkmodel.Java, sdkmodel.Go), host, w.everyNode())
	o.Observer = p
	w.publisher, p.sdk = p, sdkmodel.StartConfigs(o)
	p.populate(r)
	w.startListeners(ctx, r, hosts)
	w.running.Go(func() {
		for clock.Sleep(changes, between(r, time.Second, 12*time.Second)) {
			p.change(r, anyRoute, 0)
		}
	})
}

// stopConfigs follows the end of the world's goroutines.
func (w *world) stopConfigs() {
	w.publisher.running.Wait()
	w.publisher.sdk.Close()
	w.publisher.http.CloseIdleConnections()
	for _, l := range w.listeners {
		l.client.Close()
	}
}

// Listed and Failed make the publisher an observer of its SDK.
func (p *publisher) Listed(string, []byte)       {}
func (p *publisher) Failed(sdkmodel.Step, error) { p.failures.Add(1) }

func (p *publisher) populate(r *rand.Rand) {
	namespaces := p.setup.everyNamespace()
	for i := range configCount {
		c, own := &configuration{namespace: namespaces[i%len(namespaces)], dataID: fmt.Sprint("config-", i/len(namespaces))}, branch(r)
		if p.all = append(p.all, c); p.setup.has(withDeletions) && r.IntN(4) == 0 {
			continue
		}
		p.running.Go(func() {
			if p.apply(own, c, configPublished, 0); p.setup.has(withGray) && own.IntN(2) == 0 {
				p.apply(own, c, grayPublished, 0)
			}
		})
	}
	p.running.Wait()
	p.idle = slices.Clone(p.all)
	r.Shuffle(len(p.idle), reflect.Swapper(p.idle))
}

// publishLead is about how many times the latency a change takes to reach a listener.
const publishLead = 8

// publishBefore has a change be on its way to the nodes or to its listeners when a fault begins.
func (d *director) publishBefore(r *rand.Rand, fault time.Time) {
	d.appoint(fault.Add(-between(r, 0, publishLead*d.setup.latency)), func() { d.publisher.change(r, pick(r, anyRoute, d.nodes.leader().index), 0) })
}

// publishDuring makes a change early in a fault, through a node that is not its victim.
func (d *director) publishDuring(r *rand.Rand, t target, lasts time.Duration) {
	d.publisher.change(r, t.other.index, between(r, 0, min(lasts/2, 3*time.Second)+time.Millisecond))
}

// change has a configuration changed after a delay, unless the publisher is paused. It does not block.
func (p *publisher) change(r *rand.Rand, node int, delay time.Duration) {
	r = branch(r)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.paused || len(p.idle) == 0 {
		return
	}
	c := p.idle[0]
	p.idle = p.idle[1:]
	p.running.Go(func() {
		time.Sleep(delay)
		event := p.choose(r, c.now)
		p.story.count(event)
		if p.apply(r, c, event, node); event == configTwice && c.doubtful == nil {
			time.Sleep(between(r, 0, 4*p.setup.latency))
			p.apply(r, c, event, node)
		}
		if p.published(r, c); p.setup.has(withRewrites) && !p.setup.has(withDeletions) && c.namespace == "" && r.IntN(4) == 0 { // a swap creates an absent one
			err := p.sdk.Swap(configGroup, c.dataID, "never its content", "swapped")
			p.story.check(judge.Harmless, err != nil, "a swap of %s with a wrong checksum has succeeded", c.dataID)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		if c.doubtful == nil {
			p.idle = append(p.idle, c)
		}
	})
}

func (p *publisher) choose(r *rand.Rand, now contents) string {
	switch {
	case now.formal == "":
		return configCreated
	case p.setup.has(withDeletions) && r.IntN(3) == 0:
		return configDeleted
	case now.gray != "":
		return pick(r, configPublished, grayPublished, grayStopped, grayPromoted)
	case p.setup.has(withGray) && r.IntN(2) == 0:
		return grayPublished
	case r.IntN(9) == 0:
		return configTwice
	}
	return configPublished
}

// next returns the contents after an event, and the request for it on the Nacos route.
func (p *publisher) next(r *rand.Rand, c *configuration, event string) (next contents, method, params string) {
	next, text := c.now, fmt.Sprintf("%s.%s.%d", cmp.Or(c.namespace, "public"), c.dataID, len(c.revisions)+1)
	switch event {
	case configDeleted:
		return contents{}, http.MethodDelete, ""
	case grayStopped:
		return contents{formal: next.formal}, http.MethodDelete, "&beta=true"
	case grayPromoted:
		return contents{formal: next.gray}, "", ""
	case grayPublished:
		chosen := r.Perm(len(p.hosts))
		next.gray = cmp.Or(pick(r, "", next.gray), text+".gray") // at times only the hosts change
		next.grayHosts = p.hosts[chosen[0]].String() + "," + p.hosts[chosen[1]].String()
		return next, http.MethodPost, "&content=" + next.gray + "&betaIps=" + next.grayHosts
	}
	next.formal = text
	return next, http.MethodPost, "&content=" + text
}

// apply repeats a change, through the nodes in turn, until it is acknowledged.
func (p *publisher) apply(r *rand.Rand, c *configuration, event string, node int) {
	next, method, params := p.next(r, c, event)
	change, nodes := revision{judge.Span{From: time.Now(), To: judge.Never}, next}, p.setup.size+p.setup.spares
	bySDK := node == anyRoute && c.namespace == "" && method == http.MethodPost && event != grayPublished
	if node == anyRoute {
		node = r.IntN(nodes)
	}
	for ; ; node = (node + 1) % nodes {
		var done, doubt bool
		var response any
		switch {
		case bySDK:
			failures := p.failures.Load()
			response = p.sdk.Publish(configGroup, c.dataID, next.formal)
			done, doubt = response == nil, p.failures.Load() != failures
		case event == grayPromoted:
			result := rollcall("configs", "promote", c.dataID, "beta", "--yes", anyStop, "-n", cmp.Or(c.namespace, "public"), addrFlag(node))
			done, response = result.Code == cli.ExitOK || result.Code == cli.ExitNotFound && c.doubtful != nil, result
			doubt = !done && result.Code != cli.ExitUnavailable && result.Code != cli.ExitNotFound
		default:
			w := sendWrite(p.ctx, p.http, method, node, configTarget(c.namespace, configGroup, c.dataID)+params)
			done, doubt, response = w.Outcome == judge.Acknowledged, w.Outcome == judge.Unknown, w.Response
		}
		if doubt {
			c.doubtful = &change
		}
		if done {
			change.To = time.Now()
			break
		}
		if !clock.Sleep(p.ctx, time.Second) {
			p.story.check(judge.Available, false, "%s, for %s, never got through: %v", event, c.dataID, response)
			break
		}
	}
	c.now, c.revisions = next, append(c.revisions, change)
}

// withoutPublisher holds the publisher while a function runs, which may end the goroutine.
func (d *director) withoutPublisher(f func()) {
	d.publisher.setPaused(true)
	defer d.publisher.setPaused(false)
	d.await(d.publisher.running.Wait)
	f()
}

func (p *publisher) setPaused(paused bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.paused = paused
}

// restored notes, during a pause, that a backup was put back.
func (p *publisher) restored(r restore) {
	for _, c := range p.all {
		var saved contents
		for _, earlier := range c.revisions {
			if !earlier.To.After(r.save.From) {
				saved = earlier.contents
			}
		}
		if saved != c.now {
			p.story.count(configRestored)
		}
		c.now, c.revisions = saved, append(c.revisions, revision{r.restore, saved})
		if c.doubtful != nil {
			c.revisions = append(c.revisions, revision{judge.Span{From: r.restore.From, To: judge.Never}, c.doubtful.contents})
		}
	}
}
