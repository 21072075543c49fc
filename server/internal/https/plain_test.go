package https

import (
	"net/http"
	"net/http/httptest"
	"testing"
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
