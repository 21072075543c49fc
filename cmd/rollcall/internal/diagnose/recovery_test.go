package diagnose

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func TestDoctor_WarnsOfTooFewVotersAfterARecovery(t *testing.T) {
	const (
		n2      = `{"id":"n2","state":"UP","voter":true},`
		n3      = `{"id":"n3","state":"UP","voter":true},`
		learner = `{"id":"n2","state":"UP"},`
	)
	recovered := strings.Replace(wellStatus, `"c"`, `"0123456789ab5ecc0e010123456789ab"`, 1)
	with := func(members string) string {
		return strings.Replace(recovered, `"members":[`, `"members":[`+members, 1)
	}
	for name, c := range map[string]struct {
		status, warning string
		exit            int
	}{
		"alone":                   {recovered, "1 voter and tolerates no failure", 0},
		"a member catches up":     {with(learner), "1 voter and tolerates no failure", 1},
		"two voters":              {with(n2), "2 voters and tolerates no failure", 0},
		"three voters":            {with(n2 + n3), "", 0},
		"single from its start":   {wellStatus, "", 0},
		"the old cluster goes on": {strings.Replace(recovered, `"ready":true`, `"ready":false`, 1), "", 1},
	} {
		t.Run(name, func(t *testing.T) {
			node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, c.status) }))
			defer node.Close()
			r := clitest.New(t, Commands).Exec("doctor --addr " + node.URL)
			advised := strings.Contains(r.Stdout, "recovery: start the other nodes") && strings.Contains(r.Stdout, "keep the old directories")
			if r.Code != c.exit || advised != (c.warning != "") || !strings.Contains(r.Stdout, c.warning) {
				t.Errorf("%+v, want exit code %d and the warning %q", r, c.exit, c.warning)
			}
		})
	}
}
