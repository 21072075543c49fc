package configs

import (
	"net/url"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestPublish_KeepsItsChangeMessageAsTheReason(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const message = "更大的 pool & cache"
		c := newClient(t, start(t, 1, nil).Leader())
		c.put("a.yaml", "pool: 1")
		c.do("POST", v3Admin+c.key("a.yaml"), "content=pool:+2&changeMessage="+url.QueryEscape(message)).shows("data", "true")
		entry := c.history("a.yaml").at("pageItems.0.id")
		c.get("/v3/admin/cs/history"+c.key("a.yaml")+"&nid="+entry).shows("data.changeMessage", message)
		c.native("GET", "/audit?limit=1", "").shows("items.0.reason", message)
	})
}
