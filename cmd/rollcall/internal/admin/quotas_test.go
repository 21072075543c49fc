package admin

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestQuotaSet_KeepsConcurrentChanges(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, nil)
		s.Until("quotas set shop --instances 1000", clitest.Succeeds) // the feature level rises after the start
		for round := int64(1); round <= 10; round++ {
			var jobs []*clitest.Job
			for i, limit := range []string{"instances", "services", "bytes"} {
				jobs = append(jobs, s.Start(fmt.Sprintf("quotas set shop --%s %d --addr %s", limit, round, c.Members()[i].HTTP)))
			}
			for _, job := range jobs {
				if r := job.Wait(); r.Code != cli.ExitOK {
					s.T.Fatalf("%+v", r)
				}
			}
			want := registry.Amount{Instances: round, Services: round, Bytes: round}
			if got, _ := c.Members()[0].Node.State().Quotas().Of("shop"); got != want {
				s.T.Fatalf("got %+v, want %+v", got, want)
			}
		}
	})
}

func TestQuotas_NameTheRouteThatANodeLacks(t *testing.T) {
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodPatch:
			http.Error(w, `{"error":{"code":"method_not_allowed","message":"/api/v1/quota takes PUT, DELETE"}}`, http.StatusMethodNotAllowed)
		case r.URL.Path == "/api/v1/budget":
			http.Error(w, `{"error":{"code":"not_found","message":"no such route; /api/v1/openapi.json lists them"}}`, http.StatusNotFound)
		default:
			fmt.Fprint(w, `{"items":[{"id":"shop"}]}`)
		}
	}))
	t.Cleanup(older.Close)
	s := clitest.New(t, Commands)
	s.Fails("quotas set shop --services 1 --addr "+older.URL, cli.ExitFailure, "this node lacks the route PATCH /api/v1/quota; upgrade it")
	s.Fails("quotas budget --addr "+older.URL, cli.ExitFailure, "this node lacks the route GET /api/v1/budget; upgrade it")
}
