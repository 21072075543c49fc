package api

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

const (
	plannedKey      = `"namespace":"prod","group":"DEFAULT_GROUP","service":"pay"`
	plannedInstance = `{` + plannedKey + `,"cluster":"DEFAULT","ip":"127.1.0.1","port":80}`
)

func TestPlan_ShowsNothingThatTheCallerMayNotRead(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := withAccounts(t)
		put := func(target, body string) {
			c.await(call{user: "admin", method: "PUT", target: target, body: body}, 200, "")
		}
		plan := func(user, request string, status int, want string) string {
			t.Helper()
			body := c.await(call{user: user, method: "POST", target: "/plan", body: request}, status, want).Body
			if user != "admin" && strings.Contains(body, "secret") {
				t.Errorf("%s shows %s what it may not read: %s", request, user, body)
			}
			return body
		}
		for _, target := range []string{"/role?role=pay&user=alice", "/permission?role=pay&resource=prod:*:naming/pay&action=rw",
			"/role?role=hook&user=bob", "/permission?role=hook&resource=prod:*:naming/*&action=w",
			"/instance?namespace=prod&service=pay&ip=127.1.0.1&port=80", "/instance?namespace=prod&service=pay&ip=127.1.0.2&port=80",
			"/instance?namespace=prod&service=secret&ip=127.1.0.1&port=81"} {
			put(target, "")
		}
		put("/fallback?namespace=secret", `{"sources":["prod"]}`)
		put("/service/minimum?namespace=secret&service=pay", `{"minInstances":2}`)

		const unknown = `"unjudged":["the change affects services that you may not read"]`
		one := `{"detail":true,"changes":[{"remove":true,"instance":` + plannedInstance + `}]}`
		plan("admin", one, 200, `{"verdicts":[{"verdict":"serves"},{"namespace":"secret","verdict":"below_minimum","worse":true}]}`)
		plan("alice", one, 200, `{"verdicts":[{"verdict":"serves"}],"unjudged":null}`)
		plan("alice", `{"detail":true,"changes":[{"standingDrain":{"namespace":"prod","service":"pay","select":["all"]}}]}`,
			200, `{"verdicts":[{"verdict":"outage"}],`+unknown+`}`)
		plan("bob", one, 200, `{"services":[],"verdicts":[],`+unknown+`}`)
		plan("bob", `{"detail":true,"changes":[{"standingDrain":{"namespace":"prod","select":["all"]}}]}`, 200, `{"services":[],"verdicts":[],`+unknown+`}`)

		about := func(service string) string {
			return plan("alice", `{"changes":[],"services":[{"namespace":"prod","group":"DEFAULT_GROUP","service":"`+service+`"}]}`, 200, `{`+unknown+`}`)
		}
		if present, absent := about("secret"), about("absent"); present != absent {
			t.Errorf("a plan tells a service that exists from one that does not: %s and %s", present, absent)
		}
		for _, change := range []string{
			`"standingDrain":{"namespace":"prod","select":["all"]}`, `"fallback":{"namespace":"prod","sources":["lab"]}`,
			`"instance":` + strings.Replace(plannedInstance, "pay", "tax", 1), `"remove":true,"override":` + strings.Replace(plannedInstance, "pay", "tax", 1),
			`"minimum":{"namespace":"prod","group":"DEFAULT_GROUP","service":"tax","minInstances":1}`,
		} {
			plan("alice", `{"changes":[{`+change+`}]}`, 403, "")
		}
		for _, change := range []string{``, `"instance":` + plannedInstance + `,"minimum":{` + plannedKey + `,"minInstances":1}`,
			`"override":` + plannedInstance, `"fallback":{"namespace":"prod"}`, `"standingDrain":{"namespace":"prod","select":["zone=a"]}`} {
			if body := plan("admin", `{"changes":[{`+change+`}]}`, 400, ""); !strings.Contains(body, "changes[0]: ") {
				t.Errorf("the refusal does not name the change: %s", body)
			}
		}
	})
}

// repeated joins copies of a JSON value.
func repeated(value string, n int) string { return value + strings.Repeat(","+value, n-1) }

func TestPlan_TakesAsManyChangesAsItsLimitSays(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := newClient(t, cluster.Start(t, 1, nil).Leader())
		for n, status := range map[int]int{apiv1.MaxPlanChanges: 200, apiv1.MaxPlanChanges + 1: 400} {
			body := `{"changes":[` + repeated(`{"instance":`+plannedInstance+`}`, n) + `],"services":[` + repeated(`{`+plannedKey+`}`, n) + `]}`
			response := c.insist(call{method: "POST", target: "/plan", body: body})
			if response.Status != status {
				t.Errorf("%d changes: %d %.200s", n, response.Status, response.Body)
			}
		}
	})
}

func TestPlan_ListsTheSharesOfEveryServiceOfAHost(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const services, instances = 11, 101
		c := newClient(t, cluster.Start(t, 1, nil).Leader())
		var changes []string
		for s := range services {
			for i := range instances {
				c.await(call{method: "PUT", target: fmt.Sprintf("/instance?namespace=prod&service=s%d&ip=127.1.0.%d&port=80", s, i+1)}, 200, "")
			}
			key := strings.Replace(strings.Trim(plannedInstance, "{}"), "pay", fmt.Sprint("s", s), 1)
			changes = append(changes, `{"override":{`+key+`,"enabled":false}}`)
		}
		response := c.await(call{method: "POST", target: "/plan", body: `{"detail":true,"changes":[` + strings.Join(changes, ",") + `]}`}, 200, "")
		var plan apiv1.DrainPlan
		err := json.Unmarshal([]byte(response.Body), &plan)
		if err != nil || len(plan.Services) != services {
			t.Fatalf("%d services: %v", len(plan.Services), err)
		}
		for _, p := range plan.Services {
			if len(p.Instances) != instances {
				t.Errorf("%s has %d shares", p.Service, len(p.Instances))
			}
		}
	})
}
