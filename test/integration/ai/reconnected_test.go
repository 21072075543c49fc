package ai

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

func TestExplain_SaysThatAConnectedAddressHasNotRegisteredAgain(t *testing.T) {
	run(t, 3, withAccounts, func(t *testing.T, nobody world) {
		const python = "Nacos-Python-Client:v3.2.0"
		operator, tenant := nobody.as("operator", "*:*:* r"), nobody.as("tenant", "public:*:* rw")
		lost, other := nobody.cluster.Followers()[0], nobody.cluster.Followers()[1]
		connect := func(m *cluster.Member, agent, module string) *grpcclient.Client {
			c := grpcclient.Open(t, m.Node.GRPC().Addr().String(), nil)
			c.SetUp(`{"clientVersion":"` + agent + `","labels":{"module":"` + module + `"},"abilityTable":{}}`)
			c.Headers = tenant.Headers
			c.OK("HealthCheckRequest", object{})
			return c
		}
		expect := func(when string, caller world, service string, want bool) {
			t.Helper()
			got, err := caller.Member.Call("GET", "/api/v1/explain?ip=127.0.0.2&service="+service, "", "Authorization: Bearer "+caller.token)
			said := strings.Contains(got.Body, "This address is connected, and has not registered again.")
			if err != nil || !strings.Contains(got.Body, `"gone"`) || said != want || strings.Contains(got.Body, `"check":"connection"`) != want {
				t.Errorf("%s: want the sentence: %t; got %v %s", when, want, err, got.Body)
			}
		}

		connect(other, python, "naming") // older than the instance
		time.Sleep(20 * time.Second)
		first := connect(lost, python, "naming")
		first.Register("orders", "127.0.0.2")
		first.Register("withdrawn", "127.0.0.2")
		connect(other, python, "naming") // younger than the instance, but long before its end
		time.Sleep(5 * time.Minute)
		lost.Kill()
		withdraws := connect(other, python, "naming")
		withdraws.Deregister("withdrawn", "127.0.0.2")
		time.Sleep(100 * time.Second)
		withdraws.Close()
		connect(other, python, "config")
		connect(other, "Nacos-Go-Client:v2.3.5", "naming")
		connect(other, python, "naming").Register("billing", "127.0.0.2")
		expect("only neighbours are connected", operator, "orders", false)

		second := connect(other, python, "naming")
		expect("its node was lost", operator, "orders", true)
		expect("the caller may not list clients", tenant, "orders", false)
		expect("it deregistered over a later connection", operator, "withdrawn", false)

		second.Register("orders", "127.0.0.2")
		third := connect(nobody.Member, python, "naming")
		second.Close()
		time.Sleep(time.Second)
		expect("it replaced its connection", operator, "orders", true)

		third.Register("orders", "127.0.0.2")
		third.Deregister("orders", "127.0.0.2")
		expect("it deregistered", operator, "orders", false)
	})
}
