package simulation

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gin-gonic/gin"
	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

var (
	dayWaits     = flag.Int("waits", 8, "how many drains an ordinary day has")
	dayConsumers = flag.Int("consumers", 2*dayApps, "how many consumers run at a time on that day")
	dayRollouts  = flag.Duration("rollout-pause", 30*time.Second, "the pause between two rollouts of consumers on that day")
)

const (
	dayService = "orders"
	// A drain begins about every drainEvery, and lasts for drainedFor. With so many providers, each is back in all lists before its next.
	drainEvery, drainedFor, dayProviders = 20 * time.Second, 70 * time.Second, 12
)

var dayNodes = []int{0, 1, 2}

// TestOrdinaryDay drains instances of a healthy cluster while consumers come and go. Each drain is awaited twice at
// the same time: with no option, as in docs/guide/deploy.md, and by a hurried pipeline that leaves consumers out.
func TestOrdinaryDay(t *testing.T) {
	gin.SetMode(gin.ReleaseMode)
	guide := new(pipeline)
	hurried := &pipeline{flags: []string{"--wait-timeout", "60s", "--ignore", "silent", "--ignore", "agent=" + scriptAgent}}
	defer t.Logf("as in the guide: %v\nhurried: %v", guide, hurried)
	memnet.Test(t, func(t *testing.T) { playDay(t, rand.New(rand.NewPCG(*firstSeed, 0)), guide, hurried) })
	for _, p := range []*pipeline{guide, hurried} {
		if 100*len(p.took) < 99**dayWaits {
			t.Errorf("fewer than 99%% of the waits with %q succeeded: %q", p.flags, p.failures)
		}
	}
	if hurried.leftOut["silent"] == 0 || hurried.leftOut["agent"] == 0 || guide.leftOut["exited"] == 0 {
		t.Error("the waits did not meet all of a silent consumer, the script and a poller that has exited")
	}
}

func playDay(t *testing.T, r *rand.Rand, pipelines ...*pipeline) {
	f := &dayFleet{t: t, network: startDayCluster(t), slots: make([]*process, *dayConsumers)}
	var providers []netip.Addr
	for range dayProviders {
		host := f.network.newHost()
		client := sdkmodel.StartDiscovery(sdkOptions(r, sdkmodel.Java, host, dayNodes))
		defer client.Close()
		f.must(client.Register(dayService, instanceAt(host)))
		providers = append(providers, host)
	}
	for slot := range f.slots {
		f.start(r, slot)
		defer func() { f.slots[slot].client.Close() }()
	}
	ctx, cancel := context.WithCancel(t.Context())
	var churn, drains sync.WaitGroup
	defer inOrder(drains.Wait, cancel, churn.Wait)()
	forDepartures, forRollouts, forScript := branch(r), branch(r), branch(r)
	churn.Go(func() { f.depart(ctx, forDepartures) })
	churn.Go(func() { f.rollOut(ctx, forRollouts, *dayRollouts) })
	churn.Go(func() { f.monitor(ctx, forScript) })
	for i := range *dayWaits {
		time.Sleep(between(r, drainEvery*3/4, drainEvery*5/4))
		drains.Go(func() { f.drain(providers[i%len(providers)], dayNodes[i%len(dayNodes)], pipelines) })
	}
}

func startDayCluster(t *testing.T) *network {
	clitest.New(t, commands) // hides the settings of whoever runs the test
	t.Setenv(cli.EnvName("timeout"), "")
	n, defaults := newNetwork(len(dayNodes), time.Millisecond), server.DefaultOptions()
	cluster.Start(t, len(dayNodes), func(o *server.Options) {
		node := slices.IndexFunc(dayNodes, func(i int) bool { return nodeID(i) == o.NodeID })
		o.HTTPAddr, o.PushAddr, o.Logger = httpAddr(node), nodeHost(node).String()+":0", hclog.NewNullLogger()
		o.SessionTTL, o.ClientPauseLimit = defaults.SessionTTL, defaults.ClientPauseLimit
	})
	n.wires.SetOrigin(n.newHost()) // the operator's
	return n
}

// drain takes a provider out through a node, and judges each success by what the consumers hold until the drain ends.
func (f *dayFleet) drain(provider netip.Addr, node int, pipelines []*pipeline) {
	command := []string{"drain", dayService, netip.AddrPortFrom(provider, appPort).String(), addrFlag(node)}
	began := time.Now()
	holders := slices.DeleteFunc(f.everyCaller(), func(c *caller) bool { _, held := c.after(began, provider.String()); return !held })
	if len(holders) < len(f.slots) {
		f.t.Errorf("%s: only %d consumers have %s before its drain", judge.Clock(began), len(holders), provider)
	}
	var waits sync.WaitGroup
	for _, p := range pipelines {
		waits.Go(func() {
			done := p.wait(f.t, command)
			time.Sleep(time.Until(began.Add(drainedFor)))
			if done.Done {
				f.judge(done, provider)
			}
		})
	}
	waits.Wait()
	if r := rollcall(append(command, "--undo")...); r.Code != cli.ExitOK {
		f.t.Errorf("the end of a drain: %+v", r)
	}
}

func (f *dayFleet) judge(done success, provider netip.Addr) {
	for _, c := range f.everyCaller() {
		ran, held := c.after(done.at, provider.String())
		switch as := done.leftOutAs(c.host); {
		case as == "" && held:
			f.t.Errorf("%s: the wait succeeded, but %s at %s had %s: %+v", judge.Clock(done.at), c.kind, c.host, provider, done.Rollout)
		case as != "" && ran && (c.kind != scriptAgent || as != "agent"):
			f.t.Errorf("%s: the wait left out %s at %s as %s, although it still reads", judge.Clock(done.at), c.kind, c.host, as)
		}
	}
}

// pipeline is one way to wait, with its outcomes. wait is safe for concurrent use.
type pipeline struct {
	flags []string

	mu       sync.Mutex
	took     []time.Duration // by each success
	leftOut  map[string]int  // by the reason, over all waits
	failures []string
}

func (p *pipeline) wait(t *testing.T, drain []string) success {
	began := time.Now()
	r := rollcall(slices.Concat(drain, []string{"--wait", "-o", "json"}, p.flags)...)
	var printed struct{ Wait apiv1.Rollout }
	err := json.Unmarshal([]byte(r.Stdout), &printed)
	result := printed.Wait
	if err != nil || result.Done != (r.Code == cli.ExitOK) || result.LeftOutTotal != len(result.LeftOut) {
		t.Errorf("the result does not fit the exit code, or does not name whom it left out: %v %+v", err, r)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.leftOut == nil {
		p.leftOut = map[string]int{}
	}
	for _, c := range result.LeftOut {
		p.leftOut[c.LeftOutAs]++
	}
	if result.Done {
		p.took = append(p.took, time.Since(began).Round(100*time.Millisecond))
	} else {
		p.failures = append(p.failures, judge.Clock(began)+": "+r.Stderr)
	}
	return success{time.Now(), result}
}

func (p *pipeline) String() string {
	text := fmt.Sprintf("%d of %d waits succeeded", len(p.took), len(p.took)+len(p.failures))
	if took := slices.Sorted(slices.Values(p.took)); len(took) > 0 {
		text += fmt.Sprintf(", in a median of %v and at most %v", took[len(took)/2], took[len(took)-1])
	}
	return fmt.Sprint(text, "; left out: ", p.leftOut)
}
