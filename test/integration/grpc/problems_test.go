package grpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// company is a cluster whose applications stay connected while time passes.
type company struct {
	*cluster.Cluster
	t    *testing.T
	apps []*process
}

// process is one gRPC client.
type process struct{ *grpcclient.Client }

func openCompany(t *testing.T, size int, tweak func(*server.Options)) *company {
	return &company{Cluster: newest(t, size, tweak), t: t}
}

// start connects a Java client to the next node. With the name "" it reports none.
func (c *company) start(name string) *process {
	at := c.Running()[len(c.apps)%len(c.Running())]
	p := &process{grpcclient.Open(c.t, at.Node.GRPC().Addr().String(), nil)}
	p.SetUp(strings.Replace(grpcclient.JavaSetup, `"orders"`, fmt.Sprintf("%q", name), 1))
	c.apps = append(c.apps, p)
	return p
}

// named takes NAMESPACE/GROUP/SERVICE, with the defaults for what is left out at its start.
func named(service string, body grpcclient.Object) grpcclient.Object {
	parts := strings.Split(service, "/")
	parts = append([]string{"public", "DEFAULT_GROUP"}[:3-len(parts)], parts...)
	body["namespace"], body["groupName"], body["serviceName"] = parts[0], parts[1], parts[2]
	return body
}

func (p *process) provides(service, ip string) *process {
	p.OK("InstanceRequest", named(service, grpcclient.InstanceBody("", "registerInstance", ip, 8080)))
	return p
}

func (p *process) needs(services ...string) *process {
	for _, service := range services {
		p.OK("SubscribeServiceRequest", named(service, grpcclient.Object{"subscribe": true}))
	}
	return p
}

// pass lets time pass, with the health checks of the clients.
func (c *company) pass(d time.Duration) {
	for ; d > 0; d -= 5 * time.Second {
		time.Sleep(min(d, 5*time.Second))
		for _, p := range c.apps {
			if !p.Gone() {
				_, _ = p.Try("HealthCheckRequest", []byte("{}")) // a closed client fails here
			}
		}
	}
}

func describeProblems(found apiv1.Problems) string {
	var lines []string
	for _, p := range found.Items {
		line := fmt.Sprintf("%s %s/%s/%s %s", p.Kind, p.Namespace, p.Group, p.Service, p.Cause)
		if line = strings.Replace(line, "public/DEFAULT_GROUP/", "", 1); p.NearMiss != nil {
			line += " (" + p.NearMiss.Differs + ")"
		}
		for _, a := range p.Applications {
			line += fmt.Sprintf(" %s:%d", a.Name, a.Clients)
		}
		lines = append(lines, line)
	}
	return strings.Join(append(lines, found.Incomplete...), "; ")
}

// problems lets 2 s pass, and then expects the same on every node.
func (c *company) problems(want string) (found apiv1.Problems) {
	c.t.Helper()
	c.pass(2 * time.Second)
	for _, m := range c.Running() {
		found = native[apiv1.Problems](c.t, m, http.MethodGet, "/problems", "")
		if got := describeProblems(found); got != want {
			c.t.Fatalf("%s has the problems %q, want %q", m.ID, got, want)
		}
	}
	return found
}

func TestProblems_AServiceIsDownWhileSomebodyWaits(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, longform.Either(1, 3), nil)
		tax, unused := c.start("tax").provides("tax", "10.0.0.1").needs("tax"), c.start("unused").provides("unused", "10.0.0.2")
		c.start("cart").needs("tax")
		c.start("cart").needs("tax")
		c.start("").provides("billing", "10.0.0.3").needs("tax")
		c.Leader().Metrics(t)
		c.problems("")
		died := time.Now()
		tax.Close()
		unused.Close()
		c.problems("down tax disconnected cart:2 billing:1")
		c.pass(4 * time.Minute)
		if !strings.Contains(c.Leader().Metrics(t), `rollcall_problems{kind="down"} 1`) || len(shown(c.Leader(), "tax")) > 0 {
			t.Error("the metric lacks it")
		}

		for _, m := range c.Members() {
			m.Stop()
		}
		for _, m := range c.Members() {
			m.Start()
		}
		c.WaitReady()
		c.problems("")
		c.start("cart").needs("tax")
		if p := c.problems("down tax disconnected cart:1").Items[0]; p.Since.Sub(died).Abs() > 2*time.Second {
			t.Errorf("it died at %v, not at %v", died, p.Since)
		}
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service?service=tax", "")
		c.problems("")
	})
}

func TestProblems_ADrainCountsAtOnceAndADeregistrationAfterAMinute(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		tax := c.start("tax").provides("tax", "10.0.0.1").needs("tax")
		c.start("other").provides("staging/DEFAULT_GROUP/tax", "10.0.1.1")
		c.start("cart").needs("tax")
		native[apiv1.Result](t, c.Leader(), http.MethodPut, "/drain?service=tax&ip=10.0.0.1&port=8080", "")
		c.problems("down tax disabled cart:1")
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/drain?service=tax&ip=10.0.0.1&port=8080", "")
		c.problems("")
		tax.Deregister("tax", "10.0.0.1")
		tax.Close()
		c.pass(55 * time.Second)
		c.problems("")
		c.pass(3 * time.Second)
		c.problems("down tax deregistered cart:1")
		c.start("tax").provides("SHOP/tax", "10.0.0.1")
		c.problems("down tax deregistered (group) cart:1")
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service?service=tax", "")
		c.problems("misdirected tax near_miss (group) cart:1")
		c.start("tax").provides("tax", "10.0.0.2")
		c.problems("")
	})
}

func TestProblems_ASubscriptionIsMisdirectedOnlyBesideANearMiss(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		c.start("tax").provides("tax", "10.0.0.1")
		c.start("cart").needs("tax", "planned")
		c.problems("")
		c.start("group").needs("SHOP/tax")
		c.start("namespace").needs("dev/DEFAULT_GROUP/tax")
		astray := c.start("cluster")
		astray.Subscribe("tax", "HZ")
		c.start("both").Subscribe("tax", "HZ,DEFAULT")
		const others = "misdirected public/SHOP/tax near_miss (group) group:1"
		c.problems("misdirected dev/DEFAULT_GROUP/tax near_miss (namespace) namespace:1; misdirected tax near_miss (cluster) cluster:1; " + others)
		astray.Unsubscribe("tax", "HZ")
		c.start("tax").provides("dev/DEFAULT_GROUP/tax", "10.0.0.2")
		c.problems(others)
		c.Leader().MustRegister("tax", "10.0.0.3", 80, "clusterName=HZ", "enabled=false")
		astray.Subscribe("tax", "HZ")
		c.problems("misdirected tax near_miss (cluster) cluster:1; " + others)
	})
}

func TestProblems_DubbosSpareSubscriptionsAreNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		const tax, cart = "/DEFAULT_GROUP/providers:com.acme.Tax::", "/DEFAULT_GROUP/providers:com.acme.Cart::"
		c.start("tax").provides("prod"+tax, "10.0.0.1")
		c.start("cart").provides("dev"+cart, "10.0.1.1").needs("dev" + tax)
		c.problems("")
		c.start("web").needs("public" + tax)
		c.problems("misdirected providers:com.acme.Tax:: near_miss (namespace) web:1")
	})
}

func TestProblems_AServiceIsDegradedByFailuresWithoutReplacements(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		var running []*process
		add := func(n int) {
			for range n {
				running = append(running, c.start("tax").provides("tax", fmt.Sprint("10.0.0.", len(c.apps))))
			}
		}
		kill := func(n int) {
			for _, p := range running[:n] {
				p.Close()
			}
			running = running[n:]
		}
		add(8)
		c.pass(time.Minute)
		for _, p := range running[:4] {
			p.Deregister("tax", "")
		}
		kill(4)
		c.problems("")
		add(4) // a rollout that deregisters nothing
		c.pass(30 * time.Second)
		kill(4)
		for range 30 {
			c.pass(8 * time.Second)
			c.problems("")
		}
		c.start("cart").needs("tax")
		kill(1)
		c.problems("")
		kill(1)
		if p := c.problems("degraded tax failed cart:1").Items[0]; p.Lost != 2 || p.Serving != 2 {
			t.Errorf("%+v", p)
		}
		add(1)
		c.problems("")
		kill(1)
		c.problems("degraded tax failed cart:1")
		c.pass(5 * time.Minute)
		c.problems("")
	})
}

func TestProblems_ASingleInstanceThatIsReplacedTwiceIsNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		for i := range 3 {
			p := c.start("tax").provides("tax", fmt.Sprint("10.0.0.", i+1))
			c.problems("")
			p.Close()
			c.problems("")
		}
		old := c.start("cart").provides("cart", "10.0.1.1")
		for i := range 2 { // the new one first
			c.pass(time.Minute)
			next := c.start("cart").provides("cart", fmt.Sprint("10.0.1.", i+2))
			c.pass(5 * time.Second)
			old.Close()
			old = next
			c.problems("")
		}
	})
}

func TestProblems_AnInstanceThatCrashesAgainReplacesNoOther(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		for i := range 4 {
			c.start("tax").provides("tax", fmt.Sprint("10.0.0.", i+1))
		}
		c.apps[0].Close()
		c.apps[1].Close()
		c.problems("degraded tax failed")
		again := c.start("tax").provides("tax", "10.0.0.1")
		c.problems("")
		again.Close()
		c.problems("degraded tax failed")
	})
}

func TestProblems_AConsumerIsBehindAfterAMinute(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, cluster.Idle)
		c.start("tax").provides("tax", "10.0.0.1")
		c.start("cart").needs("tax")
		deaf := c.start("web").needs("tax")
		c.pass(time.Second)
		deaf.Deaf(true)
		c.start("tax").provides("tax", "10.0.0.2")
		c.pass(55 * time.Second)
		c.problems("")
		c.pass(5 * time.Second)
		c.problems("behind tax no_acknowledgement web:1")
		deaf.Deaf(false)
		c.pass(35 * time.Second)
		c.problems("")
	})
}

func TestProblems_SayWhatCannotBeSeen(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		c.problems("")
		lost := c.Followers()[0]
		lost.Stop()
		found := c.problems("the clients of " + lost.ID + " are not known: no response")
		if len(found.Unheard) != 1 {
			t.Errorf("unheard: %v", found.Unheard)
		}
	})
}

func TestProblems_APollerDoesNotWaitForItself(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		call := func(method, target string) {
			if a, err := c.Leader().Call(method, "/nacos/v1/ns/instance"+target, "", "User-Agent: Nacos-Java-Client:v1.4.7"); err != nil || a.Status != http.StatusOK {
				t.Fatal(a, err)
			}
		}
		call(http.MethodPost, "?serviceName=tax&ip=127.0.0.1&port=80&app=unknown")
		call(http.MethodGet, "/list?serviceName=tax&app=unknown")
		for range 2 { // it is unhealthy, and then gone
			c.pass(20 * time.Second)
			c.problems("")
		}
		call(http.MethodGet, "/list?serviceName=tax&app=cart")
		c.problems("down tax unhealthy cart:1")
		c.pass(2 * time.Minute)
		call(http.MethodGet, "/list?serviceName=tax&app=unknown") // so this one is a neighbour
		c.problems("down tax unhealthy 127.0.0.1:1")
	})
}

func TestProblems_ARollingRestartOfTheNodesIsNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		var addresses []string
		for _, m := range c.Members() {
			addresses = append(addresses, m.Node.GRPC().Addr().String())
		}
		fleet := grpcclient.StartFleet(t, "tax", 2, addresses...)
		c.Until("the fleet", func() bool { return fleet.Published() == 2 })
		look := func() {
			for range 10 {
				for _, m := range c.Running() {
					m.Must(t, http.MethodGet, "/nacos/v1/ns/instance/list", "serviceName=tax&app=cart")
					if found := native[apiv1.Problems](t, m, http.MethodGet, "/problems", ""); found.Total > 0 {
						t.Fatal(describeProblems(found))
					}
				}
				time.Sleep(time.Second)
			}
		}
		for _, m := range c.Members() {
			m.Stop()
			look()
			m.Start()
			c.WaitReady()
			look()
		}
		time.Sleep(15 * time.Second) // a node that has just been without a leader keeps the instances of closed connections
		fleet.Kill()
		c.problems("down tax disconnected cart:1")
	})
}

func TestProblems_AFleetThatDiesWithItsConsumersIsDegraded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		first, second := c.start("tax").provides("tax", "10.0.0.1"), c.start("tax").provides("tax", "10.0.0.2")
		cart := c.start("cart").provides("cart", "10.0.0.3").needs("tax")
		first.Close()
		second.Close()
		c.problems("down tax disconnected cart:1")
		cart.Close()
		c.pass(2 * time.Minute)
		c.problems("degraded tax failed")
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service?service=tax", "")
		c.problems("")
	})
}

func TestProblems_AFailureIsOverWhenItsInstanceReturnsAndDeregisters(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("tax").provides("tax", "10.0.0.1")
		crashed := c.start("tax").provides("tax", "10.0.0.2")
		c.pass(time.Second)
		crashed.Close()
		c.problems("degraded tax failed")
		c.start("tax").provides("tax", "10.0.0.2").Deregister("tax", "10.0.0.2")
		c.problems("")
	})
}
