package grpcapi_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// sample is one exchange of a real client with a real Nacos 2.5.1.
type sample struct {
	Kind     string
	From     string
	Message  recorded
	Request  recorded
	Response recorded
}

type recorded struct {
	Type    string
	Headers map[string]string
	Body    json.RawMessage
}

func samples(t *testing.T) (all []sample) {
	t.Helper()
	f, err := os.Open("testdata/samples.jsonl")
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	lines := bufio.NewScanner(f)
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		var s sample
		if err := json.Unmarshal(lines.Bytes(), &s); err != nil {
			t.Fatal(err)
		}
		all = append(all, s)
	}
	if len(all) < 38 {
		t.Fatalf("%d samples", len(all))
	}
	return all
}

// derived are the fields of an instance that clients work out of its metadata themselves.
var derived = []string{"instanceHeartBeatInterval", "instanceHeartBeatTimeOut", "ipDeleteTimeout", "instanceIdGenerator"}

// form is the shape of a JSON value: its keys and the kinds of its values. A list has the
// form of its elements.
func form(v any) any {
	switch v := v.(type) {
	case map[string]any:
		f := object{}
		for k, e := range v {
			if slices.Contains(derived, k) {
				continue
			}
			f[k] = form(e)
			if k == "metadata" {
				f[k] = "object"
			}
		}
		return f
	case []any:
		if len(v) == 0 {
			return "list"
		}
		return []any{form(v[0])}
	}
	return fmt.Sprintf("%T", v)
}

// Every call that a real client was recorded to make is answered in the form in which
// Nacos answered it.
func TestGolden_AnswersHaveTheFormOfNacos(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	for i, s := range samples(t) {
		if s.Kind != "unary" {
			continue
		}
		t.Run(fmt.Sprintf("%d-%s", i, s.Request.Type), func(t *testing.T) {
			var request, want object
			if err := json.Unmarshal(s.Request.Body, &request); err != nil {
				t.Fatal(err)
			}
			if err := json.Unmarshal(s.Response.Body, &want); err != nil {
				t.Fatal(err)
			}
			w.prepare(request, want)
			answer, got := c.Call(s.Request.Type, string(s.Request.Body))
			if answer != s.Response.Type {
				t.Errorf("answered with %s, Nacos with %s", answer, s.Response.Type)
			}
			if a, b := form(got), form(want); fmt.Sprint(a) != fmt.Sprint(b) {
				t.Errorf("answered in the form\n%v, Nacos in\n%v", a, b)
			}
			for _, k := range []string{"resultCode", "errorCode", "success", "type", "count"} {
				if fmt.Sprint(got[k]) != fmt.Sprint(want[k]) {
					t.Errorf("%s is %v, of Nacos %v", k, got[k], want[k])
				}
			}
			compareList(t, got, want)
		})
	}
}

// prepare brings into the world what the answer of Nacos shows.
func (w *world) prepare(request, want object) {
	info, lists := want["serviceInfo"].(object)
	k := registry.NewServiceKey(fmt.Sprint(request["namespace"]), fmt.Sprint(request["groupName"]), fmt.Sprint(request["serviceName"]))
	if lists {
		for _, h := range info["hosts"].([]any) {
			h := h.(object)
			w.changed(k, func(d *registry.Draft) {
				spec := registry.Spec{Address: registry.Address{Cluster: h["clusterName"].(string), IP: h["ip"].(string), Port: uint16(h["port"].(float64))},
					Ephemeral: true, Enabled: true, Healthy: true, Weight: h["weight"].(float64)}
				var pairs []registry.Pair
				for k, v := range h["metadata"].(object) {
					pairs = append(pairs, registry.Pair{Key: k, Value: v.(string)})
				}
				spec.Metadata = registry.NewMetadata(pairs)
				d.Put(&registry.Instance{Spec: spec})
			})
		}
	}
	if count, is := want["count"].(float64); is {
		for i := range int(count) {
			w.changed(registry.NewServiceKey(k.Namespace, "", fmt.Sprintf("s%d", i)), put("10.0.0.1", 1))
		}
	}
}

func compareList(t *testing.T, got, want object) {
	t.Helper()
	info, lists := want["serviceInfo"].(object)
	if !lists {
		return
	}
	mine := got["serviceInfo"].(object)
	for _, k := range []string{"name", "groupName", "clusters", "cacheMillis", "checksum", "allIPs", "reachProtectionThreshold", "valid"} {
		if mine[k] != info[k] {
			t.Errorf("%s is %v, of Nacos %v", k, mine[k], info[k])
		}
	}
	hosts, theirs := mine["hosts"].([]any), info["hosts"].([]any)
	if len(hosts) != len(theirs) {
		t.Fatalf("%d hosts, of Nacos %d", len(hosts), len(theirs))
	}
	for i := range hosts {
		h, o := hosts[i].(object), maps.Clone(theirs[i].(object))
		for _, k := range derived {
			delete(o, k)
		}
		// Nacos makes the id before it fills in the cluster.
		o["instanceId"] = strings.Replace(o["instanceId"].(string), "##", "#DEFAULT#", 1)
		if fmt.Sprint(h) != fmt.Sprint(o) {
			t.Errorf("host\n%v, of Nacos\n%v", h, o)
		}
	}
}

// Setups, pushes and acknowledgements, as recorded.
func TestGolden_StreamsAreUnderstood(t *testing.T) {
	w := start(t, nil)
	setups := 0
	for _, s := range samples(t) {
		switch {
		case s.Kind != "stream":
		case s.Message.Type == "ConnectionSetupRequest":
			c := w.open()
			c.SetUp(string(s.Message.Body))
			if strings.Contains(string(s.Message.Body), "abilityTable") {
				ack := c.Push("SetupAckRequest")
				if table := ack["abilityTable"].(object); table["supportPersistentInstanceByGrpc"] != true {
					t.Errorf("abilities %v", table)
				}
			}
			c.Close()
			setups++
		case s.Message.Type == "NotifySubscriberRequest":
			c := w.dial()
			var want object
			if err := json.Unmarshal(s.Message.Body, &want); err != nil {
				t.Fatal(err)
			}
			name := want["serviceInfo"].(object)["name"].(string)
			c.Subscribe(name, "")
			w.changed(key(name), put("10.0.0.1", 1))
			got := c.Push("NotifySubscriberRequest")
			for k, v := range want {
				if k != "serviceInfo" && fmt.Sprintf("%T", got[k]) != fmt.Sprintf("%T", v) {
					t.Errorf("%s of a push is %T, of Nacos %T", k, got[k], v)
				}
			}
			for k := range want["serviceInfo"].(object) {
				if _, there := got["serviceInfo"].(object)[k]; !there {
					t.Errorf("a push has no %s", k)
				}
			}
			c.Close()
		}
	}
	if setups != 3 {
		t.Errorf("%d setups", setups)
	}
}

// The bodies that the contract of the protocol gives for Java and Go, beyond those recorded.
func TestGolden_BodiesOfOtherReleases(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	for kind, bodies := range map[string][]string{
		"ServerCheckRequest": {`{"headers":{},"module":"internal"}`, `{"requestId":"","module":"internal"}`, ``},
		"HealthCheckRequest": {`{"headers":{},"module":"internal"}`, `{"requestId":"","module":"internal"}`},
		"InstanceRequest": {
			`{"headers":{},"namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","type":"registerInstance","instance":{"ip":"10.0.0.9","port":8080,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{},"instanceHeartBeatInterval":5000,"instanceHeartBeatTimeOut":15000,"ipDeleteTimeout":30000,"instanceIdGenerator":"simple"},"module":"naming"}`,
			`{"requestId":"","namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","module":"naming","type":"registerInstance","instance":{"instanceId":"","ip":"10.0.0.9","port":8080,"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"","serviceName":"","metadata":{},"instanceHeartBeatInterval":0,"ipDeleteTimeout":0,"instanceHeartBeatTimeOut":0}}`,
			`{"namespace":null,"serviceName":"orders","groupName":null,"type":"registerInstance","instance":{"ip":"10.0.0.9","port":"8080","weight":"2.5","healthy":"true","enabled":null,"clusterName":null,"metadata":{"n":1,"b":true,"z":null}}}`,
		},
		"BatchInstanceRequest": {
			`{"requestId":"","namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","module":"naming","type":"batchRegisterInstance","instances":[{"instanceId":"","ip":"10.0.0.9","port":81,"weight":1,"healthy":true,"enabled":true,"ephemeral":true,"clusterName":"","serviceName":"","metadata":null,"instanceHeartBeatInterval":0,"ipDeleteTimeout":0,"instanceHeartBeatTimeOut":0}]}`,
			`{"serviceName":"orders","type":"batchRegisterInstance","instances":null}`,
		},
		"PersistentInstanceRequest": {
			`{"headers":{},"namespace":"public","serviceName":"legacy-db","groupName":"DEFAULT_GROUP","type":"registerInstance","instance":{"ip":"10.0.0.20","port":3306,"weight":1.0,"healthy":true,"enabled":true,"ephemeral":false,"clusterName":"DEFAULT","metadata":{}},"module":"naming"}`,
		},
		"ServiceQueryRequest": {
			`{"headers":{},"namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","cluster":"","healthyOnly":false,"udpPort":0,"module":"naming"}`,
			`{"serviceName":"DEFAULT_GROUP@@orders","groupName":"","cluster":null,"healthOnly":false}`,
		},
		"SubscribeServiceRequest": {
			`{"headers":{},"namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","subscribe":true,"clusters":"","module":"naming"}`,
			`{"headers":{"app":"","accessToken":"t"},"serviceName":"orders","subscribe":true,"clusters":null}`,
		},
		"ServiceListRequest": {
			`{"headers":{},"namespace":"public","serviceName":"","groupName":"DEFAULT_GROUP","pageNo":1,"pageSize":10,"module":"naming"}`,
			`{"namespace":"","groupName":"DEFAULT_GROUP","pageNo":0,"pageSize":0,"selector":"{\"type\":\"label\",\"expression\":\"x\"}"}`,
		},
		"NamingFuzzyWatchRequest": {
			`{"headers":{},"namespace":"public","groupKeyPattern":"public>>DEFAULT_GROUP>>order*","receivedGroupKeys":null,"watchType":"WATCH","module":"naming","initializing":true}`,
			`{"groupKeyPattern":"public>>DEFAULT_GROUP>>order*","watchType":"CANCEL_WATCH"}`,
		},
	} {
		for _, body := range bodies {
			if p, err := c.Try(kind, []byte(body)); err != nil {
				t.Errorf("%s %s: %v", kind, body, err)
			} else if problems := unsound(p.Body, kind); problems != nil {
				t.Errorf("%s %s is answered %s: %v", kind, body, p.Body, problems)
			}
		}
	}
	spec := w.Service(key("legacy-db")).Instances()[0]
	if spec.Ephemeral || spec.IP != "10.0.0.20" {
		t.Errorf("persistent instance %+v", spec)
	}
}

// unsound is what some client would fail on in a successful answer.
func unsound(body []byte, kind string) (problems []string) {
	var got object
	if err := json.Unmarshal(body, &got); err != nil {
		return []string{err.Error()}
	}
	if got["resultCode"] != 200.0 || got["success"] != true || got["errorCode"] != 0.0 {
		problems = append(problems, "not a success")
	}
	var walk func(path string, v any)
	walk = func(path string, v any) {
		switch v := v.(type) {
		case nil:
			problems = append(problems, path+" is null")
		case map[string]any:
			for k, e := range v {
				walk(path+"."+k, e)
			}
		case []any:
			for _, e := range v {
				walk(path+"[]", e)
			}
		}
	}
	walk(kind, got)
	return problems
}
