// Package census finds second clusters: it asks every machine for a list, as a client would, and notes
// under which cluster id it got one.
package census

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const askEvery = 200 * time.Millisecond

// Case is a documented situation in which nothing stops a second cluster.
type Case string

// The cases of "When the lost nodes return" in docs/runbooks.md. None is the absence of all of them.
const (
	None        Case = ""
	NewSecret   Case = "a new secret"
	Unreachable Case = "an old majority that nothing can reach"
)

// Sighting is a list that a node served.
type Sighting struct {
	At            time.Time
	Node, Cluster string
	Case          Case // what the drill had set up for that node at the time
}

// Census watches machines. The zero value is ready, and it is safe for concurrent use.
type Census struct {
	running sync.WaitGroup

	mu        sync.Mutex
	cases     map[*cluster.Node]Case
	sightings []Sighting
}

// Watch asks a machine again and again until the context ends. It does not block.
func (c *Census) Watch(ctx context.Context, n *cluster.Node) {
	c.running.Go(func() {
		tick := time.NewTicker(askEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				c.ask(n)
			}
		}
	})
}

// ask reads the id before and after the list, because the machine may get another process in between.
func (c *Census) ask(n *cluster.Node) {
	c.mu.Lock()
	s := Sighting{At: time.Now(), Node: n.ID, Case: c.cases[n]}
	c.mu.Unlock()
	before, err := n.Status()
	if err != nil || before.ClusterID == "" || !n.Serves() { // a new cluster has no id for its first moments
		return
	}
	if after, err := n.Status(); err == nil && after.ClusterID == before.ClusterID {
		s.Cluster = after.ClusterID
		c.mu.Lock()
		defer c.mu.Unlock()
		c.sightings = append(c.sightings, s)
	}
}

// Declare says that these machines are in a documented case from now on, or with None that this has ended.
func (c *Census) Declare(what Case, nodes ...*cluster.Node) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.cases == nil {
		c.cases = map[*cluster.Node]Case{}
	}
	for _, n := range nodes {
		c.cases[n] = what
	}
}

// Wait returns when the contexts of Watch have ended and nobody is asked any more.
func (c *Census) Wait() { c.running.Wait() }

// Sightings returns those so far, in the order of time.
func (c *Census) Sightings() []Sighting {
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.SortedStableFunc(slices.Values(c.sightings), func(a, b Sighting) int { return a.At.Compare(b.At) })
}

// Seconds finds the clusters that served after a newer one had begun to. It returns the first such sighting
// for each cluster and case.
func Seconds(sightings []Sighting) (found []Sighting) {
	var ids []string // oldest first
	for _, s := range sightings {
		if !slices.Contains(ids, s.Cluster) {
			ids = append(ids, s.Cluster)
		}
		known := slices.ContainsFunc(found, func(f Sighting) bool { return f.Cluster == s.Cluster && f.Case == s.Case })
		if s.Cluster != ids[len(ids)-1] && !known {
			found = append(found, s)
		}
	}
	return found
}
