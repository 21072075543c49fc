package flood

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"sync"
	"text/tabwriter"
	"time"
)

// report collects what happens during the flood. It is safe for concurrent use.
type report struct {
	mu        sync.Mutex
	began     time.Time
	wave      string                     // the shape; empty before and after the flood
	outcomes  map[[2]string]tally        // by shape and caller
	waves     map[string]waveFigures     // by shape
	latencies map[string][]time.Duration // by the neighbour's operation
	peaks     [nodeCount]usage
	failures  map[string]*failure // by kind
}

type tally map[string]int

// waveFigures are the worst that was seen on any node during the waves of one shape.
type waveFigures struct {
	anonymous int64
	slowest   time.Duration
	failures  int
}

type failure struct {
	count int
	first string
}

func newReport() *report {
	return &report{
		began: time.Now(), outcomes: map[[2]string]tally{}, waves: map[string]waveFigures{},
		latencies: map[string][]time.Duration{}, failures: map[string]*failure{},
	}
}

func (r *report) begin(wave string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.wave == "" && wave != "" {
		r.began = time.Now()
	}
	r.wave = wave
}

func (r *report) count(shape, caller, outcome string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	key := [2]string{shape, caller}
	if r.outcomes[key] == nil {
		r.outcomes[key] = tally{}
	}
	r.outcomes[key][outcome]++
}

// noteWave needs r.mu.
func (r *report) noteWave(seen waveFigures) {
	w := r.waves[r.wave]
	r.waves[r.wave] = waveFigures{max(w.anonymous, seen.anonymous), max(w.slowest, seen.slowest), w.failures + seen.failures}
}

func (r *report) sample(node int, u usage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := &r.peaks[node]
	*p = usage{max(p.anonymous, u.anonymous), max(p.resident, u.resident), max(p.charged, u.charged)}
	r.noteWave(waveFigures{anonymous: u.anonymous})
}

func (r *report) took(op string, d time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.latencies[op] = append(r.latencies[op], d)
	r.noteWave(waveFigures{slowest: d})
}

func (r *report) fail(kind string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.failures[kind] == nil {
		r.failures[kind] = &failure{first: fmt.Sprintf("at %s, wave %s: %v", time.Since(r.began).Round(100*time.Millisecond), cmp.Or(r.wave, "none"), err)}
	}
	r.failures[kind].count++
	r.noteWave(waveFigures{failures: 1})
}

func (r *report) peak(node int) usage {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.peaks[node]
}

// print reports whether all went well.
func (r *report) print(out io.Writer, shapes []shape, callers []caller) (passed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	defer w.Flush()
	fmt.Fprint(w, "\nSHAPE\tIN ITS WAVES: ANONYMOUS MiB\tSLOWEST CALL\tFAILURES")
	for _, c := range callers {
		fmt.Fprint(w, "\t", strings.ToUpper(c.name))
	}
	for _, s := range shapes {
		if wave, had := r.waves[s.name]; had {
			fmt.Fprintf(w, "\n%s\t%d\t%s\t%d", s.name, wave.anonymous>>20, wave.slowest.Round(time.Millisecond), wave.failures)
		} else {
			fmt.Fprintf(w, "\n%s\t-\t-\t-", s.name)
		}
		for _, c := range callers {
			fmt.Fprint(w, "\t", r.outcomes[[2]string{s.name, c.name}])
		}
	}
	fmt.Fprint(w, "\n\nNEIGHBOUR\tCALLS\tMEDIAN\t99%\tSLOWEST\n")
	for _, op := range slices.Sorted(maps.Keys(r.latencies)) {
		all := slices.Sorted(slices.Values(r.latencies[op]))
		at := func(percent int) time.Duration { return all[(len(all)-1)*percent/100].Round(100 * time.Microsecond) }
		fmt.Fprintf(w, "%s\t%d\t%s\t%s\t%s\n", op, len(all), at(50), at(99), at(100))
	}
	fmt.Fprint(w, "\nPEAK MiB\tANONYMOUS\tRESIDENT\tCGROUP, WITH PAGE CACHE\n")
	for i, p := range r.peaks {
		fmt.Fprintf(w, "n%d\t%d\t%d\t%d\n", i+1, p.anonymous>>20, p.resident>>20, p.charged>>20)
	}
	fmt.Fprintln(w)
	for _, kind := range slices.Sorted(maps.Keys(r.failures)) {
		fmt.Fprintf(w, "FAILED %d times: %s. First %s\n", r.failures[kind].count, kind, r.failures[kind].first)
	}
	return len(r.failures) == 0
}

// String lists the outcomes as "403:12 503:2".
func (t tally) String() string {
	var parts []string
	for _, outcome := range slices.Sorted(maps.Keys(t)) {
		parts = append(parts, fmt.Sprintf("%s:%d", outcome, t[outcome]))
	}
	return strings.Join(parts, " ")
}
