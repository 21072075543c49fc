package grpcapi_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

var shopConfig = grpcclient.Config{Tenant: "dev", Group: "SHOP", DataID: "shop.yaml"}

func equal[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Fatalf("%s: got %v, want %v", what, got, want)
	}
}

// pushedWithin lets time pass and returns the bodies of the pushes about configurations.
func pushedWithin(c *grpcclient.Client, d time.Duration) (bodies []object) {
	time.Sleep(d)
	synctest.Wait()
	for _, p := range drain(c) {
		var body object
		if strings.HasPrefix(p.Type, "Config") && json.Unmarshal(p.Body, &body) == nil {
			bodies = append(bodies, body)
		}
	}
	return bodies
}

// ignoreConfigs has a client acknowledge everything but pushes about configurations.
func ignoreConfigs(c *grpcclient.Client) {
	c.Answer(func(p *payload.Payload) object {
		if strings.HasPrefix(p.Type, "Config") {
			return nil
		}
		return object{}
	})
}

func TestConfigNotify_MergesAndRepeatsUntilAcknowledged(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		c.ListenConfigs(shopConfig.Holding(""))
		ignoreConfigs(c)
		for i := range 5 {
			c.PublishConfig(shopConfig, fmt.Sprint("v", i), nil)
			synctest.Wait()
		}
		equal(t, "pushes for five changes", len(pushedWithin(c, time.Second)), 1)
		equal(t, "pushes after two timeouts", len(pushedWithin(c, 14*time.Second)), 2)
		c.Answer(nil)
		equal(t, "pushes until one is acknowledged", len(pushedWithin(c, time.Minute)), 1)

		c.ListenConfigs(shopConfig.Holding("v4"))
		c.PublishConfig(shopConfig, "v4", nil)
		equal(t, "pushes for equal content", len(pushedWithin(c, time.Second)), 0)
		c.PublishConfig(shopConfig, "v5", nil)
		equal(t, "pushes for the next change", len(pushedWithin(c, time.Second)), 1)
		equal(t, "counted as acknowledged", w.sample("rollcall_grpc_config_pushes_total", "acked"), 2)
		equal(t, "counted as lists", w.sample("rollcall_grpc_pushes_total", "sent"), 0)
	})
}

func TestConfigNotify_RepeatsEnd(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, func(o *grpcapi.Options) { o.Conn.SweepInterval = 250 * time.Millisecond })
		silent, leaving := w.dialConfigs(), w.dialConfigs()
		for _, c := range []*grpcclient.Client{silent, leaving} {
			c.ListenConfigs(shopConfig.Holding(""))
			ignoreConfigs(c)
		}
		silent.PublishConfig(shopConfig, "v1", nil)
		leaving.ConfigChanged()
		leaving.OK("ConfigBatchListenRequest", object{"listen": false, "configListenContexts": []object{shopConfig.With(nil)}})
		equal(t, "pushes that nobody acknowledges", len(pushedWithin(silent, 10*time.Minute)), 14)
		equal(t, "pushes after the listen has ended", len(pushedWithin(leaving, 0)), 0)
		equal(t, "listeners", w.listeners(shopConfig), 1)
		silent.Close()
		synctest.Wait()
		equal(t, "listeners after the connection has ended", w.listeners(shopConfig), 0)
	})
}

// The Python SDK, told of a change just before a reconnect, reads it on the new connection and does not listen there.
func TestConfigNotify_PromptsPythonToListenToWhatItHasOnlyRead(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		java, python := w.dialConfigs(), w.open()
		python.SetUp(strings.Replace(grpcclient.ConfigSetup(nil), "Nacos-Java-Client:v3.2.1", "Nacos-Python-Client:v2.0.0", 1))
		python.Push("SetupAckRequest")
		java.PublishConfig(shopConfig, "v1", nil)
		java.QueryConfig(shopConfig)
		python.QueryConfig(shopConfig)
		equal(t, "pushes while the SDK still handles its read", len(pushedWithin(python, 500*time.Millisecond)), 0)
		pushes := pushedWithin(python, time.Minute)
		equal(t, "pushes after a read", len(pushes), 1)
		equal(t, "the push's key", pushes[0]["dataId"].(string), shopConfig.DataID)
		equal(t, "pushes to Java", len(pushedWithin(java, 0)), 0)
		equal(t, "listeners", w.listeners(shopConfig), 0)

		python.QueryConfig(shopConfig)
		equal(t, "pushes after another read", len(pushedWithin(python, time.Minute)), 0)
	})
}

func TestConfigNotify_LargeContentIsPacedAndDelaysNoList(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, func(o *grpcapi.Options) { o.Conn.PushBudget = 1 << 20 })
		subscriber := w.dial()
		subscriber.Subscribe("orders", "")
		time.Sleep(time.Second)
		listeners := make([]*grpcclient.Client, 10)
		for i := range listeners {
			listeners[i] = w.dialConfigs()
			listeners[i].ListenConfigs(shopConfig.Holding(""))
		}
		heard := map[*grpcclient.Client]bool{}
		notified := func(within time.Duration) int {
			time.Sleep(within)
			for _, c := range listeners {
				if len(pushedWithin(c, 0)) > 0 {
					heard[c] = true
				}
			}
			return len(heard)
		}
		listeners[0].PublishConfig(shopConfig, strings.Repeat("x", 512<<10), nil)
		w.changed(key("orders"), put("10.0.0.1", 80))
		subscriber.Told("orders", "10.0.0.1")
		early := notified(0)
		if early > len(listeners)/2 {
			t.Errorf("%d listeners were notified before the list was pushed", early)
		}
		equal(t, "notified", notified(10*time.Second), len(listeners))
	})
}

func TestConfigs_LaggingNodeSaysNeitherAbsentNorChanged(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		w.elsewhere(shopConfig, "v1")
		equal(t, "content", c.QueryConfig(shopConfig), "v1")
		w.elsewhere(shopConfig, "v2")
		equal(t, "changed for a client that is ahead", len(c.ListenConfigs(shopConfig.Holding("v2"))), 0)
		equal(t, "pushes", len(pushedWithin(c, time.Second)), 0)
	})
}

func TestConfigs_WithoutAMajorityListenersWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		c.PublishConfig(shopConfig, "v1", nil)
		w.cut(true)
		equal(t, "present", c.QueryConfig(shopConfig), "v1")
		equal(t, "absent", c.QueryConfig(grpcclient.Config{Group: "G", DataID: "none"}), "error 400")
		equal(t, "changed", len(c.ListenConfigs(shopConfig.Holding("v0"))), 0)
		equal(t, "pushes", len(pushedWithin(c, 10*time.Second)), 0)
		w.cut(false)
		equal(t, "pushed", c.ConfigChanged(), shopConfig)
	})
}

func TestConfigs_NodeThatIsNotReadySendsReadersToSnapshots(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		w.set(func() { w.condition = roster.Starting })
		equal(t, "query", c.QueryConfig(shopConfig), "error 400")
		equal(t, "changed", len(c.ListenConfigs(shopConfig.Holding(""))), 0)
		kind, _ := c.Call("ConfigPublishRequest", shopConfig.With(object{"content": "v1"}))
		equal(t, "publish", kind, "ErrorResponse")
	})
}

// SDKs repeat a request after an ErrorResponse, which must not happen to a write that may be stored.
func TestConfigPublish_OnlyWhatHadNoEffectIsRepeated(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		for err, want := range map[error]string{
			registry.ErrNoLeader: "ErrorResponse 500", registry.ErrUncertain: "ConfigPublishResponse 500",
			registry.ErrGuardFailed: "ConfigPublishResponse 500", registry.ErrTooManyInstances: "ConfigPublishResponse 400",
		} {
			w.set(func() { w.before = func(command.Command) error { return err } })
			kind, got := c.Call("ConfigPublishRequest", shopConfig.With(object{"content": "v1"}))
			equal(t, err.Error(), fmt.Sprint(kind, " ", got["errorCode"]), want)
		}
	})
}

func TestConfigPublish_WaitingRequestsAreBoundedInBytes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, allow(inflight.New(130<<20, 1<<20))) // a request and its log entry take 20 MiB
		c, release := w.dialConfigs(), make(chan struct{})
		w.set(func() { w.before = func(command.Command) error { <-release; return nil } })
		body := []byte(`{"group":"G","dataId":"a","content":"x"` + strings.Repeat(" ", 11<<20) + `}`)
		var waiting sync.WaitGroup
		for range 5 {
			waiting.Go(func() {
				if p, err := c.Try("ConfigPublishRequest", body); err != nil || !contains(string(p.Body), `"success":true`) {
					t.Errorf("a request within the limit: %v, %v", p, err)
				}
			})
			synctest.Wait()
		}
		_, got := c.Call("ConfigPublishRequest", string(body))
		close(release)
		waiting.Wait()
		equal(t, fmt.Sprint("the limit is named in ", got), contains(fmt.Sprint(got["message"]), noRequestMemory), true)
	})
}

// told sums up the pushes of a fuzzy watch.
func told(c *grpcclient.Client) string {
	var lines []string
	for _, p := range pushedWithin(c, 3*time.Second) {
		contexts, isSync := p["contexts"].([]any)
		switch {
		case !isSync:
			lines = append(lines, fmt.Sprint(p["changeType"], " ", p["groupKey"]))
		case len(contexts) == 0:
			lines = append(lines, fmt.Sprint(p["syncType"]))
		default:
			first := contexts[0].(object)
			lines = append(lines, fmt.Sprintf("%v %v/%v: %d from %v %v",
				p["syncType"], p["currentBatch"], p["totalBatch"], len(contexts), first["changedType"], first["groupKey"]))
		}
	}
	return strings.Join(lines, "; ")
}

func TestConfigFuzzyWatch_TellsKeysThatComeAndGo(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.open()
		c.SetUp(grpcclient.ConfigSetup(nil))
		equal(t, "ability", c.Push("SetupAckRequest")["abilityTable"].(object)["fuzzyWatch"], any(true))
		named := func(dataID string) grpcclient.Config { return grpcclient.Config{Group: "G", DataID: dataID} }
		for i := range 21 {
			c.PublishConfig(named(fmt.Sprintf("app-%02d", i)), "v1", nil)
		}
		c.OK("ConfigFuzzyWatchRequest", watchBody("public>>*>>app-*", true))
		equal(t, "first list", told(c), "FUZZY_WATCH_INIT_NOTIFY 1/2: 20 from ADD_CONFIG app-00+G+public; "+
			"FUZZY_WATCH_INIT_NOTIFY 2/2: 1 from ADD_CONFIG app-20+G+public; FINISH_FUZZY_WATCH_INIT_NOTIFY")

		c.PublishConfig(named("app-00"), "v2", nil)
		c.PublishConfig(named("other"), "v1", nil)
		c.PublishConfig(named("app-new"), "v1", nil)
		c.RemoveConfig(named("app-01"))
		equal(t, "changes", told(c), "CONFIG_CHANGED app-new+G+public; DELETE_CONFIG app-01+G+public")

		c.OK("ConfigFuzzyWatchRequest", object{"groupKeyPattern": "public>>*>>app-*", "watchType": "CANCEL_WATCH"})
		c.RemoveConfig(named("app-02"))
		c.OK("ConfigFuzzyWatchRequest", watchBody("dev>>*>>*", true))
		equal(t, "a cancelled watch and an empty one", told(c), "FINISH_FUZZY_WATCH_INIT_NOTIFY")
	})
}

func TestConfigFuzzyWatch_WaitsForAConfirmedState(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, nil)
		c := w.dialConfigs()
		w.cut(true)
		w.elsewhere(shopConfig, "v1")
		w.elsewhere(grpcclient.Config{Tenant: "dev", Group: "G", DataID: "new"}, "v1")
		c.OK("ConfigFuzzyWatchRequest", watchBody("dev>>*>>*", false, "shop.yaml+SHOP+dev", "gone+G+dev"))
		equal(t, "without a majority", told(c), "")
		w.cut(false)
		equal(t, "difference", told(c), "DELETE_CONFIG gone+G+dev; FUZZY_WATCH_DIFF_SYNC_NOTIFY 1/1: 1 from ADD_CONFIG new+G+dev")
	})
}

func TestConfigFuzzyWatch_Limits(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startConfigs(t, func(o *grpcapi.Options) { o.Fuzzy.MaxPatterns, o.Fuzzy.MaxMatches = 1, 1 })
		first, second := w.dialConfigs(), w.dialConfigs()
		first.PublishConfig(shopConfig, "v1", nil)
		first.PublishConfig(grpcclient.Config{Tenant: "dev", Group: "G", DataID: "a"}, "v1", nil)
		code := func(c *grpcclient.Client, pattern string) int {
			code, _ := c.Code("ConfigFuzzyWatchRequest", watchBody(pattern, true))
			return code
		}
		equal(t, "malformed", code(first, "dev>>*"), 400)
		equal(t, "too many keys", code(first, "dev>>*>>*"), 50311)
		equal(t, "too many patterns", code(second, "dev>>G>>*"), 50310)
		first.Close()
		synctest.Wait()
		equal(t, "after the first has left", code(second, "dev>>G>>*"), 0)
	})
}
