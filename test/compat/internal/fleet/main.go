// Command fleet changes services through unmodified Nacos SDKs while nodes and clients fail, and judges
// the lists and configurations that consumers hold. test/compat/README.md says what fails a seed.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"
)

// settings are the command line.
type settings struct {
	binary string
	seed   uint64
	budget time.Duration
	keep   bool
	sdks   []sdk
}

func main() {
	if len(os.Args) > 1 && os.Args[1] == "drills" {
		os.Exit(drillsMain(os.Args[2:]))
	}
	var s settings
	flag.StringVar(&s.binary, "rollcall", "", "the rollcall `binary`")
	flag.Uint64Var(&s.seed, "seed", rand.Uint64N(1_000_000), "the first `seed`; random by default")
	flag.DurationVar(&s.budget, "for", 0, "run consecutive seeds, as many as fit in this `time` and at least one")
	flag.BoolVar(&s.keep, "keep", false, "keep the logs of seeds that pass, too")
	flag.Parse()
	for _, arg := range flag.Args() {
		name, command, _ := strings.Cut(arg, "=")
		profile, known := profiles[name]
		if !known {
			fmt.Fprintf(os.Stderr, "fleet: %q: want SDK=COMMAND with a known SDK\n", arg)
			os.Exit(2)
		}
		s.sdks = append(s.sdks, sdk{name, command, profile})
	}
	if len(s.sdks) == 0 {
		fmt.Fprintln(os.Stderr, "fleet: no SDKs given; use test/compat/run fleet")
		os.Exit(2)
	}
	if !runSeeds(s) {
		os.Exit(1)
	}
}

// runSeeds starts another seed while one of average length still fits, and reports whether all passed.
func runSeeds(s settings) bool {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	var sum totals
	for start := time.Now(); ctx.Err() == nil; s.seed++ {
		sum.add(runSeed(ctx, s))
		if used := time.Since(start); used+used/time.Duration(sum.seeds) > s.budget {
			break
		}
	}
	sum.print()
	return sum.seeds > 0 && len(sum.failed) == 0
}

// runSeed runs and reports one seed. The logs of a failure are kept.
func runSeed(ctx context.Context, s settings) result {
	fmt.Printf("--- seed %d\n", s.seed)
	r := result{seed: s.seed}
	dir, err := os.MkdirTemp("", fmt.Sprintf("rollcall-fleet-%d-", s.seed))
	if err != nil {
		r.problems = append(r.problems, err.Error())
		r.print()
		return r
	}
	h, err := run(ctx, s, dir)
	r.assess(h, err)
	r.print()
	if r.passed() && !s.keep {
		_ = os.RemoveAll(dir)
		return r
	}
	if err := r.save(dir); err != nil {
		fmt.Println("      saving the history:", err)
	}
	fmt.Printf("--- logs and history are in %s; repeat with test/compat/run fleet -seed %d\n", dir, s.seed)
	return r
}
