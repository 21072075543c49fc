// Command configs uses the configuration service through unmodified Nacos SDKs, and judges by what they
// return, call back with and keep on disk. test/compat/README.md lists the checks.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// patience bounds each wait. No check is about speed.
const patience = 2 * time.Minute

// sdk is a kind of client and the agent that runs it.
type sdk struct {
	name string
	*agent.Agent
}

// suite is one run.
type suite struct {
	binary, dir string
	sdks        []sdk
	clusters    []nodes // they run to the end, so that no client spends its time reconnecting
	passed      int
}

func main() {
	s := &suite{}
	flag.StringVar(&s.binary, "rollcall", "", "the rollcall `binary`")
	previous := flag.String("previous", "", "check only an upgrade from this `binary`, which has no configuration service")
	only := flag.String("sdks", "", "with -previous, use only these comma-separated `SDKs`")
	flag.Parse()
	agents := slices.DeleteFunc(flag.Args(), func(arg string) bool {
		name, _, _ := strings.Cut(arg, "=")
		return *only != "" && !slices.Contains(strings.Split(*only, ","), name)
	})
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := s.run(ctx, *previous, agents); err != nil {
		fmt.Printf("FAIL  %v\n--- logs and snapshot files are in %s\n%d passed, 1 failed\n", err, s.dir, s.passed)
		os.Exit(1)
	}
	_ = os.RemoveAll(s.dir)
	fmt.Printf("%d passed, 0 failed\n", s.passed)
}

func (s *suite) run(ctx context.Context, previous string, agents []string) (err error) {
	if len(agents) == 0 {
		return errors.New("no SDKs given; use test/compat/run configs")
	}
	if s.dir, err = os.MkdirTemp("", "rollcall-configs-"); err != nil {
		return err
	}
	defer func() {
		for _, c := range s.clusters {
			c.Close()
		}
	}()
	for _, arg := range agents {
		name, command, _ := strings.Cut(arg, "=")
		a, err := agent.Start(ctx, name, command, filepath.Join(s.dir, name))
		if err != nil {
			return err
		}
		defer a.Kill()
		s.sdks = append(s.sdks, sdk{name, a})
	}
	if previous != "" {
		return s.upgrade(ctx, previous)
	}
	public, err := s.startCluster("open")
	if err != nil {
		return err
	}
	guarded, err := s.startCluster("accounts", "--auth")
	if err != nil {
		return err
	}
	if err := s.basics(ctx, public); err != nil {
		return err
	}
	return s.accounts(ctx, guarded)
}

// check runs do for all SDKs that have an ability, or with "" for all, at once. i is the index in s.sdks.
func (s *suite) check(ctx context.Context, name, ability string, do func(ctx context.Context, i int, k sdk) error) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	var (
		start   = time.Now()
		names   []string
		errs    = make([]error, len(s.sdks))
		running sync.WaitGroup
	)
	for i, k := range s.sdks {
		if ability != "" && !k.Has(ability) {
			continue
		}
		names = append(names, k.name)
		running.Go(func() {
			if err := do(ctx, i, k); err != nil {
				errs[i] = fmt.Errorf("%s: %w", k.name, err)
			}
		})
	}
	running.Wait()
	if len(names) == 0 {
		return fmt.Errorf("%s: no SDK has the ability %q", name, ability)
	}
	if err := errors.Join(errs...); err != nil {
		return fmt.Errorf("%s:\n%w", name, err)
	}
	s.passed++
	fmt.Printf("ok    %s: %s (%.1f s)\n", name, strings.Join(names, " "), time.Since(start).Seconds())
	return nil
}

// inTurn runs steps until one fails.
func inTurn(steps ...func() error) error {
	for _, step := range steps {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}
