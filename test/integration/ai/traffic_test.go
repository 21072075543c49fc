package ai

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// show gives a service an instance at port 80 with a weight and a state.
func (w world) show(group, service, ip string, weight float64, enabled bool) {
	w.commit(command.Register{Service: registry.NewServiceKey("", group, service), Spec: registry.Spec{
		Address: registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 80}, Weight: weight, Enabled: enabled, Healthy: true, Ephemeral: true}})
}

func (w world) native(t *testing.T, target string) (v any) {
	t.Helper()
	response, err := w.Member.Call("GET", "/api/v1/"+target, "")
	if err != nil || json.Unmarshal([]byte(response.Body), &v) != nil {
		t.Fatalf("%s: %v %s", target, err, response.Body)
	}
	return v
}

func TestWeights_DecideWhoGetsAnEndpoint(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseAgent, releaseCard(card("a", "1"), true))
		w.OK(releaseServer, release(serverSpec("m", "1", true, ""), "null", reference("agent-endpoints", "a::1")))
		w.show("agent-endpoints", "a::1", "127.0.0.1", 0, true)
		has(t, w.agent("a", "", ""), "url", "http://127.0.0.1:80") // no other serves
		w.show("agent-endpoints", "a::1", "127.0.0.2", 1, true)
		has(t, w.agent("a", "", ""), "supportedInterfaces.*.url", "[http://127.0.0.2:80]")
		has(t, w.server("m", ""), "backendEndpoints.*.address", "[127.0.0.2]")
		has(t, w.native(t, "ai"), "items.*.live", "[1 1]")

		w.show("agent-endpoints", "a::1", "127.0.0.1", 0.01, true)
		chosen := map[any]int{}
		for range 60 {
			served := w.at(w.Member).agent("a", "", "")
			has(t, served, "supportedInterfaces.0.url", fmt.Sprint(at(served, "url")))
			chosen[at(served, "url")]++
		}
		if chosen["http://127.0.0.1:80"] > 12 { // by chance, less than once in 10^12 runs
			t.Errorf("the consumers were given %v", chosen)
		}
	})
}

func TestAgent_WithholdsAReleasedAddressThatIsDrained(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		for i, c := range [][2]string{{"127.0.0.1", "http://127.0.0.1:80/a2a"}, {"127.0.0.1", "HTTP://127.0.0.1"}, {"127.0.0.1", "127.0.0.1:80"}, {"::1", "http://[0::1]/"}} {
			ip, released, version := c[0], c[1], fmt.Sprint(i)
			w.OK(releaseAgent, releaseCard(strings.Replace(card("a", version), "http://own", released, 1), true))
			w.show("agent-endpoints", "a::"+version, ip, 1, false)
			w.refused(404, "drained", queryAgent, object{"agentName": "a"})
			w.want("404/50101", "GET", "a2a", "agentName", "a")
			has(t, w.want("200/0", "GET", "a2a", "agentName", "a", "registrationType", "URL"), "url", released)
			has(t, w.native(t, "ai/entry?name=a"), "live", "0", "endpoints", "[]")

			w.show("agent-endpoints", "a::"+version, "127.0.0.2", 1, true)
			has(t, w.agent("a", "", "URL"), "url", "http://127.0.0.2:80")
			w.show("agent-endpoints", "a::"+version, ip, 1, true)
			has(t, w.agent("a", "", "URL"), "url", released)
		}
		w.want("200/0", "POST", "a2a", "agentCard", `{"name":"b","version":"1","url":"http://127.0.0.1","additionalInterfaces":[{"url":"https://127.0.0.1"}]}`)
		w.show("agent-endpoints", "b::1", "127.0.0.1", 1, false)
		has(t, w.agent("b", "", ""), "url", "https://127.0.0.1", "additionalInterfaces", "[]")
	})
}

func TestAgent_ADrainOutlastsItsInstance(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.OK(releaseAgent, releaseCard(`{"name":"a","version":"1","url":"http://127.0.0.1"}`, true))
		key := registry.InstanceKey{Service: registry.NewServiceKey("", "agent-endpoints", "a::1"), Cluster: registry.DefaultCluster, IP: "127.0.0.1", Port: 80}
		w.commit(command.OverrideSet{Override: registry.Override{Key: key, Enabled: new(false)}})
		w.refused(404, "drained", queryAgent, object{"agentName": "a"})
		drain := func(term string) standing.Change {
			return standing.Change{Rule: standing.Rule{Selector: standing.Selector{Terms: []string{term}}}}
		}
		w.commit(command.OverrideClear{Key: key}, drain("metadata.zone!=a"), drain("network=127.1.0.0/16"), drain("network!=10.0.0.0/8"))
		w.want("200/0", "GET", "a2a", "agentName", "a")
		w.commit(drain("network=127.0.0.0/24"))
		w.want("404/50101", "GET", "a2a", "agentName", "a")
	})
}

func TestAgent_ItsURLStandsInForDrainedInterfaces(t *testing.T) {
	run(t, 1, nil, func(t *testing.T, w world) {
		w.want("200/0", "POST", "a2a", "agentCard", `{"name":"a","version":"1","url":"http://a","supportedInterfaces":[{"url":"http://127.0.0.2"}]}`)
		w.show("agent-endpoints", "a::1", "127.0.0.2", 1, false)
		has(t, w.agent("a", "", ""), "url", "http://a", "supportedInterfaces.*.url", "[http://a]")
	})
}
