package simulation

import (
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/replay"
)

var (
	seedCount = flag.Uint64("seeds", 0, "how many consecutive seeds to play instead of the fixed ones")
	firstSeed = flag.Uint64("first-seed", 1, "the first of -seeds, and the seed of the ordinary day")
	siteCount = flag.Int("sites", 0, "play only seeds with 1 site or with 2; by default -seeds adds one with two sites for every five")
	release   = flag.Bool("release", false, "play the seeds of the release check")
	oneSeed   = flag.Uint64("seed", 0, "play only this seed, and print its story")
	runOrder  = flag.Uint64("order", 0, "another number gives the same faults and calls with other timeouts and another order of goroutines")
	onlySteps = flag.String("steps", "", "with -seed, play only these of the faults and operations that the story numbers, such as 2,5; or none")
	shrinks   = flag.Bool("shrink", false, "with -seed, find the fewest steps with which it still fails")
	nodeLogs  = flag.String("node-logs", "", "add the nodes' logs from this level on, such as info or debug, and the clients' errors to the story of a seed")
	writes    = flag.String("writes", "", "with -seed, list every write on the network in this file, which needs an absolute path")
	result    = flag.String("result", "", "set for the process that plays a seed: the file in which it leaves its figures")
)

// The seeds above twoSites have two linked clusters.
const twoSites = 1_000_000

// fixedSeeds and fixedSiteSeeds are those of every test run.
var fixedSeeds, fixedSiteSeeds = []uint64{1, 2, 3, 4, 5, 6, 42}, []uint64{twoSites + 1, twoSites + 2}

// TestSimulation plays each seed in a process of its own, so that a panic, a leak or a deadlock names its seed.
func TestSimulation(t *testing.T) {
	asked := run{seed: *oneSeed, order: *runOrder, steps: *onlySteps}
	if *result != "" {
		playHere(t, asked)
		return
	}
	if err := checkFlags(); err != nil {
		t.Fatal(err)
	}
	if !replay.Exact() {
		t.Log("This binary has the stock runtime, so a seed does not replay exactly. `make simulate` builds one that does.")
	}
	switch {
	case *shrinks:
		shrinkSeed(t, asked)
	case *oneSeed != 0:
		playOne(t, asked)
	default:
		playMany(t)
	}
}

func checkFlags() error {
	given := map[string]bool{}
	flag.Visit(func(f *flag.Flag) { given[f.Name] = true })
	needsSeed := *shrinks || *onlySteps != "" || *writes != ""
	choosesMany := given["sites"] || given["first-seed"] || *release
	switch {
	case flag.NArg() > 0:
		return fmt.Errorf("%q is no flag; -seed N plays one seed", flag.Arg(0))
	case given["seed"] && *oneSeed == 0, given["seeds"] && *seedCount == 0:
		return errors.New("-seed and -seeds must be at least 1")
	case *oneSeed != 0 && choosesMany:
		return fmt.Errorf("-seed does not go with -sites, -first-seed or -release; the seeds above %d have two sites", twoSites)
	case given["first-seed"] && *seedCount == 0:
		return errors.New("-first-seed needs -seeds")
	case needsSeed && *oneSeed == 0:
		return errors.New("-shrink, -steps and -writes need -seed")
	case *writes != "" && !filepath.IsAbs(*writes):
		return fmt.Errorf("-writes needs an absolute path, not %q", *writes)
	case *siteCount < 0 || *siteCount > 2:
		return fmt.Errorf("-sites must be 1 or 2, not %d", *siteCount)
	case *firstSeed == 0 || *firstSeed+*seedCount > twoSites+1:
		return fmt.Errorf("-seeds must lie between 1 and %d; -sites 2 adds %d to each", twoSites, twoSites)
	case *nodeLogs != "" && !slices.Contains(logLevels, *nodeLogs):
		return fmt.Errorf("-node-logs must be one of %q, not %q", logLevels, *nodeLogs)
	case *writes != "":
		return os.WriteFile(*writes, nil, 0o600)
	}
	return nil
}

// playOne fails for any failure, also for an expected one.
func playOne(t *testing.T, r run) {
	p := r.play(t)
	fmt.Printf("%s%v\n", p.output, p)
	for _, step := range r.unknownSteps(p.Steps) {
		t.Errorf("seed %d has no step %q; its story without -steps names them", r.seed, step)
	}
	if p.failed() {
		t.Error(p.advice())
	}
}

func playMany(t *testing.T) {
	known, err := parseKnownFailures(knownFailuresText)
	if err != nil {
		t.Fatal(err)
	}
	seeds := chosenSeeds(t)
	all := playAll(t, seeds, known)
	single, linked := &tally{}, &tally{linked: true}
	for _, p := range all {
		if p.seed > twoSites {
			linked.seeds = append(linked.seeds, p)
		} else {
			single.seeds = append(single.seeds, p)
		}
	}
	unexpected := t.Failed()
	for _, total := range []*tally{single, linked} {
		if len(total.seeds) == 0 {
			continue
		}
		fmt.Println(total)
		for _, gap := range total.gaps() {
			if !unexpected { // a seed that was given up lacks figures
				t.Error(gap)
			}
		}
	}
	if *release {
		all = append(all, playAll(t, known.seedsBesides(seeds), known)...)
	}
	if err := checkShareOfFailures(all); err != nil {
		t.Error(err)
	}
	for _, p := range all {
		if err := known.checkOutdated(p); err != nil && *release {
			t.Error(err)
		} else if err != nil { // any change of the product can have this effect
			t.Log(err)
		}
	}
}

// chosenSeeds are those that the flags ask for.
func chosenSeeds(t *testing.T) []uint64 {
	single, linked := fixedSeeds, fixedSiteSeeds
	switch {
	case *release:
		version, err := os.ReadFile("../../VERSION")
		if err != nil {
			t.Fatal(err)
		}
		single, linked = releaseSeeds(strings.TrimSpace(string(version)))
	case *seedCount > 0 && *siteCount == 2:
		linked = consecutive(twoSites+*firstSeed, *seedCount)
	case *seedCount > 0:
		single = consecutive(*firstSeed, *seedCount)
		linked = consecutive(twoSites+*firstSeed, *seedCount/5)
	}
	switch *siteCount {
	case 1:
		return single
	case 2:
		return linked
	}
	return slices.Concat(single, linked)
}

// releaseSeeds are the first manySeeds of each kind, and a fresh range. That range follows from the version,
// so that a failed check cannot be passed by drawing again.
func releaseSeeds(version string) (single, linked []uint64) {
	const ranges = twoSites/manySeeds - 1000
	fresh := 1 + manySeeds*(1000+uint64(crc32.ChecksumIEEE([]byte(version)))%ranges)
	single = slices.Concat(consecutive(1, manySeeds), consecutive(fresh, manySeeds))
	linked = slices.Concat(consecutive(twoSites+1, manySeeds), consecutive(twoSites+fresh, manySeeds/5))
	return single, linked
}

func consecutive(first, count uint64) (seeds []uint64) {
	for i := range count {
		seeds = append(seeds, first+i)
	}
	return seeds
}

// playAll plays one seed on each core at a time, and prints a line for each. A failure that is not known fails the test.
func playAll(t *testing.T, seeds []uint64, known knownFailures) []played {
	all := make([]played, len(seeds))
	next := make(chan int)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for i := range next {
				p := run{seed: seeds[i], order: *runOrder}.play(t)
				remark, expected := known.explain(p)
				fmt.Printf("%v%s\n", p, remark)
				if p.failed() && !expected {
					t.Errorf("%s\n%s", p.output, p.advice())
				}
				p.output = nil
				all[i] = p
			}
		})
	}
	for i := range seeds {
		next <- i
	}
	close(next)
	workers.Wait()
	return all
}
