package clitest_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// draftID is that of the oldest draft. If there is none, it is one that no draft has.
func draftID(s *clitest.Shell) string {
	var drafts []apiv1.ConfigDraft
	if err := json.Unmarshal([]byte(s.Must("configs drafts -o json")), &drafts); err != nil {
		s.T.Fatal(err)
	}
	if len(drafts) == 0 {
		return "1"
	}
	return fmt.Sprint(drafts[0].ID)
}

func TestDrafts_ALostResponseIsNotTakenForAFailure(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		lossy := inFrontOf(d.T, d.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			response := pass()
			if r.Method == http.MethodPost && strings.Contains(r.URL.Path, "/draft") {
				return http.StatusBadGateway, ""
			}
			return response.Code, response.Body.String()
		})
		d.Fails("configs set a.yaml -f content --draft"+lossy, cli.ExitUnknown, "Run the command again")
		id := draftID(d.Shell)
		d.says("configs set a.yaml -f content --draft", 0, "Draft "+id+" already waits")
		d.Fails("configs approve --yes "+id+lossy, cli.ExitUnknown, `configs changes -A lists versions whose reason begins with "draft `+id)
		d.says("configs changes -A", 0, "draft "+id+" by")
	})
}

func TestDrafts_AChangeDuringTheQuestionStopsTheApproval(t *testing.T) {
	for draft, meanwhile := range map[string]string{"set a.yaml -f content --description mine": " --description theirs", "delete a.yaml": " --gray-tag blue"} {
		onFirstDay(t, nil, func(d *firstDay) {
			d.Must("configs set a.yaml -f content")
			d.Must("configs " + draft + " --draft")
			var asked atomic.Bool
			changed := make(chan struct{})
			slow := inFrontOf(d.T, d.Members()[0].HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
				if r.Method == http.MethodPost {
					asked.Store(true)
					<-changed
				}
				response := pass()
				return response.Code, response.Body.String()
			})
			approval := d.Start("configs approve --yes " + draftID(d.Shell) + slow)
			wait.Until(d.T, "the approval", asked.Load, func() string { return "it was not sent" })
			d.Must("configs set a.yaml -f content" + meanwhile)
			close(changed)
			if r := approval.Wait(); r.Code != cli.ExitFailure || strings.Contains(r.Stderr, "run the command again") {
				t.Errorf("%s: %+v", draft, r)
			}
			d.says("configs changes", 0, "updated|created gray tag_blue")
			d.neverSays("configs changes", "draft")
		})
	}
}
