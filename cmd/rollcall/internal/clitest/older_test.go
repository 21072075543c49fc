package clitest_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestOlderNode_FailsNoCommandForLackOfMistakes(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		older := inFrontOf(d.T, d.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			if strings.HasSuffix(r.URL.Path, "/mistakes") {
				return http.StatusNotFound, `{"code":"not_found","message":"no such route"}`
			}
			response := pass()
			return response.Code, response.Body.String()
		})
		d.T.Setenv(cli.EnvName("addr"), older)
		for _, line := range []string{"configs set orders.yaml -f content", "configs listeners orders.yaml", "configs listeners --address 127.0.2.1", "doctor"} {
			d.prints(line, 0, "!no such route")
		}
	})
}

func TestOlderNode_IsNotTakenToSayThatAConfigurationExists(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.listen("127.0.2.1", "", "DEFAULT_GROUP", "orders.yaml").Register("orders", "127.0.2.1")
		d.pass(time.Second)
		older := inFrontOf(d.T, d.Members()[0].HTTP, func(_ *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			response := pass()
			return response.Code, strings.ReplaceAll(response.Body.String(), `"missing":`, `"unknown":`)
		})
		d.T.Setenv(cli.EnvName("addr"), older)
		d.prints("apps orders", 0, "orders.yaml", "!yes")
	})
}
