package grpcapi_test

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const pythonSetup = `{"clientVersion":"Nacos-Python-Client:v3.2.0"}`

func TestOversized_ASubscriberKeepsItsListAndGetsTheNextThatFits(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		var log bytes.Buffer
		w := startPushing(t, func(o *grpcapi.Options) { o.Logger = hclog.New(&hclog.LoggerOptions{Output: &log}) })
		c := w.subscribers(1, grpcclient.GoSetup, "orders")[0]
		for i := range 3 {
			w.changed(key("orders"), padded("10.0.0.1", 10<<20+i))
			expectNoPush(t, c)
		}
		const gauge = "rollcall_grpc_oversized_list_bytes"
		if c.Gone() || w.sample(gauge, "orders") < 10<<20 || len(w.server.OversizedLists()) != 1 {
			t.Errorf("gone: %t, size %v, reported %v", c.Gone(), w.sample(gauge, "orders"), w.server.OversizedLists())
		}
		if n := strings.Count(log.String(), "DEFAULT_GROUP@@orders"); n != 1 {
			t.Errorf("%d log lines in half a minute:\n%s", n, &log)
		}
		w.changed(key("orders"), put("10.0.0.1", 1))
		c.Told("orders", "10.0.0.1")
		if w.sample(gauge, "orders") != 0 || len(w.server.OversizedLists()) != 0 {
			t.Errorf("still reported: %v", w.server.OversizedLists())
		}
	})
}

func TestOversized_EachSDKGetsTheErrorThatItNotices(t *testing.T) {
	named := regexp.MustCompile(`DEFAULT_GROUP@@orders .* 10[56]\d{4} bytes, the limit is 1048576`)
	for setup, typed := range map[string]bool{grpcclient.JavaSetup: true, pythonSetup: true, grpcclient.GoSetup: false, `{}`: false} {
		memnet.Test(t, func(t *testing.T) {
			w := startPushing(t, func(o *grpcapi.Options) { o.MaxListBytes = 1 << 20 })
			for i := range 64 {
				w.changed(key("orders"), padded(fmt.Sprint("10.0.0.", i), 16_300))
			}
			c := w.open()
			c.SetUp(setup)
			for _, kind := range []string{"ServiceQueryRequest", "SubscribeServiceRequest"} {
				answer, got := c.Call(kind, object{"serviceName": "orders", "subscribe": true})
				polls := setup == grpcclient.GoSetup && kind == "ServiceQueryRequest" // no caller sees that error
				if (answer != "ErrorResponse") != (typed || polls) || got["resultCode"] != 500.0 || got["errorCode"] != 413.0 ||
					got["serviceInfo"] != nil || !named.MatchString(fmt.Sprint(got["message"])) {
					t.Errorf("%s from %s: %s %.300v", kind, setup, answer, got)
				}
			}
			c.OK("ServiceQueryRequest", object{"serviceName": "orders", "cluster": "other"}) // a part that fits
			time.Sleep(time.Second)
			drain(c)
			w.changed(key("orders"), put("10.0.0.1", 1))
			w.changed(key("orders"), put("10.0.0.2", 1))
			if time.Sleep(time.Second); len(c.Pushes) == 0 {
				t.Errorf("%s: the refused subscription is not pushed the list that fits", setup)
			}
			w.changed(key("orders"), padded("10.0.0.1", 1<<20))
			if c.Unsubscribe("orders", ""); w.server.Status().Subscriptions != 0 {
				t.Errorf("%s: the subscription did not end", setup)
			}
		})
	}
}

func TestOversized_PythonAcceptsFourMiB(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startPushing(t, nil)
		python, java := w.subscribers(1, pythonSetup, "orders")[0], w.subscribers(1, grpcclient.JavaSetup, "orders")[0]
		w.changed(key("orders"), padded("10.0.0.1", 4<<20-400)) // the list fits, the message does not
		java.Told("orders", "10.0.0.1")
		expectNoPush(t, python)
		w.changed(key("orders"), padded("10.0.0.1", 4<<20-1000))
		python.Told("orders", "10.0.0.1")
	})
}
