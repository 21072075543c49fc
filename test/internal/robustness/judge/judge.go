package judge

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// Class is a kind of finding.
type Class string

// RemainingCase is a second cluster whose founder no old member could reach during its wait. That
// is a documented limit, and the only class that fails no run.
const (
	LostWrite       Class = "lost write"
	NotLinearizable Class = "not linearizable"
	SecondCluster   Class = "second cluster"
	RemainingCase   Class = "remaining case"
	BrokenWatch     Class = "broken watch"
	Diverged        Class = "diverged"
	Unavailable     Class = "ready but takes no write"
	Problem         Class = "problem"
)

// Finding is one broken promise.
type Finding struct {
	Class Class
	Text  string
}

func (f Finding) String() string { return string(f.Class) + ": " + f.Text }

// Verdict is the result of one run.
type Verdict struct {
	Acknowledged, Lost int           // writes
	LongestWait        time.Duration // of a probe
	Findings           []Finding
}

// Count is the number of findings of a class.
func (v Verdict) Count(c Class) (n int) {
	for _, f := range v.Findings {
		if f.Class == c {
			n++
		}
	}
	return n
}

// Failed reports whether a promise was broken.
func (v Verdict) Failed() bool { return len(v.Findings) > v.Count(RemainingCase) }

func (v *Verdict) add(c Class, format string, args ...any) {
	v.Findings = append(v.Findings, Finding{c, fmt.Sprintf(format, args...)})
}

// Judge checks a record.
func Judge(r Record) Verdict {
	var v Verdict
	restores := v.settleRestores(r)
	v.checkEntries(r, restores)
	v.checkHistories(r, restores)
	v.checkClusters(r)
	for _, c := range r.Checkpoints {
		v.Findings = append(v.Findings, c.Disagreements()...)
	}
	for _, watcher := range slices.Sorted(maps.Keys(r.Indexes)) {
		for i, indexes := 1, r.Indexes[watcher]; i < len(indexes); i++ {
			if indexes[i] < indexes[i-1] {
				v.add(BrokenWatch, "%s got index %d after %d", watcher, indexes[i], indexes[i-1])
			}
		}
	}
	for _, p := range r.Probes {
		if v.LongestWait = max(v.LongestWait, p.Took); p.Took > p.Limit {
			v.add(Unavailable, "%s at %s, for %s; the limit is %s", p.Node, p.At, p.Took, p.Limit)
		}
	}
	for _, text := range r.Problems {
		v.add(Problem, "%s", text)
	}
	if len(r.Checkpoints) == 0 {
		v.add(Problem, "the run reached no checkpoint")
	}
	return v
}

// Disagreements lists the members and watchers that do not hold the state of the cluster.
func (c Checkpoint) Disagreements() []Finding {
	var v Verdict
	compare := func(class Class, lists map[string]State, want State) {
		for _, name := range slices.Sorted(maps.Keys(lists)) {
			if keys := differences(lists[name], want); len(keys) > 0 {
				v.add(class, "at %s %s differs from the cluster in %d instances: %s is %d, not %d",
					c.Call, name, len(keys), keys[0], lists[name][keys[0]], want[keys[0]])
			}
		}
	}
	instances := maps.Clone(c.State)
	delete(instances, ConfigKey)
	compare(Diverged, c.Lists, c.State)
	compare(BrokenWatch, c.Watched, instances)
	if digests := slices.Compact(slices.Sorted(maps.Values(c.Digests))); len(digests) != 1 || digests[0] == "" {
		v.add(Diverged, "at %s the digests are %v", c.Call, c.Digests)
	}
	return v.Findings
}

func differences(a, b State) (keys []string) {
	for _, s := range []State{a, b} {
		for key := range s {
			if a[key] != b[key] {
				keys = append(keys, key)
			}
		}
	}
	slices.Sort(keys)
	return slices.Compact(keys)
}

// dialPause is the longest time between two attempts of a member to reach a silent peer. A node
// that is reachable for less than this may hear from nobody.
const dialPause = time.Second

// checkClusters reports each foreign cluster id once, at the node that first served under it.
func (v *Verdict) checkClusters(r Record) {
	known := map[string]bool{r.Cluster: true}
	for _, s := range r.Sightings {
		if known[s.Cluster] {
			continue
		}
		known[s.Cluster] = true
		class := SecondCluster
		if r.foundedUnreachable(s) {
			class = RemainingCase
		}
		v.add(class, "at %s %s serves cluster %s beside %s", s.At, s.Node, s.Cluster, r.Cluster)
	}
}

// foundedUnreachable reports whether a partition covered the node's last wait before the sighting.
func (r Record) foundedUnreachable(s Sighting) bool {
	for _, w := range slices.Backward(r.Waits) {
		if w.Node == s.Node && w.From < s.At {
			return slices.ContainsFunc(r.Partitions, func(p Span) bool {
				return p.Node == s.Node && p.From <= w.From+dialPause && p.Until >= w.Until
			})
		}
	}
	return false
}
