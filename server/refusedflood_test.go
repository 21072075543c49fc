package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"runtime"
	"strings"
	"testing"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/test/grpcclient"
	"github.com/rollcall-io/rollcall/test/twogroups"
)

func liveHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // the second empties the pools
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc)
}

func TestRefusedRequests_AreBoundedAndDisplaceNothing(t *testing.T) {
	const requests, overGRPC, markup = 100_000, 2000, "flood<b>\"\x1b[2J\n\u202e\xff"
	w := twogroups.Start(t)
	get := func(target string) string {
		return must(w.Call(http.MethodGet, target, "", "Authorization: Bearer "+w.Token(twogroups.Admin))).Body
	}
	padding := url.QueryEscape(markup) + strings.Repeat("x", 300)
	refuse := func(host, i int) {
		name := fmt.Sprint(i, padding)
		method, target := http.MethodPost, "/nacos/v1/ns/instance?serviceName="+name+"&namespaceId="+name+"&app="+name
		if i%2 == 1 {
			method, target = http.MethodGet, "/nacos/v1/cs/configs?dataId="+name+"&group="+name+"&tenant="+name
		}
		req := httptest.NewRequest(method, target, nil)
		req.RemoteAddr = fmt.Sprintf("127.5.%d.%d:1", host/256, host%256)
		if i%5 == 4 {
			req.Header.Set("Authorization", "Bearer not.a."+name)
		}
		response := httptest.NewRecorder()
		w.Node.Router().ServeHTTP(response, req)
		if response.Code != http.StatusForbidden {
			t.Fatal(response.Code, response.Body)
		}
	}
	stranger := w.Dial("")
	series := func() int {
		refuse(0, 0) // these create the series of their routes and outcomes
		refuse(0, 1)
		refuse(0, 4)
		get("/metrics")
		return strings.Count(get("/metrics"), "\nrollcall_")
	}
	get("/api/v1/problems")
	seriesBefore, heapBefore := series(), liveHeap()

	for i := range requests / 2 {
		refuse(0, i)
	}
	stranger.Code("InstanceRequest", grpcclient.InstanceBody("after-one-noisy-host", "registerInstance", "127.0.0.9", 80))
	for i := requests / 2; i < requests-overGRPC; i++ {
		refuse(i%20, i)
	}
	for i := range overGRPC {
		stranger.Code("SubscribeServiceRequest", grpcclient.Object{"groupName": "flood", "serviceName": fmt.Sprint(i), "subscribe": true})
	}

	grown := liveHeap() - heapBefore
	t.Logf("the live heap has grown by %d KiB", grown>>10)
	if grown > 8<<20 {
		t.Errorf("the live heap has grown by %d bytes", grown)
	}
	if metrics := get("/metrics"); strings.Contains(metrics, "flood") || series() > seriesBefore+1 { // denied subscriptions have one
		t.Errorf("there are %d series after %d", series(), seriesBefore)
	}
	var found apiv1.Problems
	body := get("/api/v1/problems")
	if err := json.Unmarshal([]byte(body), &found); err != nil || found.Mistakes == nil {
		t.Fatal(err, body)
	}
	for _, earlier := range []string{`"near_miss"`, `"below_minimum"`, twogroups.Secret + "-refused", "more clients"} {
		if !strings.Contains(body, earlier) {
			t.Errorf("%s is missing", earlier)
		}
	}
	if !strings.Contains(body, "after-one-noisy-host") || len(found.Incomplete) > 0 {
		t.Errorf("a later refusal is missing, or the problems are incomplete: %v", found.Incomplete)
	}
	for _, m := range found.Mistakes.Items {
		if strings.ContainsFunc(m.Sentence()+m.Namespace, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Fatalf("%+v", m)
		}
	}
}
