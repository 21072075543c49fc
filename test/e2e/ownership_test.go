package e2e

import (
	"net/http"
	"net/url"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

const (
	ownedIP = "127.1.0.1"
	// plain is ownedIP as a consumer sees it when it was registered with defaults.
	plain = ownedIP + " w1 map[]"

	curl   = "curl/8.5.0"
	java14 = "Nacos-Java-Client:v1.4.7"
)

// instanceRoute is the instance route of an API version, for ownedIP in a service.
func instanceRoute(version, service string) string {
	return "/nacos/" + version + "/ns/instance?ip=" + ownedIP + "&port=8080&serviceName=" + service
}

func TestEdit_KeepsTheOwnerAndWhatItDoesNotNameThroughAReconnect(t *testing.T) {
	t.Parallel()
	c := startWithGRPC(t, 3, unhurried...)
	stays, stops := c.Leader(), c.Followers()[0]
	edits := map[string]struct{ agent, method, version string }{
		"hook": {curl, http.MethodPut, "v1"}, "maintainer": {"Nacos-Java-Client:v2.5.1", http.MethodPut, "v1"},
		"patch": {curl, http.MethodPatch, "v1"}, "v2": {curl, http.MethodPut, "v2"},
	}
	const registered, edited = ownedIP + " w1 map[v:1]", ownedIP + " w5 map[canary:yes v:1]"
	provider, watcher := grpcclient.Dial(t, stops.GRPC), subscribe(t, stays)
	for service, e := range edits {
		registerWith(provider, service, ownedIP, grpcclient.Object{"v": "1"})
		watcher.take(watcher.client.Subscribe(service, ""))
		route := instanceRoute(e.version, service)
		call(t, stays, e.agent, e.method, route+"&weight=5&metadata="+url.QueryEscape(`{"canary":"yes"}`))
		watcher.await(service, edited)
		call(t, stays, e.agent, e.method, route+"&enabled=false")
		watcher.await(service, "")
	}

	stops.Signal(syscall.SIGTERM)
	c.Until("the end of the connection", provider.Gone)
	provider = grpcclient.Dial(t, stays.GRPC)
	for service, e := range edits {
		registerWith(provider, service, ownedIP, grpcclient.Object{"v": "1"})
		if why := call(t, stays, curl, http.MethodGet, "/api/v1/explain?ip="+ownedIP+"&service="+service); !strings.Contains(why,
			"is not returned: an update through the Nacos API sets weight 5, enabled false, metadata") || !strings.Contains(why, `"owner":"session"`) ||
			!strings.Contains(why, `"edited":["weight","enabled","metadata"]`) {
			t.Errorf("%s: %s", service, why)
		}
		call(t, stays, e.agent, e.method, instanceRoute(e.version, service)+"&enabled=true")
		watcher.wantHistory(service, registered, edited, "", edited)
	}

	for service := range edits {
		provider.Deregister(service, ownedIP)
	}
	for service := range edits {
		watcher.await(service, "")
		registerWith(provider, service, ownedIP, grpcclient.Object{"v": "1"})
		watcher.await(service, registered)
	}
}

func TestDeregistration_EndsWhatTheClientLeftOnALostNode(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		signal syscall.Signal
		leader bool
	}{
		"follower stopped": {syscall.SIGTERM, false}, "leader killed": {syscall.SIGKILL, true}, "follower paused": {syscall.SIGSTOP, false},
	} {
		t.Run(name, func(t *testing.T) {
			stalls, c := wait.MeasureStalls(t), startWithGRPC(t, 3)
			lost := c.Followers()[0]
			if tc.leader {
				lost = c.Leader()
			}
			next := c.Others(lost)[0]
			withdrawn := []string{"unrepeated", "repeated", "exited"}
			old := grpcclient.Dial(t, lost.GRPC)
			for _, service := range append(withdrawn, "untouched") {
				old.Register(service, ownedIP)
			}
			old.Batch("batch", ownedIP, "127.1.0.2")
			grpcclient.Dial(t, lost.GRPC).Register("neighbour", ownedIP)
			watcher := subscribe(t, next, append(withdrawn, "batch", "untouched", "neighbour")...)
			watcher.await("neighbour", plain)

			lost.Signal(tc.signal)
			defer lost.Kill()
			client, exits := grpcclient.Dial(t, next.GRPC), grpcclient.Dial(t, next.GRPC)
			exits.Register("exited", ownedIP)
			exits.Close()
			client.Register("repeated", ownedIP)
			client.Deregister("repeated", ownedIP)
			client.Deregister("unrepeated", ownedIP)
			client.Batch("batch", ownedIP)
			client.Batch("neighbour") // repeated after an earlier deregistration

			took := watcher.await("batch", plain)
			for _, service := range withdrawn {
				took += watcher.await(service, "")
			}
			if stalls.Exceeds(time.Now().Add(-took), took, 3*time.Second) {
				t.Errorf("listed for %s after the deregistration, want at most 3 s", took)
			}
			watcher.wantHistory("untouched", plain)
			if got := watcher.list("neighbour"); got != plain {
				t.Errorf("another client's instance is %q", got)
			}
		})
	}
}

func TestDeregistration_LeavesTheClaimsOfOthers(t *testing.T) {
	t.Parallel()
	c := startWithGRPC(t, 3, unhurried...)
	n := c.Leader()
	stays, leaves := grpcclient.Dial(t, c.Followers()[0].GRPC), grpcclient.Dial(t, n.GRPC)
	stays.Register("twins", ownedIP)
	leaves.Register("twins", ownedIP)
	sdks := map[string]string{"java": java14, "python": "Nacos-Python-Client:v1.0.0", "rust": "Nacos-Rust-Client:0.4"}
	watcher := subscribe(t, n, "twins")
	for service, agent := range sdks {
		call(t, n, agent, http.MethodPost, instanceRoute("v1", service))
		stays.Register(service, ownedIP)
		watcher.take(watcher.client.Subscribe(service, ""))
		call(t, n, agent, http.MethodDelete, instanceRoute("v1", service))
	}
	leaves.Deregister("twins", ownedIP)
	wait.Throughout(t, 4*time.Second, "the live client's claim", func() bool {
		return len(watcher.history("twins")) == 1 && !stays.Gone()
	})

	for service := range sdks {
		watcher.wantHistory(service, plain)
	}
	call(t, n, curl, http.MethodDelete, instanceRoute("v1", "twins"))
	watcher.wantHistory("twins", plain, "")
	stays.Close()
	for service := range sdks {
		watcher.wantHistory(service, plain, "") // no claim of the heartbeats is left to return
	}
}

// The hook of the old process drains the address that its successor has registered too.
func TestEdit_EndsWithThePredecessorsDeregistration(t *testing.T) {
	t.Parallel()
	n := startWithGRPC(t, 1).Leader()
	old, successor, watcher := grpcclient.Dial(t, n.GRPC), grpcclient.Dial(t, n.GRPC), subscribe(t, n, "orders")
	old.Register("orders", "[::1]")
	successor.Register("orders", "[::1]")
	watcher.await("orders", "[::1] w1 map[]")
	call(t, n, curl, http.MethodPut, "/nacos/v1/ns/instance?serviceName=orders&ip=::1&port=8080&enabled=false")
	watcher.await("orders", "")
	old.Deregister("orders", "[::1]")
	watcher.await("orders", "[::1] w1 map[]")
}

// An HTTP client and its successor register one address. The first may have been killed.
func TestWaitingHeartbeats_ReturnOnlyWhileTheyAreSent(t *testing.T) {
	t.Parallel()
	n := startWithGRPC(t, 1).Leader()
	successor, watcher := grpcclient.Dial(t, n.GRPC), subscribe(t, n, "killed", "alive")
	old := func(service string) nodes.Instance { return block(service, ownedIP, 8080, 1, brief)[0] }
	for _, service := range []string{"killed", "alive"} {
		n.MustRegister(old(service))
		successor.Register(service, ownedIP)
		watcher.await(service, plain)
	}
	for end := time.Now().Add(brief.Delete + time.Second); time.Now().Before(end); pass(brief.Interval) {
		if !n.Beat(t.Context(), old("alive")) {
			t.Fatal("a heartbeat was refused")
		}
	}
	successor.Deregister("killed", ownedIP)
	successor.Deregister("alive", ownedIP)
	if killed, alive := n.Keys("killed"), n.Keys("alive"); len(killed) != 0 || len(alive) != 1 {
		t.Errorf("listed: %v of the killed client, %v of the live one", killed, alive)
	}
}

func TestRegistration_KeepsItsIDAndLogsWhatABatchLoses(t *testing.T) {
	t.Parallel()
	n := startWithGRPC(t, 1).Leader()
	client := grpcclient.Dial(t, n.GRPC)
	client.OK("BatchInstanceRequest", grpcclient.Object{"serviceName": "dubbo", "type": "batchRegisterInstance",
		"instances": []grpcclient.Object{
			{"ip": ownedIP, "port": 1, "instanceId": "mine-1"},
			{"ip": ownedIP, "port": 2, "metadata": grpcclient.Object{"protocol": "tri"}},
			{"ip": ownedIP, "port": 2, "metadata": grpcclient.Object{"protocol": "dubbo"}},
		}})
	if id := client.Subscribe("dubbo", "")["hosts"].([]any)[0].(grpcclient.Object)["instanceId"]; id != "mine-1" {
		t.Errorf("gRPC lists the id %v", id)
	}
	for _, route := range []string{"v1/ns", "v2/ns", "v3/client/ns"} {
		if list := call(t, n, curl, http.MethodGet, "/nacos/"+route+"/instance/list?serviceName=dubbo"); !strings.Contains(list, `"instanceId":"mine-1"`) {
			t.Errorf("%s lists %s", route, list)
		}
	}
	if log := n.Log(); !strings.Contains(log, "only its last record is listed: service=public/DEFAULT_GROUP@@dubbo dropped=1") {
		t.Errorf("no warning in\n%s", log)
	}
}
