package simulation

import (
	"maps"
	"math/rand/v2"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

const (
	// signpost is a service with one instance in each site. It never changes, so no later list repairs a first one.
	signpost = "signpost"
	// arrivalLag is how long after its subscription a consumer may still have the other site's list.
	arrivalLag = 2 * time.Second

	movedByRestart = "a consumer restarts in the other site, with its disk cache"
	movedByLoss    = "a consumer loses its site, and connects to the other"
)

// traveller is a consumer that moves between the sites.
type traveller struct {
	sdk    sdkmodel.SDK
	host   netip.Addr
	rand   *rand.Rand
	client *sdkmodel.Naming
	visits []visit

	mu     sync.Mutex
	cached list     // outlives a restart
	told   []string // the addresses that its listener got last
	// sender is the node of the list that it is taking, and first the one that first sent the cached addresses.
	sender, first int
}

// visit is from the start of a move until arrivalLag after the subscription.
type visit struct {
	judge.Span
	site    *site
	node    int
	first   int // the node that first sent the addresses in its cache
	how     string
	brought int64 // the stamp of its list from the other site
	told    []string
}

// startTravellers has its own random numbers, so that it does not shift the rest of a seed.
func startTravellers(seed uint64, east, west *site) (all []*traveller) {
	r := rand.New(rand.NewPCG(seed, 1))
	east.putSignpost()
	west.putSignpost()
	for _, sdk := range []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python} {
		t := &traveller{sdk: sdk, host: east.network.newHost(), rand: branch(r)}
		all = append(all, t)
		east.running.Go(func() { t.travel(east, west) })
	}
	return all
}

func (s *site) signpost() *offer { return s.scripted(signpost, 8) }

func (s *site) putSignpost() {
	s.fleet.send(s.signpost(), 0, judge.Change{}, http.MethodPost, "&"+cluster.Lasting)
}

// travel knows the nodes of both sites, and reaches only those of one at a time.
func (t *traveller) travel(east, west *site) {
	nodes := slices.Concat(east.everyNode(), west.everyNode())
	t.start(nodes)
	defer func() { t.client.Close() }()
	clock.Sleep(east.fleet.changes, arrivalLag) // as after each move: Java can miss its event if it brings a list that is under a second old
	for to := pick(t.rand, east, west); east.fleet.changes.Err() == nil; to = to.other {
		v := visit{Span: since(time.Now()), site: to, how: pick(t.rand, movedByRestart, movedByLoss), brought: t.depart()}
		if east.setup.has(withAccounts) { // a login holds in one cluster
			v.how = movedByRestart
		}
		repair := to.network.harm(bothWays(resetting, []netip.Addr{t.host}, to.other.hosts())...)
		if v.how == movedByRestart {
			t.client.Close()
			t.start(nodes)
		}
		t.arrive(v)
		clock.Sleep(east.fleet.changes, between(t.rand, time.Second, 10*time.Second))
		repair()
	}
}

func (t *traveller) start(nodes []int) {
	o := sdkOptions(t.rand, t.sdk, t.host, nodes)
	o.Observer = t
	t.client = sdkmodel.StartNaming(o)
	_ = t.client.Subscribe(signpost) // the SDK's redo repeats it
}

// depart forgets an event that the listener has missed, since that belongs to the last visit.
func (t *traveller) depart() (stamp int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told = t.cached.addresses()
	return t.cached.stamp
}

// arrive records a visit once a subscription in its site has lasted for arrivalLag.
func (t *traveller) arrive(v visit) {
	for clock.Sleep(v.site.fleet.changes, seatEvery) {
		node, subscribed, settled := t.client.Settled()
		if !settled || !slices.Contains(v.site.everyNode(), node) || time.Since(subscribed) < arrivalLag {
			continue
		}
		t.mu.Lock()
		v.told = t.told
		v.first = t.first
		t.mu.Unlock()
		v.node = node
		v.To = time.Now()
		t.visits = append(t.visits, v)
		return
	}
}

// Listed adds what the model leaves out: the cache on disk, and Java's listener. Go and Python drop a list that is
// not newer. Java stores it, and has an event only for one that is not older and differs from the one before.
func (t *traveller) Listed(_ string, body []byte) {
	l, err := parse(body)
	t.mu.Lock()
	defer t.mu.Unlock()
	if err != nil || t.sdk != sdkmodel.Java && l.stamp <= t.cached.stamp {
		return
	}
	if l.stamp >= t.cached.stamp && !slices.Equal(l.addresses(), t.cached.addresses()) {
		t.told = l.addresses()
	}
	if !slices.Equal(l.addresses(), t.cached.addresses()) {
		t.first = t.sender
	}
	t.cached = l
}

func (t *traveller) Received(_ string, node int, _ bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sender = node
}

func (*traveller) Failed(sdkmodel.Step, error) {}

func (l list) addresses() []string { return slices.Sorted(maps.Keys(l.usable)) }

// lastRestore is when the last restore or recovery before some time began, or zero. Each dates the site's lists ahead.
func (s *site) lastRestore(before time.Time) (last time.Time) {
	all := slices.Clone(s.timeline.recoveries)
	for _, r := range s.timeline.restores {
		all = append(all, r.restore.From)
	}
	for _, at := range all {
		if at.Before(before) {
			last = latest(last, at)
		}
	}
	return last
}

// judge accepts a wrong list only within the limits of docs/runbooks.md, and counts those. A restore counts once.
func (t *traveller) judge(story *story) {
	counted := map[time.Time]bool{}
	for _, v := range t.visits {
		s := v.site
		decisive := v.node
		if t.sdk == sdkmodel.Java && slices.Contains(s.everyNode(), v.first) { // the same list from its next node is no event
			decisive = v.first
		}
		prompt := judge.Without(s.member(decisive), slices.Concat(s.timeline.distant, s.rebuilt)...)
		right := slices.Equal(v.told, []string{s.signpost().addr.String()})
		kept := len(v.told) == 0 || slices.Equal(v.told, []string{s.other.signpost().addr.String()})
		restored := latest(s.lastRestore(v.To), s.other.lastRestore(v.To))
		if kept && v.brought > v.From.UnixMilli() && !restored.IsZero() {
			if !counted[restored] {
				story.allow(movedAhead)
			}
			counted[restored] = true
			continue
		}
		if !right && !within(prompt, v.Span) {
			story.allow(movedUnready)
			continue
		}
		story.count(v.how)
		story.check(judge.Current, right,
			"%s: the listener of %s has %v after its move to %s in %s from %v", v.how, t.sdk.Name, v.told, nodeID(v.node), s.name, v.Span)
	}
}
