package simulation

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
	"github.com/rollcall-io/rollcall/internal/testkit/judge"
	"github.com/rollcall-io/rollcall/server"
)

// reader asks one start of a node for the busy lists every second, from the node's own host. It has none of an
// SDK's delays, so it shows exactly what that node would tell a client.
type reader struct {
	node  int
	began time.Time
	reads int
	lists *lists
	stop  func() // waits for its goroutine
	left  bool   // before the run's end
	// refused are the reads that got no lists.
	refused []judge.Span
}

// readers starts and remembers readers. Only the director may call its methods.
type readers struct {
	story    *story
	services []service
	inTurn   bool // a reader asks for only one of the services each second
	all      []*reader

	mu     sync.Mutex
	probes []judge.Probe
}

func (rs *readers) start(index int, node *server.Node) *reader {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	r := &reader{node: index, began: time.Now(), lists: newLists(rs)}
	r.stop = func() {
		cancel()
		running.Wait()
		r.left = true
	}
	rs.all = append(rs.all, r)
	running.Go(func() {
		client := httpFrom(nodeHost(index), 5*time.Second)
		defer client.CloseIdleConnections()
		for pause := time.Millisecond; clock.Sleep(ctx, pause); pause = min(2*pause, time.Second) { // often at first, while it catches up
			asked := time.Now()
			status := r.read(ctx, client)
			if status == http.StatusOK || status == http.StatusForbidden { // a second cluster has other accounts
				rs.probe(r, node)
			}
			if status != http.StatusOK && ctx.Err() == nil {
				r.refused = append(r.refused, judge.Span{From: asked, To: time.Now()})
			}
		}
	})
	return r
}

func (r *reader) name() string { return nodeID(r.node) + " since " + judge.Clock(r.began) }

// read returns the first status other than 200, which is 0 without a response.
func (r *reader) read(ctx context.Context, client *http.Client) int {
	services := r.lists.readers.services
	if r.lists.readers.inTurn {
		services = services[r.reads%len(services):][:1]
	}
	r.reads++
	for _, service := range services {
		status, body, err := request(ctx, client, http.MethodGet, r.node, "/nacos/v1/ns/instance/list?"+service.query())
		if err != nil {
			return 0
		}
		if status != http.StatusOK {
			return status
		}
		r.lists.take(service, r.lists.parse([]byte(body)), origin{node: r.node})
	}
	return http.StatusOK
}

func (rs *readers) probe(r *reader, node *server.Node) {
	p := judge.Probe{At: time.Now(), Node: r.name(), Cluster: node.Raft().Status().ClusterID}
	p.Leader, p.Term, _ = node.Raft().Leader()
	p.Lag = node.Raft().Lag()
	applied, digest := node.State().Digest()
	p.Index, p.Digest = applied, fmt.Sprint(digest)
	rs.mu.Lock()
	defer rs.mu.Unlock()
	rs.probes = append(rs.probes, p)
}

// leaderless counts the probes of a span in which a node knew no leader. They are a second apart.
func (rs *readers) leaderless(node int, s judge.Span) (count int) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	for _, p := range rs.probes {
		if p.Leader == "" && s.Contains(p.At) && strings.HasPrefix(p.Node, nodeID(node)+" ") {
			count++
		}
	}
	return count
}

// sawElection reports whether a probe of a span shows a node without a leader, or in another term than its last probe did.
// It can be out of touch for over 2 s and still name a leader at each probe.
func (rs *readers) sawElection(node int, s judge.Span) bool {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	var last uint64
	for _, p := range rs.probes {
		if !strings.HasPrefix(p.Node, nodeID(node)+" ") {
			continue
		}
		if s.Contains(p.At) && (p.Leader == "" || last != 0 && p.Term != last) {
			return true
		}
		last = p.Term
	}
	return false
}

// stayedInTouch reports whether the probes rule out that a node was without word from a leader for over 2 s in a span.
// Its lag grows by the time until the next probe, and by half a second more while it applies a new leader's first entries.
func (rs *readers) stayedInTouch(node int, s judge.Span) bool {
	const longestSilence = 1500 * time.Millisecond
	rs.mu.Lock()
	defer rs.mu.Unlock()
	var lastWord time.Time
	for _, p := range rs.probes {
		if !strings.HasPrefix(p.Node, nodeID(node)+" ") {
			continue
		}
		if !p.At.Before(s.From) && p.At.Sub(lastWord) > longestSilence {
			return false
		}
		if !p.At.Before(s.To) {
			return true
		}
		lastWord = p.At.Add(-p.Lag)
	}
	return false
}

func request(ctx context.Context, client *http.Client, method string, node int, target string, flags ...string) (status int, body string, err error) {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+httpAddr(node)+target, nil)
	if err != nil {
		return 0, "", err
	}
	for _, header := range flags {
		req.Header.Set(header, "true")
	}
	req.Header.Set("User-Agent", "Nacos-Java-Client:v2.5.1")
	authorize(req)
	response, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return response.StatusCode, strings.TrimSpace(string(text)), err
}
