package schedules

import (
	"context"
	"flag"
	"fmt"
	"runtime/debug"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"go.uber.org/goleak"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/registry/command"
	"github.com/rollcall-io/rollcall/test/wait"
)

// handful is enough schedules for each figure of a tally to be above zero.
const handful = 6

const clockFormat = "04:05.000000"

var (
	count     = flag.Uint64("schedules", handful, "how many schedules to play")
	firstSeed = flag.Uint64("first-seed", 1, "the seed of the first schedule; the others follow it")
	nodeLogs  = flag.Bool("node-logs", false, "add the nodes' logs to the output of a schedule")
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // each start of a node allocates megabytes, and little stays
	goleak.VerifyTestMain(m)
}

// The figures of a tally.
const (
	lost = iota
	acknowledged
	refused
	unknownApplied
	unknownAbsent
	injected
	leaderChanges
	truncated
	installed
	figures
)

var figureNames = [figures]string{
	"acknowledged writes lost", "writes acknowledged", "writes refused", "unknown outcomes that took effect", "unknown outcomes that did not",
	"faults", "leader changes", "truncated logs", "snapshots installed",
}

// tally counts what happened in one schedule or in many.
type tally [figures]int

func (t tally) String() string {
	var parts []string
	for i, n := range t {
		parts = append(parts, fmt.Sprint(n, " ", figureNames[i]))
	}
	return strings.Join(parts, ", ")
}

// TestSchedules_KeepWhatWritersWereTold plays each schedule in a bubble of its own. A seed fixes the
// faults and the times of the writes, but neither Raft's random timeouts nor the order of goroutines.
func TestSchedules_KeepWhatWritersWereTold(t *testing.T) {
	var (
		mu     sync.Mutex
		total  tally
		played int
	)
	t.Cleanup(func() {
		t.Logf("%d schedules: %v", played, total)
		for i, n := range total {
			if i != lost && n == 0 && played >= handful {
				t.Errorf("no %s in %d schedules: the faults have no effect", figureNames[i], played)
			}
		}
	})
	for i := range *count {
		seed := *firstSeed + i
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			t.Parallel()
			defer func() {
				if t.Failed() {
					t.Logf("to repeat: go test ./test/internal/schedules -first-seed %d -schedules 1 -count 20 -failfast -node-logs", seed)
				}
			}()
			memnet.Test(t, func(t *testing.T) {
				counts := play(t, seed)
				mu.Lock()
				defer mu.Unlock()
				played++
				for i, n := range counts {
					total[i] += n
				}
			})
		})
	}
}

// play runs the schedule of a seed, mends the cluster and judges it.
func play(t *testing.T, seed uint64) tally {
	setup, steps := plan(seed)
	story := []string{setup.String()}
	t.Cleanup(func() {
		if t.Failed() || *nodeLogs {
			t.Log(strings.Join(story, "\n"))
		}
	})
	c := startCluster(t, setup)
	ws := &writers{cluster: c}
	ctx, cancel := context.WithTimeout(t.Context(), length)
	defer ws.group.Wait()
	defer cancel()
	ws.group.Go(func() { ws.run(ctx, seed) })
	var changes, faults int
	ws.group.Go(func() { changes = countLeaderChanges(ctx, c) })
	began := time.Now()
	for _, s := range steps {
		time.Sleep(time.Until(began.Add(s.at)))
		what := take(c, ws, s)
		story = append(story, time.Now().Format(clockFormat)+" "+what)
		if s.fault != nil {
			faults++
		}
	}
	ws.group.Wait()
	counts := ws.judge(t, converge(c))
	counts[injected], counts[leaderChanges], counts[installed] = faults, changes, int(c.installs.Load())
	for i := range c.members {
		if first, err := c.members[i].running.Load().log.FirstIndex(); err == nil && first > 1 {
			counts[truncated]++
		}
	}
	return counts
}

// take carries out a step and says what it did.
func take(c *cluster, ws *writers, s step) string {
	if s.fault == nil {
		c.network.mend()
		c.startAll()
		return "repair"
	}
	ws.burst()
	time.Sleep(s.headStart)
	leader, term := c.leader()
	victim, other := &c.members[(leader+s.victim)%size], &c.members[(leader+s.victim+s.other)%size]
	s.fault.inject(c, victim, other)
	who := "nobody leads"
	if term != 0 {
		who = fmt.Sprintf("%s leads term %d", c.members[leader].opts.NodeID, term)
	}
	return fmt.Sprintf("%s: victim %s, other %s; %s", s.fault.name, victim.opts.NodeID, other.opts.NodeID, who)
}

// countLeaderChanges counts the new terms in which it sees a leader, until ctx ends.
func countLeaderChanges(ctx context.Context, c *cluster) (changes int) {
	_, last := c.leader()
	for sleep(ctx, 50*time.Millisecond) {
		if _, term := c.leader(); term > last {
			changes, last = changes+1, term
		}
	}
	return changes
}

// settle outlasts the delayed bytes and the election timers that a repair leaves behind.
const settle = 3 * time.Second

// converge waits until all nodes of a mended cluster have applied the whole log, and compares their states.
func converge(c *cluster) (replicas []*replica) {
	t := c.t
	time.Sleep(settle)
	c.waitReady()
	for i := range c.members {
		p := c.members[i].running.Load()
		if _, err := p.Propose(t.Context(), command.NoOp{}); err != nil {
			t.Fatalf("a write through %s of the mended cluster: %v\n%s", p.ID(), err, c.describe())
		}
		replicas = append(replicas, p.state)
	}
	wait.Within(t, time.Second, "equal indexes", func() bool {
		synctest.Wait()
		return replicas[0].Applied() == replicas[1].Applied() && replicas[1].Applied() == replicas[2].Applied()
	}, c.describe)
	_, want := replicas[0].Digest()
	for i, r := range replicas {
		if index, got := r.Digest(); got != want {
			t.Errorf("at index %d n%d has the digest %v, and n1 has %v", index, i+1, got, want)
		}
	}
	return replicas
}
