package proofs

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/harness"
	"github.com/rollcall-io/rollcall/test/compat/agent"
)

// With accounts, the Rust SDK registers, subscribes, and reads and follows a configuration. When its node is killed
// and comes back, it registers, subscribes and listens again by itself. No call is repeated.
func TestRust(t *testing.T) {
	const service, dataID = "orders", "orders.properties"
	install(t, []string{"rust"})
	c, _ := startWithAccounts(t)
	account := agent.Account{User: "admin", Password: password}
	leader, err := c.Leader()
	must(t, err)
	// The application knows only one follower, so killing that causes no election. Its peer uses the leader.
	follower := c.Nodes[(slices.Index(c.Nodes, leader)+1)%len(c.Nodes)]
	program := startSDK(t, "rust")
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	naming, err := program.OpenAs(ctx, "application", follower.HTTP, account)
	must(t, err)
	configs, err := program.OpenConfigs(ctx, "application", follower.HTTP, "", account)
	must(t, err)
	peer, err := program.OpenAs(ctx, "peer", leader.HTTP, account)
	must(t, err)
	publisher, err := program.OpenConfigs(ctx, "peer", leader.HTTP, "", account)
	must(t, err)

	var lists, contents *agent.Feed
	// hearsOfPeer replaces the peer's instance, and waits for a list of that and the application's own.
	hearsOfPeer := func(t *testing.T, port int) {
		seen := lists.Len()
		_, err := peer.Register(ctx, defaultGroup, service, rustHost(port))
		must(t, err)
		_, err = lists.Await(ctx, seen, rustListOf(1, port))
		must(t, err)
	}
	hearsOfContent := func(t *testing.T, content string) {
		seen := contents.Len()
		must(t, publisher.Publish(ctx, dataID, content))
		_, err := contents.Await(ctx, seen, func(l agent.Line) bool { return l.Content == content })
		must(t, err)
	}

	step(t, "a stranger is refused", func(t *testing.T) {
		stranger, err := program.OpenAs(ctx, "stranger", leader.HTTP, agent.Account{User: "nobody", Password: "wrong"})
		must(t, err)
		_, err = stranger.Register(ctx, defaultGroup, service, rustHost(9))
		if err == nil || !strings.Contains(err.Error(), "unknown user!") {
			t.Fatalf("the registration returns the error %v", err)
		}
	})
	step(t, "registers, subscribes and hears of a change", func(t *testing.T) {
		_, err := naming.Register(ctx, defaultGroup, service, rustHost(1))
		must(t, err)
		lists, err = naming.Subscribe(ctx, defaultGroup, service)
		must(t, err)
		hearsOfPeer(t, 2)
	})
	step(t, "reads a configuration and hears of a change", func(t *testing.T) {
		must(t, publisher.Publish(ctx, dataID, configsAwkward))
		catchUp(t, c)
		content, err := configs.Read(ctx, dataID)
		must(t, err)
		if content != configsAwkward {
			t.Fatalf("read %q, want %q", content, configsAwkward)
		}
		contents, err = configs.Listen(ctx, dataID)
		must(t, err)
		hearsOfContent(t, "timeout=2")
	})
	step(t, "comes back after its node is killed", func(t *testing.T) {
		must(t, c.Stop(follower, syscall.SIGKILL))
		must(t, c.Start(follower))
		hearsOfPeer(t, 3)
		hearsOfContent(t, "timeout=3")
		// The killed node's session still lists the instance, so only this shows a new registration.
		eventually(t, time.Minute, func() error {
			metrics, err := harness.Fetch(ctx, http.DefaultClient, http.MethodGet, "http://"+follower.HTTP+"/metrics?accessToken="+c.Token, "")
			if err != nil {
				return err
			}
			if n, err := sumSeries(metrics, "rollcall_grpc_sessions"); err != nil || n != 1 {
				return fmt.Errorf("%d connections publish on the restarted node (%v), want 1", n, err)
			}
			return nil
		})
	})
}

// rustListOf matches a list of instances with exactly these ports, in ascending order.
func rustListOf(ports ...int) func(agent.Line) bool {
	return func(l agent.Line) bool {
		var got []int
		for _, h := range l.Hosts {
			got = append(got, h.Port)
		}
		slices.Sort(got)
		return slices.Equal(got, ports)
	}
}

func rustHost(port int) agent.Host { return agent.Host{IP: "127.0.0.1", Port: port} }
