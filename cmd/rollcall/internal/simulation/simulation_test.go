package simulation

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/gin-gonic/gin"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var (
	seedCount = flag.Uint64("seeds", 0, "how many consecutive seeds to play instead of the fixed ones")
	firstSeed = flag.Uint64("first-seed", 1, "the first of -seeds, and the seed of the ordinary day")
	siteCount = flag.Int("sites", 0, "play only seeds with 1 site or with 2; by default -seeds adds one with two sites for every five")
	oneSeed   = flag.Uint64("seed", 0, "play only this seed, in this process")
	nodeLogs  = flag.String("node-logs", "", "add the nodes' logs from this level on, such as info, and the clients' errors to the story of a seed")
	result    = flag.String("result", "", "the file in which -seed leaves its figures")
)

// The seeds above twoSites have two linked clusters.
const twoSites = 1_000_000

// fixedSeeds and fixedSiteSeeds are those of every test run.
var fixedSeeds, fixedSiteSeeds = []uint64{1, 2, 3, 4, 5, 6, 42}, []uint64{twoSites + 1, twoSites + 2}

// hung is the real time after which a seed is taken for a deadlock.
const hung = 5 * time.Minute

// TestSimulation plays each seed in a process of its own, so that a panic, a leak or a deadlock names its seed.
func TestSimulation(t *testing.T) {
	if *oneSeed != 0 {
		playSeed(t, *oneSeed)
		return
	}
	single, linked := fixedSeeds, fixedSiteSeeds
	if *seedCount > 0 {
		single, linked = nil, nil
	}
	for i := range *seedCount {
		single, linked = append(single, *firstSeed+i), append(linked, twoSites+*firstSeed+i)
	}
	switch {
	case *siteCount < 0 || *siteCount > 2 || *firstSeed+*seedCount > twoSites+1:
		t.Fatalf("-sites must be 1 or 2, and -seeds must end by %d", twoSites)
	case *siteCount == 1:
		linked = nil
	case *siteCount == 2:
		single = nil
	case *seedCount > 0:
		linked = linked[:len(linked)/5]
	}
	playAll(t, single, &tally{})
	playAll(t, linked, &tally{linked: true})
}

func playAll(t *testing.T, all []uint64, total *tally) {
	if len(all) == 0 {
		return
	}
	seeds := make(chan uint64)
	var workers sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		workers.Go(func() {
			for seed := range seeds {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { total.add(spawn(t, seed)) })
			}
		})
	}
	for _, seed := range all {
		seeds <- seed
	}
	close(seeds)
	workers.Wait()
	t.Log("\n" + total.String())
	if !t.Failed() {
		for _, gap := range total.gaps() {
			t.Error(gap)
		}
	}
}

func spawn(t *testing.T, seed uint64) (f figures) {
	ctx, cancel := context.WithTimeout(t.Context(), hung+time.Minute)
	defer cancel()
	file := filepath.Join(t.TempDir(), "result")
	cmd := exec.CommandContext(ctx, os.Args[0], "-test.run=^TestSimulation$", "-test.timeout="+hung.String(),
		"-seed="+strconv.FormatUint(seed, 10), "-node-logs="+*nodeLogs, "-result="+file)
	cmd.Env = append(os.Environ(), "GOGC=400", "GOMAXPROCS=1") // a second thread would mostly look for work
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Errorf("%v\n%s\nA seed fixes the faults and the calls, but neither Raft's timeouts nor the order of goroutines, so it does not replay exactly. "+
			"To try until it fails again:\n  scripts/test.sh ./cmd/rollcall/internal/simulation -run TestSimulation -seed %d -count 20 -failfast -node-logs info", err, out, seed)
	}
	if text, err := os.ReadFile(file); err != nil || json.Unmarshal(text, &f) != nil {
		t.Errorf("the seed left no figures: %v", err)
	}
	if cmd.ProcessState != nil {
		f.cpu = cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	f.seed, f.failed = seed, t.Failed()
	return f
}

func playSeed(t *testing.T, seed uint64) {
	gin.SetMode(gin.ReleaseMode)
	s := &story{occurred: map[string]int{}}
	defer func() {
		for _, v := range s.report.Violations {
			t.Errorf("seed %d breaks the rule %q: %s", seed, v.Rule, v.Text)
		}
		if t.Failed() || testing.Verbose() {
			t.Logf("the story of seed %d:\n%v", seed, s)
		}
		if *result != "" {
			text, _ := json.Marshal(figures{Occurred: s.occurred, Judged: s.report.Judged, Waived: s.report.Waived})
			if err := os.WriteFile(*result, text, 0o600); err != nil {
				t.Error(err)
			}
		}
	}()
	memnet.Test(t, func(t *testing.T) {
		if seed > twoSites {
			playSites(t, seed, s)
		} else {
			play(t, seed, s)
		}
	})
}
