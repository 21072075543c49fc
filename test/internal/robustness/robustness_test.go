//go:build linux && robustness

package robustness

import (
	"errors"
	"flag"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/netns"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/test/internal/robustness/plan"
)

// test/robustness/run describes the flags.
var (
	seeds    = flag.String("seeds", "", "seeds, comma separated")
	duration = flag.Duration("for", 0, "run consecutive seeds for about this long")
	first    = flag.Uint64("first", 0, "the first of those seeds; 0 takes the time")
	atOnce   = flag.Int("at-once", 6, "schedules side by side")
	previous = flag.String("previous", "", "the binary that upgrades start from")
	logs     = flag.String("logs", filepath.Join(os.TempDir(), "rollcall-robustness"), "directory for the logs of failed schedules")
	keepAll  = flag.Bool("keep-all", false, "keep the logs of all schedules")
)

// lastStart is how long before the end of -for the last schedule starts. Most take less.
const lastStart = 2 * time.Minute

func TestSchedules(t *testing.T) {
	chosen, err := chosenSeeds()
	if err != nil {
		t.Fatal(err)
	}
	opts := Options{Previous: *previous, Logs: *logs, KeepAll: *keepAll}
	if opts.Binary, err = nodes.Build(t.TempDir()); err != nil {
		t.Fatal(err)
	}
	if !t.Run("rights", checkRights(opts.Binary)) {
		return
	}
	var summary Summary
	var workers sync.WaitGroup
	queue := make(chan uint64)
	for range *atOnce {
		workers.Go(func() {
			for seed := range queue {
				t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { Run(t, opts, plan.Generate(seed), &summary) })
			}
		})
	}
	for seed := range chosen {
		queue <- seed
	}
	close(queue)
	workers.Wait()
	fmt.Print(summary.String())
}

// checkRights fails where the schedules would be skipped: a run that tried nothing is no success.
func checkRights(binary string) func(*testing.T) {
	return func(t *testing.T) {
		defer func() {
			if t.Skipped() {
				t.Error("the robustness test cannot run here")
			}
		}()
		nodes.NewAt(t, netns.New(t, 1), binary, 1).Nodes()[0].MountDisk()
	}
}

func chosenSeeds() (iter.Seq[uint64], error) {
	if _, err := os.Stat(*previous); err != nil {
		return nil, fmt.Errorf("-previous: %w; use test/robustness/run", err)
	}
	if (*seeds == "") == (*duration <= 0) || *atOnce < 1 {
		return nil, errors.New("give either -seeds or a positive -for, and an -at-once of 1 or more")
	}
	if *seeds == "" {
		return consecutiveSeeds, nil
	}
	var list []uint64
	for text := range strings.SplitSeq(*seeds, ",") {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			return nil, fmt.Errorf("-seeds: %w", err)
		}
		list = append(list, seed)
	}
	return slices.Values(list), nil
}

func consecutiveSeeds(yield func(uint64) bool) {
	seed, end := *first, time.Now().Add(max(*duration-lastStart, *duration/2))
	if seed == 0 {
		seed = uint64(time.Now().Unix())
	}
	fmt.Println("seeds from", seed)
	for time.Now().Before(end) && yield(seed) {
		seed++
	}
}
