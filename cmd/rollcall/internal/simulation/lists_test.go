package simulation

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/judge"
)

// services are those that applications provide and consume.
var services = []string{"orders", "stock"}

// list is what a response or a push says of a service.
type list struct {
	stamp     int64
	usable    map[string]judge.Values
	unhealthy []string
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
		Hosts       []struct {
			IP               string
			Weight           float64
			Healthy, Enabled bool
			Metadata         map[string]string
		}
	}
	if err := json.NewDecoder(bytes.NewReader(body)).Decode(&sent); err != nil {
		return list{}, err
	}
	l := list{stamp: sent.LastRefTime, usable: map[string]judge.Values{}}
	for _, h := range sent.Hosts {
		if h.Healthy && h.Enabled {
			l.usable[h.IP] = judge.Values{Weight: h.Weight, Metadata: h.Metadata}
		} else if !h.Healthy {
			l.unhealthy = append(l.unhealthy, h.IP)
		}
	}
	parsed.Store(string(body), l)
	return l, nil
}

// lists records what one consumer holds. It is safe for concurrent use.
type lists struct {
	story   *story
	readers *readers

	mu      sync.Mutex
	seen    map[string][]judge.Sighting
	stamps  map[string]int64
	taken   map[string][]time.Time
	rewinds []time.Time
	// unhealthy is when an address was last listed as that.
	unhealthy map[string]time.Time
	// protected says of each sighting whether its list had no healthy instance.
	protected map[string][]bool
	closed    bool
}

func newLists(rs *readers) *lists {
	return &lists{story: rs.story, readers: rs, protected: map[string][]bool{}, seen: map[string][]judge.Sighting{}, stamps: map[string]int64{},
		taken: map[string][]time.Time{}, unhealthy: map[string]time.Time{}}
}

// take records a list as the consumer gets it.
func (ls *lists) take(service string, body []byte) {
	if service = strings.TrimPrefix(service, "DEFAULT_GROUP@@"); !slices.Contains(services, service) {
		return
	}
	l, err := parse(body)
	if err != nil {
		ls.story.check(judge.Current, false, "a list of %s is no JSON: %v", service, err)
	}
	protected := len(l.usable) > 0 && len(l.unhealthy) == 0 && ls.readers.noneHealthy(service, l.stamp)
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.closed {
		return
	}
	for _, ip := range l.unhealthy {
		ls.unhealthy[ip] = time.Now()
	}
	if l.stamp < ls.stamps[service] {
		ls.rewinds = append(ls.rewinds, time.Now())
	}
	ls.seen[service], ls.stamps[service] = append(ls.seen[service], judge.Sighting{Span: after(time.Now(), 0), Hosts: l.usable}), l.stamp
	ls.taken[service] = append(ls.taken[service], time.Now())
	ls.protected[service] = append(ls.protected[service], protected)
}

// stillHeld records that a cache has its last lists now.
func (ls *lists) stillHeld() {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	if ls.closed {
		return
	}
	for service, seen := range ls.seen {
		ls.seen[service] = append(seen, judge.Sighting{Span: after(time.Now(), 0), Hosts: seen[len(seen)-1].Hosts})
		ls.protected[service] = append(ls.protected[service], ls.protected[service][len(seen)-1])
	}
}

// close records a cache's lists for the last time.
func (ls *lists) close() {
	ls.stillHeld()
	ls.mu.Lock()
	defer ls.mu.Unlock()
	ls.closed = true
}

// markUnhealthy takes the dead instances out of the lists that showed unhealthy ones as healthy, and reports whether there was one.
func (ls *lists) markUnhealthy(died map[string]time.Time) (found bool) {
	for service, seen := range ls.seen {
		for i, s := range seen {
			for ip := range s.Hosts {
				if !ls.protected[service][i] || died[ip].IsZero() || s.From.Before(died[ip]) {
					continue
				}
				if s.From.After(ls.unhealthy[ip]) {
					ls.unhealthy[ip] = s.From
				}
				seen[i].Hosts, found = maps.Clone(seen[i].Hosts), true
				delete(seen[i].Hosts, ip)
			}
		}
	}
	return found
}

func (ls *lists) has(service, ip string) bool {
	ls.mu.Lock()
	defer ls.mu.Unlock()
	seen := ls.seen[service]
	if len(seen) == 0 {
		return false
	}
	_, listed := seen[len(seen)-1].Hosts[ip]
	return listed
}
