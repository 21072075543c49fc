package simulation

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	// The first pollingApps of the dayApps applications use Java 1.4.
	dayApps, pollingApps = 20, 2
	departEvery          = 86 * time.Second
	// rolloutStep is how long a new process runs beside the one that it replaces.
	rolloutStep              = 5 * time.Second
	scriptAgent, scriptEvery = "python-requests", time.Minute
)

// caller records which instances one consumer could call. It is safe for concurrent use.
type caller struct {
	t    *testing.T
	kind string
	host netip.Addr

	mu    sync.Mutex
	until map[string]time.Time // by IP; judge.Never while it is in the list
	ended time.Time
}

func (c *caller) Failed(sdkmodel.Step, error) {}

func (c *caller) Listed(_ string, body []byte) {
	l, err := parse(body)
	if err != nil {
		c.t.Errorf("%s at %s got no list: %v", c.kind, c.host, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	for ip, until := range c.until {
		c.until[ip] = judge.Earlier(until, time.Now())
	}
	for addr := range l.usable {
		c.until[netip.MustParseAddrPort(addr).Addr().String()] = judge.Never
	}
}

func (c *caller) end() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.ended = judge.Earlier(c.ended, time.Now())
}

// after reports whether the consumer still ran after a time, and whether it had an instance then or later.
func (c *caller) after(t time.Time, ip string) (ran, held bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.ended.After(t), c.ended.After(t) && c.until[ip].After(t)
}

// process is a caller with an SDK.
type process struct {
	*caller
	client   sdkmodel.Discovery
	provides string // a service, or ""
}

// dayFleet is the consumers of an ordinary day. It is safe for concurrent use.
type dayFleet struct {
	t       *testing.T
	network *network

	mu      sync.Mutex
	slots   []*process // slot i belongs to application i % dayApps
	callers []*caller  // also those that have ended
}

func (f *dayFleet) must(err error) {
	if err != nil {
		f.t.Error(err)
	}
}

func (f *dayFleet) newCaller(kind string) *caller {
	c := &caller{t: f.t, kind: kind, host: f.network.newHost(), until: map[string]time.Time{}, ended: judge.Never}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.callers = append(f.callers, c)
	return c
}

func (f *dayFleet) everyCaller() []*caller {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Clone(f.callers)
}

func instanceAt(host netip.Addr) sdkmodel.Instance {
	return sdkmodel.Instance{IP: host.String(), Port: appPort}
}

// start puts a new process into a slot, and returns the one that it replaces. Every second application is a provider
// too, and every second poller of an application gets no pushes.
func (f *dayFleet) start(r *rand.Rand, slot int) (old *process) {
	app := slot % dayApps
	sdk := []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python}[app%3]
	if app < pollingApps {
		sdk = sdkmodel.Java1
	}
	p := &process{caller: f.newCaller(sdk.Name)}
	o := sdkOptions(r, sdk, p.host, dayNodes)
	o.Observer, o.Firewalled = p.caller, slot/dayApps%2 == 0
	p.client = sdkmodel.StartDiscovery(o)
	f.must(p.client.Subscribe(dayService))
	if app%2 == 0 {
		p.provides = fmt.Sprint("app", app)
		f.must(p.client.Register(p.provides, instanceAt(p.host)))
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	old, f.slots[slot] = f.slots[slot], p
	return old
}

// stop ends a process. If it does so silently, its host dies and no node hears of that.
func (f *dayFleet) stop(p *process, silently bool) {
	if silently {
		f.network.harm(silence(p.host)...)
	} else if p.provides != "" {
		f.must(p.client.Deregister(p.provides, instanceAt(p.host)))
	}
	p.end()
	p.client.Close()
}

// depart replaces single consumers until ctx ends. The first, and then every tenth, leaves silently.
func (f *dayFleet) depart(ctx context.Context, r *rand.Rand) {
	for n := 0; clock.Sleep(ctx, departEvery); n++ {
		f.stop(f.start(r, r.IntN(len(f.slots))), n%10 == 0)
	}
}

// rollOut replaces the processes of one application after the other, until ctx ends.
func (f *dayFleet) rollOut(ctx context.Context, r *rand.Rand, pause time.Duration) {
	for app := 0; clock.Sleep(ctx, pause); app++ {
		for slot := app % dayApps; slot < len(f.slots); slot += dayApps {
			old := f.start(r, slot)
			time.Sleep(rolloutStep)
			f.stop(old, false)
		}
	}
}

// monitor is a script that reads the list from any node, until ctx ends.
func (f *dayFleet) monitor(ctx context.Context, r *rand.Rand) {
	c := f.newCaller(scriptAgent)
	defer c.end()
	client := httpFrom(c.host, 10*time.Second)
	defer client.CloseIdleConnections()
	for pause := time.Duration(0); clock.Sleep(ctx, pause); pause = scriptEvery {
		req, _ := http.NewRequest(http.MethodGet, "http://"+httpAddr(pick(r, dayNodes...))+"/nacos/v1/ns/instance/list?serviceName="+dayService, nil)
		req.Header.Set("User-Agent", scriptAgent+"/2.32.3")
		response, err := client.Do(req)
		if err != nil {
			f.t.Error(err)
			return
		}
		body, err := io.ReadAll(response.Body)
		response.Body.Close()
		f.must(err)
		c.Listed(dayService, body)
	}
}
