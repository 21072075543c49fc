package https

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
)

func TestPlainGate_NotesAHeartbeatWithoutAllocating(t *testing.T) {
	clients := mistakes.NewLog(nil)
	clients.WatchPlainText(hclog.NewNullLogger(), time.Hour)
	gate := &plainGate{next: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), probes: []string{"/livez"}, clients: clients}
	beat := httptest.NewRequest(http.MethodPut, "/nacos/v1/ns/instance/beat?serviceName=orders&app=shop&port=80", nil)
	if allocations := testing.AllocsPerRun(1000, func() { gate.ServeHTTP(nil, beat) }); allocations != 0 {
		t.Errorf("%v allocations", allocations)
	}
	if got := clients.Report(mistakes.Question{PlainServed: true}).Plain; len(got) != 1 || got[0].App != "shop" {
		t.Errorf("noted %+v", got)
	}
}

func TestPlainGate_RemembersAWatchWhileItLasts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clients := mistakes.NewLog(nil)
		clients.WatchPlainText(hclog.NewNullLogger(), time.Hour)
		gate := &plainGate{next: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }), clients: clients}
		ctx, hangUp := context.WithCancel(t.Context())
		defer hangUp()
		go gate.ServeHTTP(nil, httptest.NewRequestWithContext(ctx, http.MethodGet, "/api/v1/watch", nil))
		for _, want := range []int{1, 0} {
			time.Sleep(time.Hour)
			if got := clients.Report(mistakes.Question{PlainServed: true}).Plain; len(got) != want {
				t.Errorf("noted %+v, want %d", got, want)
			}
			hangUp()
		}
	})
}
