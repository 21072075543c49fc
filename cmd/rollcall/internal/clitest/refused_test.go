package clitest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/server"
)

var ordersConfig = grpcclient.Config{Group: "DEFAULT_GROUP", DataID: "orders.yaml"}

func (d *firstDay) refused(c *grpcclient.Client, kind string, body grpcclient.Object) {
	d.T.Helper()
	if code, got := c.Code(kind, body); code != 403 {
		d.T.Fatalf("%s is not refused: %v", kind, got)
	}
}

func registration(service string) grpcclient.Object {
	return grpcclient.InstanceBody(service, "registerInstance", "127.0.9.1", 8080)
}

func TestRefused_AreNamedWithTheirCauseAfterTheyHaveExited(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.account("reader", "public:*:naming/* r")
		d.account("outsider", "test:*:* r")
		d.Must("configs set orders.yaml -f content")
		token := d.login("127.0.2.2", "reader")
		d.refused(d.spring("127.0.2.1", ""), "ConfigQueryRequest", ordersConfig.With(nil))
		d.refused(d.spring("127.0.2.2", token), "InstanceRequest", registration("orders"))
		d.refused(d.spring("127.0.2.3", token), "ConfigBatchListenRequest", grpcclient.Object{"listen": true, "configListenContexts": []any{ordersConfig.Holding("")}})
		d.send("127.0.2.4", "POST", "/v1/auth/login", "username=reader&password=wrong", 403)
		d.refused(d.spring("127.0.2.4", ""), "InstanceRequest", registration("orders"))
		d.refused(d.spring("127.0.2.5", "nonsense"), "SubscribeServiceRequest", grpcclient.Object{"serviceName": "absent", "subscribe": true})
		d.send("127.0.3.1", "POST", "/v1/ns/instance", "serviceName=orders&ip=127.0.9.1&port=80&app=shop", 403)
		d.send("127.0.3.2", "GET", "/v3/client/cs/config?dataId=orders.yaml&groupName=DEFAULT_GROUP&accessToken="+token, "", 403)
		d.send("127.0.3.3", "POST", "/v1/cs/configs/listener", "Listening-Configs=orders.yaml%02DEFAULT_GROUP%02%01", 403)
		d.send("127.0.3.4", "GET", "/v2/ns/instance/list?serviceName=%1b[2Jtax%ff", "", 403)
		for _, c := range d.clients {
			c.Close()
		}
		d.pass(5 * time.Minute)

		d.prints("problems", 0, "!No problems found", "spring.cloud.nacos.username",
			`127.0.2.1 .*may not read the configuration orders.yaml: it sends no credentials`,
			`127.0.2.2 .*may not register orders: the account reader lacks the permission w for public:DEFAULT_GROUP:naming/orders`,
			`127.0.2.3 .*reader lacks the permission r for public:DEFAULT_GROUP:config/orders.yaml`,
			`127.0.2.4 .*may not register orders: its login as reader was refused`,
			`127.0.2.5 .*may not look up absent: its credentials are not accepted`,
			`127.0.3.1 +shop .*may not register orders`, `127.0.3.2 .*reader lacks`, `127.0.3.3 .*orders.yaml`, `127.0.3.4 .*tax`, "!\x1b")
		d.prints("problems orders", cli.ExitNotFound, "127.0.2.1", "127.0.2.2", "!absent", "has no instances") // as without the refusals
		d.prints("problems --kind down", 0, "!127.0.2")
		d.prints("problems --kind refused -n test", 0, "No problems found")
		d.prints("explain orders", 0, "does not exist", `refused +no +127.0.2.2 may not register orders`, "127.0.2.1", "!absent")
		d.prints("configs listeners orders.yaml", 0, "127.0.2.1", "127.0.3.3", "!127.0.2.2")
		d.prints("configs listeners --address 127.0.2.1", 0, "no credentials", "!127.0.3.3")
		d.prints("doctor", 0, `clients .*warn .*127.0.2.1 may not read`)

		d.as("reader")
		d.prints("problems", 0, "127.0.2.2", "127.0.2.4 .*its login was refused", "!orders.yaml")
		d.as("outsider")
		d.prints("problems", 0, "No problems found", "!127.0")

		d.as("admin")
		d.pass(6 * time.Minute)
		d.prints("problems", 0, "No problems found")
	})
}

func TestRefused_AnExpiredTokenCountsOnlyIfItIsNotRenewed(t *testing.T) {
	shortTokens := func(o *server.Options) {
		demandAccounts(o)
		o.AuthTokenTTL = time.Minute
	}
	onFirstDay(t, shortTokens, func(d *firstDay) {
		d.as("admin")
		renewing := d.spring("127.0.2.1", "")
		stuck := d.spring("127.0.2.2", d.login("127.0.2.2", "admin"))
		for range 3 {
			renewing.Headers["accessToken"] = d.login("127.0.2.1", "admin")
			renewing.Register("orders", "127.0.9.1")
			d.pass(62 * time.Second)
			d.refused(renewing, "InstanceRequest", registration("orders"))
			d.refused(stuck, "InstanceRequest", registration("tax"))
		}
		d.prints("problems", 0, "127.0.2.2 .*has expired", "!127.0.2.1")
	})
}

func TestDoctor_NamesWhoWouldBeRefusedWhileAccountsArePrepared(t *testing.T) {
	onFirstDay(t, prepareAccounts, func(d *firstDay) {
		d.account("shop", "public:*:naming/* rw")
		d.prints("doctor", 0, "!would")
		missed := d.spring("127.0.2.1", "")
		missed.Register("orders", "127.0.9.1")
		d.spring("127.0.2.2", d.login("127.0.2.2", "shop")).Register("orders", "127.0.9.2")
		d.spring("127.0.2.3", d.login("127.0.2.3", "shop")).ListenConfigs(ordersConfig.Holding(""))
		d.spring("127.0.2.4", "AUTH_DISABLED").Subscribe("orders", "")
		d.pass(3 * time.Minute) // connected clients repeat no call
		d.send("127.0.3.1", "GET", "/v1/ns/instance/list?serviceName=orders", "", 200)
		d.send("127.0.3.2", "GET", "/v1/ns/instance/list?serviceName=orders&accessToken="+d.login("127.0.3.2", "shop"), "", 200)
		d.prints("doctor", 0, "127.0.2.1 would not be allowed to register orders: it sends no credentials", "127.0.2.3 .*shop lacks the permission r",
			"127.0.2.4 .*not accepted", "127.0.3.1 would", "!127.0.2.2", "!127.0.3.2")
		d.prints("problems", 0, "No problems found")

		missed.Close()
		d.Must("accounts grant shop public:*:config/* r")
		d.pass(3 * time.Minute)
		if out := d.Must("doctor"); strings.Count(out, "would not") != 1 {
			d.T.Errorf("only 127.0.2.4 is left:\n%s", out)
		}
	})
}
