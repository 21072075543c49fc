package grpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// listed reads a view, and compares one line for each of its items.
func listed[T any](c *company, target, want string, line func(T) string) {
	c.t.Helper()
	var got []string
	for _, item := range native[apiv1.Page[T]](c.t, c.Leader(), http.MethodGet, target, "").Items {
		got = append(got, line(item))
	}
	if text := strings.Join(got, "; "); text != want {
		c.t.Errorf("%s gives\n%s, want\n%s", target, text, want)
	}
}

func TestApplications_AreNamedByTheirClientsOrRegistrations(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		c.start("tax-app").provides("tax", "10.0.0.1").provides("tax-admin", "10.0.0.1").needs("tax")
		c.start("unknown").provides("cart", "10.0.0.10").needs("tax")
		c.start("-").provides("cart", "10.0.0.11").needs("tax", "stock")
		c.start("").needs("cart")
		for _, m := range c.Members() {
			if a, err := m.Call(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=cart&app=report", "", "User-Agent: Nacos-Java-Client:v1.4.7"); err != nil || a.Status != http.StatusOK {
				t.Fatal(a, err)
			}
		}
		name := func(a apiv1.Application) string { return a.Name }
		listed(c, "/applications", "10.1.2.3 by address: 0 1 [grpc] 0 1; cart by registration: 2 2 [grpc] 1 2; report by client: 0 1 [http] 0 1; tax-app by client: 1 1 [grpc] 2 0",
			func(a apiv1.Application) string {
				return fmt.Sprint(a.Name, " by ", a.NamedBy, ": ", a.Instances, a.Clients, a.Protocols, len(a.Provides), len(a.Subscribes))
			})
		listed(c, "/applications?q=10.0.0.1", "tax-app", name)
		listed(c, "/applications?q=*CLIENT:v1.*", "report", name)
		listed(c, "/clients?q=cart", "cart; cart", func(n apiv1.Client) string { return n.Application })
		listed(c, "/subscribers?app=cart", "stock; tax; tax", func(s apiv1.Subscriber) string { return s.Service })
		listed(c, "/instances?q=10.*0", "10.0.0.10", func(in apiv1.Instance) string { return in.IP })
		service := func(s apiv1.Service) string { return s.Service }
		listed(c, "/services?q=10.0.0.1", "tax; tax-admin", service)
		listed(c, "/services?q=t*min", "tax-admin", service)
		listed(c, "/services?sort=dependents", "cart; tax; tax-admin", service)
		for target, want := range map[string]string{"/services?q=crat": "cart", "/applications?q=reprot": "report"} {
			if got := native[apiv1.Services](t, c.Leader(), http.MethodGet, target, "").Suggestion; got != want {
				t.Errorf("%s suggests %q", target, got)
			}
		}
	})
}

func TestApplications_TakeTheGoSDKsNameOnlyWithoutARegistration(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		provider, reader := c.start("").provides("cart", "10.0.0.10"), c.start("")
		provider.Headers, reader.Headers = map[string]string{"app": "cart-app"}, map[string]string{"app": "report"}
		provider.needs("tax")
		reader.needs("cart")
		listed(c, "/applications", "cart; report", func(a apiv1.Application) string { return a.Name })
		listed(c, "/clients?q=report", "report", func(n apiv1.Client) string { return n.Application })
	})
}

func TestGraph_FollowsConsumersUpstreamAndStaysSmall(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		db := c.start("db").provides("db", "10.0.0.1")
		c.start("tax").provides("tax", "10.0.0.2").needs("db", "web", "nowhere")
		c.start("cart").provides("cart", "10.0.0.3").needs("tax")
		c.start("web").provides("web", "10.0.0.4").needs("cart")
		db.Close()
		graph := func(want string) apiv1.Graph {
			t.Helper()
			c.pass(2 * time.Second)
			g := native[apiv1.Graph](t, c.Leader(), http.MethodGet, "/graph?service=tax&width=3", "")
			labels, edges := map[string]string{}, []string{}
			for _, n := range g.Nodes {
				if labels[n.ID] = n.Name + map[bool]string{true: "!"}[n.Problem != ""]; n.Kind == apiv1.NodeMore {
					labels[n.ID] = fmt.Sprint("+", n.Count)
				}
			}
			for _, e := range g.Edges {
				edges = append(edges, labels[e.From]+">"+labels[e.To])
			}
			if got := strings.Join(edges, " "); got != want {
				t.Errorf("edges %q, want %q", got, want)
			}
			return g
		}
		graph("tax>db! tax>web cart>tax web>cart")
		c.start("").provides("cron", "10.1.2.3") // where all these clients say that they are
		c.start("").needs("cron")
		c.pass(2 * time.Second)
		if g := native[apiv1.Graph](t, c.Leader(), http.MethodGet, "/graph?service=cron", ""); len(g.Dependents) != 1 {
			t.Errorf("a neighbour with the same SDK is hidden: %+v", g.Dependents)
		}
		for i := range 5 {
			c.start(fmt.Sprint("a", i)).needs("tax")
		}
		if g := graph("tax>db! tax>web a0>tax a1>tax +4>tax web>+4"); len(g.Dependents) != 7 {
			t.Errorf("the dependents are cut too: %+v", g.Dependents)
		}
	})
}

func TestWeakSpots_NameTheSmallestThingThatTakesAService(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		for service, places := range map[string][]string{"single": {"1 a"}, "host": {"1 a", "1 b"}, "zone": {"1 a", "2 a"}, "sound": {"1 a", "2 b"}} {
			for port, place := range places {
				form := fmt.Sprint("serviceName=", service, "&ip=10.0.0.", place[:1], "&port=", port+1, "&metadata=zone%3D", place[2:])
				agent := map[bool]string{true: "curl/8", false: "Nacos-Go-Client:v1.1.6"}[service != "single"]
				if a, err := c.Leader().Call(http.MethodPost, "/nacos/v1/ns/instance", form, "User-Agent: "+agent); err != nil || a.Status != http.StatusOK {
					t.Fatal(a, err)
				}
			}
		}
		listed(c, "/weak-spots?limit=5", "single_instance single 10.0.0.1:1; one_host host 10.0.0.1; one_zone zone a; old_sdk single Nacos-Go-Client:v1.1.6; http_heartbeats host curl/8",
			func(s apiv1.WeakSpot) string { return s.Kind + " " + s.Service + s.Application + " " + s.Detail })
	})
}

func TestChanges_FoldARolloutAndKeepWhatAnOperatorDid(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("tax").provides("tax", "10.0.0.1")
		c.start("tax").provides("tax", "10.0.0.2") // so that the drain is no outage
		c.pass(3 * time.Minute)
		began := time.Now()
		c.pass(time.Second)
		native[apiv1.Result](t, c.Leader(), http.MethodPut, "/drain?service=tax&ip=10.0.0.1&port=8080", "")
		for _, content := range []string{"a", "b"} {
			c.pass(time.Second)
			c.Leader().Must(t, http.MethodPost, "/nacos/v1/cs/configs", "dataId=tax.txt&group=G&content="+content)
		}
		first := native[apiv1.Changes](t, c.Leader(), http.MethodGet, "/changes?kind=config", "").Items[1].Revision
		c.pass(time.Second)
		native[struct{}](t, c.Leader(), http.MethodPost, "/configs/changes", fmt.Sprintf(`{"changes":[{"action":"rollback","group":"G","dataId":"tax.txt","revision":%d}]}`, first))
		c.pass(time.Second)
		p := c.start("tax")
		roll := func(n int) {
			for i := range n {
				c.pass(time.Second)
				p.provides("tax", fmt.Sprint("10.0.1.", n+i))
			}
		}
		line := func(l apiv1.Change) string {
			return strings.TrimSpace(fmt.Sprint(l.Kind, " ", l.Action, map[bool]string{true: "partial"}[l.Partial]))
		}
		target := "/changes?since=" + began.UTC().Format(time.RFC3339)
		const before = "config rollback; config publish; config publish; override override-set"
		p.provides("tax", "10.0.1.0").Deregister("tax", "")
		listed(c, target, "instances; "+before, line)
		roll(3)
		listed(c, target, "rollout; "+before, line)
		if since := native[apiv1.Changes](t, c.Leader(), http.MethodGet, target, "").CompleteSince; !since.IsZero() {
			t.Errorf("nothing was dropped before %v", since)
		}
		roll(17)
		listed(c, target, "rollout partial; "+before, line)
		for _, view := range []string{target, "/events?service=tax"} {
			if since := native[apiv1.Changes](t, c.Leader(), http.MethodGet, view, "").CompleteSince; !since.After(began) {
				t.Errorf("%s claims to be complete since %v", view, since)
			}
		}
	})
}
