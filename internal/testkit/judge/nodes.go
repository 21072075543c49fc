package judge

import (
	"fmt"
	"slices"
	"time"
)

// Probe is what a node said of itself just after it had served a client.
type Probe struct {
	At time.Time
	// Node names one start of a node.
	Node    string
	Cluster string
	// Leader is the node that it took for the leader of Term, or empty.
	Leader string
	Term   uint64
	// Lag is for how long it had had no word from a leader.
	Lag time.Duration
	// Digest sums up its state after the entry at Index.
	Index  uint64
	Digest string
}

func (p Probe) String() string {
	return fmt.Sprintf("%s at %s: cluster %s, leader %q of term %d, digest %s at index %d", p.Node, Clock(p.At), p.Cluster, p.Leader, p.Term, p.Digest, p.Index)
}

// Nodes judges probes, which are in the order of time. Each recovery makes a new cluster, and ends the old one.
func (r *Report) Nodes(probes []Probe, recoveries []time.Time) {
	type place struct {
		era    int
		number uint64
	}
	clusters, terms, states := map[int]Probe{}, map[place]Probe{}, map[place]Probe{}
	for _, p := range probes {
		era, _ := slices.BinarySearchFunc(recoveries, p.At, time.Time.Compare)
		switch first, known := clusters[era]; {
		case p.Cluster == "" && (!known || p.At.Sub(first.At) < time.Second): // a new cluster's first leader commits the id
		case known:
			r.Check(OneCluster, p.Cluster == first.Cluster, "two clusters serve: %v; %v", first, p)
		default:
			clusters[era] = p
			if old, recovered := clusters[era-1]; recovered {
				r.Check(OneCluster, p.Cluster != old.Cluster, "the old cluster serves after a recovery: %v", p)
			}
		}
		if p.Leader != "" {
			if first, known := earlier(terms, place{era, p.Term}, p); known && first.Node != p.Node {
				r.Check(OneCluster, p.Leader == first.Leader, "a term has two leaders: %v; %v", first, p)
			}
		}
		if first, known := earlier(states, place{era, p.Index}, p); known && first.Node != p.Node {
			r.Check(Replicas, p.Digest == first.Digest, "the states differ: %v; %v", first, p)
		}
	}
}

// earlier returns the first probe with a key, and makes p that one if there is none.
func earlier[K comparable](first map[K]Probe, key K, p Probe) (Probe, bool) {
	found, known := first[key]
	if !known {
		first[key] = p
	}
	return found, known
}
