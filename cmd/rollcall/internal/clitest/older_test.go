package clitest_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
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

func TestOlderNode_EndsLoginsForAnyPasswordSoTheCommandWarns(t *testing.T) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := openSite(t, 1, nil)
		older := inFrontOf(t, s.cluster.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			if r.URL.Query().Has("dryRun") {
				return http.StatusBadRequest, `{"error":{"code":"invalid_argument","field":"dryRun","message":"unknown parameter dryRun"}}`
			}
			response := pass()
			return response.Code, response.Body.String()
		})
		t.Setenv(cli.EnvName("addr"), s.Through(strings.TrimPrefix(older, " --addr ")))
		s.Stdin = shopPassword
		s.Must("accounts password shop")
		if said, acted := s.BeforeActing(); !acted || !strings.Contains(said, losesAccess) {
			t.Errorf("it has sent a change: %t, after %q", acted, said)
		}
	})
}
