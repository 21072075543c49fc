package grpcapi_test

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestLifecycle_TheHandshakeOfEachClient(t *testing.T) {
	w := start(t, nil)
	c := w.open()
	check := c.OK("ServerCheckRequest", object{"module": "internal"})
	if id := fmt.Sprint(check["connectionId"]); !regexp.MustCompile(`^\d{13}_127\.0\.0\.1_\d+_n1_1790000000000$`).MatchString(id) {
		t.Errorf("connection id %q", id)
	}
	if check["supportAbilityNegotiation"] != true {
		t.Error("negotiation is not announced")
	}
	c.SetUp(grpcclient.JavaSetup)
	ack := c.Push("SetupAckRequest")["abilityTable"].(object)
	// This server has no configurations, and so no MCP servers and agents.
	if want := (object{"supportPersistentInstanceByGrpc": true, "fuzzyWatch": true, "mcp": false, "agent": false,
		"agentCardV1": false, "lock": false, "mcpDraftRelease": false, "radV1": false, "radWatchV1": false}); !maps.Equal(ack, want) {
		t.Errorf("abilities %v", ack)
	}
	empty := w.open()
	empty.SetUp(`{"clientVersion":"Nacos-Java-Client:v2.5.1","labels":{"module":"naming"},"abilityTable":{}}`)
	empty.Push("SetupAckRequest")
	old := w.dial() // Go sends no table of abilities and is told none
	old.Subscribe("orders", "")
	w.changed(key("orders"), put("10.0.0.1", 1))
	if p := <-old.Pushes; p.Type != "NotifySubscriberRequest" {
		t.Errorf("a client that negotiates nothing got %s", p.Type)
	}
}

// The first call follows the first message by 100 ms in Go and old Java, at times by less.
func TestLifecycle_ACallThatOvertakesTheSetupWaitsForIt(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		c := w.open()
		answered := make(chan string, 1)
		go func() {
			p, err := c.Try("HealthCheckRequest", []byte("{}"))
			if err != nil {
				answered <- err.Error()
				return
			}
			answered <- p.Type
		}()
		synctest.Wait() // the call has arrived
		c.SetUp(grpcclient.GoSetup)
		if got := <-answered; got != "HealthCheckResponse" {
			t.Error(got)
		}
	})
}

func TestLifecycle_ACallWithoutAStreamIsTold301AndLosesItsConnection(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.SetupWait = 20 * time.Millisecond })
		c := w.open()
		for _, kind := range []string{"BatchInstanceRequest", "InstanceRequest", "ServiceQueryRequest"} {
			if answer, got := c.Call(kind, object{"serviceName": "a"}); answer != "ErrorResponse" || got["errorCode"] != 301.0 || got["resultCode"] != 500.0 {
				t.Errorf("%s: %s %v", kind, answer, got)
			}
		}
		w.until("the end of the TCP connection", func() bool { return gauge(w, "rollcall_grpc_sockets") == 0 })
	})
}

// The Python client 2.0 does not see its stream end, its channel comes back by itself, and a
// 301 is good health to it: it stayed without its subscriptions for ever.
func TestLifecycle_AHealthCheckWithoutAStreamFails(t *testing.T) {
	w := start(t, func(o *grpcapi.Options) { o.SetupWait = 20 * time.Millisecond })
	c := w.open()
	for range 2 { // its channel comes back by itself
		if p, err := c.Try("HealthCheckRequest", []byte("{}")); status.Code(err) != codes.Unavailable {
			t.Errorf("answered %v, %v; want unavailable", p, err)
		}
	}
}

func TestLifecycle_UnknownTypesAreTold302AndKeepTheConnection(t *testing.T) {
	w := start(t, nil)
	c := w.open()
	c.SetUp(strings.Replace(grpcclient.JavaSetup, `"module":"naming","App`, `"module":"config","App`, 1))
	if ack := c.Push("SetupAckRequest")["abilityTable"].(object); ack["fuzzyWatch"] != nil {
		t.Errorf("a client of configurations is told %v", ack)
	}
	for _, kind := range []string{"ConfigQueryRequest", "ConfigBatchListenRequest", "DistroDataRequest", "NoSuch", ""} {
		if answer, got := c.Call(kind, object{}); answer != "ErrorResponse" || got["errorCode"] != 302.0 {
			t.Errorf("%s: %s %v", kind, answer, got)
		}
	}
	c.OK("HealthCheckRequest", object{})
	if len(w.SessionsOf("n1", 1_790_000_000_000, 0)) != 0 {
		t.Error("a session without a publish")
	}
}

func TestLifecycle_ANodeThatStartsSendsClientsAway(t *testing.T) {
	w := start(t, nil)
	w.set(func() { w.condition = roster.Starting })
	c := w.open()
	for _, kind := range []string{"ServerCheckRequest", "HealthCheckRequest", "InstanceRequest"} {
		if answer, got := c.Call(kind, object{}); answer != "ErrorResponse" || got["errorCode"] != 300.0 {
			t.Errorf("%s: %s %v", kind, answer, got)
		}
	}
	s, err := c.API.Stream(t.Context())
	if err == nil {
		err = s.Send(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)})
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Recv(); err == nil {
		t.Error("a setup was taken")
	}
	w.set(func() { w.condition = roster.Serving })
	ready := w.dial()
	w.set(func() { w.condition = roster.Stale })
	ready.OK("ServiceQueryRequest", object{"serviceName": "a"}) // reading goes on
	ready.OK("ServerCheckRequest", object{})
}

func TestLifecycle_SilentClientsAreAskedAndThenLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) {
			o.Conn.IdleAfter, o.Conn.DetectTimeout, o.Conn.Quiet = 200*time.Millisecond, 200*time.Millisecond, 0
		})
		alive, dead := w.dial(), w.dial()
		alive.Register("a", "10.0.0.1")
		dead.Register("a", "10.0.0.2")
		dead.Deaf(true)
		dead.Push("ClientDetectionRequest")
		w.until("the end of the silent one", dead.Gone)
		w.until("the removal of what it published", func() bool { return len(w.instances("a")) == 1 })
		alive.Push("ClientDetectionRequest")
		alive.Push("ClientDetectionRequest")
		if alive.Gone() {
			t.Error("one that answers was left too")
		}
	})
}

// Java takes what comes in the first second for its connection before.
func TestLifecycle_NothingIsAskedInTheFirstSecond(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.Conn.IdleAfter = 10 * time.Millisecond })
		c := w.dial()
		begun := time.Now()
		id := c.OK("ServerCheckRequest", object{})["connectionId"].(string)
		if w.server.Redirect(id, "10.0.0.2", "8848") {
			t.Error("asked to move at once")
		}
		c.Push("ClientDetectionRequest")
		if age := time.Since(begun); age < 900*time.Millisecond {
			t.Errorf("asked after %s", age)
		}
		w.until("a question to move", func() bool { return w.server.Redirect(id, "10.0.0.2", "8848") })
		if got := c.Push("ConnectResetRequest"); got["serverIp"] != "10.0.0.2" || got["serverPort"] != "8848" || got["connectionId"] != id {
			t.Errorf("%v", got)
		}
	})
}

func TestLifecycle_WhoNeverSetsUpIsLeft(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.Conn.SetupTimeout = 100 * time.Millisecond })
		c := w.open()
		c.OK("ServerCheckRequest", object{})
		w.until("the end of the connection", func() bool { return gauge(w, "rollcall_grpc_sockets") == 0 })
	})
}

// Ending the stream alone is not noticed by every client.
func TestLifecycle_AKickClosesTheTCPConnectionAndKeepsWhatIsPublished(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	c.Register("orders", "10.0.0.1")
	id := c.OK("ServerCheckRequest", object{})["connectionId"].(string)
	if !w.server.Kick(id) || w.server.Kick(id) || w.server.Kick("none") {
		t.Error("not kicked once")
	}
	w.until("the end of the stream", c.Gone)
	w.until("the end of the TCP connection", c.Down)
	same(t, "what is published", w.instances("orders"), "10.0.0.1")
	if got := w.server.Exceptions(); len(got) != 1 || got[0] != id {
		t.Errorf("exceptions of the renewals: %v", got)
	}
	again := w.dial()
	again.Register("orders", "10.0.0.1")
	w.apply(command.SessionClose{Items: []registry.SessionRef{{ID: id, Published: 1 << 60}}})
	same(t, "after the old session ran out", w.instances("orders"), "10.0.0.1")
}

// The end of a connection that was taken over removes nothing of its successor's.
func TestLifecycle_AnEndThatComesLateRemovesNothing(t *testing.T) {
	w := start(t, nil)
	old, fresh := w.dial(), w.dial()
	old.Register("orders", "10.0.0.1")
	fresh.Register("orders", "10.0.0.1")
	old.Close()
	w.until("the close", func() bool { return len(w.SessionsOf("n1", 1_790_000_000_000, 0)) == 1 })
	same(t, "what is published", w.instances("orders"), "10.0.0.1")
}

func TestLifecycle_ClientsMoveAwayOneByOneWhenTheNodeStops(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.DrainRate = 100 })
		var all []*grpcclient.Client
		for i := range 20 {
			c := w.dial()
			c.Register("orders", fmt.Sprintf("10.0.0.%d", i+10))
			all = append(all, c)
		}
		begun := time.Now()
		if err := w.server.Drain(t.Context()); err != nil {
			t.Error(err)
		}
		if took := time.Since(begun); took < 100*time.Millisecond {
			t.Errorf("all were closed within %s", took)
		}
		for _, c := range all {
			w.until("the end of a connection", c.Gone)
		}
		if n := len(w.instances("orders")); n != 20 {
			t.Errorf("%d of 20 are left", n)
		}
		if n := len(w.server.Exceptions()); n != 20 {
			t.Errorf("%d of 20 sessions are not renewed", n)
		}
		if p := w.server.Status().Publishing; p != 0 {
			t.Errorf("%d publish", p)
		}
	})
}

func TestLifecycle_AFencedNodeSendsItsClientsAway(t *testing.T) {
	w := start(t, func(o *grpcapi.Options) { o.FenceSpread = 100 * time.Millisecond })
	publisher, reader := w.dial(), w.dial()
	publisher.Register("orders", "10.0.0.1")
	reader.Subscribe("orders", "")
	if n := w.server.Status().Publishing; n != 1 {
		t.Errorf("%d publish", n)
	}
	w.server.Fence(true)
	w.until("the end of the publisher's connection", publisher.Gone)
	same(t, "what is published", w.instances("orders"), "10.0.0.1")
	w.until("the end of the subscriber's connection", reader.Gone)
	if answer, got := w.open().Call("ServerCheckRequest", object{}); answer != "ErrorResponse" || got["errorCode"] != 300.0 {
		t.Errorf("a new client is told %s %v", answer, got)
	}
	w.server.Fence(false)
	w.dial().Register("orders", "10.0.0.1")
}

func TestLifecycle_ALeavingNodeDoesNotStopShedding(t *testing.T) {
	var leaving atomic.Bool
	w := start(t, func(o *grpcapi.Options) { o.FenceSpread, o.Leaving = 300*time.Millisecond, leaving.Load })
	first, second := w.dial(), w.dial()
	first.Subscribe("orders", "")
	second.Subscribe("orders", "")
	leaving.Store(true)
	w.server.Shed()
	w.server.StopShedding()
	w.until("the end of both connections", func() bool { return first.Gone() && second.Gone() })
}

func TestLifecycle_AFaultInACallIsAnAnswer(t *testing.T) {
	w := start(t, nil)
	w.set(func() {
		w.before = func(c command.Command) error {
			if _, is := c.(command.Register); is {
				panic("planted")
			}
			return nil
		}
	})
	c := w.dial()
	if answer, got := c.Call("PersistentInstanceRequest", grpcclient.InstanceBody("a", "registerInstance", "10.0.0.1", 1)); answer != "ErrorResponse" || got["errorCode"] != 500.0 {
		t.Errorf("%s %v", answer, got)
	}
	c.OK("HealthCheckRequest", object{})
	if gauge(w, "rollcall_grpc_panics_total") != 1 {
		t.Error("not counted")
	}
}

func TestLifecycle_ASecondStreamOfAConnectionIsRefused(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	s, err := c.API.Stream(t.Context())
	if err == nil {
		err = s.Send(&payload.Payload{Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)})
	}
	if err != nil {
		t.Fatal(err)
	}
	if _, err := s.Recv(); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("%v", err)
	}
	c.OK("HealthCheckRequest", object{})
}

func TestLifecycle_WhatIsNoResponseOnTheStreamHarmsNothing(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	for _, p := range []*payload.Payload{
		{Type: "NotifySubscriberResponse", Body: []byte(`{`)}, {Type: "NotifySubscriberResponse", Body: []byte(`{"requestId":77}`)},
		{Type: "PushAckRequest", Body: []byte(`{"requestId":"1"}`)}, {Type: "StrangeResponse"}, {}, {Type: "ConnectionSetupRequest", Body: []byte(grpcclient.GoSetup)},
	} {
		if err := c.Stream.Send(p); err != nil {
			t.Fatal(err)
		}
	}
	c.Subscribe("orders", "")
	w.changed(key("orders"), put("10.0.0.1", 1))
	c.Told("orders", "10.0.0.1")
}

func TestLifecycle_TooManyConnectionsAreClosedAtOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.MaxConnections = 2 })
		first, second := w.dial(), w.dial()
		third := w.open()
		ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
		defer cancel()
		if _, err := third.API.Request(ctx, &payload.Payload{Type: "ServerCheckRequest"}); err == nil {
			t.Error("a third was served")
		}
		if gauge(w, "rollcall_grpc_sockets_refused_total") == 0 {
			t.Error("not counted")
		}
		first.Close()
		w.until("room", func() bool { return gauge(w, "rollcall_grpc_sockets") < 2 })
		third.SetUp(grpcclient.GoSetup)
		second.OK("HealthCheckRequest", object{})
	})
}

// grpc-go takes 4 MiB unless it is told otherwise; Nacos takes 10.
func TestLifecycle_LongMessagesAreTakenUpTo10MiB(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	pad := strings.Repeat("x", 9<<20)
	c.OK("BatchInstanceRequest", object{"serviceName": "orders", "type": "batchRegisterInstance", "pad": pad, "instances": []object{{"ip": "10.0.0.1"}}})
	if _, err := c.Try("HealthCheckRequest", []byte(`{"pad":"`+pad+pad+`"}`)); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("18 MiB: %v", err)
	}
	c.OK("HealthCheckRequest", object{})
}

// One namespace has three spellings, in every request.
func TestLifecycle_TheDefaultNamespaceIsOne(t *testing.T) {
	w := start(t, nil)
	for i, namespace := range []any{"", nil, "public"} {
		c := w.dial()
		body := grpcclient.InstanceBody("orders", "registerInstance", fmt.Sprintf("10.0.0.%d", i), 80)
		body["namespace"] = namespace
		c.OK("InstanceRequest", body)
		got := c.OK("SubscribeServiceRequest", object{"namespace": namespace, "serviceName": "orders", "groupName": "DEFAULT_GROUP", "subscribe": true})
		if n := len(grpcclient.IPs(got["serviceInfo"].(object))); n != i+1 {
			t.Errorf("%v: %d instances", namespace, n)
		}
		list := c.OK("ServiceListRequest", object{"namespace": namespace, "groupName": "DEFAULT_GROUP", "pageNo": 1, "pageSize": 10})
		if fmt.Sprint(list["serviceNames"]) != "[orders]" || list["count"] != 1.0 {
			t.Errorf("%v: list %v", namespace, list)
		}
	}
}

func TestLifecycle_ServiceListsAreSortedAndPaged(t *testing.T) {
	w := start(t, nil)
	for _, name := range []string{"c", "a", "b"} {
		w.changed(key(name), put("10.0.0.1", 1))
	}
	w.changed(registry.NewServiceKey("", "OTHER", "d"), put("10.0.0.1", 1))
	c := w.dial()
	for _, row := range []struct {
		page, size int
		want       string
	}{{1, 2, "[a b]"}, {2, 2, "[c]"}, {3, 2, "[]"}, {0, 10, "[a b c]"}, {1, 0, "[]"}, {-1, -1, "[]"}} {
		got := c.OK("ServiceListRequest", object{"groupName": "DEFAULT_GROUP", "pageNo": row.page, "pageSize": row.size})
		if fmt.Sprint(got["serviceNames"]) != row.want || got["count"] != 3.0 {
			t.Errorf("page %d of %d: %v", row.page, row.size, got)
		}
	}
}

// keys opens services to tokens.
type keys map[string]string

func (k keys) Service(p account.Proof, s registry.ServiceKey, write bool) (account.Grant, error) {
	may := k[p.Token]
	if may == "*" || may == s.Name()+":r" && !write || may == s.Name()+":w" {
		return lasting{}, nil
	}
	return nil, errors.New("authorization failed!")
}

func (k keys) Namespace(p account.Proof, _ string) (account.Grant, error) {
	return k.Service(p, registry.ServiceKey{}, false)
}

func (keys) Caller(p account.Proof) (account.Caller, error) { return accounts{}.Caller(p) }
func (keys) WritesAny(account.Proof, bool) error            { return nil }
func (keys) AwaitKey(context.Context, string) error         { return nil }

func (keys) Password(context.Context, string, string, string, account.Caller) (account.Verdict, error) {
	return account.Verdict{Refusal: errUnknown}, nil
}

// lasting is a grant that is never revoked.
type lasting struct{}

func (lasting) Holds() bool { return true }

func TestAccess_EveryKindOfCallIsRefusedInItsOwnType(t *testing.T) {
	w := start(t, func(o *grpcapi.Options) { o.Access = keys{"root": "*", "reader": "orders:r"} })
	c := w.dialAs(grpcclient.JavaSetup)
	calls := map[string]object{
		"InstanceRequest":           grpcclient.InstanceBody("orders", "registerInstance", "10.0.0.1", 1),
		"PersistentInstanceRequest": grpcclient.InstanceBody("db", "registerInstance", "10.0.0.1", 1),
		"BatchInstanceRequest":      {"serviceName": "orders", "type": "batchRegisterInstance"},
		"ServiceQueryRequest":       {"serviceName": "orders"},
		"SubscribeServiceRequest":   {"serviceName": "orders", "subscribe": true},
		"ServiceListRequest":        {"groupName": "DEFAULT_GROUP", "pageNo": 1, "pageSize": 1},
		"NamingFuzzyWatchRequest":   {"groupKeyPattern": "public>>*>>*", "watchType": "WATCH"},
	}
	for kind, body := range calls {
		for _, token := range []string{"", "stale"} {
			c.Headers = map[string]string{"accessToken": token}
			if answer, got := c.Call(kind, body); answer == "ErrorResponse" || got["errorCode"] != 403.0 || got["resultCode"] != 500.0 {
				t.Errorf("%s with %q: %s %v", kind, token, answer, got)
			}
		}
		for _, headers := range []map[string]string{{"accessToken": "root"}, {"ACCESSTOKEN": "root"}, {"Authorization": "Bearer root"}} {
			c.Headers = headers
			c.OK(kind, body)
		}
	}
	c.Headers = map[string]string{"accessToken": "reader"}
	c.OK("ServiceQueryRequest", calls["ServiceQueryRequest"])
	if _, got := c.Call("InstanceRequest", calls["InstanceRequest"]); got["errorCode"] != 403.0 {
		t.Errorf("a reader wrote: %v", got)
	}
	c.Headers = nil
	c.OK("HealthCheckRequest", object{})
	c.OK("ServerCheckRequest", object{})
}

func TestAccess_ConnectionsWithoutAnAccountAreBounded(t *testing.T) {
	w := start(t, func(o *grpcapi.Options) { o.Access = keys{"root": "*"}; o.Conn.MaxAnonymous = 2 })
	named := w.dial()
	named.Headers = map[string]string{"accessToken": "root"}
	named.OK("ServiceQueryRequest", object{"serviceName": "orders"})
	first := w.dial()
	second, third := w.dial(), w.dial()
	w.until("the end of the oldest", first.Gone)
	if named.Gone() || second.Gone() || third.Gone() {
		t.Error("others ended too")
	}
}
