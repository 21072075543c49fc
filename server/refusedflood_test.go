package server_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/twogroups"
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
	subscribe := func(i int) {
		stranger.Code("SubscribeServiceRequest", grpcclient.Object{"groupName": "flood", "serviceName": fmt.Sprint(i), "subscribe": true})
	}
	// series are those of requests. Others come with time.
	series := func() []string {
		return regexp.MustCompile(`(?m)^rollcall_(http|grpc|auth)\S*`).FindAllString(get("/metrics"), -1)
	}
	problems := func() (found apiv1.Problems) {
		if err := json.Unmarshal([]byte(get("/api/v1/problems")), &found); err != nil || found.Mistakes == nil {
			t.Fatal(err, found)
		}
		return found
	}
	for i := range 10 { // each route and outcome has a series
		refuse(0, i)
	}
	subscribe(0)
	before := problems()
	series()
	seriesBefore, heapBefore := series(), liveHeap()

	for i := range requests / 2 {
		refuse(0, i)
	}
	stranger.Code("InstanceRequest", grpcclient.InstanceBody("after-one-noisy-host", "registerInstance", "127.0.0.9", 80))
	for i := requests / 2; i < requests-overGRPC; i++ {
		refuse(i%20, i)
	}
	for i := range overGRPC {
		subscribe(i)
	}

	grown := liveHeap() - heapBefore
	t.Logf("the live heap has grown by %d KiB", grown>>10)
	if grown > 8<<20 {
		t.Errorf("the live heap has grown by %d bytes", grown)
	}
	if added := slices.DeleteFunc(series(), func(s string) bool { return slices.Contains(seriesBefore, s) }); len(added) > 0 || strings.Contains(get("/metrics"), "flood") {
		t.Errorf("new series: %v", added)
	}
	found := problems()
	if before.Total == 0 || found.Total != before.Total || len(found.Incomplete) > 0 || len(found.Mistakes.Notes) == 0 {
		t.Errorf("%d problems after %d, with %v and %v", found.Total, before.Total, found.Incomplete, found.Mistakes.Notes)
	}
	for _, name := range []string{twogroups.Secret + ".yaml", twogroups.Secret + "-refused", "after-one-noisy-host"} {
		if !slices.ContainsFunc(found.Mistakes.Items, func(m apiv1.Mistake) bool { return m.Name == name }) {
			t.Errorf("%s is missing", name)
		}
	}
	for _, m := range found.Mistakes.Items {
		if strings.ContainsFunc(m.Sentence()+m.Namespace, func(r rune) bool { return !unicode.IsPrint(r) }) {
			t.Fatalf("%+v", m)
		}
	}
}
