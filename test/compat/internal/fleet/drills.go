package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/internal/fleet/runbook"
)

// drillSettings are the command line of `fleet drills`.
type drillSettings struct {
	binary, previous, java string
	only                   string
	seed                   uint64
	seeds, sideBySide      int
	keep                   bool
	dir                    string // set for the process that runs one drill
}

// drillsMain returns the exit code.
func drillsMain(args []string) int {
	var s drillSettings
	flags := flag.NewFlagSet("drills", flag.ExitOnError)
	flags.StringVar(&s.binary, "rollcall", "", "the rollcall `binary`")
	flags.StringVar(&s.previous, "previous", "", "the `binary` of the baseline")
	flags.StringVar(&s.java, "java", "", "the `command` of the Java agent with Dubbo")
	flags.StringVar(&s.only, "only", "", "run only these `drills`, comma separated")
	flags.Uint64Var(&s.seed, "seed", rand.Uint64N(1_000_000), "the first `seed`; random by default")
	flags.IntVar(&s.seeds, "seeds", 1, "how many consecutive seeds each drill gets; three have all its twists")
	flags.IntVar(&s.sideBySide, "j", 3, "how many drills run side by side")
	flags.BoolVar(&s.keep, "keep", false, "keep the logs of drills that pass, too")
	flags.StringVar(&s.dir, "inside", "", "for the runner: run one drill in this `directory` and in the present namespaces")
	needsPrevious := flags.Bool("needs-previous", false, "for test/compat/run: only print whether these drills need -previous")
	_ = flags.Parse(args) // exits on an error
	drills, err := s.drills()
	if err != nil {
		fmt.Fprintln(os.Stderr, "drills:", err)
		return 2
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	switch {
	case *needsPrevious:
		fmt.Println(slices.ContainsFunc(drills, func(d runbook.Drill) bool { return d.NeedsPrevious }))
	case s.dir != "":
		err = runDrill(ctx, s, drills[0])
	default:
		err = runDrills(ctx, s, drills, args)
	}
	if err != nil {
		fmt.Println(err)
		return 1
	}
	return 0
}

func (s drillSettings) drills() (chosen []runbook.Drill, err error) {
	if s.seeds < 1 || s.sideBySide < 1 {
		return nil, errors.New("-seeds and -j must be at least 1")
	}
	if s.only == "" {
		return runbook.All, nil
	}
	var known []string
	for _, d := range runbook.All {
		known = append(known, d.Name)
	}
	for name := range strings.SplitSeq(s.only, ",") {
		i := slices.Index(known, name)
		if i < 0 {
			return nil, fmt.Errorf("no drill %q; there are %s", name, strings.Join(known, ", "))
		}
		chosen = append(chosen, runbook.All[i])
	}
	return chosen, nil
}

// runDrills runs each drill with each seed, prints the results as they come, and fails unless all pass.
func runDrills(ctx context.Context, s drillSettings, drills []runbook.Drill, args []string) error {
	var (
		running sync.WaitGroup
		mu      sync.Mutex // guards sum and the output
		sum     drillTotals
	)
	start, slots := time.Now(), make(chan struct{}, s.sideBySide)
	for _, d := range drills {
		for seed := s.seed; seed < s.seed+uint64(s.seeds) && ctx.Err() == nil; seed++ {
			slots <- struct{}{}
			running.Go(func() {
				defer func() { <-slots }()
				r, steps := isolate(ctx, d, seed, s.keep, args)
				mu.Lock()
				defer mu.Unlock()
				fmt.Printf("--- %s, seed %d: %s\n%s", d.Name, seed, d.Twist(seed), steps)
				r.print()
				sum.add(r)
			})
		}
	}
	running.Wait()
	sum.print(time.Since(start))
	if len(sum.failed) > 0 {
		return fmt.Errorf("failed: %s", strings.Join(sum.failed, ", "))
	}
	return ctx.Err()
}

// isolate runs one drill in a process with a network and mounts of its own. Its nodes then find their ports
// free when they return, Dubbo sees only loopback, and small disks end with the process.
func isolate(ctx context.Context, d runbook.Drill, seed uint64, keep bool, args []string) (r drillResult, steps []byte) {
	r = drillResult{Drill: d.Name, Seed: seed}
	self, errSelf := os.Executable()
	dir, err := os.MkdirTemp("", fmt.Sprintf("rollcall-drill-%s-%d-", d.Name, seed))
	if err = errors.Join(err, errSelf); err != nil {
		r.Problems = []string{err.Error()}
		return r, nil
	}
	unshare := []string{"--net", "--mount"}
	if os.Geteuid() != 0 {
		unshare = append(unshare, "--map-root-user")
	}
	cmd := exec.CommandContext(ctx, "unshare", slices.Concat(unshare, []string{"sh", "-c", `ip link set lo up && exec "$@"`, "sh", self, "drills"},
		args, []string{"-only", d.Name, "-seed", fmt.Sprint(seed), "-inside", dir})...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if steps, err = cmd.CombinedOutput(); err == nil {
		var text []byte
		if text, err = os.ReadFile(filepath.Join(dir, resultFile)); err == nil {
			err = json.Unmarshal(text, &r)
		}
	}
	if err != nil {
		r.Problems = append(r.Problems, err.Error())
	}
	if r.passed() && !keep {
		_ = os.RemoveAll(dir)
	} else {
		r.dir = dir
	}
	return r, steps
}
