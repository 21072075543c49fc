package api

import (
	"fmt"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const lasting = `{"metadata":{"preserved.heart.beat.timeout":"600000","preserved.ip.delete.timeout":"900000"}}`

func TestDiagnosis(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.Start(t, 3, nil)
		c := newClient(t, nodes.Leader())
		for _, key := range []string{"a&ip=127.20.0.10&port=8080", "b&ip=127.20.0.10&port=80", "c&ip=fd00::1&port=80", "d&ip=[fd00::2]&port=80"} {
			c.await(call{method: "PUT", target: "/instance?service=" + key, body: lasting}, 200, "")
		}
		c.await(call{method: "PUT", target: "/instance?service=db&ip=127.20.9.1&port=1", body: `{"ephemeral":false}`}, 200, "")

		t.Log("an address is found as it is printed")
		findsAddresses(c)

		t.Log("every node names the probe and its error")
		for _, m := range nodes.Members() {
			a := newClient(t, m).await(get("/explain?service=db&ip=127.20.9.1:1"), 200,
				`{"instance":{"healthy":false,"probe":{"type":"TCP","target":"127.20.9.1:1","at":"*","error":"connection refused"}}}`)
			if s := decode[apiv1.Explanation](a).Summary; !strings.Contains(s, "TCP probe of 127.20.9.1:1 failed") || !strings.HasSuffix(s, "connection refused.") {
				t.Errorf("%s: %s", m.ID, s)
			}
		}

		t.Log("a lease from a new leader is no heartbeat")
		const instance = "?service=a&ip=127.20.0.10&port=8080"
		old := nodes.Leader()
		time.Sleep(1100 * time.Millisecond) // the registration is no longer recent
		c.await(call{method: "POST", target: "/members/transfer-leader?id=" + nodes.Followers()[0].ID}, 200, "")
		nodes.AwaitOther(old)
		for _, m := range nodes.Members() {
			newClient(t, m).await(get("/instance"+instance), 200, `{"lease":{"lastBeat":null,"timeLeft":"*"}}`)
		}
		c.await(call{method: "POST", target: "/instance/beat" + instance}, 200, "")
		for _, m := range nodes.Members() {
			newClient(t, m).await(get("/instance"+instance), 200, `{"lease":{"lastBeat":"*","timeLeft":"*"}}`)
		}
	})
}

func findsAddresses(c *client) {
	for text, service := range map[string]string{"127.20.0.10:8080": "a", "127.20.0.10:80": "b", "[fd00::1]:80": "c", "[fd00::2]:80": "d", "fd00::2": "d", "[fd00::1]": "c"} {
		for _, route := range []string{"/services?q=", "/services?ip=", "/instances?ip=", "/events?kind=registered&ip="} {
			c.await(get(route+url.QueryEscape(text)), 200, fmt.Sprintf(`{"items":[{"service":%q}]}`, service))
		}
	}
	for text, total := range map[string]int{"127.20.0.10:": 2, "[fd00": 2, "fd00:": 2, "127.20.0.1:8080": 0, "127.20.0.10:81": 0, "[": 0, ":": 0} {
		c.await(get("/services?q="+url.QueryEscape(text)), 200, fmt.Sprintf(`{"total":%d}`, total))
	}
}
