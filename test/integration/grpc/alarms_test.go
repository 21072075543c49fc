package grpc

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// sample asks the leader once a second, and counts the responses that have a problem.
func (c *company) sample(seconds int) (troubled int) {
	for range seconds {
		c.pass(time.Second)
		troubled += min(1, native[apiv1.Problems](c.t, c.Leader(), http.MethodGet, "/problems", "").Total)
	}
	return troubled
}

func (c *company) setMinimum(service string, n int) {
	native[apiv1.Result](c.t, c.Leader(), http.MethodPut, "/service/minimum?service="+service, fmt.Sprintf(`{"minInstances":%d}`, n))
}

func TestProblems_TheGapsOfACrashLoopAddUp(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("cart").needs("tax")
		tax := c.start("tax")
		for round, want := range []int{0, 31, 47, 47, 47} {
			tax.provides("tax", "10.0.0.1")
			got := c.sample(2)
			tax.Deregister("tax", "10.0.0.1")
			got += c.sample(45)
			if got != want {
				t.Errorf("round %d: a problem in %d of 47 samples, want %d", round+1, got, want)
			}
		}
		tax.provides("tax", "10.0.0.1")
		if p := c.problems("down tax deregistered cart:1").Items[0]; p.Gaps != 5 || p.GapSeconds != 225 || p.Serving != 1 {
			t.Errorf("%+v", p)
		}
		c.pass(time.Minute)
		c.problems("")
	})
}

func TestProblems_TwoRestartsAreNoLoopButThreeAre(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("cart").needs("tax")
		tax := c.start("tax").provides("tax", "10.0.0.1")
		restart := func(after time.Duration) {
			c.pass(after)
			tax.Deregister("tax", "10.0.0.1")
			c.pass(50 * time.Second)
		}
		for _, after := range []time.Duration{0, 15 * time.Second, 5 * time.Minute, 15 * time.Second} {
			restart(after)
			c.problems("")
			tax.provides("tax", "10.0.0.1")
		}
		restart(30 * time.Second)
		c.problems("down tax deregistered cart:1")
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service?service=tax", "")
		c.problems("")
	})
}

func TestProblems_ALongOutageDoesNotMakeLaterRestartsALoop(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("cart").needs("tax")
		tax := c.start("tax").provides("tax", "10.0.0.1")
		for _, gap := range []time.Duration{70 * time.Second, 3 * time.Second, 3 * time.Second} {
			c.pass(65 * time.Second)
			tax.Deregister("tax", "10.0.0.1")
			c.pass(gap)
			tax.provides("tax", "10.0.0.1")
		}
		c.problems("")
	})
}

func TestProblems_AServiceThatMayBeEmptyMayNotStayUnhealthy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.setMinimum("job", 0)
		c.start("cart").needs("job")
		c.Leader().MustRegister("job", "10.0.0.1", 80, "metadata=preserved.ip.delete.timeout%3D100000")
		c.pass(40 * time.Second)
		c.problems("")
		c.pass(40 * time.Second)
		c.problems("down job unhealthy cart:1")
		c.pass(40 * time.Second)
		c.problems("")
		for _, route := range []string{"/api/v1/service?service=", "/nacos/v1/ns/service?serviceName=", "/nacos/v2/ns/service?serviceName=", "/nacos/v3/admin/ns/service?serviceName="} {
			if a, err := c.Leader().Call(http.MethodDelete, route+"job", ""); err != nil || a.Status != http.StatusBadRequest || !strings.Contains(a.Body, "has a minimum") {
				t.Errorf("%s: %+v, %v", route, a, err)
			}
		}
	})
}

func TestProblems_AMinimumSaysHowManyAreEnough(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.Leader().Metrics(t)
		c.setMinimum("tax", 2)
		c.problems("down tax below_minimum")
		for i := range 4 {
			c.start("tax").provides("tax", fmt.Sprint("10.0.0.", i+1))
		}
		c.apps[0].Close()
		c.apps[1].Close()
		c.problems("")
		c.apps[2].Deregister("tax", "10.0.0.3")
		c.problems("degraded tax below_minimum")
		c.start("cart").needs("tax")
		c.pass(6 * time.Minute)
		c.problems("degraded tax below_minimum cart:1")
		const series = `rollcall_service_problems{group="DEFAULT_GROUP",kind="degraded",namespace="public",service="tax"} 1`
		if !strings.Contains(c.Leader().Metrics(t), series) {
			t.Error("the metrics lack", series)
		}
		c.apps[3].Deregister("tax", "10.0.0.4")
		c.problems("down tax deregistered cart:1")
		c.setMinimum("tax", 0)
		c.pass(4 * time.Minute)
		c.problems("")
		native[apiv1.Result](t, c.Leader(), http.MethodDelete, "/service/minimum?service=tax", "")
		c.problems("down tax deregistered cart:1")
	})
}

func TestProblems_AFreshOutageHasItsConsumersAtOnce(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		first, second := c.start("tax").provides("tax", "10.0.0.1"), c.start("tax").provides("tax", "10.0.0.2")
		for range 3 {
			c.start("cart").needs("tax")
		}
		c.problems("")
		first.Close()
		second.Close()
		c.Until("the outage", func() bool { return len(shown(c.Leader(), "tax")) == 0 })
		if got := describeProblems(native[apiv1.Problems](t, c.Leader(), http.MethodGet, "/problems", "")); got != "down tax disconnected cart:3" {
			t.Error(got)
		}
	})
}

func TestProblems_AnotherSpellingOrDubboVersionIsANearMiss(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		c.start("orders").provides("my-p-orders", "10.0.0.1").provides("providers:a.Stock:1.0.0:", "10.0.0.1").provides("providers:a.Old:1", "10.0.0.1")
		c.start("spare").needs("providers:a.Stock:1.0.0", "consumers:a.Stock::", "providers:a.Stock:*:", "providers:a.Old:1:", "dev/DEFAULT_GROUP/my_p_orders")
		for asked, differs := range map[string]string{
			"my_p_orders": "name", "MY-P-ORDERS": "name", "myPOrders": "name", "providers:a.Stock::": "Dubbo version",
			"providers:a.Stock:1.0.0:eu": "Dubbo group", "providers:a.Stock:2:eu": "Dubbo version, Dubbo group",
		} {
			web := c.start("web").needs(asked)
			c.problems("misdirected " + asked + " near_miss (" + differs + ") web:1")
			explained := native[apiv1.Explanation](t, c.Leader(), http.MethodGet, "/explain?ip=10.0.0.1&service="+asked, "")
			if len(explained.NearMisses) != 1 || explained.NearMisses[0].Differs != differs {
				t.Errorf("%s: %+v", asked, explained)
			}
			web.Close()
		}
	})
}

func TestProblems_ADubboVersionMayComeFromAnApplicationWithoutInterfaces(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 3, nil)
		provide := func(service string, port int, key, value string) {
			body := grpcclient.InstanceBody(service, "registerInstance", "10.0.0.1", port)
			body["instance"].(grpcclient.Object)["metadata"] = grpcclient.Object{key: value}
			c.start("stock").OK("InstanceRequest", body)
		}
		provide("providers:a.Stock:1:", 20880, "application", "stock")
		provide("stock", 20880, "dubbo.metadata.storage-type", "local")
		c.start("web").needs("providers:a.Stock:2:", "providers:a.Stock:2")
		discovery := c.start("web").needs("stock")
		const wrong = "misdirected providers:a.Stock:2: near_miss (Dubbo version) web:1"
		c.problems(wrong)
		provide("stock", 20881, "dubbo.metadata.storage-type", "local")
		c.problems("")
		discovery.Close()
		c.problems(wrong)
	})
}

func TestProblems_NameTheConfigurationThatChangedJustBefore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := openCompany(t, 1, nil)
		publish := func(dataIDs ...string) {
			for _, id := range dataIDs {
				c.Leader().Must(t, http.MethodPost, "/nacos/v1/cs/configs", "group=DEFAULT_GROUP&content=a&dataId="+id)
			}
		}
		providers := []*process{c.start("mail").provides("mail", "10.0.0.1"), c.start("stock").provides("stock", "10.0.0.2"), c.start("tax").provides("tax", "10.0.0.3")}
		c.start("cart").provides("tax-api", "10.0.0.4").needs("mail", "stock", "tax")
		publish("mail.yaml")
		c.pass(3 * time.Minute)
		publish("tax-prod.yaml", "db.yaml", "tax-api.yaml", "taxi.yaml")
		listener := grpcclient.Open(t, c.Leader().Node.GRPC().Addr().String(), nil)
		listener.SetUp(grpcclient.ConfigSetup(grpcclient.Object{"AppName": "stock"}))
		listener.ListenConfigs(grpcclient.Config{Group: "DEFAULT_GROUP", DataID: "db.yaml"}.Holding("a"))
		listener.Close()
		for _, p := range providers {
			p.Close()
		}
		c.pass(5 * time.Second)
		publish("tax.yaml")
		var got []string
		for _, p := range c.problems("down mail disconnected cart:1; down stock disconnected cart:1; down tax disconnected cart:1").Items {
			if p.Config != nil {
				got = append(got, p.Service+" "+p.Config.DataID)
			}
		}
		if text := strings.Join(got, ", "); text != "stock db.yaml, tax tax-prod.yaml" {
			t.Error(text)
		}
	})
}
