package grpcapi_test

import (
	"encoding/json"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func TestPush_SubscribersAreToldOfChanges(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		c := w.dial()
		list := c.Subscribe("orders", "")
		if fmt.Sprint(grpcclient.IPs(list)) != "[]" || list["name"] != "orders" || list["groupName"] != "DEFAULT_GROUP" {
			t.Errorf("the list of an unknown service: %v", list)
		}
		w.changed(key("orders"), put("10.0.0.1", 1))
		first := c.Told("orders", "10.0.0.1")
		w.changed(key("orders"), put("10.0.0.2", 1))
		second := c.Told("orders", "10.0.0.1", "10.0.0.2")
		if second["lastRefTime"].(float64) <= first["lastRefTime"].(float64) {
			t.Errorf("lastRefTime went from %v to %v: Go and Python throw the second away", first["lastRefTime"], second["lastRefTime"])
		}
		if first["name"] != "orders" || first["clusters"] != "" || first["groupName"] != "DEFAULT_GROUP" {
			t.Errorf("a push is filed under %v", first)
		}
		w.changed(key("orders"), func(d *registry.Draft) {
			d.Remove(registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 1}, 0)
			d.Remove(registry.Address{Cluster: "DEFAULT", IP: "10.0.0.2", Port: 1}, 0)
		})
		c.Told("orders")
		c.Unsubscribe("orders", "")
		w.changed(key("orders"), put("10.0.0.3", 1))
		other := w.dial()
		other.Subscribe("orders", "")
		w.changed(key("orders"), put("10.0.0.4", 1))
		other.Told("orders", "10.0.0.3", "10.0.0.4")
		time.Sleep(5 * time.Second)
		select {
		case p := <-c.Pushes:
			t.Errorf("a push after the subscription's end: %s", p.Body)
		default:
		}
	})
}

// Go applications end with a nil pointer on a push without a requestId, and cannot decode
// one whose requestId is a number.
func TestPush_EveryMessageHasATextAsRequestID(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Conn.Quiet, o.Conn.IdleAfter, o.Conn.DetectTimeout = 0, time.Second, 10*time.Second
			o.Fuzzy.FirstDelay, o.Fuzzy.FinishDelay, o.Fuzzy.ChangeDelay = time.Millisecond, time.Millisecond, time.Millisecond
		})
		c := w.open()
		c.SetUp(grpcclient.JavaSetup)
		c.Subscribe("orders", "")
		c.OK("NamingFuzzyWatchRequest", object{"groupKeyPattern": "public>>DEFAULT_GROUP>>*", "watchType": "WATCH", "initializing": true})
		w.changed(key("orders"), put("10.0.0.1", 1))
		id := c.OK("ServerCheckRequest", object{})["connectionId"].(string)
		want := map[string]bool{"SetupAckRequest": true, "NotifySubscriberRequest": true, "NamingFuzzyWatchSyncRequest": true,
			"NamingFuzzyWatchChangeNotifyRequest": true, "ClientDetectionRequest": true, "ConnectResetRequest": true}
		seen := map[string]bool{}
		if !w.server.Redirect(id, "", "") {
			t.Fatal("not asked to move")
		}
		deadline := time.After(20 * time.Second)
		for n := 2; len(want) > 0; n++ {
			select {
			case p := <-c.Pushes:
				var body object
				if err := json.Unmarshal(p.Body, &body); err != nil {
					t.Fatal(err)
				}
				text, is := body["requestId"].(string)
				if !is || text == "" || seen[text] {
					t.Errorf("%s has the requestId %v", p.Type, body["requestId"])
				}
				if _, module := body["module"].(string); !module || body["headers"] == nil {
					t.Errorf("%s has no module or headers: %s", p.Type, p.Body)
				}
				seen[text] = true
				delete(want, p.Type)
				if p.Type == "NamingFuzzyWatchSyncRequest" && body["syncType"] == "FINISH_FUZZY_WATCH_INIT_NOTIFY" {
					w.changed(key("s"+strconv.Itoa(n)), put("10.0.0.1", 1))
				}
			case <-deadline:
				t.Fatalf("these did not come: %v", want)
			}
		}
	})
}

func TestPush_ListsOfClustersAreToldApart(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	for _, clusters := range []string{"", "A", "A,B"} {
		c.Subscribe("orders", clusters)
	}
	w.changed(key("orders"), func(d *registry.Draft) {
		for i, cluster := range []string{"A", "B", "C"} {
			d.Put(&registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: cluster, IP: fmt.Sprintf("10.0.0.%d", i), Port: 1}, Ephemeral: true, Enabled: true, Healthy: true, Weight: 1}})
		}
	})
	got := map[string]string{}
	for len(got) < 3 {
		list := c.Push("NotifySubscriberRequest")["serviceInfo"].(object)
		got[list["clusters"].(string)] = fmt.Sprint(grpcclient.IPs(list))
	}
	if got[""] != "[10.0.0.0 10.0.0.1 10.0.0.2]" || got["A"] != "[10.0.0.0]" || got["A,B"] != "[10.0.0.0 10.0.0.1]" {
		t.Errorf("%v", got)
	}
	c.Unsubscribe("orders", "A")
	if n := w.server.Status().Subscriptions; n != 2 {
		t.Errorf("%d subscriptions after the end of one of three", n)
	}
	c.Unsubscribe("orders", "other")
	if n := w.server.Status().Subscriptions; n != 0 {
		t.Errorf("%d subscriptions after the end of one that names none of them", n)
	}
}

func TestPush_WithoutAnAcknowledgementItComesAgainLessAndLess(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Conn.AckTimeout, o.Conn.RetryFirst, o.Conn.RetryMost = 50*time.Millisecond, 50*time.Millisecond, 10*time.Second
		})
		deaf, other := w.dial(), w.dial()
		deaf.Deaf(true)
		deaf.Subscribe("orders", "")
		other.Subscribe("orders", "")
		w.changed(key("orders"), put("10.0.0.1", 1))
		other.Told("orders", "10.0.0.1")
		var at []time.Time
		for range 4 {
			deaf.Told("orders", "10.0.0.1")
			at = append(at, time.Now())
		}
		if early, late := at[1].Sub(at[0]), at[3].Sub(at[2]); late < 2*early {
			t.Errorf("retries after %s and later after %s", early, late)
		}
		w.changed(key("orders"), put("10.0.0.2", 1))
		other.Told("orders", "10.0.0.1", "10.0.0.2")
		deaf.Told("orders", "10.0.0.1", "10.0.0.2") // what is new does not wait for a retry
	})
}

// Java acknowledges with an error when its handler threw, Go tells success=false with a
// result code of 200.
func TestPush_AcknowledgementsAreJudgedByTheirResultCode(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.Conn.RetryFirst = 20 * time.Millisecond })
		c := w.dial()
		c.Answer(func(p *payload.Payload) object {
			var body object
			_ = json.Unmarshal(p.Body, &body)
			return object{"resultCode": 200, "requestId": body["requestId"], "success": false, "message": ""}
		})
		c.Subscribe("orders", "")
		w.changed(key("orders"), put("10.0.0.1", 1))
		c.Told("orders", "10.0.0.1")
		w.until("the acknowledgement", func() bool { return w.server.Roster().Status().Acked >= 1 })

		c.Answer(func(p *payload.Payload) object {
			var body object
			_ = json.Unmarshal(p.Body, &body)
			return object{"resultCode": 500, "errorCode": -500, "requestId": body["requestId"], "success": false}
		})
		w.changed(key("orders"), put("10.0.0.2", 1))
		c.Told("orders", "10.0.0.1", "10.0.0.2")
		c.Told("orders", "10.0.0.1", "10.0.0.2")
	})
}

// A push may reach the client's cache before the answer to its subscription, which would
// then put the older list in its place.
func TestPush_OneThatMayOvertakeTheAnswerIsRepeated(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		c := w.dial()
		c.Subscribe("orders", "")
		w.changed(key("orders"), put("10.0.0.1", 1))
		first := c.Told("orders", "10.0.0.1")
		again := c.Told("orders", "10.0.0.1")
		if first["lastRefTime"] != again["lastRefTime"] {
			t.Errorf("%v and %v", first["lastRefTime"], again["lastRefTime"])
		}
	})
}

func TestPush_AServiceThatIsGoneIsEmptyAndNotOlder(t *testing.T) {
	w := start(t, nil)
	w.changed(key("orders"), put("10.0.0.1", 1))
	c := w.dial()
	before := c.Subscribe("orders", "")
	w.set(func() {
		w.deleted = w.services[key("orders")].Stamp + 5
		delete(w.services, key("orders"))
	})
	w.streams.ServiceChanged(notify.ChangeTask{Kind: notify.TaskDelete, Key: key("orders")})
	after := c.Told("orders")
	if after["lastRefTime"].(float64) <= before["lastRefTime"].(float64) {
		t.Errorf("%v after %v", after["lastRefTime"], before["lastRefTime"])
	}
}

func TestPush_DisabledAreLeftOutUnhealthyAreNot(t *testing.T) {
	w := start(t, nil)
	w.changed(key("orders"), func(d *registry.Draft) {
		for i, flags := range [][2]bool{{true, true}, {true, false}, {false, true}} {
			d.Put(&registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: fmt.Sprintf("10.0.0.%d", i), Port: 1}, Ephemeral: true, Enabled: flags[0], Healthy: flags[1], Weight: 1}})
		}
	})
	c := w.dial()
	same(t, "a subscription", grpcclient.IPs(c.Subscribe("orders", "")), "10.0.0.0", "10.0.0.1")
	got := c.OK("ServiceQueryRequest", object{"serviceName": "orders", "healthyOnly": true})
	same(t, "a query of healthy ones", grpcclient.IPs(got["serviceInfo"].(object)), "10.0.0.0")
}

// One that does not read must hold up nobody, and does not stay.
func TestPush_AClientThatDoesNotReadHoldsUpNobodyAndGoes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Conn.BlockedAfter = 300 * time.Millisecond
			o.Conn.AckTimeout = time.Minute
		})
		stuck := w.open()
		ctx := t.Context()
		s, err := stuck.API.Stream(ctx) // nobody receives from it
		if err == nil {
			err = s.Send(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)})
		}
		if err != nil {
			t.Fatal(err)
		}
		stuck.OK("HealthCheckRequest", object{})
		other := w.dial()
		for i := range 60 {
			stuck.Subscribe("s"+strconv.Itoa(i), "")
		}
		other.Subscribe("s0", "")
		for i := range 60 {
			w.changed(key("s"+strconv.Itoa(i)), func(d *registry.Draft) {
				for n := range 200 {
					put(fmt.Sprintf("10.0.%d.%d", i, n), 1)(d)
				}
			})
		}
		other.Push("NotifySubscriberRequest")
		w.until("the end of the one that does not read", func() bool { return w.server.Status().Connections == 1 })
	})
}

func TestPush_ALongListIsRenderedOnceAndFits(t *testing.T) {
	w := start(t, nil)
	a, b := w.dial(), w.dial()
	a.Subscribe("big", "")
	b.Subscribe("big", "")
	w.changed(key("big"), func(d *registry.Draft) {
		for i := range registry.MaxInstances {
			d.Put(&registry.Instance{Spec: registry.Spec{Address: registry.Address{Cluster: "DEFAULT", IP: fmt.Sprintf("10.%d.%d.%d", i>>16, i>>8&255, i&255), Port: 8080},
				Ephemeral: true, Enabled: true, Healthy: true, Weight: 1, Metadata: registry.Metadata{{Key: "version", Value: "1.2.3"}, {Key: "zone", Value: "eu-central-1a"}}}})
		}
	})
	for _, c := range []*grpcclient.Client{a, b} {
		var p *payload.Payload
		select {
		case p = <-c.Pushes:
		case <-time.After(2 * wait.Patience):
			t.Fatal("no push")
		}
		if len(p.Body) > 10<<20 || len(p.Body) < 1<<20 {
			t.Errorf("a push of %d bytes", len(p.Body))
		}
		if n := countHosts(p.Body); n != registry.MaxInstances {
			t.Errorf("%d hosts", n)
		}
	}
}

func countHosts(body []byte) int {
	var got struct {
		ServiceInfo struct {
			Hosts []json.RawMessage
		}
	}
	if json.Unmarshal(body, &got) != nil {
		return -1
	}
	return len(got.ServiceInfo.Hosts)
}
