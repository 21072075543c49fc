package grpc

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// values are those of one layer; nil leaves a field to the layer below.
type values struct {
	enabled *bool
	weight  *float64
}

// terms are the reason and the end of an operator's values.
type terms struct {
	reason string
	until  time.Time
}

// layers has the rules of docs/instances.md for one instance.
type layers struct {
	grpc, persistent bool
	claim            *values
	edit             values
	editEnds         time.Time
	weight           *float64 // the operator's
	weightTerms      terms
	drain            *terms
	hostDrain        bool
}

func (l *layers) expire(now time.Time) {
	ended := func(at time.Time) bool { return !at.IsZero() && !now.Before(at) }
	if ended(l.editEnds) {
		l.edit, l.editEnds = values{}, time.Time{}
	}
	if ended(l.weightTerms.until) {
		l.weight, l.weightTerms = nil, terms{}
	}
	if l.drain != nil && ended(l.drain.until) {
		l.drain = nil
	}
}

func (l *layers) register(v values, repeats bool) {
	if l.claim, l.editEnds = &v, (time.Time{}); !*v.enabled && !repeats && l.edit.enabled != nil && *l.edit.enabled {
		l.edit.enabled = nil
	}
}

func (l *layers) update(v values, v3 bool) {
	if !v3 && !l.grpc && l.edit == (values{}) {
		l.claim = &v
		return
	}
	if l.edit.enabled = v.enabled; *v.enabled && *l.claim.enabled {
		l.edit.enabled = nil
	}
	if l.edit.weight = v.weight; *v.weight == *l.claim.weight {
		l.edit.weight = nil
	}
}

// shown is what consumers get, and the reason that operators see.
func (l *layers) shown() string {
	if l.claim == nil {
		return "absent"
	}
	enabled, reason := *cmp.Or(l.edit.enabled, l.claim.enabled), l.weightTerms.reason
	if l.drain != nil {
		enabled, reason = false, l.drain.reason
	}
	return fmt.Sprint(enabled, " ", *cmp.Or(l.weight, l.edit.weight, l.claim.weight), " ", reason)
}

// writers change one instance on a real node, and tell the model.
type writers struct {
	layers
	t       *testing.T
	rand    *rand.Rand
	node    *cluster.Member
	service string
	conn    *grpcclient.Client
	first   bool // the connection has not registered the instance
	story   []string
}

// lastingMetadata keeps an HTTP instance without heartbeats.
const lastingMetadata = "metadata=preserved.heart.beat.timeout%3D86400000,preserved.ip.delete.timeout%3D86400001"

func (w *writers) nacos(method, path, more string) {
	w.node.Must(w.t, method, path, fmt.Sprintf("serviceName=%s&ip=127.0.0.9&port=80&ephemeral=%t&%s", w.service, !w.persistent, more))
}

func (w *writers) operator(method, route, body string) apiv1.DrainResult {
	return native[apiv1.DrainResult](w.t, w.node, method, route+"service="+w.service+"&ip=127.0.0.9&port=80", body)
}

func (w *writers) anyValues() values {
	return values{new(w.rand.IntN(2) == 0), new(float64(1 + w.rand.IntN(2)))}
}

// anyTerms lie between the times at which the test looks.
func (w *writers) anyTerms() (terms, string) {
	t := terms{reason: fmt.Sprint("reason-", len(w.story))}
	if limit := []time.Duration{0, 10 * time.Second, 50 * time.Second}[w.rand.IntN(3)]; limit > 0 {
		t.until = time.Now().Add(limit)
		return t, fmt.Sprintf(`"reason":%q,"for":"%v"`, t.reason, limit)
	}
	return t, fmt.Sprintf(`"reason":%q`, t.reason)
}

func (w *writers) call(kind string, v values) {
	if w.conn == nil {
		w.conn, w.first = dial(w.t, w.node), true
	}
	body, request := grpcclient.InstanceBody(w.service, kind, "127.0.0.9", 80), "InstanceRequest"
	in := body["instance"].(grpcclient.Object)
	if in["enabled"], in["weight"], in["ephemeral"] = *v.enabled, *v.weight, !w.persistent; w.persistent {
		request = "PersistentInstanceRequest"
	}
	w.conn.OK(request, body)
}

func (w *writers) registers() string {
	v := w.anyValues()
	if w.grpc {
		w.call("registerInstance", v)
	} else {
		w.nacos(http.MethodPost, "/instance", fmt.Sprintf("enabled=%t&weight=%g&%s", *v.enabled, *v.weight, lastingMetadata))
	}
	w.register(v, w.grpc && w.first && (w.claim == nil || !*w.claim.enabled))
	w.first = false
	return fmt.Sprint("register ", *v.enabled, *v.weight)
}

func (w *writers) reconnects() string {
	old := w.conn
	w.conn = nil
	w.call("registerInstance", *w.claim)
	old.Close()
	w.first = false
	return "reconnect"
}

func (w *writers) dies() string {
	w.conn.Close()
	if w.conn = nil; !w.persistent {
		w.claim, w.editEnds = nil, time.Now().Add(registry.EditRetention*time.Millisecond)
	}
	return "die"
}

func (w *writers) deregisters() string {
	if w.conn != nil {
		w.call("deregisterInstance", *w.claim)
	} else {
		w.nacos(http.MethodDelete, "/instance", "")
	}
	w.layers, w.first = layers{grpc: w.grpc, persistent: w.persistent}, true
	return "deregister"
}

func (w *writers) updates() string {
	v := w.anyValues()
	routes := [][2]string{{"PUT", "/instance"}, {"PATCH", "/instance"}, {"PUT", "/nacos/v2/ns/instance"}, {"PUT", "/nacos/v3/admin/ns/instance"},
		{"PUT", "/nacos/v3/admin/ns/instance/partial"}}
	route, more := routes[w.rand.IntN(len(routes))], ""
	if route == routes[0] && !w.grpc { // it replaces the metadata
		more = "&" + lastingMetadata
	}
	w.nacos(route[0], route[1], fmt.Sprintf("enabled=%t&weight=%g%s", *v.enabled, *v.weight, more))
	w.update(v, strings.Contains(route[1], "v3"))
	return fmt.Sprint(route, *v.enabled, *v.weight)
}

func (w *writers) setsWeight() string {
	t, text := w.anyTerms()
	w.operator(http.MethodPut, "/override?keepDrain=true&", `{"weight":7,`+text+"}")
	w.weight, w.weightTerms = new(7.0), t
	return "set " + text
}

func (w *writers) drains() string {
	host := w.rand.IntN(2) == 0
	t, text := w.anyTerms()
	w.operator(http.MethodPut, fmt.Sprint("/drain?host=", host, "&"), "{"+text+"}")
	if !host || w.drain == nil || w.hostDrain && !w.drain.until.IsZero() && (t.until.IsZero() || t.until.After(w.drain.until)) {
		w.drain, w.hostDrain = &t, host
	}
	return fmt.Sprint("drain, host ", host, " ", text)
}

func (w *writers) undoes() string {
	host := w.rand.IntN(2) == 0
	if w.operator(http.MethodDelete, fmt.Sprint("/drain?host=", host, "&"), ""); !host || w.hostDrain {
		w.drain = nil
	}
	return fmt.Sprint("undo, host ", host)
}

func (w *writers) pauses() string {
	time.Sleep(32 * time.Second)
	return "32 s pass"
}

func (w *writers) step() {
	steps := []func() string{w.registers, w.registers, w.pauses, w.undoes}
	if w.claim != nil {
		steps = append(steps, w.updates, w.updates, w.updates, w.setsWeight, w.drains, w.drains, w.deregisters)
	}
	if w.claim != nil && w.conn != nil {
		steps = append(steps, w.reconnects, w.reconnects, w.dies)
	}
	w.story = append(w.story, steps[w.rand.IntN(len(steps))]())
	time.Sleep(30 * time.Millisecond)
	w.expire(time.Now())
	got := "absent"
	for _, in := range native[apiv1.Page[apiv1.Instance]](w.t, w.node, http.MethodGet, "/instances?service="+w.service, "").Items {
		got = fmt.Sprint(in.Enabled, " ", in.Weight, " ", cmp.Or(in.Override, new(apiv1.Override)).Reason)
	}
	if got != w.shown() {
		w.t.Fatalf("%s is %q, want %q after\n%s", w.service, got, w.shown(), strings.Join(w.story, "\n"))
	}
}

func TestLayers_FollowTheirTableForAllWriters(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 1, nil)
		for seed := range uint64(longform.Either(4, 400)) {
			w := &writers{t: t, rand: rand.New(rand.NewPCG(seed, 0)), node: c.Leader(), layers: layers{grpc: seed%2 == 0, persistent: seed%4 > 1}}
			w.service = fmt.Sprintf("seed-%d-grpc-%t-persistent-%t", seed, w.grpc, w.persistent)
			for range 60 {
				w.step()
			}
			if w.claim != nil {
				w.deregisters()
			}
		}
	})
}

func TestV3Values_OfAKilledInstanceEndAndAnOperatorsStay(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 1, nil)
		m, pod := c.Leader(), dial(t, c.Leader())
		const at = "serviceName=shop&ip=10.0.0.1&port=8080"
		pod.Register("shop", "10.0.0.1")
		native[apiv1.Result](t, m, http.MethodPut, "/override?service=shop&ip=10.0.0.1&port=8080", `{"metadata":{"rack":"7"}}`)
		m.Must(t, http.MethodPut, "/nacos/v3/admin/ns/instance", at+"&enabled=false&weight=3")
		m.Must(t, http.MethodPut, "/nacos/v3/admin/ns/instance/metadata/batch", "serviceName=shop&metadata=lane%3Dblue")
		pod.Close()
		time.Sleep(70 * time.Second)
		dial(t, m).Register("shop", "10.0.0.1")
		in := native[apiv1.Instance](t, m, http.MethodGet, "/instance?service=shop&ip=10.0.0.1&port=8080", "")
		if got := fmt.Sprint(in.Values); got != "{1 true map[rack:7]}" {
			t.Errorf("the successor has %s", got)
		}
	})
}

func TestV3Update_BringsBackAKeyThatAnEditHides(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := newest(t, 1, nil).Leader()
		dial(t, m).OK("InstanceRequest", grpcclient.Object{"serviceName": "shop", "type": "registerInstance",
			"instance": grpcclient.Object{"ip": "10.0.0.1", "port": 80, "metadata": grpcclient.Object{"version": "7"}}})
		for _, step := range []struct{ method, route, want string }{
			{http.MethodDelete, "/instance/metadata/batch", ""}, {http.MethodPut, "/nacos/v3/admin/ns/instance", "7"},
		} {
			m.Must(t, step.method, step.route, "serviceName=shop&ip=10.0.0.1&port=80&consistencyType=ephemeral&metadata=version%3D7")
			if in := native[apiv1.Instance](t, m, http.MethodGet, "/instance?service=shop&ip=10.0.0.1&port=80", ""); in.Metadata["version"] != step.want {
				t.Fatalf("after %s it has %v", step.route, in.Metadata)
			}
		}
	})
}

func TestWarmUp_EndsOnlyWithANewRegistration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := newest(t, 1, nil).Leader()
		pod := dial(t, m)
		enabledAfter := func(others ...grpcclient.Object) bool {
			all := append(others, grpcclient.Object{"ip": "10.0.0.1", "port": 80, "enabled": false})
			pod.OK("BatchInstanceRequest", grpcclient.Object{"serviceName": "shop", "type": "batchRegisterInstance", "instances": all})
			return native[apiv1.Instance](t, m, http.MethodGet, "/instance?service=shop&ip=10.0.0.1&port=80", "").Enabled
		}
		enabledAfter()
		m.Must(t, http.MethodPut, "/instance", "serviceName=shop&ip=10.0.0.1&port=80&enabled=true")
		other := grpcclient.Object{"ip": "10.0.0.2", "port": 80}
		if !enabledAfter(other) || enabledAfter(other) {
			t.Error("a batch that adds an instance must leave the edit of another, and the same batch again must end it")
		}
	})
}

// Release 1.0.0 stored an update through the v3 API as an override, and a host's drain without terms of its own.
func TestOverrides_OfAnOldReleaseKeepTheirMeaning(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 1, nil)
		m, pod := c.Leader(), dial(t, c.Leader())
		pod.Batch("shop", "10.0.0.1", "10.0.0.2")
		at := func(ip string) registry.InstanceKey {
			return registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 8080}.In(registry.NewServiceKey("", "", "shop"))
		}
		for _, stored := range []registry.Override{
			{Key: at("10.0.0.1"), Enabled: new(false), Weight: new(3.0), Reason: "set through the Nacos v3 admin API"},
			{Key: at("10.0.0.2"), Enabled: new(false)},
		} {
			if _, err := m.Node.Raft().Propose(t.Context(), command.OverrideSet{Override: stored}); err != nil {
				t.Fatal(err)
			}
		}
		pod.Close()
		m.Stop()
		m.Start()
		c.WaitReady()
		time.Sleep(70 * time.Second)
		pod = dial(t, m)
		if pod.Batch("shop", "10.0.0.1", "10.0.0.2"); len(grpcclient.IPs(pod.Subscribe("shop", ""))) != 0 {
			t.Fatal("a drain has ended with the restart")
		}
		m.Must(t, http.MethodPut, "/nacos/v3/admin/ns/instance/partial", "serviceName=shop&ip=10.0.0.1&port=8080&enabled=true")
		native[apiv1.Result](t, m, http.MethodDelete, "/drain?service=shop&ip=10.0.0.2&port=8080&host=true", "")
		if list := pod.Told("shop", "10.0.0.1", "10.0.0.2"); list["hosts"].([]any)[0].(grpcclient.Object)["weight"] != 3.0 {
			t.Errorf("the weight is lost: %v", list)
		}
	})
}

func TestProbes_ThatAreTurnedOffLeaveTheRequestedHealth(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newest(t, 1, nil)
		m := c.Leader()
		health := func() (all []bool) {
			for _, in := range m.Node.State().Service(registry.NewServiceKey("", "", "db")).Instances() {
				all = append(all, in.Healthy)
			}
			return all
		}
		m.MustRegister("db", "127.0.0.9", 1, "ephemeral=false")
		m.MustRegister("db", "127.0.0.9", 2, "ephemeral=false", "healthy=false")
		c.Until("a failed probe", func() bool { return !health()[0] })
		const none = `serviceName=db&clusterName=DEFAULT&useInstancePort4Check=true&healthChecker={"type":"NONE"}&checkPort=`
		m.Must(t, http.MethodPut, "/cluster", none+"80")
		if time.Sleep(10 * time.Second); fmt.Sprint(health()) != "[true false]" {
			t.Errorf("without probes the health is %v", health())
		}
		m.Must(t, http.MethodPut, "/nacos/v3/admin/ns/instance", "serviceName=db&ip=127.0.0.9&port=1&weight=2") // an edit must not swallow what follows
		m.Must(t, http.MethodPut, "/health", "serviceName=db&ip=127.0.0.9&port=1&healthy=false")
		m.Must(t, http.MethodPut, "/cluster", none+"81")
		if e := native[apiv1.Explanation](t, m, http.MethodGet, "/explain?service=db&ip=127.0.0.9&port=1", ""); health()[0] || !strings.Contains(e.Summary, "nothing probes it") {
			t.Errorf("after a request the health is %v: %s", health(), e.Summary)
		}
	})
}
