package main

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"
)

// table prints a line for each judgement and counts. It may be used at once.
type table struct {
	mu             sync.Mutex
	passed, failed int
}

// judge runs a scenario, which has scenarioTimeout, and prints what came of it; false is a failure.
func (t *table) judge(ctx context.Context, kind, name string, run func(context.Context) error) bool {
	ctx, cancel := context.WithTimeout(ctx, scenarioTimeout)
	defer cancel()
	start := time.Now()
	if err := run(ctx); err != nil {
		t.fail(kind, name, err)
		return false
	}
	t.ok(kind, name, time.Since(start))
	return true
}

func (t *table) ok(kind, name string, took time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.passed++
	fmt.Printf("ok    %-7s %s (%.1f s)\n", kind, name, took.Seconds())
}

func (t *table) fail(kind, name string, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.failed++
	fmt.Printf("FAIL  %-7s %s: %v\n", kind, name, err)
}

func (t *table) anyFailed() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.failed > 0
}

// figures collects what was measured, by name and kind of client. It may be used at once.
type figures struct {
	mu  sync.Mutex
	all map[string]map[string]string
}

func (f *figures) set(name, kind, value string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.all == nil {
		f.all = make(map[string]map[string]string)
	}
	if f.all[name] == nil {
		f.all[name] = make(map[string]string)
	}
	f.all[name][kind] = value
}

func (f *figures) print() {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, name := range slices.Sorted(maps.Keys(f.all)) {
		fmt.Printf("      %s\n", name)
		for _, kind := range slices.Sorted(maps.Keys(f.all[name])) {
			fmt.Printf("        %-7s %s\n", kind, f.all[name][kind])
		}
	}
}
