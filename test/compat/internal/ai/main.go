// Command ai registers and finds MCP servers and agents through unmodified clients, and judges by what they hold.
// test/compat/README.md lists the checks.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"
)

// patience bounds each wait. No check is about speed.
const patience = 3 * time.Minute

// options are what all runs share.
type options struct {
	binary   string
	commands map[string]string // by the name of the program
	quick    bool
}

// run has a cluster of its own.
type run struct {
	name string
	play func(ctx context.Context, w *world) error
}

func main() {
	o := options{commands: make(map[string]string)}
	flag.StringVar(&o.binary, "rollcall", "", "the rollcall `binary`")
	flag.BoolVar(&o.quick, "quick", false, "only with accounts, by queries in place of subscriptions, and without a node's failure")
	clients := flag.Int("reconnect", 0, "only check Python's reconnects, and take this `number` of clients through five outages")
	only := flag.String("only", "", "only the runs with this `word` in their name")
	keep := flag.Bool("keep", false, "keep the logs")
	flag.Parse()
	for _, arg := range flag.Args() {
		name, command, _ := strings.Cut(arg, "=")
		o.commands[name] = command
	}
	runs := []run{{"open", lifecycle(false)}, {"accounts", lifecycle(true)}}
	if *clients > 0 {
		runs = []run{{"interrupted", interrupted}, {"outages", outages(*clients)}}
	} else if o.quick {
		runs = runs[1:]
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	passed, failed := 0, 0
	for _, r := range runs {
		if !strings.Contains(r.name, *only) || ctx.Err() != nil {
			continue
		}
		if err := o.play(ctx, r, *keep); err != nil {
			fmt.Printf("FAIL  %s: %v\n", r.name, err)
			failed++
		} else {
			passed++
		}
	}
	stop()
	fmt.Printf("%d passed, %d failed\n", passed, failed)
	if failed > 0 || passed == 0 {
		os.Exit(1)
	}
}

func (o options) play(ctx context.Context, r run, keep bool) (err error) {
	dir, err := os.MkdirTemp("", "rollcall-ai-")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil || keep {
			fmt.Printf("--- the logs of %s are in %s\n", r.name, dir)
		} else {
			err = os.RemoveAll(dir)
		}
	}()
	w, err := newWorld(o, r.name, dir)
	if err != nil {
		return err
	}
	defer w.close()
	return r.play(ctx, w)
}

// atOnce runs do for all items side by side.
func atOnce[T any](items []T, do func(T) error) error {
	errs := make([]error, len(items))
	var running sync.WaitGroup
	for i, item := range items {
		running.Go(func() { errs[i] = do(item) })
	}
	running.Wait()
	return errors.Join(errs...)
}

// eventually repeats try until it succeeds, and otherwise returns its last error.
func eventually(ctx context.Context, try func() error) error {
	for end := time.Now().Add(patience); ; time.Sleep(200 * time.Millisecond) {
		if err := try(); err == nil || ctx.Err() != nil || time.Now().After(end) {
			return err
		}
	}
}

// throughout repeats try for some time, until it fails.
func throughout(ctx context.Context, d time.Duration, try func() error) error {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(500 * time.Millisecond) {
		if err := errors.Join(try(), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}
