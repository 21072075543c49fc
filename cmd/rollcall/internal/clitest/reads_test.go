package clitest_test

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// read starts a client that reads some keys of the default group, as Spring does before it listens.
func (d *firstDay) read(host, token, namespace string, dataIDs ...string) *grpcclient.Client {
	c := d.spring(host, token)
	for _, dataID := range dataIDs {
		c.Code("ConfigQueryRequest", grpcclient.Config{Tenant: namespace, Group: "DEFAULT_GROUP", DataID: dataID}.With(nil))
	}
	return c
}

func TestReads_OfAMissingKeyAreNamedAfterTheApplicationHasExited(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		const in = " -n " + devID
		d.Must("namespaces create " + devID + " --name dev")
		d.Must("configs set orders.yaml -f content" + in)
		d.Must("configs set orders-dev.yaml -f content -n other")
		d.Must("configs set dubbo.properties -f content -n other")
		d.pass(time.Second)
		d.read("127.0.2.1", "", "dev", "orders", "orders.yaml").Close()
		d.read("127.0.2.2", "", "", "orders.yaml").Close()
		d.read("127.0.2.3", "", devID, "orders", "orders.yml").Close()
		d.read("127.0.2.9", "", devID, "orders", "orders.yaml", "orders-dev.yaml", "dubbo.properties").Close()
		d.pass(30 * time.Second)

		d.prints("configs listeners --address 127.0.2.1", 0, `127.0.2.1 has read orders.yaml in namespace dev, .*"dev" is the name`, `3\ds ago`, "!127.0.2.2")
		d.prints("configs listeners orders.yaml"+in, 0, "127.0.2.1 has read", "127.0.2.2 has read .*spring.cloud.nacos.config.namespace",
			"127.0.2.3 has read orders.yml.*file-extension", "!127.0.2.9")
		d.prints("configs listeners --address 127.0.2.9", 0, "!has read")
		d.prints("problems", 0, "No problems found")
		d.prints("doctor", 0, "!warn .*127.0.2")

		d.read("127.0.2.2", "", devID, "orders.yaml").ListenConfigs(grpcclient.Config{Tenant: devID, Group: "DEFAULT_GROUP", DataID: "orders.yaml"}.Holding(""))
		d.prints("configs listeners orders.yaml"+in, 0, "127.0.2.1 has read", "!127.0.2.2 has read")
	})
}

func TestReads_WithoutAListenAreNamedWhereAChangeIsExpectedToArrive(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("configs set orders.yaml -f content")
		d.Must("configs set common.yaml -f content")
		d.pass(time.Second)
		d.read("127.0.2.1", "", "", "orders.yaml")
		d.read("127.0.2.2", "", "", "orders.yaml", "common.yaml").ListenConfigs(ordersConfig.Holding(""))
		d.read("127.0.2.3", "", "", "orders.yaml").Close()
		poller := d.read("127.0.2.4", "", "", "orders.yaml")
		reconnected := d.listen("127.0.2.5", "", "DEFAULT_GROUP", "orders.yaml")
		reconnected.Code("ConfigQueryRequest", ordersConfig.With(nil))
		d.prints("configs listeners orders.yaml", 0, "!has read") // they may still be starting

		d.pass(61 * time.Second)
		poller.Code("ConfigQueryRequest", ordersConfig.With(nil))
		d.prints("configs listeners orders.yaml", 0, "127.0.2.1 has read orders.yaml, but does not listen", "CommandLineRunner", "!127.0.2.[2-5] has read")
		d.write("content", "a: 2")
		d.prints("configs set common.yaml -f content", 0, "127.0.2.2 has read common.yaml, but does not listen", "refreshEnabled", "!127.0.2.1",
			"config.refresh-enabled", "not imported needs .*shared-configs")
		d.prints("configs listeners --address 127.0.2.2", 0, "has read common.yaml", "!has read orders.yaml")
		d.prints("problems", 0, "No problems found")
		d.prints("doctor", 0, "!warn .*127.0.2")
	})
}

func TestExplain_NamesAClientThatReadsItsConfigurationAndRegistersNothing(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.account("services", "public:*:naming/* r")
		d.Must("configs set orders.yaml -f content")
		token := d.login("127.0.2.1", "admin")
		d.read("127.0.2.1", token, "", "orders", "orders.yaml").ListenConfigs(ordersConfig.Holding(""))
		d.read("127.0.2.2", token, "", "orders.yaml").Close()
		d.read("127.0.2.3", token, "", "orders-admin.yaml")
		d.read("127.0.2.4", token, "other", "orders.yaml")
		d.pass(2 * time.Second)
		d.prints("explain orders", 0, "127.0.2.1 has read the configuration orders.yaml, but has not registered", "spring-boot-starter-web",
			"127.0.2.2 has read the configuration orders.yaml, and disconnected", "spring.cloud.nacos.discovery.server-addr", "!127.0.2.[34]")
		d.prints("problems", 0, "No problems found")

		d.as("services")
		d.prints("explain orders", 0, "!127.0.2")
		d.prints("configs listeners --address 127.0.2.4", 0, "!has read", "!orders.yaml")

		d.as("admin")
		d.spring("127.0.2.1", token).Register("orders", "127.0.9.1")
		d.pass(time.Second)
		d.prints("explain orders", 0, "!has read")
	})
}

func TestListeners_AtAnAddressWithoutAnySayWhatToCheck(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.login("127.0.2.1", "admin")
		d.pass(30 * time.Second)
		d.prints("configs listeners --address 127.0.2.1", 0, "127.0.2.1 logged in as admin, and then neither connected", "1000 above", "!9848")
		d.prints("configs listeners --address 127.0.2.2", 0, "leaves no trace", "spring.config.import", "server-addr", "rollcall doctor", "!9848", "!127.0.2.1")
		d.prints("configs listeners orders.yaml", 0, "!127.0.2.1")
	})
}

func TestListeners_AtAnAddressListItsReadsAndDoNotDoubtItsConnection(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		const line = "configs listeners --address 127.0.2.1"
		d.Must("configs set orders.yaml -f content")
		d.pass(time.Second)
		d.read("127.0.2.1", "", "", "orders.yaml", "absent.yaml").Close()
		d.read("127.0.2.1", "", "", "orders.yaml").Close() // at another node
		d.read("127.0.2.2", "", "", "other.yaml").Close()
		d.pass(30 * time.Second)
		d.prints(line, 0, `public +orders.yaml +yes +3\ds`, "public +absent.yaml +no", "ignores shared-configs",
			"!(?s)orders.yaml.*orders.yaml", "!other.yaml", "!server-addr")
		d.prints(line+" -o json", 0, `"reads"`, `"dataId": "orders.yaml"`, `"total": 0`)
		d.prints(line+" -n other", 0, "!orders.yaml", "!server-addr")
		d.prints(line+" -g OTHER", 0, "!orders.yaml", "!server-addr")

		d.read("127.0.2.1", "", "", "orders.yaml").ListenConfigs(ordersConfig.Holding(""))
		d.prints(line, 0, "orders.yaml", "!(?s)orders.yaml.*orders.yaml")
		d.pass(11 * time.Minute)
		d.prints(line, 0, "ignores shared-configs", "!absent.yaml", "!server-addr")
	})
}
