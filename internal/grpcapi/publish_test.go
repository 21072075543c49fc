package grpcapi_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func same(t testing.TB, what string, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("%s: %v, not %v", what, got, want)
	}
}

func TestPublish_ASecondRegistrationReplacesTheFirst(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	c.Register("orders", "10.0.0.1")
	c.Register("orders", "10.0.0.2")
	same(t, "after a second registration", w.instances("orders"), "10.0.0.2")
	c.Batch("orders", "10.0.0.3", "10.0.0.1", "10.0.0.2")
	same(t, "after a batch of three", w.instances("orders"), "10.0.0.1", "10.0.0.2", "10.0.0.3")
	c.Batch("orders", "10.0.0.1", "10.0.0.3")
	same(t, "after a batch of two", w.instances("orders"), "10.0.0.1", "10.0.0.3")
	c.Batch("orders")
	same(t, "after an empty batch", w.instances("orders"))
}

func TestPublish_DeregisteringWithdrawsTheWholeSetWhateverItNames(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	c.Batch("orders", "10.0.0.1", "10.0.0.2")
	c.OK("InstanceRequest", `{"requestId":"","namespace":"public","serviceName":"orders","groupName":"DEFAULT_GROUP","module":"naming","type":"deregisterInstance","instance":{"instanceId":"","ip":"10.0.0.77","port":1,"weight":0,"healthy":false,"enabled":false,"ephemeral":true,"clusterName":"","serviceName":"","metadata":null,"instanceHeartBeatInterval":0,"ipDeleteTimeout":0,"instanceHeartBeatTimeOut":0}}`)
	same(t, "after a deregistration", w.instances("orders"))
	n := proposed[command.SessionPublish](w)
	c.Deregister("never", "10.0.0.1")
	if got := proposed[command.SessionPublish](w); got != n+1 {
		t.Error("a deregistration proposed no command, although an earlier connection may have registered the address")
	}
}

func TestPublish_WhatIsThereNeedsNoCommand(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	for range 5 {
		c.Register("orders", "10.0.0.1")
	}
	if n := proposed[command.SessionPublish](w); n != 1 {
		t.Errorf("%d commands for the same registration five times", n)
	}
	other := w.dial()
	other.Register("orders", "10.0.0.1")
	c.Register("orders", "10.0.0.1")
	if s := w.Service(key("orders")); proposed[command.SessionPublish](w) != 3 || s.Len() != 1 {
		t.Error("an instance that another connection owns meanwhile was taken for one's own")
	}
}

// Go registers twice within milliseconds when it starts.
func TestPublish_TheSameSetTwiceAtOnceIsOneCommand(t *testing.T) {
	w := start(t, nil)
	begun, release := make(chan struct{}, 10), make(chan struct{})
	w.set(func() {
		w.before = func(command.Command) error { begun <- struct{}{}; <-release; return nil }
	})
	c := w.dial()
	var both sync.WaitGroup
	both.Go(func() { c.Register("orders", "10.0.0.1") })
	<-begun
	both.Go(func() { c.Register("orders", "10.0.0.1") })
	w.until("the second call waits too", func() bool { return gauge(w, "rollcall_grpc_publishes_held") == 2 })
	close(release)
	both.Wait()
	if n := proposed[command.SessionPublish](w); n != 1 {
		t.Errorf("%d commands", n)
	}
}

func TestPublish_TheEndOfTheConnectionIsTheEndOfWhatItPublished(t *testing.T) {
	w := start(t, nil)
	c, other := w.dial(), w.dial()
	c.Register("a", "10.0.0.1")
	c.Register("b", "10.0.0.1")
	other.Register("a", "10.0.0.2")
	c.Close()
	w.until("removal", func() bool { return len(w.instances("a")) == 1 && len(w.instances("b")) == 0 })
	same(t, "what the other published", w.instances("a"), "10.0.0.2")
	if n := proposed[command.SessionClose](w); n != 1 {
		t.Errorf("%d closes", n)
	}
	reader := w.dial()
	reader.Subscribe("a", "")
	reader.Close()
	w.until("the connection's end", func() bool { return w.server.Status().Connections == 1 })
	if n := proposed[command.SessionClose](w); n != 1 {
		t.Error("a connection that published nothing was closed in the log")
	}
}

// An ErrorResponse makes Go register anew for ever, a typed failure never again.
func TestPublish_AFailureForNowIsToldLateAndMadeGoodLater(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.Publish.Hold = 200 * time.Millisecond })
		w.set(func() { w.before = func(command.Command) error { return registry.ErrNoLeader } })
		c := w.dial()
		begun := time.Now()
		answer, got := c.Call("InstanceRequest", grpcclient.InstanceBody("orders", "registerInstance", "10.0.0.1", 8080))
		if answer != "ErrorResponse" || got["errorCode"] != 500.0 || got["success"] != false || time.Since(begun) < 150*time.Millisecond {
			t.Errorf("without a leader: %s %v after %s", answer, got, time.Since(begun))
		}
		w.set(func() { w.before = nil })
		w.until("the registration without another call", func() bool { return len(w.instances("orders")) == 1 })

		w.set(func() { w.before = func(command.Command) error { return registry.ErrUncertain } })
		if answer, _ := c.Call("InstanceRequest", grpcclient.InstanceBody("orders", "deregisterInstance", "10.0.0.1", 8080)); answer != "ErrorResponse" {
			t.Errorf("a deregistration without a leader is answered %s", answer)
		}
		w.set(func() { w.before = nil })
		w.until("the deregistration without another call", func() bool { return len(w.instances("orders")) == 0 })
	})
}

func TestPublish_ANewerSetReplacesOneThatCouldNotBeCarriedOut(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { o.Publish.Hold = 50 * time.Millisecond })
		w.set(func() { w.before = func(command.Command) error { return registry.ErrNoLeader } })
		c := w.dial()
		for i := range 3 {
			c.Call("InstanceRequest", grpcclient.InstanceBody("orders", "registerInstance", fmt.Sprintf("10.0.0.%d", i+1), 8080))
		}
		w.set(func() { w.before, w.commands = nil, nil })
		w.until("the newest", func() bool { return slices.Equal(w.instances("orders"), []string{"10.0.0.3"}) })
		if n := proposed[command.SessionPublish](w); n != 1 {
			t.Errorf("%d commands for three sets of which the last counts", n)
		}
	})
}

func TestPublish_WhatIsRefusedForGoodIsToldInTheCallsOwnType(t *testing.T) {
	w := start(t, nil)
	w.set(func() {
		w.before = func(c command.Command) error {
			if p, is := c.(command.SessionPublish); is && p.Service.Name() == "full" {
				return registry.ErrTooManyInstances
			}
			return nil
		}
	})
	c := w.dial()
	check := func(what, kind string, body any, answer, field string) {
		t.Helper()
		a, got := c.Call(kind, body)
		text := fmt.Sprint(got["message"])
		if a != answer || got["resultCode"] != 500.0 || got["errorCode"] != 400.0 || got["success"] != false || field != "" && !contains(text, field) {
			t.Errorf("%s: %s %v", what, a, got)
		}
	}
	check("a quota", "InstanceRequest", grpcclient.InstanceBody("full", "registerInstance", "10.0.0.1", 1), "InstanceResponse", "")
	check("a port", "InstanceRequest", grpcclient.InstanceBody("a", "registerInstance", "10.0.0.1", 70000), "InstanceResponse", "port \"70000\"")
	check("an ip", "InstanceRequest", grpcclient.InstanceBody("a", "registerInstance", "", 1), "InstanceResponse", "ip")
	check("a type", "InstanceRequest", grpcclient.InstanceBody("a", "doWhat", "10.0.0.1", 1), "InstanceResponse", "type \"doWhat\"")
	check("no instance", "InstanceRequest", object{"serviceName": "a", "type": "registerInstance"}, "InstanceResponse", "instance")
	check("a batch type", "BatchInstanceRequest", object{"serviceName": "a", "type": "registerInstance"}, "BatchInstanceResponse", "type")
	check("a bad member", "BatchInstanceRequest", object{"serviceName": "a", "type": "batchRegisterInstance", "instances": []object{{"ip": "1.2.3.4", "weight": -1}}}, "BatchInstanceResponse", "weight")
	check("no service", "SubscribeServiceRequest", object{"subscribe": true}, "SubscribeServiceResponse", "serviceName")
	check("a foreign group", "ServiceQueryRequest", object{"serviceName": "G1@@a", "groupName": "G2"}, "QueryServiceResponse", "serviceName")
	check("a persistent type", "PersistentInstanceRequest", grpcclient.InstanceBody("a", "x", "10.0.0.1", 1), "InstanceResponse", "type")
	check("a shape", "InstanceRequest", `{"serviceName":"a","type":"registerInstance","instance":[1]}`, "InstanceResponse", "")
	if a, got := c.Call("InstanceRequest", `{"serviceName":`); a != "ErrorResponse" || got["errorCode"] != 502.0 {
		t.Errorf("what is no JSON: %s %v", a, got)
	}
	w.set(func() { w.before = nil })
	c.Register("full", "10.0.0.1")
	same(t, "a refused set is not repeated by the node", w.instances("full"), "10.0.0.1")
}

func TestPublish_ASessionThatTheClusterClosedEndsItsConnection(t *testing.T) {
	w := start(t, nil)
	c, other := w.dial(), w.dial()
	c.Register("orders", "10.0.0.1")
	other.Register("orders", "10.0.0.2")
	refs := w.SessionsOf("n1", 1_790_000_000_000, 0)
	if len(refs) != 2 {
		t.Fatalf("%v", refs)
	}
	w.apply(command.SessionClose{Items: refs[:1]})
	w.observer.SessionClosed(refs[0].ID)
	w.until("the end of that connection", func() bool { return c.Gone() != other.Gone() })
	if n := proposed[command.SessionClose](w); n != 0 {
		t.Error("a session that is no more was closed again")
	}
}

func TestPublish_AClosedSessionIsTold301AndLosesItsConnection(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		w.set(func() { w.before = func(command.Command) error { return registry.ErrSessionClosed } })
		c := w.dial()
		if answer, got := c.Call("InstanceRequest", grpcclient.InstanceBody("a", "registerInstance", "10.0.0.1", 1)); answer != "ErrorResponse" || got["errorCode"] != 301.0 {
			t.Errorf("%s %v", answer, got)
		}
		w.until("the end of the connection", c.Gone)
	})
}

func TestPublish_WhatAnOperatorDeregisteredIsForgotten(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, nil)
		c := w.dial()
		c.Batch("orders", "10.0.0.1", "10.0.0.2")
		id := w.SessionsOf("n1", 1_790_000_000_000, 0)[0].ID
		gone := registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 8080}
		w.set(func() {
			s := *w.sessions[id]
			s.Services = []registry.Publication{{Service: key("orders"), Addresses: s.Services[0].Addresses[1:]}}
			w.sessions[id] = &s
		})
		w.changed(key("orders"), func(d *registry.Draft) { d.Remove(gone, 0) })
		w.observer.SessionLost(id, gone.In(key("orders")))
		synctest.Wait() // the event is handled
		if c.Batch("orders", "10.0.0.2"); proposed[command.SessionPublish](w) != 1 {
			t.Error("the rest of the set was published again")
		}
		c.Batch("orders", "10.0.0.1", "10.0.0.2")
		same(t, "what the client asks for again", w.instances("orders"), "10.0.0.1", "10.0.0.2")
	})
}

func TestPublish_AfterASnapshotConnectionsWithoutTheirSessionEnd(t *testing.T) {
	w := start(t, nil)
	c, other := w.dial(), w.dial()
	c.Register("a", "10.0.0.1")
	other.Register("b", "10.0.0.2")
	id := ""
	w.set(func() {
		for k, s := range w.sessions {
			if s.Services[0].Service == key("a") {
				id = k
			}
		}
		delete(w.sessions, id)
	})
	w.observer.SessionsReset()
	w.until("the end of the one without a session", c.Gone)
	if other.Gone() {
		t.Error("the other ended too")
	}
}

func TestPublish_ClosesWaitForALeader(t *testing.T) {
	w := start(t, nil)
	c := w.dial()
	c.Register("orders", "10.0.0.1")
	w.set(func() { w.before = func(command.Command) error { return registry.ErrNoLeader } })
	c.Close()
	w.until("an exception of the renewals", func() bool { return len(w.server.Exceptions()) == 1 })
	w.until("a try", func() bool { return proposed[command.SessionClose](w) > 0 })
	w.set(func() { w.before = nil })
	w.until("removal", func() bool { return len(w.instances("orders")) == 0 })
}

func TestPublish_ACommandInFlightIsAwaitedBeforeTheClose(t *testing.T) {
	w := start(t, nil)
	begun, release := make(chan struct{}, 10), make(chan struct{})
	w.set(func() {
		w.before = func(c command.Command) error {
			if _, is := c.(command.SessionPublish); is {
				begun <- struct{}{}
				<-release
			}
			return nil
		}
	})
	c := w.dial()
	go func() {
		_, _ = c.Try("InstanceRequest", []byte(`{"serviceName":"orders","type":"registerInstance","instance":{"ip":"10.0.0.1","port":1}}`))
	}()
	<-begun
	c.Close()
	w.until("the connection's end", func() bool { return w.server.Status().Connections == 0 })
	if n := proposed[command.SessionClose](w); n != 0 {
		t.Error("closed before the publish had its outcome")
	}
	close(release)
	w.until("the close", func() bool { return proposed[command.SessionClose](w) == 1 && len(w.instances("orders")) == 0 })
}

// A second registration replaced the first without a word (alibaba/nacos #9261).
func TestPublish_AReplacementIsLoggedOnce(t *testing.T) {
	var mu sync.Mutex
	var log strings.Builder
	c := start(t, func(o *grpcapi.Options) { o.Logger = hclog.New(&hclog.LoggerOptions{Output: &log, Mutex: &mu}) }).dial()
	for _, ip := range []string{"10.1.0.1", "10.1.0.1", "10.1.0.2", "10.1.0.3"} {
		c.Register("orders", ip)
	}
	mu.Lock()
	defer mu.Unlock()
	if text := log.String(); strings.Count(text, "use a batch") != 1 || !contains(text, "10.1.0.2:8080") {
		t.Errorf("log: %s", text)
	}
}
