package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	raceJudged    = "an operator's call races a deregistration"
	raceOfTwins   = "an edit races the verdict on a deregistration"
	raceOvertakes = "an operator's call begins before a deregistration's response"

	racedWeight = 7
	// An operator's call is the later one if it begins headStart after a deregistration, or farHeadStart while peer links are slow.
	headStart, farHeadStart = 20 * time.Millisecond, 500 * time.Millisecond
)

// raced has a namespace of its own, so that no wait counts its readers.
var raced = service{"races", "raced"}

// racers are providers whose deregistrations an operator does not wait for. In each race the operator sets one value before the
// call and another after it. When the provider has registered again, a consumer must get the second value and not the first.
type racers struct {
	*world
	host           netip.Addr
	client         *http.Client
	provider, twin *sdkmodel.Naming
	failures       atomic.Int64 // counts the SDKs' failed attempts and their own repetitions
	races          []race
}

// race has a port of its own, so that a call which failed cannot reach into another.
type race struct {
	port int
	// A script uses HTTP. A twin is a second process on the address, whose claim the deregistration challenges.
	byScript, withTwin bool
	// drainsFirst says that the drain is the older value, and the weight the newer.
	drainsFirst bool
	node        int // takes the deregistration
	gap         time.Duration
	whole, call judge.Span
	listed      bool
	weight      float64
}

// startRaces adds races to the odd seeds. It has its own random numbers, and so leaves the seed's other choices alone.
func (w *world) startRaces(changes context.Context, seed uint64) *racers {
	rs := &racers{world: w}
	if seed%2 == 0 {
		return rs
	}
	r := rand.New(rand.NewPCG(seed, 1))
	rs.host = w.network.newHost()
	w.running.Go(func() {
		rs.client = httpFrom(rs.host, 5*time.Second)
		defer rs.client.CloseIdleConnections()
		rs.provider = rs.startSDK(r)
		defer rs.provider.Close()
		rs.twin = rs.startSDK(r)
		defer rs.twin.Close()
		for port := 1; clock.Sleep(changes, between(r, 0, time.Second)); port++ {
			rs.run(changes, r, port)
		}
	})
	return rs
}

// startSDK takes Go, because Java can repeat a deregistration that is still under way without telling.
func (rs *racers) startSDK(r *rand.Rand) *sdkmodel.Naming {
	o := sdkOptions(r, sdkmodel.Go, rs.host, rs.everyNode())
	o.Namespace = raced.namespace
	o.Observer = rs
	return sdkmodel.StartNaming(o)
}

// Listed, Failed and Repeated make the racers an observer of their SDKs.
func (*racers) Listed(string, []byte)                              {}
func (rs *racers) Failed(sdkmodel.Step, error)                     { rs.failures.Add(1) }
func (rs *racers) Repeated(string, []sdkmodel.Instance, time.Time) { rs.failures.Add(1) }

// run keeps a race only if each call succeeded at its first attempt: a repeated call is a later one.
func (rs *racers) run(ctx context.Context, r *rand.Rand, port int) {
	kind := r.IntN(3)
	c := race{port: port, byScript: kind == 0, withTwin: kind == 1, drainsFirst: r.IntN(2) == 0, node: pick(r, rs.everyNode()...)}
	c.gap = between(r, headStart, pick(r, 2*headStart, 10*headStart, time.Second))
	via := pick(r, rs.everyNode()...)
	began := time.Now()
	failures := rs.failures.Load()
	seat, _, seated := rs.provider.Settled()
	for _, step := range []func() error{
		func() error { return rs.registerTwin(&c) },
		func() error { return rs.register(ctx, &c, via) },
		func() error { return rs.operate(ctx, &c, via, c.drainsFirst) },
		func() error { return rs.overlap(ctx, &c, via) },
		func() error {
			clock.Sleep(ctx, pick(r, 0, 0, 4*time.Second)) // before or after the verdict on the twin
			return rs.register(ctx, &c, via)
		},
		func() error { return rs.read(ctx, &c, via) },
	} {
		if err := step(); err != nil {
			return
		}
	}
	c.whole = since(began)
	if !c.byScript {
		node, _, settled := rs.provider.Settled()
		if !seated || !settled || node != seat || rs.failures.Load() != failures {
			return
		}
		c.node = rs.setup.first + node
	}
	rs.races = append(rs.races, c)
}

func (rs *racers) instance(c *race) sdkmodel.Instance {
	return sdkmodel.Instance{IP: rs.host.String(), Port: c.port, Cluster: defaultCluster, Weight: 1}
}

func (rs *racers) target(c *race) string {
	return fmt.Sprintf("/nacos/v1/ns/instance?%s&ip=%s&port=%d", raced.query(), rs.host, c.port)
}

func (rs *racers) registerTwin(c *race) error {
	if !c.withTwin {
		return nil
	}
	return rs.twin.Register(raced.name, rs.instance(c))
}

func (rs *racers) register(ctx context.Context, c *race, node int) error {
	if c.byScript {
		return rs.send(ctx, http.MethodPost, node, rs.target(c), "", nil)
	}
	return rs.provider.Register(raced.name, rs.instance(c))
}

func (rs *racers) deregister(ctx context.Context, c *race) error {
	if c.byScript {
		return rs.send(ctx, http.MethodDelete, c.node, rs.target(c), "", nil)
	}
	return rs.provider.Deregister(raced.name, rs.instance(c))
}

// overlap deregisters, and sets the newer value without waiting for that.
func (rs *racers) overlap(ctx context.Context, c *race, node int) error {
	var operator sync.WaitGroup
	var refusal error
	began := time.Now()
	operator.Go(func() {
		time.Sleep(c.gap)
		refusal = rs.operate(ctx, c, node, !c.drainsFirst)
	})
	err := rs.deregister(ctx, c)
	c.call = since(began)
	operator.Wait()
	return errors.Join(err, refusal)
}

// operate drains or sets the weight. Beside a twin it makes an edit, since an override stays while any claim does.
func (rs *racers) operate(ctx context.Context, c *race, node int, drains bool) error {
	key := fmt.Sprintf("?namespace=%s&service=%s&ip=%s&port=%d", raced.namespace, raced.name, rs.host, c.port)
	switch {
	case c.withTwin && drains:
		return rs.send(ctx, http.MethodPut, node, rs.target(c)+"&enabled=false", "", nil)
	case c.withTwin:
		return rs.send(ctx, http.MethodPut, node, fmt.Sprint(rs.target(c), "&weight=", racedWeight), "", nil)
	case drains:
		return rs.send(ctx, http.MethodPut, node, "/api/v1/drain"+key, "{}", nil)
	}
	return rs.send(ctx, http.MethodPut, node, "/api/v1/override"+key+"&keepDrain=true", fmt.Sprintf(`{"weight":%d}`, racedWeight), nil)
}

// read notes what a consumer gets.
func (rs *racers) read(ctx context.Context, c *race, node int) error {
	var got struct {
		Hosts []struct {
			Port   int
			Weight float64
		}
	}
	err := rs.send(ctx, http.MethodGet, node, "/nacos/v1/ns/instance/list?consistency=linearizable&"+raced.query(), "", &got)
	for _, host := range got.Hosts {
		if host.Port == c.port {
			c.listed = true
			c.weight = host.Weight
		}
	}
	return err
}

// send makes one request, and decodes the response unless into is nil.
func (rs *racers) send(ctx context.Context, method string, node int, target, body string, into any) error {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+httpAddr(node)+target, strings.NewReader(body))
	if err != nil {
		return err
	}
	req.Header.Set("User-Agent", "Nacos-Java-Client:v2.5.1")
	if body != "" {
		req.Header.Set("Content-Type", "application/json")
	}
	authorize(req)
	response, err := rs.client.Do(req)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("%s: %s", response.Status, text)
	}
	if err != nil || into == nil {
		return err
	}
	return json.Unmarshal(text, into)
}

// judgeRaces needs the racers and the director to have ended.
func (rs *racers) judgeRaces() {
	for _, c := range rs.races {
		if rs.rewound(c.whole) {
			continue
		}
		rs.story.check(judge.Current, c.listed || !c.drainsFirst, "a drain from before a deregistration has outlasted it: %v", c)
		if !rs.ordered(c) {
			continue
		}
		rs.story.count(raceJudged)
		if c.withTwin {
			rs.story.count(raceOfTwins)
		}
		if c.overtakes() {
			rs.story.count(raceOvertakes)
		}
		rs.story.check(judge.Drained, !c.listed || c.drainsFirst && c.weight == racedWeight, "a deregistration has ended a later value: %v", c)
	}
}

func (c race) overtakes() bool { return !c.call.From.Add(c.gap).After(c.call.To) }

func (c race) String() string {
	return fmt.Sprintf("port %d (script %t, twin %t, drain first %t) was deregistered at %s %v and changed %v after that began; listed %t with weight %g",
		c.port, c.byScript, c.withTwin, c.drainsFirst, nodeID(c.node), c.call, c.gap, c.listed, c.weight)
}

// rewound reports whether a restore or a recovery may have undone a write of a span.
func (rs *racers) rewound(s judge.Span) bool {
	return slices.ContainsFunc(rs.timeline.recoveries, s.Contains) ||
		slices.ContainsFunc(rs.timeline.restores, func(r restore) bool { return overlap(r.restore, s) })
}

// ordered reports whether the deregistration had reached its node before the operator's call, and a majority could tell so.
func (rs *racers) ordered(c race) bool {
	if !c.overtakes() {
		return true
	}
	meets := func(s judge.Span) bool { return overlap(s, c.call) }
	unreached := func(t *trouble) bool {
		away := (t.silent || t.down) && meets(longer(t.Span, settle))
		return slices.Contains(t.nodes, c.node) && (away || t.congested && meets(t.Span))
	}
	return !slices.ContainsFunc(rs.timeline.troubles, unreached) && !slices.ContainsFunc(rs.timeline.outages(), meets) &&
		(c.gap >= farHeadStart || !slices.ContainsFunc(rs.timeline.distant, meets))
}
