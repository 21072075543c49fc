package simulation

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// busyServices are those that applications provide, and quietServices those that change only during a fault.
var busyServices, quietServices = []string{"orders", "stock"}, []string{"billing", "mail", "reports"}

// interfaceService is a further one of the providers that have several.
const interfaceService = "providers:shop.Cart::"

// list is what a response or a push says of a service.
type list struct {
	stamp     int64
	usable    map[string]judge.Values // by address
	unhealthy []string
}

// listed is an instance in a list.
type listed struct {
	IP               string
	Port             int
	Weight           float64
	Healthy, Enabled bool
	Metadata         map[string]string
}

func (h listed) addr() string { return fmt.Sprint(h.IP, ":", h.Port) }

func listOf(stamp int64, hosts []listed) list {
	l := list{stamp: stamp, usable: map[string]judge.Values{}}
	for _, h := range hosts {
		if h.Healthy && h.Enabled {
			l.usable[h.addr()] = judge.Values{Weight: h.Weight, Metadata: h.Metadata}
		} else if !h.Healthy {
			l.unhealthy = append(l.unhealthy, h.addr())
		}
	}
	return l
}

// parsed has the lists by their JSON, since most are seen many times.
var parsed sync.Map

func parse(body []byte) (list, error) {
	if i := bytes.Index(body, []byte(`"serviceInfo":`)); i >= 0 {
		body = body[i+len(`"serviceInfo":`):]
	}
	if l, known := parsed.Load(string(body)); known {
		return l.(list), nil
	}
	var sent struct {
		LastRefTime int64
		Hosts       []listed
	}
	if err := json.NewDecoder(bytes.NewReader(body)).Decode(&sent); err != nil {
		return list{}, err
	}
	l := listOf(sent.LastRefTime, sent.Hosts)
	parsed.Store(string(body), l)
	return l, nil
}

// origin is how a list has reached a consumer.
type origin struct {
	node   int
	pushed bool
}

// delivery is a list that a consumer has got.
type delivery struct {
	list
	origin
	// held has the time of its arrival, and then those at which a cache still had it.
	held []time.Time
}

func (d *delivery) String() string {
	return fmt.Sprintf("%v at %s from %s (pushed: %t)", d.addresses(), judge.Clock(d.held[0]), nodeID(d.node), d.pushed)
}

func (d *delivery) span() judge.Span { return judge.Span{From: d.held[0], To: d.held[len(d.held)-1]} }

// lists records what one consumer holds. It is safe for concurrent use until it is closed.
type lists struct {
	readers *readers

	mu     sync.Mutex
	of     map[service][]*delivery
	closed bool
}

func newLists(rs *readers) *lists { return &lists{readers: rs, of: map[service][]*delivery{}} }

func (ls *lists) parse(body []byte) list {
	l, err := parse(body)
	if err != nil {
		ls.readers.story.check(judge.Current, false, "a list is no JSON: %v", err)
	}
	return l
}

// take records a list as the consumer gets it.
func (ls *lists) take(s service, l list, from origin) {
	if strings.HasPrefix(s.name, "backend-") {
		return
	}
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if !ls.closed {
		ls.of[s] = append(ls.of[s], &delivery{list: l, origin: from, held: []time.Time{time.Now()}})
	}
}

// replace is take for a cache, which has had its last list until now.
func (ls *lists) replace(s service, l list, from origin) {
	ls.mu.Lock()
	ls.prolong(ls.of[s])
	ls.mu.Unlock()
	ls.take(s, l, from)
}

// prolong needs mu.
func (ls *lists) prolong(all []*delivery) {
	if len(all) > 0 && !ls.closed {
		last := all[len(all)-1]
		last.held = append(last.held, time.Now())
	}
}

// stillHeld records that a cache has its last lists now.
func (ls *lists) stillHeld() {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	for _, all := range ls.of {
		ls.prolong(all)
	}
}

// close records a cache's lists for the last time.
func (ls *lists) close() {
	ls.stillHeld()
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.closed = true
}

// has reports whether the last list has an instance, healthy or not.
func (ls *lists) has(o *offer) bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	all := ls.of[o.service]
	if len(all) == 0 {
		return false
	}
	_, usable := all[len(all)-1].usable[o.addr.String()]
	return usable || slices.Contains(all[len(all)-1].unhealthy, o.addr.String())
}
