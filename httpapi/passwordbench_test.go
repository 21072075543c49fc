package httpapi

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/registry"
)

// BenchmarkPasswordHeaders reads a list of ten instances with a token and with password headers, in alternating
// turns so that both meet the same machine. It has no network, which would hide the difference. The goal for
// the ratio of their rates is 0.8.
func BenchmarkPasswordHeaders(b *testing.B) {
	s, f := newGuardedServer(b, nil)
	for i := range 10 {
		f.put(registry.NewServiceKey("dev", "", "a"), registry.Spec{Enabled: true, Healthy: true, Ephemeral: true, Weight: 1,
			Address: registry.Address{Cluster: "DEFAULT", IP: "127.0.0." + strconv.Itoa(i+1), Port: 8080}})
	}
	var requests [2]*http.Request
	for i, header := range []http.Header{{"Authorization": {"Bearer " + tokenOf(b, s, "alice")}}, {"Username": {"alice"}, "Password": {"secret"}}} {
		requests[i] = httptest.NewRequest(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=a&namespaceId=dev", nil)
		requests[i].Header = header
		w := httptest.NewRecorder()
		if s.engine.ServeHTTP(w, requests[i]); w.Code != http.StatusOK {
			b.Fatalf("%d %s", w.Code, w.Body)
		}
	}
	const turn = 50_000
	var micros [2]turns.Series
	w := &discard{http.Header{}}
	for _, i := range turns.Alternate(11, 0, 1) {
		began := time.Now()
		for range turn {
			clear(w.header)
			s.engine.ServeHTTP(w, requests[i])
		}
		micros[i].Add(1e6 * time.Since(began).Seconds() / turn)
	}
	fmt.Printf("token %s µs, password %s µs, ratio of the rates %s\n", micros[0].Text(2), micros[1].Text(2), micros[0].Over(micros[1]).Text(2))
	b.ReportMetric(0, "ns/op")
}
