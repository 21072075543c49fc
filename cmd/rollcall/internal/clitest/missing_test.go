package clitest_test

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

const devID = "7f3c2a10-0000-4000-8000-000000000001"

// listen starts a client that listens to some keys of a group.
func (d *firstDay) listen(host, namespace, group string, dataIDs ...string) *grpcclient.Client {
	c := d.spring(host, "")
	var keys []grpcclient.Object
	for _, dataID := range dataIDs {
		keys = append(keys, grpcclient.Config{Tenant: namespace, Group: group, DataID: dataID}.Holding(""))
	}
	c.ListenConfigs(keys...)
	return c
}

func TestListeners_OfAKeyThatDoesNotExistAreShownWithTheNearMiss(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		const in = " -n " + devID
		d.Must("namespaces create " + devID + " --name dev")
		d.Must("configs set orders.yaml -f content" + in)
		d.Must("configs set cart.yaml -f content" + in)
		d.Must("configs set orders-dev.yaml -f content -n other")
		d.Must("configs set orders.yaml -f content -g OLD" + in)
		d.pass(time.Second)
		d.listen("127.0.2.9", devID, "DEFAULT_GROUP", "orders", "orders.yaml", "orders-dev.yaml").Register("orders", "127.0.2.9")
		d.listen("127.0.2.2", "", "DEFAULT_GROUP", "orders", "orders.yaml").Register("orders", "127.0.2.2")
		d.listen("127.0.2.3", devID, "DEFAULT_GROUP", "cart", "cart.yml", "cart-dev.yml")
		d.listen("127.0.2.4", devID, "SHOP", "cart.yaml")
		d.prints("problems", 0, "No problems found")
		d.prints("configs listeners --address 127.0.2.9", 0, `orders-dev.yaml +orders .*does not exist`, "!but ")

		byName := d.listen("127.0.2.1", "dev", "DEFAULT_GROUP", "orders", "orders.yaml", "orders-dev.yaml")
		d.prints("problems", cli.ExitDiffers, `127.0.2.1 .*orders.yaml.*"dev" is the name of the namespace with the id `+devID,
			"spring.cloud.nacos.config.namespace", "1 problem", "!127.0.2.2")
		d.prints("doctor", 0, `clients .*warn .*127.0.2.1 .*"dev" is the name`)
		d.prints("configs listeners orders.yaml"+in, 0, `127.0.2.9 .* orders `, "127.0.2.1 listens", "127.0.2.2 listens to orders.yaml in namespace public, which does not exist",
			"!127.0.2.9 listens", "!listens to orders in")
		d.prints("configs listeners cart.yaml"+in, 0, "No client listens", "127.0.2.3 listens to cart.yml", "spring.cloud.nacos.config.file-extension",
			"127.0.2.4 listens to SHOP@@cart.yaml", "group= in spring.config.import.*spring.cloud.nacos.config.group", "!listens to cart in")
		d.prints("configs listeners orders.yaml", 0, "does not exist", devID, "!up to date", "!yes")
		d.prints("configs listeners --address 127.0.2.3", 0, "cart.yml .*does not exist", "but cart.yaml", "!yes")
		d.prints("apps orders", 0, `orders.yaml +DEFAULT_GROUP +public +no`, `orders.yaml +DEFAULT_GROUP +`+devID+` +yes`)
		d.write("content", "a: 2")
		d.prints("configs set cart.yaml -f content"+in, 0, "Published", "127.0.2.3 listens to cart.yml")

		d.Must("namespaces create twin --name Dev") // it is empty, and sorts last
		d.pass(2 * time.Second)
		d.prints("problems", cli.ExitDiffers, `"dev" is the name of the namespace with the id `+devID+" or twin", "1 problem")

		byName.Close()
		d.pass(2 * time.Second)
		d.prints("problems", 0, "No problems found")
		d.Must("namespaces create dev --name meant")
		d.listen("127.0.2.1", "dev", "DEFAULT_GROUP", "orders.yaml")
		d.prints("problems", 0, "No problems found")
	})
}

func TestRefused_SpringsSpareKeysAreNoneUnderANarrowPermission(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.account("orders", "public:DEFAULT_GROUP:config/orders.yaml r")
		d.Must("configs set orders.yaml -f content")
		d.Must("configs set cart.yaml -f content")
		for host, app := range map[string]string{"127.0.2.1": "orders", "127.0.2.2": "cart"} {
			c := d.spring(host, d.login(host, "orders"))
			for _, dataID := range []string{app, app + ".yaml", app + "-dev.yaml"} {
				c.Code("ConfigQueryRequest", grpcclient.Config{Group: "DEFAULT_GROUP", DataID: dataID}.With(nil))
			}
		}
		d.prints("problems", 0, "127.0.2.2 .*config/cart.yaml", "!127.0.2.1")
	})
}
