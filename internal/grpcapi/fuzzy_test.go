package grpcapi_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func quick(o *grpcapi.Options) {
	o.Fuzzy.FirstDelay, o.Fuzzy.FinishDelay, o.Fuzzy.ChangeDelay, o.Fuzzy.RetryDelay = 10*time.Millisecond, 5*time.Millisecond, 5*time.Millisecond, 20*time.Millisecond
}

func watchBody(pattern string, initial bool, known ...string) object {
	return object{"namespace": "public", "groupKeyPattern": pattern, "receivedGroupKeys": known, "watchType": "WATCH", "initializing": initial}
}

// synced reads the first list up to its end.
func synced(t *testing.T, c *grpcclient.Client, kind string) (keys []string, batches int) {
	t.Helper()
	for {
		got := c.Push("NamingFuzzyWatchSyncRequest")
		if got["syncType"] == "FINISH_FUZZY_WATCH_INIT_NOTIFY" {
			slices.Sort(keys)
			return keys, batches
		}
		if got["syncType"] != kind {
			t.Fatalf("%v instead of %s", got["syncType"], kind)
		}
		batches++
		contexts := got["contexts"].([]any)
		if len(contexts) > 10 || len(contexts) == 0 || int(got["currentBatch"].(float64)) != batches {
			t.Errorf("batch %v of %v holds %d", got["currentBatch"], got["totalBatch"], len(contexts))
		}
		for _, one := range contexts {
			keys = append(keys, fmt.Sprint(one.(object)["serviceKey"]))
		}
	}
}

func TestFuzzy_TheFirstListThenEachThatComesAndGoes(t *testing.T) {
	w := start(t, quick)
	for i := range 25 {
		w.changed(key(fmt.Sprintf("order-%02d", i)), put("10.0.0.1", 1))
	}
	w.changed(key("payment"), put("10.0.0.1", 1))
	w.changed(key("order-empty"), func(*registry.Draft) {})
	c := w.open()
	c.SetUp(grpcclient.JavaSetup)
	c.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>order*", true))
	keys, batches := synced(t, c, "FUZZY_WATCH_INIT_NOTIFY")
	if len(keys) != 25 || batches != 3 || keys[0] != "public@@DEFAULT_GROUP@@order-00" {
		t.Errorf("%d in %d batches: %v", len(keys), batches, keys)
	}
	w.changed(key("order-00"), put("10.0.0.2", 1)) // an instance more is no news
	w.changed(key("order-99"), put("10.0.0.1", 1))
	if got := c.Push("NamingFuzzyWatchChangeNotifyRequest"); got["serviceKey"] != "public@@DEFAULT_GROUP@@order-99" || got["changedType"] != "ADD_SERVICE" || got["syncType"] != "FUZZY_WATCH_RESOURCE_CHANGED" {
		t.Errorf("%v", got)
	}
	w.changed(key("order-99"), func(d *registry.Draft) { d.Remove(registry.Address{Cluster: "DEFAULT", IP: "10.0.0.1", Port: 1}, 0) })
	if got := c.Push("NamingFuzzyWatchChangeNotifyRequest"); got["serviceKey"] != "public@@DEFAULT_GROUP@@order-99" || got["changedType"] != "DELETE_SERVICE" {
		t.Errorf("%v", got)
	}
	c.OK("NamingFuzzyWatchRequest", object{"groupKeyPattern": "public>>DEFAULT_GROUP>>order*", "watchType": "CANCEL_WATCH"})
}

func TestFuzzy_WhatIsMissedIsSentAgain(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { quick(o); o.Conn.AckTimeout = 30 * time.Millisecond })
		w.changed(key("order-1"), put("10.0.0.1", 1))
		c := w.open()
		c.SetUp(grpcclient.JavaSetup)
		c.Deaf(true)
		c.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>order*", true))
		c.Push("NamingFuzzyWatchSyncRequest")
		c.Push("NamingFuzzyWatchSyncRequest")
		c.Deaf(false)
		synced(t, c, "FUZZY_WATCH_INIT_NOTIFY")
	})
}

// A client that comes back says what it knows. Java takes what went for new when it is told
// of it in a batch.
func TestFuzzy_WhoComesBackIsToldTheDifference(t *testing.T) {
	w := start(t, quick)
	w.changed(key("order-1"), put("10.0.0.1", 1))
	w.changed(key("order-2"), put("10.0.0.1", 1))
	c := w.open()
	c.SetUp(grpcclient.JavaSetup)
	c.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>order*", false, "public@@DEFAULT_GROUP@@order-1", "public@@DEFAULT_GROUP@@order-gone"))
	if got := c.Push("NamingFuzzyWatchChangeNotifyRequest"); got["changedType"] != "DELETE_SERVICE" || got["serviceKey"] != "public@@DEFAULT_GROUP@@order-gone" {
		t.Errorf("%v", got)
	}
	got := c.Push("NamingFuzzyWatchSyncRequest")
	if got["syncType"] != "FUZZY_WATCH_DIFF_SYNC_NOTIFY" || fmt.Sprint(got["contexts"]) != "[map[changedType:ADD_SERVICE serviceKey:public@@DEFAULT_GROUP@@order-2]]" {
		t.Errorf("%v", got)
	}
}

func TestFuzzy_LimitsAreToldByTheirCodes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		w := startVirtual(t, func(o *grpcapi.Options) { quick(o); o.Fuzzy.MaxPatterns, o.Fuzzy.MaxMatches = 2, 3 })
		for i := range 5 {
			w.changed(key(fmt.Sprintf("order-%d", i)), put("10.0.0.1", 1))
		}
		c := w.open()
		c.SetUp(grpcclient.JavaSetup)
		if answer, got := c.Call("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>order*", true)); answer != "NamingFuzzyWatchResponse" || got["errorCode"] != 50311.0 {
			t.Errorf("too many matches: %s %v", answer, got)
		}
		if keys, _ := synced(t, c, "FUZZY_WATCH_INIT_NOTIFY"); len(keys) != 3 {
			t.Errorf("%d services, 3 are allowed", len(keys))
		}
		c.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>pay*", true))
		if answer, got := c.Call("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>x", true)); answer != "NamingFuzzyWatchResponse" || got["errorCode"] != 50310.0 {
			t.Errorf("too many patterns: %s %v", answer, got)
		}
		for _, bad := range []string{"", "order*", "a>>b", "a>>b>>c>>d"} {
			if answer, got := c.Call("NamingFuzzyWatchRequest", watchBody(bad, true)); answer != "NamingFuzzyWatchResponse" || got["errorCode"] != 400.0 {
				t.Errorf("%q: %s %v", bad, answer, got)
			}
		}
		c.Close()
		synctest.Wait()
		other := w.open()
		other.SetUp(grpcclient.JavaSetup)
		other.OK("NamingFuzzyWatchRequest", watchBody("public>>DEFAULT_GROUP>>x", true)) // its patterns went with it
	})
}
