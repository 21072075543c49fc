package clitest_test

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

// The metadata by which the frameworks mark their instances.
var (
	ofDubbo  = grpcclient.Object{"dubbo.metadata.storage-type": "local"}
	ofSpring = grpcclient.Object{"preserved.register.source": "SPRING_CLOUD"}
)

func TestExplain_SaysThatAServiceMixesDubboWithSpringCloud(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		claim(d.spring("127.0.2.1", ""), "orders", "127.0.2.1", 20880, ofDubbo)
		claim(d.spring("127.0.2.2", ""), "orders", "127.0.2.2", 8080, nil)
		d.pass(time.Second)
		d.prints("explain orders", 0, "!mixes")

		claim(d.spring("127.0.2.1", ""), "orders", "127.0.2.1", 8080, ofSpring)
		d.pass(time.Second)
		d.prints("explain orders", 0, "mixes Dubbo's instances with Spring Cloud's", "frameworks +no .*127.0.2.1:20880.*group=DUBBO")
		d.prints("explain orders 127.0.2.1:8080", 0, "frameworks +no")
		d.prints("explain orders --clusters eu", 0, "!mixes")

		d.Must("drain orders 127.0.2.1:20880")
		d.prints("explain orders", 0, "!mixes")
	})
}

func TestDubbo_IsToldItsOwnSettingForCredentials(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.account("reader", "public:*:* r")
		probe := grpcclient.Config{Group: "Dubbo-Nacos-Test", DataID: "Dubbo-Nacos-Test"}
		d.refused(d.spring("127.0.2.1", ""), "ConfigQueryRequest", probe.With(nil))
		provider := d.spring("127.0.2.2", d.login("127.0.2.2", "reader"))
		d.refused(provider, "InstanceRequest", registration("providers:rpc.Orders::"))
		d.prints("problems", 0, "set username= and password= in dubbo.registry.address", "dubbo.config-center.address", "accounts grant.*dubbo.registry.address", "!spring")

		d.refused(provider, "InstanceRequest", registration("orders"))
		d.prints("problems", 0, "dubbo.registry.address; if it uses Spring Cloud too, .*spring.cloud.nacos.discovery.namespace")
	})
}

func TestDubbo_IsToldItsOwnSettingForTheNamespace(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		d.Must("namespaces create " + devID + " --name dev")
		d.Must("configs set orders.yaml -f content -n " + devID)
		d.Must("configs set dubbo/cart.configurators -f content -n " + devID)
		d.listen("127.0.2.1", "dev", "dubbo", "orders.configurators")
		d.listen("127.0.2.2", "", "dubbo", "cart.configurators")
		d.read("127.0.2.3", "", "", "Dubbo-Nacos-Test").Close()
		d.pass(time.Second)
		d.prints("problems", cli.ExitDiffers, "namespace="+devID+" in dubbo.registry.address", "!spring")
		d.prints("configs listeners --address 127.0.2.2", 0, "dubbo.registry.address", "!spring")
		d.prints("configs listeners --address 127.0.2.3", 0, "Dubbo-Nacos-Test", "!spring")
	})
}

func TestDubbo_IsToldItsOwnSettingForTheAddress(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		for _, host := range []string{"127.0.2.5", "127.0.2.6"} {
			claim(d.connect(host, "127.17.0.2", grpcclient.JavaSetup), "orders", "127.17.0.2", 20880, ofDubbo)
		}
		d.pass(65 * time.Second)
		d.prints("problems", cli.ExitDiffers, "2 hosts register.*DUBBO_IP_TO_REGISTRY", "!spring")
		d.prints("explain orders --dial", cli.ExitDiffers, "DUBBO_IP_TO_REGISTRY and DUBBO_PORT_TO_REGISTRY", "!spring")
	})
}
