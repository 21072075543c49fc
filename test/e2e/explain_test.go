package e2e

import (
	"encoding/json"
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

// situation is a question to /explain with the verdict and a pattern of the sentence that it must get.
type situation struct {
	name, query      string
	returned         bool
	verdict, summary string
}

const inOrders = "service=orders&ip=10.1.0.1&port="

var situations = []situation{
	{"healthy", inOrders + "1", true, "returned", `10.1.0.1:1 is returned`},
	{"disabled by its client", inOrders + "2", false, "disabled", `enabled=false`},
	{"weight 0", inOrders + "3", true, "zero-weight", `its weight is 0`},
	{"silent", inOrders + "4", true, "marked-unhealthy", `unhealthy after .*s without a heartbeat`},
	{"silent, healthy only", inOrders + "4&healthyOnly=true", false, "unhealthy", `healthy instances only`},
	{"evicted", inOrders + "5", false, "gone", `evicted after .*s without a heartbeat`},
	{"deregistered", inOrders + "6", false, "gone", `deregistered from 127.* \(Go-http-client`},
	{"drained", inOrders + "7", false, "overridden", `enabled false \(disk swap\).*for another`},
	{"weight 0 by override", inOrders + "8", true, "zero-weight", `override sets weight 0`},
	{"enabled by override", inOrders + "9", true, "returned", `override sets enabled true`},
	{"drain ran out", inOrders + "10", true, "returned", `healthy and enabled`},
	{"drained, evicted, back by a beat", inOrders + "11", false, "overridden", `without a time limit`},
	{"consumer of another cluster", inOrders + "1&clusters=east", false, "other-cluster", `asks for east`},
	{"protect threshold", "service=guarded&ip=10.1.0.1&port=2", true, "protected", `threshold`},
	{"no threshold for healthy instances only", "service=guarded&ip=10.1.0.1&port=2&healthyOnly=true",
		false, "unhealthy", `healthy instances only`},
	{"never registered", "service=orders&ip=10.9.9.9", false, "unknown-instance", `no removal`},
	{"wrong port", inOrders + "99", false, "unknown-instance", `\(other port\)`},
	{"wrong cluster", inOrders + "1&cluster=east", false, "unknown-instance", `\(other cluster\)`},
	{"wrong namespace", inOrders + "1&namespace=dev", false, "unknown-service", `public/.*\(other namespace\)`},
	{"wrong group", inOrders + "1&group=shop", false, "unknown-service", `\(other group\)`},
	{"typing error", "service=Ordres", false, "unknown-service", `@@orders \(other name\)`},
	{"no such service", "service=billing", false, "unknown-service", `does not exist\.$`},
	{"service cleaned up", "service=passing", false, "gone", `cleaned up`},
	{"service without instances", "service=vacant", false, "empty", `has no instances`},
	{"whole service", "service=orders", true, "returned", `returns 6 of 9 instances: 3 disabled, 1 unhealthy`},
}

// scene builds the situations through the public API. It repeats what an election gets in the way of.
type scene struct {
	*nodes.Cluster
	t *testing.T
}

func (s scene) succeed(what string, send func(*nodes.Node) (nodes.Answer, error)) {
	s.t.Helper()
	var a nodes.Answer
	var err error
	wait.Until(s.t, what, func() bool {
		a, err = send(s.Nodes()[0])
		return err == nil && (a.Status/100 == 2 || strings.Contains(a.Body, "already"))
	}, func() string { return fmt.Sprint(a.Status, a.Body, err) })
}

func (s scene) put(route, body string) {
	s.t.Helper()
	s.succeed(route, func(n *nodes.Node) (nodes.Answer, error) { return n.Native(s.t.Context(), "PUT", route, body) })
}

func (s scene) v1(method, path, params string) {
	s.t.Helper()
	s.succeed(path+"?"+params, func(n *nodes.Node) (nodes.Answer, error) {
		return n.SendRaw(s.t.Context(), method, "http://"+n.HTTP+"/nacos/v1"+path+"?"+params, "")
	})
}

// register registers an instance that never beats, with its two timeouts.
func (s scene) register(service string, port int, unhealthy, evicted time.Duration, more string) {
	s.t.Helper()
	in := nodes.Instance{
		Service: service, IP: "10.1.0.1", Port: port, Interval: time.Second, Timeout: unhealthy, Delete: evicted,
	}
	s.v1("POST", "/ns/instance", in.Registration().Encode()+more)
}

func (s scene) build() {
	const soon, never = time.Second, time.Hour
	// The first override waits for the feature level, and so for the timeline.
	s.put("/override?"+inOrders+"11", `{"enabled":false}`)
	for port, more := range map[int]string{
		1: "", 2: "&enabled=false", 3: "&weight=0", 6: "", 7: "", 8: "", 9: "&enabled=false", 10: "",
	} {
		s.register("orders", port, never, never, more)
	}
	s.register("orders", 4, soon, never, "")
	s.register("orders", 5, soon, soon, "")
	s.register("orders", 11, soon, soon, "")
	s.register("passing", 1, soon, soon, "")
	s.v1("DELETE", "/ns/instance", "serviceName=orders&ip=10.1.0.1&port=6")
	s.put("/override?"+inOrders+"7", `{"enabled":false,"reason":"disk swap","for":"1h"}`)
	s.register("orders", 7, never, never, "&weight=2&enabled=true")
	s.put("/override?"+inOrders+"8", `{"weight":0}`)
	s.put("/override?"+inOrders+"9", `{"enabled":true}`)
	s.put("/override?"+inOrders+"10", `{"enabled":false,"for":"2s"}`)
	s.put("/service?service=vacant", `{}`)
	s.put("/service?service=guarded", `{"protectThreshold":0.6}`)
	s.register("guarded", 1, never, never, "")
	s.register("guarded", 2, soon, never, "")

	s.check(s.t, situation{"drained and evicted", inOrders + "11", false, "gone", `evicted`})
	s.v1("PUT", "/ns/instance/beat", "serviceName=orders&beat="+url.QueryEscape(`{"ip":"10.1.0.1","port":11,`+
		`"metadata":{"preserved.heart.beat.timeout":"3600000","preserved.ip.delete.timeout":"3600000"}}`))
}

// check waits until every node explains a situation rightly.
func (s scene) check(t *testing.T, want situation) {
	t.Helper()
	summary := regexp.MustCompile(want.summary)
	for _, n := range s.Nodes() {
		var a nodes.Answer
		wait.Until(t, fmt.Sprintf("%+v on %s", want, n.ID), func() bool {
			var got apiv1.Explanation
			a, _ = n.Native(t.Context(), "GET", "/explain?"+want.query, "")
			return json.Unmarshal([]byte(a.Body), &got) == nil &&
				got.Returned == want.returned && got.Verdict == want.verdict && summary.MatchString(got.Summary)
		}, func() string { return a.Body })
	}
}

// Instances that an operator had disabled came back with the next beat, registration, restart or
// leader (alibaba/nacos #1814, #11112, #8653; Netflix/eureka #1116), and nobody could say why.
func TestExplain_EverySituationAndAgainAfterKills(t *testing.T) {
	t.Parallel()
	s := scene{nodes.Start(t, binary, 3, "--empty-service-ttl", "1s"), t}
	s.build()
	for _, c := range situations {
		t.Run(c.name, func(t *testing.T) { s.check(t, c) })
	}
	s.v1("POST", "/auth/users", "username=bob&password=a-long-password")
	s.restartAll()
	for _, c := range situations {
		s.check(t, c)
	}
	s.SameHistory()

	s.restartAll("--auth")
	var login struct{ AccessToken string }
	s.Until("a token", func() bool {
		form := url.Values{"username": {"bob"}, "password": {"a-long-password"}}
		a, _ := s.Nodes()[0].Send(t.Context(), "POST", "/nacos/v1/auth/login", form)
		return json.Unmarshal([]byte(a.Body), &login) == nil && login.AccessToken != ""
	})
	asBob := "1&accessToken=" + login.AccessToken
	s.check(t, situation{"no permission", inOrders + asBob, false, "forbidden", `no permission`})
}

func (s scene) restartAll(args ...string) {
	s.AddArgs(args...)
	for _, n := range s.Nodes() {
		n.Kill()
	}
	for _, n := range s.Nodes() {
		n.Start()
	}
	s.WaitReady(s.Nodes()...)
}
