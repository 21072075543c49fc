package api

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func withLittleMemory(t *testing.T) *client {
	return newClient(t, cluster.Start(t, 1, func(o *server.Options) { o.RequestMemory = "4MiB" }).Leader())
}

func TestContentTooCostlyToCheck_IsRefusedUnlessForced(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withLittleMemory(t)
		publish := func(force bool) call {
			content := "ids: [" + strings.Repeat("0,", 20_000) + "0]"
			changes := apiv1.ConfigChanges{Force: force, Changes: []apiv1.ConfigChange{{Action: apiv1.ConfigPublish, DataID: "a.yaml", Content: content}}}
			return call{method: "POST", target: "/configs/changes", body: string(must(json.Marshal(changes)))}
		}
		refusal := c.await(publish(false), 413, `{"error":{"code":"too_large"}}`).Body
		for _, want := range []string{"a.yaml is too costly to check", "--force", "--request-memory, 4.0 MiB"} {
			if !strings.Contains(refusal, want) {
				t.Errorf("the refusal lacks %q: %s", want, refusal)
			}
		}
		c.await(call{method: "GET", target: "/config?dataId=a.yaml"}, 404, "")
		c.await(publish(true), 200, "")
		c.await(call{method: "GET", target: "/config?dataId=a.yaml"}, 200, "")
		if metrics := c.insist(call{method: "GET", target: "/diagnostics"}).Body; !strings.Contains(metrics, `"name":"request","limitBytes":4194304`) ||
			!strings.Contains(metrics, `"refused":1,`) {
			t.Errorf("the diagnostics do not show the refusal: %s", metrics)
		}
	})
}

func TestPageOfLargeItems_EndsEarlyAndTheNextHasTheRest(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const instances = 60
		c := withLittleMemory(t)
		for port := range instances {
			c.await(call{method: "PUT", target: fmt.Sprint("/instance?service=a&ip=127.0.0.2&port=", port+1),
				body: `{"ephemeral":false,"metadata":{"k":"` + strings.Repeat("v", 16_000) + `"}}`}, 200, "")
		}
		pages, ports := 0, map[uint16]bool{}
		for cursor := ""; pages == 0 || cursor != ""; pages++ {
			page := decode[apiv1.Page[apiv1.Instance]](c.await(call{method: "GET", target: "/instances?limit=1000&cursor=" + cursor}, 200, ""))
			for _, in := range page.Items {
				ports[in.Port] = true
			}
			cursor = page.Next
		}
		if pages < 2 || len(ports) != instances {
			t.Errorf("%d instances on %d pages", len(ports), pages)
		}
	})
}
