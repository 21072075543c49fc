// Command refusals checks that a refusal costs an unmodified SDK only what was refused. Each case has three nodes of its
// own, and an application of each SDK that provides one instance and subscribes to 60 services.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

const (
	caseTimeout = 6 * time.Minute
	// helperKind is the SDK of the clients that publish, watch and fill memory.
	helperKind = "go-v2"
)

// run is what all cases share.
type run struct {
	binary, dir string
	slowest     time.Duration
	helpers     *agent.Agent
	sdks        []sdk

	mu             sync.Mutex
	passed, failed int
}

// sdk is the process in which the applications of one SDK run.
type sdk struct {
	*agent.Agent
	kind string
}

func main() {
	r := new(run)
	flag.StringVar(&r.binary, "rollcall", "", "the rollcall `binary`")
	flag.DurationVar(&r.slowest, "slowest-lookup", 100*time.Millisecond, "what a lookup of a cached service may take; 0 only prints it")
	only := flag.String("only", "", "run only the cases whose name matches this `pattern`")
	kinds := flag.String("sdks", "", "run only these comma-separated `kinds`")
	// All cases share the SDKs' processes, so the start of one would count in the lookup times of another.
	atOnce := flag.Int("j", 1, "cases side by side; with more than 1, also pass -slowest-lookup 0")
	keep := flag.Bool("keep", false, "leave data and logs after a failure")
	flag.Parse()
	if err := r.all(*only, *kinds, *atOnce); err != nil {
		r.report("all", "the run", err, "")
	}
	if *keep && r.failed > 0 {
		fmt.Println("data and logs are left in", r.dir)
	} else {
		_ = os.RemoveAll(r.dir)
	}
	if fmt.Printf("%d passed, %d failed\n", r.passed, r.failed); r.failed > 0 || r.passed == 0 {
		os.Exit(1)
	}
}

func (r *run) all(only, kinds string, atOnce int) error {
	wanted, err := regexp.Compile(only)
	if err != nil {
		return err
	}
	if r.dir, err = os.MkdirTemp("", "rollcall-refusals-"); err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	defer r.killAgents()
	if err := r.startAgents(ctx, kinds); err != nil {
		return err
	}
	var cases sync.WaitGroup
	turns := make(chan struct{}, max(atOnce, 1))
	for _, c := range allCases() {
		if wanted.MatchString(c.name) {
			turns <- struct{}{}
			cases.Go(func() {
				defer func() { <-turns }()
				ctx, cancel := context.WithTimeout(ctx, caseTimeout)
				defer cancel()
				if err := r.play(ctx, c); err != nil {
					r.report("all", c.name, err, "")
				}
			})
		}
	}
	cases.Wait()
	return nil
}

// startAgents takes the arguments, each KIND=COMMAND.
func (r *run) startAgents(ctx context.Context, kinds string) (err error) {
	for _, argument := range flag.Args() {
		kind, command, _ := strings.Cut(argument, "=")
		if kind == helperKind {
			if r.helpers, err = agent.Start(ctx, "helper", command, filepath.Join(r.dir, "helpers")); err != nil {
				return err
			}
		}
		if kinds == "" || slices.Contains(strings.Split(kinds, ","), kind) {
			a, err := agent.Start(ctx, kind, command, filepath.Join(r.dir, kind))
			if err != nil {
				return err
			}
			r.sdks = append(r.sdks, sdk{a, kind})
		}
	}
	if r.helpers == nil {
		return fmt.Errorf("no argument %s=COMMAND", helperKind)
	}
	return nil
}

func (r *run) killAgents() {
	for _, k := range r.sdks {
		k.Kill()
	}
	if r.helpers != nil {
		r.helpers.Kill()
	}
}

func (r *run) report(kind, name string, err error, figures string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.failed++
		fmt.Printf("FAIL  %-7s %-24s %s: %v\n", kind, name, figures, err)
		return
	}
	r.passed++
	fmt.Printf("ok    %-7s %-24s %s\n", kind, name, figures)
}
