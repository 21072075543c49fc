package configs

import (
	"encoding/json"
	"io"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// planOf asks the API for the plan of one change, with the options that a plain caller has.
func (f *fleet) planOf(change string) (plan apiv1.ConfigPlan) {
	f.T.Helper()
	login := f.post("/api/v1/login", "", `{"user":"ops","password":"password"}`)
	var session struct{ Token string }
	if err := json.Unmarshal(login, &session); err != nil {
		f.T.Fatal(err)
	}
	body := f.post("/api/v1/configs/plan", session.Token, `{"changes":[{"dataId":"orders.yaml",`+change+`}]}`)
	if err := json.Unmarshal(body, &plan); err != nil || plan.Stops == nil {
		f.T.Fatalf("%v: %s", err, body)
	}
	return plan
}

func (f *fleet) post(path, token, body string) []byte {
	f.T.Helper()
	r, err := http.NewRequestWithContext(f.T.Context(), http.MethodPost, f.nodes[0].HTTP+path, strings.NewReader(body))
	if err != nil {
		f.T.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := memnet.Client().Do(r)
	if err != nil {
		f.T.Fatal(err)
	}
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		f.T.Fatalf("%s: %v: %s", path, err, answer)
	}
	return answer
}

func TestStops_AreThoseOfThePlan(t *testing.T) {
	withFleet(t, 1, func(f *fleet) {
		f.propose(command.NamespaceCreate{Namespace: registry.Namespace{ID: "prod", Name: "Production"}})
		f.startSome(4, java)
		f.set("orders.yaml --gray-ips 10.0.0.1 --wait", "v: 9")
		f.set("orders.yaml", "v: fixed")
		f.kill("10.0.0.1")
		time.Sleep(time.Second)
		const publish, set = `"action":"publish","content":"v: 2"`, "configs set orders.yaml -f $DIR/next"
		for _, c := range []struct{ change, line, want string }{
			{publish, set, ""},
			{`"action":"rollback"`, "configs rollback orders.yaml", ""},
			{`"action":"delete","gray":{"name":"beta"}`, "configs delete orders.yaml --gray beta", ""},
			{`"action":"promote","gray":{"name":"beta"}`, "configs promote orders.yaml", "later-change,lost-canary"},
			{publish + `,"gray":{"name":"beta","rule":"10.0.0.2,10.0.0.3"}`, set + " --gray-ips 10.0.0.2,10.0.0.3", "untried"},
			{publish + `,"namespace":"PROD"`, set + " -n PROD", "similar-namespace"},
			{publish + `,"namespace":"Production"`, set + " -n Production", "namespace-name"},
		} {
			var names, planned []string
			for _, stop := range f.planOf(c.change).Stops {
				names = append(names, stop.Name)
				planned = append(planned, "Stop "+stop.Name+": "+stop.Message)
			}
			got := f.Exec(c.line + " --dry-run")
			printed := regexp.MustCompile(`(?m)^Stop .*`).FindAllString(got.Stderr, -1)
			if strings.Join(names, ",") != c.want || !slices.Equal(printed, planned) || (got.Code == 0) != (c.want == "") {
				f.T.Errorf("%s: want %q, the plan has %q, and the command %+v", c.line, c.want, planned, got)
			}
		}
	})
}
