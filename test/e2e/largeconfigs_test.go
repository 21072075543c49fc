package e2e

import (
	"context"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

const configsPath = "/nacos/v1/cs/configs"

func largeConfigKey(i int) url.Values {
	return url.Values{"dataId": {fmt.Sprint("large-", i)}, "group": {"g"}}
}

// largeContent is 2 MiB that no other i has, and that compresses by half at most.
func largeContent(i int) string {
	raw := make([]byte, 1<<20)
	_, _ = rand.NewChaCha8([32]byte{byte(i), byte(i >> 8)}).Read(raw)
	return hex.EncodeToString(raw)
}

// publishLarge publishes some large configurations, eight at a time.
func publishLarge(ctx context.Context, via []*nodes.Node, from, to int) error {
	var writers errgroup.Group
	writers.SetLimit(8)
	for i := from; i < to; i++ {
		writers.Go(func() error {
			form := largeConfigKey(i)
			form.Set("content", largeContent(i))
			a, err := via[i%len(via)].Send(ctx, http.MethodPost, configsPath, form)
			if err != nil || a.Body != "true" {
				return fmt.Errorf("publish %d: %d %s: %w", i, a.Status, a.Body, err)
			}
			return nil
		})
	}
	return writers.Wait()
}

// In the long form the follower misses less than the log keeps, and then so much that it needs a snapshot.
func TestLargeConfigurations_EvictNobodyAndAFollowerCatchesUpWithoutAnElection(t *testing.T) {
	c := nodes.Start(t, binary, 3, either(unhurried, nil)...)
	alive := block("alive", "127.9.0.1", 2000, 30, brief)
	c.Nodes()[0].MustRegister(alive...)
	lives := keepAlive(c, alive)
	leader, behind := c.Leader(), c.Followers()[0]
	term := func() float64 {
		term, err := leader.Metric("rollcall_raft_term")
		if err != nil {
			t.Fatal(err)
		}
		return term
	}
	first, published := term(), 0
	for _, missed := range either([]int{8}, []int{100, 200}) {
		behind.Kill()
		began := time.Now()
		if err := publishLarge(t.Context(), c.Others(behind), published, published+missed); err != nil {
			t.Fatal(err)
		}
		published += missed
		t.Logf("%d publishes took %s", missed, time.Since(began))
		began = time.Now()
		behind.Start()
		c.Within(5*time.Minute, "the follower to be ready", behind.Ready) // it may have to load 600 MiB
		t.Logf("the follower was ready after %s", time.Since(began))
	}
	for i := range published {
		if a, err := behind.Send(t.Context(), http.MethodGet, configsPath, largeConfigKey(i)); err != nil || a.Body != largeContent(i) {
			t.Fatalf("configuration %d on the follower: status %d, %d bytes, %v", i, a.Status, len(a.Body), err)
		}
	}
	if last := term(); last != first {
		t.Errorf("the term went from %v to %v", first, last)
	}
	nobodyDied(t, lives)
}
