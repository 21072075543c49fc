package configs

import (
	"fmt"
	"sync"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Each change is one that the follower's own state makes look unnecessary.
func TestNative_AFollowerThatIsBehindAcknowledgesNoChangeAsDone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := start(t, 3, nil)
		leader := newClient(t, nodes.Leader())
		behind := leader.on(nodes.Followers()[0])
		change := func(c client, fields string) response {
			return c.native("POST", "/configs/changes", fmt.Sprintf(`{"changes":[{"group":%q,%s}]}`, c.group, fields))
		}
		changes := []string{`"action":"publish","dataId":"a","content":"old"`, `"action":"delete","dataId":"created"`}
		change(leader, changes[0]).has(200, "")
		nodes.Sync()
		nodes.Link(leader.node, behind.node, cluster.Fault{Drop: true})
		leader.put("a", "new")
		leader.put("created", "x")

		responses := make([]response, len(changes))
		var wg sync.WaitGroup
		for i, fields := range changes {
			wg.Go(func() { responses[i] = change(behind, fields) })
		}
		wg.Wait()
		for _, r := range responses {
			r.has(503, "")
		}

		nodes.Heal()
		nodes.Until("the follower has caught up", func() bool { return behind.read("created").Body == "x" })
		for _, fields := range changes {
			change(behind, fields).shows("changed", "true")
		}
		leader.holds("a", "old")
		leader.lacks("created")
	})
}
