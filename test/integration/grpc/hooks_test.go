package grpc

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"testing"

	"github.com/rollcall-io/rollcall/fsm"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// hooked is one instance of a gRPC client, and a deployment hook that reads it and sends all of it back.
type hooked struct {
	t       *testing.T
	node    *cluster.Member
	service string
}

type hookedValues struct {
	Weight   float64
	Enabled  bool
	Metadata map[string]string
}

func (h hooked) call(method, target, body string, headers ...string) string {
	h.t.Helper()
	a, err := h.node.Call(method, target, body, headers...)
	if err != nil || a.Status != http.StatusOK {
		h.t.Fatalf("%s %s: %+v, %v", method, target, a, err)
	}
	return a.Body
}

func (h hooked) register(weight int, metadata string) {
	h.t.Helper()
	kind, got := dial(h.t, h.node).Call("InstanceRequest", fmt.Sprintf(`{"type":"registerInstance","serviceName":%q,"groupName":"DEFAULT_GROUP",`+
		`"instance":{"ip":"10.0.0.1","port":80,"weight":%d,"healthy":true,"enabled":true,"ephemeral":true,"metadata":%s}}`, h.service, weight, metadata))
	if got["resultCode"] != 200.0 {
		h.t.Fatal(kind, got)
	}
}

func (h hooked) native(resource string) string {
	return "/api/v1/" + resource + "?ip=10.0.0.1&port=80&service=" + h.service
}

func (h hooked) read() (v hookedValues) {
	h.t.Helper()
	if err := json.Unmarshal([]byte(h.call("GET", h.native("instance"), "")), &v); err != nil {
		h.t.Fatal(err)
	}
	return v
}

func (h hooked) sendBack(method, path string, enabled bool) {
	h.t.Helper()
	v := h.read()
	metadata, _ := json.Marshal(v.Metadata)
	h.call(method, fmt.Sprintf("%s?serviceName=%s&ip=10.0.0.1&port=80&healthy=true&weight=%v&enabled=%t&metadata=%s",
		path, h.service, v.Weight, enabled, url.QueryEscape(string(metadata))), "")
}

func (h hooked) shows(want string) {
	h.t.Helper()
	if got := fmt.Sprint(h.read()); got != want {
		h.t.Errorf("%s: got %s, want %s", h.service, got, want)
	}
}

func TestHook_ThatSendsAnInstanceBackFreezesNothing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 1, longTTL)
		node := c.Leader()
		c.Until("the feature level", func() bool { return node.Node.State().FeatureLevel() == fsm.Level })
		for i, route := range [][2]string{
			{"PUT", "/nacos/v1/ns/instance"}, {"PATCH", "/nacos/v1/ns/instance"}, {"PUT", "/nacos/v2/ns/instance"},
			{"PUT", "/nacos/v3/admin/ns/instance"}, {"PUT", "/nacos/v3/admin/ns/instance/partial"},
		} {
			h := hooked{t, node, fmt.Sprint("orders", i)}
			h.register(1, `{"rev":"1","dropped":"x"}`)
			h.sendBack(route[0], route[1], false)
			h.register(2, `{"rev":"2"}`)
			h.shows("{2 false map[rev:2]}")
			h.sendBack(route[0], route[1], true)
			h.register(3, `{"rev":"3"}`)
			h.shows("{3 true map[rev:3]}")

			// An operator's values stay the operator's, also one that pins the client's own.
			h.call("PUT", h.native("override"), `{"weight":0.5,"metadata":{"lane":"blue","rev":"3"},"for":"1h"}`, "Content-Type: application/json")
			h.sendBack(route[0], route[1], true)
			h.register(4, `{"rev":"4"}`)
			h.shows("{0.5 true map[lane:blue rev:3]}")
			h.call("DELETE", h.native("override"), "")
			h.shows("{4 true map[rev:4]}")
		}
		for i, api := range []string{"/nacos/v1/ns", "/nacos/v2/ns", "/nacos/v3/admin/ns"} {
			h := hooked{t, node, fmt.Sprint("carts", i)}
			batch := func(metadata string) {
				h.call("PUT", api+"/instance/metadata/batch?consistencyType=ephemeral&serviceName="+h.service+"&metadata="+url.QueryEscape(metadata), "")
			}
			h.register(1, `{"rev":"1"}`)
			batch(`{"rev":"9","lane":"blue"}`)
			h.shows("{1 true map[lane:blue rev:9]}")
			batch(`{"rev":"1"}`)
			h.register(1, `{"rev":"2"}`)
			h.shows("{1 true map[lane:blue rev:2]}")
		}
	})
}
