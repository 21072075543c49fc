package configs

import (
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const promotion = `"action":"promote","dataId":"a.yaml","gray":{"name":"beta"}`

// repeats publish what a.yaml holds: "pool: 1", and "pool: 2" as beta.
var repeats = map[string]func(client){
	"v1":         func(c client) { c.put("a.yaml", "pool: 1") },
	"v1, gray":   func(c client) { c.with(forMe).put("a.yaml", "pool: 2") },
	"v2":         func(c client) { c.do("POST", v2+c.key("a.yaml"), "content=pool:+1").shows("data", "true") },
	"v3 admin":   func(c client) { c.do("POST", v3Admin+c.key("a.yaml"), "content=pool:+1").shows("data", "true") },
	"v3 console": func(c client) { c.do("POST", v3Console+c.key("a.yaml"), "content=pool:+1").shows("data", "true") },
	"v3, gray": func(c client) {
		c.with(forMe).do("POST", v3Admin+c.key("a.yaml"), "content=pool:+2").shows("data", "true")
	},
	"gRPC": func(c client) {
		sdk := grpcclient.Dial(c.t, c.node.Node.GRPC().Addr().String())
		sdk.PublishConfig(grpcclient.Config{Group: c.group, DataID: "a.yaml"}, "pool: 1", nil)
	},
	"native": func(c client) {
		c.native("POST", "/configs/changes", c.changes(setting("a.yaml", "pool: 1"))).shows("steps.0.outcome", "unchanged")
	},
	"import": func(c client) {
		archive := c.get(v1 + "?exportV2=true&group=" + c.group).Body
		c.upload(v1+"?import=true&policy=OVERWRITE", archive).shows("data.succCount", "1")
	},
}

func TestDrafts_StayReadyAfterRepeats(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		node := start(t, 1, nil).Leader()
		for route, repeat := range repeats {
			c := newClient(t, node).in("g" + config.MD5(route))
			t.Log(route)
			c.put("a.yaml", "pool: 1")
			c.with(forMe).put("a.yaml", "pool: 2")
			id := c.draft(promotion)
			for range 2 * config.MaxRepeats {
				repeat(c)
			}
			c.propose(promotion).shows("changed", "false", "draft.id", id)
			c.review(id).shows("stale", "false", "approve.allowed", "true", "steps.0.source.md5", config.MD5("pool: 2"))
			c.approve(id).shows("steps.0.outcome", "updated")
			c.read("a.yaml").is(200, "pool: 2").header("isBeta", "")
		}
	})
}
