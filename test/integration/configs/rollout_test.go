package configs

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func (c client) rollout(dataID string) response {
	answer, err := c.node.Call("GET", "/api/v1/config/rollout?consistency=linearizable&group="+c.group+"&dataId="+dataID, "")
	if err != nil {
		c.t.Fatal(err)
	}
	return response{answer, c.t, "rollout"}
}

// A client that long-polls is without a watch exactly while it lacks the new content, and may return at another node.
func TestRollout_FollowsAPollingClientAcrossNodes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := start(t, 3, nil)
		first, second, third := newClient(t, nodes.Members()[0]), newClient(t, nodes.Members()[1]), newClient(t, nodes.Members()[2])
		first.put("a", "one")
		result := second.park(second.line("a", "one"))
		old := first.rollout("a").shows("total", "1", "current", "1", "listeners.0.node", second.node.ID).at("listeners.0.holds")

		first.with(forMe).put("a", "two")
		result().is(200, second.changed("a"))
		wait.Until(t, "the poll to end", func() bool { return first.rollout("a").at("listeners.0.betweenPolls") == "true" })
		fresh := first.rollout("a").shows("total", "1", "current", "0", "listeners.0.holds", old, "listeners.0.gray.rule", "127.0.0.1").at("listeners.0.gets")

		result = third.park(third.line("a", "two"))
		first.rollout("a").shows("total", "1", "current", "1", "listeners.0.holds", fresh, "listeners.0.node", third.node.ID)
		first.delete(v1 + first.key("a"))
		result().is(200, third.changed("a"))
		first.rollout("a").shows("total", "1", "current", "0", "listeners.0.gets", "<missing>")
	})
}
