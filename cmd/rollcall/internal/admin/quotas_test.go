package admin

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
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

func TestQuotaSet_WorksWithAServerThatCannotPatch(t *testing.T) {
	stored := make(chan string, 1)
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.Method {
		case http.MethodGet:
			fmt.Fprint(w, `{"items":[{"namespace":"shop","id":"shop","quota":{"instances":5,"services":6}}]}`)
		case http.MethodPut:
			body, _ := io.ReadAll(r.Body) // a short one differs below
			stored <- strings.TrimSpace(string(body))
			fmt.Fprint(w, `{"changed":true}`)
		default:
			http.Error(w, `{"error":{"code":"method_not_allowed","message":"/api/v1/quota takes PUT, DELETE"}}`, http.StatusMethodNotAllowed)
		}
	}))
	t.Cleanup(older.Close)
	clitest.New(t, Commands).Must("quotas set shop --services 0 --bytes 1KiB --addr " + older.URL)
	if got, want := <-stored, `{"instances":5,"bytes":1024}`; got != want {
		t.Errorf("stored %s, want %s", got, want)
	}
}
