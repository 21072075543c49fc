package consensus

import (
	"context"
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"

	"github.com/anishathalye/porcupine"

	"github.com/rollcall-io/rollcall/internal/testkit/figures"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/test/internal/linear"
)

// history collects the operations of several clients, by instance.
type history struct {
	t     *testing.T
	began time.Time
	seed  uint64

	mu      sync.Mutex
	ops     map[string][]porcupine.Operation
	told    map[string][]told
	value   int
	unknown int
	last    int64 // result of now
}

// told is all that a node said of an operation, refused ones included, for who must find
// out how a history came about.
type told struct {
	op     porcupine.Operation
	node   string
	answer cluster.Answer
	err    error
}

func newHistory(t *testing.T) *history {
	return &history{
		t: t, began: time.Now(), seed: longform.Seed(t), ops: make(map[string][]porcupine.Operation), told: make(map[string][]told),
	}
}

func (h *history) note(key, node string, op porcupine.Operation, a cluster.Answer, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.told[key] = append(h.told[key], told{op, node, a, err})
}

// String is a line of the history: when, what, through whom, and what came back.
func (d told) String() string {
	const us = 1000
	said := fmt.Sprint(d.err)
	if d.err == nil {
		said = fmt.Sprintf("%d, index %s, leader %s", d.answer.Status, d.answer.Header.Get("X-Rollcall-Index"), d.answer.Header.Get("X-Rollcall-Leader"))
	}
	if d.answer.Status >= http.StatusBadRequest {
		said += ": " + d.answer.Body
	}
	return fmt.Sprintf("%10d-%10d us client %d on %s %s (%s)", d.op.Call/us, d.op.Return/us, d.op.ClientId, d.node,
		linear.Model.DescribeOperation(d.op.Input, d.op.Output), said)
}

// now grows with each call, so that events at one instant of virtual time keep their order.
func (h *history) now() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.last = max(h.last+1, int64(time.Since(h.began)))
	return h.last
}

func (h *history) add(key string, op porcupine.Operation) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.ops[key] = append(h.ops[key], op)
	if op.Return == math.MaxInt64 {
		h.unknown++
	}
}

// pace is the time between two operations of a client. A short run has fewer instances for its fewer
// operations, so that the history of each is as dense.
var (
	pace      = longform.Either(16*time.Millisecond, 4*time.Millisecond)
	instances = longform.Either(2, 8)
)

// client runs operations on one node until ctx ends.
func (h *history) client(ctx context.Context, m *cluster.Member, id int, phase func() int) {
	random := rand.New(rand.NewPCG(h.seed, uint64(id)))
	tick := time.NewTicker(pace)
	defer tick.Stop()
	for ctx.Err() == nil {
		key := fmt.Sprintf("svc-%d-%d", phase(), random.IntN(instances))
		switch n := random.IntN(10); {
		case n < 4:
			h.mu.Lock()
			h.value++
			value := h.value
			h.mu.Unlock()
			h.write(m, id, key, linear.Input{Kind: linear.Register, Value: value})
		case n < 6:
			h.write(m, id, key, linear.Input{Kind: linear.Deregister})
		default:
			h.read(m, id, key)
		}
		select {
		case <-ctx.Done():
		case <-tick.C:
		}
	}
}

// write keeps an operation whose outcome is unknown open to the end. One that was refused
// must have had no effect, so it has no place in the history.
func (h *history) write(m *cluster.Member, id int, key string, in linear.Input) {
	op := porcupine.Operation{ClientId: id, Input: in, Call: h.now()}
	var a cluster.Answer
	var err error
	if in.Kind == linear.Register {
		metadata := fmt.Sprintf("metadata=%%7B%%22v%%22%%3A%%22%d%%22%%2C%s", in.Value, strings.TrimPrefix(cluster.Lasting, "metadata=%7B"))
		a, err = m.Register(key, "10.0.0.1", 80, metadata)
	} else {
		a, err = m.Deregister(key, "10.0.0.1", 80)
	}
	op.Return = h.now()
	h.note(key, m.ID, op, a, err)
	switch {
	case err == nil && a.Status == http.StatusOK:
	case err != nil, a.Status == http.StatusServiceUnavailable && strings.Contains(a.Body, "outcome unknown"):
		op.Return = math.MaxInt64
	case a.Status == http.StatusServiceUnavailable:
		return
	default:
		h.t.Errorf("write on %s: %d %s", m.ID, a.Status, a.Body)
		return
	}
	h.add(key, op)
}

func (h *history) read(m *cluster.Member, id int, key string) {
	op := porcupine.Operation{ClientId: id, Input: linear.Input{Kind: linear.Read}, Call: h.now()}
	a, err := m.Do(http.MethodGet, "/instance/list", "serviceName="+key+"&consistency=linearizable")
	op.Return = h.now()
	if err != nil || a.Status == http.StatusServiceUnavailable || a.Status == http.StatusGatewayTimeout {
		h.note(key, m.ID, op, a, err)
		return
	}
	var list struct{ Hosts []cluster.Host }
	if err := json.Unmarshal([]byte(a.Body), &list); a.Status != http.StatusOK || err != nil || len(list.Hosts) > 1 {
		h.t.Errorf("read on %s: %d %s: %v", m.ID, a.Status, a.Body, err)
		return
	}
	value := 0
	if len(list.Hosts) == 1 {
		if value, err = strconv.Atoi(list.Hosts[0].Metadata["v"]); err != nil {
			h.t.Errorf("read on %s: %s", m.ID, a.Body)
			return
		}
	}
	op.Output = value
	h.note(key, m.ID, op, a, nil)
	h.add(key, op)
}

// check fails the test for each instance whose history no single copy could have given.
func (h *history) check() (ops int) {
	for key, history := range h.ops {
		ops += len(history)
		if result := porcupine.CheckOperationsTimeout(linear.Model, history, 10*time.Second); result != porcupine.Ok {
			h.t.Errorf("%s: %d operations are not linearizable: %v", key, len(history), result)
			for _, d := range h.told[key] {
				h.t.Logf("%s %s", key, d)
			}
		}
	}
	return ops
}

// underFault is how long each fault lasts: time for an election and for clients to meet both
// leaders. afterFault is how long links pass until the next.
const (
	underFault = 1700 * time.Millisecond
	afterFault = 500 * time.Millisecond
)

// TestCluster_HistoriesAreLinearizable runs clients on all nodes while the leader is cut
// off, goes mute and deaf, in both directions and in one. Every answer must be one that
// a single copy could have given, with unknown outcomes open to the end.
func TestCluster_HistoriesAreLinearizable(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		row := figures.Track(t, "histories under faulty links")
		c := cluster.Start(t, 3, nil)
		h := newHistory(t)
		ctx, cancel := context.WithCancel(context.Background())
		defer cancel()
		var phases sync.Mutex
		phase := 0
		current := func() int {
			phases.Lock()
			defer phases.Unlock()
			return phase
		}
		var clients sync.WaitGroup
		for i := range 9 {
			clients.Go(func() { h.client(ctx, c.Members()[i%3], i, current) })
		}
		faults := []func(leader *cluster.Member, rest []*cluster.Member){
			func(*cluster.Member, []*cluster.Member) {},
			func(l *cluster.Member, _ []*cluster.Member) { c.Isolate(l, cluster.Fault{Drop: true}) },
			func(l *cluster.Member, _ []*cluster.Member) { c.Isolate(l, cluster.Fault{Reset: true}) },
			func(l *cluster.Member, rest []*cluster.Member) { toAll(c, l, rest, cluster.Fault{Drop: true}) },
			func(l *cluster.Member, rest []*cluster.Member) { fromAll(c, l, rest, cluster.Fault{Drop: true}) },
			func(l *cluster.Member, rest []*cluster.Member) { c.Link(l, rest[0], cluster.Fault{Drop: true}) },
			func(l *cluster.Member, rest []*cluster.Member) { c.Link(rest[0], l, cluster.Fault{Reset: true}) },
			func(_ *cluster.Member, rest []*cluster.Member) { c.Isolate(rest[0], cluster.Fault{Drop: true}) },
			func(l *cluster.Member, _ []*cluster.Member) {
				c.Isolate(l, cluster.Fault{Delay: 10 * time.Millisecond, Jitter: 30 * time.Millisecond})
			},
		}
		repeat := 1
		if cluster.LongForm() {
			repeat = 12
		}
		for _, fault := range slices.Repeat(faults, repeat) {
			row.Rounds++
			leader := c.Leader()
			var rest []*cluster.Member
			for _, m := range c.Members() {
				if m != leader {
					rest = append(rest, m)
				}
			}
			fault(leader, rest)
			<-time.After(underFault)
			c.Heal()
			<-time.After(afterFault)
			phases.Lock()
			phase++
			phases.Unlock()
		}
		cancel()
		clients.Wait()
		ops := h.check()
		row.Operations = ops
		row.Note = fmt.Sprintf("%d of unknown outcome", h.unknown)
		t.Logf("%d operations on %d instances, %d of unknown outcome", ops, len(h.ops), h.unknown)
		if ops < 200 {
			t.Errorf("only %d operations in all", ops)
		}
	})
}

func toAll(c *cluster.Cluster, from *cluster.Member, rest []*cluster.Member, f cluster.Fault) {
	for _, m := range rest {
		c.Link(from, m, f)
	}
}

func fromAll(c *cluster.Cluster, to *cluster.Member, rest []*cluster.Member, f cluster.Fault) {
	for _, m := range rest {
		c.Link(m, to, f)
	}
}
