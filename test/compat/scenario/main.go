// Command scenario lets unmodified gRPC clients of Nacos loose on three rollcall processes
// and judges what comes of it. Each client is a program of its own, an agent; what is done
// with them and what must hold is said here, once for all of them.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	scenarioTimeout = 5 * time.Minute
	logLines        = 12 // shown of each node after a failure

	// sessionTTL is above seenWithin, so that no scenario passes because a session expired.
	sessionTTL = time.Minute
)

// settings are the command line.
type settings struct {
	binary string
	only   string
	skip   string
	keep   bool
	agents []string // KIND=COMMAND, split at spaces
}

func main() {
	var s settings
	flag.StringVar(&s.binary, "rollcall", "", "the rollcall `binary`")
	flag.StringVar(&s.only, "only", "", "run only scenarios whose name contains this `text`")
	flag.StringVar(&s.skip, "skip", "", "leave scenarios out whose name contains this `text`")
	flag.BoolVar(&s.keep, "keep", false, "leave data and logs after failures, and say where")
	flag.Parse()
	s.agents = flag.Args()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	t := &table{}
	start := time.Now()
	if err := run(ctx, s, t); err != nil {
		t.fail("all", "the run", err)
	}
	fmt.Printf("%s\n%d passed, %d failed\n", time.Since(start).Round(time.Second), t.passed, t.failed)
	if t.failed > 0 || t.passed == 0 {
		os.Exit(1)
	}
}

func run(ctx context.Context, s settings, t *table) error {
	dir, err := os.MkdirTemp("", "rollcall-scenario-")
	if err != nil {
		return err
	}
	defer func() {
		if s.keep && t.failed > 0 {
			fmt.Println("data and logs are left in", dir)
			return
		}
		_ = os.RemoveAll(dir)
	}()
	return withWorld(s, t, filepath.Join(dir, "cluster"), func(w *world) error {
		kits, err := startKits(ctx, w)
		defer closeKits(kits)
		if err != nil {
			return err
		}
		runQuiet(ctx, t, w, kits)
		if s.wanted(oversizedName) {
			runOversized(ctx, t, kits)
		}
		if s.wanted(largeName) {
			runLarge(ctx, t, kits)
		}
		closeKits(kits)
		return runRedos(ctx, t, w)
	})
}

func (s settings) wanted(name string) bool {
	return strings.Contains(name, s.only) && (s.skip == "" || !strings.Contains(name, s.skip))
}

// withWorld runs a cluster for as long as use takes.
func withWorld(s settings, t *table, dir string, use func(*world) error) error {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	c, err := cluster.New(s.binary, dir)
	if err != nil {
		return err
	}
	w := &world{settings: s, cluster: c, figures: &figures{}}
	defer c.Close()
	if err := c.Command("tls", "init", w.certificates(), "--nodes", "localhost"); err != nil {
		return err
	}
	c.Flags = []string{"--session-ttl", sessionTTL.String(),
		"--grpc-tls-cert-file", filepath.Join(w.certificates(), "localhost.pem"),
		"--grpc-tls-key-file", filepath.Join(w.certificates(), "localhost-key.pem")}
	if err = c.StartAll(); err == nil {
		c.Settle()
		fmt.Printf("three nodes on %s, session TTL %s\n", c.Servers(), sessionTTL)
		err = use(w)
	}
	if err != nil || t.anyFailed() {
		fmt.Print(c.Logs(logLines))
	}
	w.figures.print()
	return err
}

// runQuiet measures first, while nobody else uses the cluster, then runs what leaves the
// nodes alone, all kinds of clients at once.
func runQuiet(ctx context.Context, t *table, w *world, kits []*kit) {
	for _, k := range kits {
		if k.kind == measuredKind && w.wanted(latencyName) {
			t.judge(ctx, k.kind, latencyName, func(ctx context.Context) error { return measureLatency(ctx, k) })
		}
	}
	var wg sync.WaitGroup
	for _, k := range kits {
		wg.Go(func() {
			for _, sc := range quiet {
				if w.wanted(sc.name) && (sc.needs == "" || k.agent.Has(sc.needs)) {
					t.judge(ctx, k.kind, sc.name, func(ctx context.Context) error { return sc.run(ctx, k) })
				}
			}
		})
	}
	wg.Wait()
	if w.only == "" {
		t.judge(ctx, "all", "the nodes knew every message", w.understood)
	}
}
