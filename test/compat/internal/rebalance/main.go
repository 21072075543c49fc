// Command rebalance restarts three rollcall processes in turn under unmodified SDKs, and runs
// `rollcall clients rebalance`. It fails unless each node then holds its share of the clients
// within 20 %, and no consumer was ever given a list that lacked an instance.
package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
	"github.com/rollcall-io/rollcall/test/internal/harness"
)

const (
	tolerance = 0.2
	clock     = "15:04:05.000"
	// afterwards outlasts the session TTL, until which an instance stays even if its client never registers again.
	afterwards = 35 * time.Second
	// reconnectTime is what the clients get after the restart of a node.
	reconnectTime = 6 * time.Second
)

func main() {
	binary := flag.String("rollcall", "", "the rollcall `binary`")
	clients := flag.Int("clients", 300, "the `number` of SDK clients")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, *binary, *clients, flag.Args())
	stop()
	if err != nil {
		fmt.Println("FAIL:", err)
		os.Exit(1)
	}
	fmt.Println("ok")
}

func run(ctx context.Context, binary string, clients int, agents []string) (err error) {
	if clients < 2*services {
		return fmt.Errorf("-clients must be at least %d", 2*services)
	}
	dir, err := os.MkdirTemp("", "rollcall-rebalance-")
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = fmt.Errorf("%w; the logs are in %s", err, dir)
			return
		}
		err = os.RemoveAll(dir)
	}()
	c, err := cluster.New(binary, dir)
	if err != nil {
		return err
	}
	defer c.Close()
	c.Flags = []string{"--log-level=debug"} // which says why each publisher disconnected
	if err := c.StartAll(); err != nil {
		return err
	}
	var f fleet
	defer f.close()
	if err := f.start(ctx, c, clients, agents); err != nil {
		return err
	}
	if err := restartInTurn(ctx, c); err != nil {
		return err
	}
	if _, err := count(ctx, c, "after the restart"); err != nil {
		return err
	}
	began := time.Now()
	if err := c.Command("clients", "rebalance"); err != nil {
		return err
	}
	fmt.Printf("the rebalance took %.0f s\n", time.Since(began).Seconds())
	if err := pause(ctx, afterwards); err != nil {
		return err
	}
	return errors.Join(checkShares(ctx, c, clients), f.check(ctx))
}

func restartInTurn(ctx context.Context, c *cluster.Cluster) error {
	for _, n := range c.Nodes {
		fmt.Printf("%s  restart of %s\n", time.Now().Format(clock), n.ID)
		if err := errors.Join(c.Stop(n, syscall.SIGTERM), c.Start(n), c.Ready(n), pause(ctx, reconnectTime)); err != nil {
			return err
		}
	}
	return nil
}

func pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
	return ctx.Err()
}

// count prints and returns the connections of each node.
func count(ctx context.Context, c *cluster.Cluster, when string) (counts []int, err error) {
	for _, n := range c.Nodes {
		var page struct{ Total int }
		body, err := harness.Fetch(ctx, http.DefaultClient, http.MethodGet, "http://"+n.HTTP+"/api/v1/clients?limit=1&node="+n.ID, "")
		if err := cmp.Or(err, json.Unmarshal(body, &page)); err != nil {
			return nil, err
		}
		counts = append(counts, page.Total)
	}
	fmt.Printf("%s  connections %s: %v\n", time.Now().Format(clock), when, counts)
	return counts, nil
}

func checkShares(ctx context.Context, c *cluster.Cluster, clients int) error {
	counts, err := count(ctx, c, "after the rebalance")
	share := float64(clients) / float64(len(c.Nodes))
	for i, held := range counts {
		if math.Abs(float64(held)-share) > tolerance*share {
			err = errors.Join(err, fmt.Errorf("%s holds %d connections, its share is %.0f", c.Nodes[i].ID, held, share))
		}
	}
	return err
}
