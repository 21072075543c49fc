package clitest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

var pythonSetup = strings.Replace(grpcclient.JavaSetup, "Nacos-Java-Client:v3.0.3", "Nacos-Python-Client:v3.2.0", 1)

func claim(c *grpcclient.Client, service, ip string, port int, metadata grpcclient.Object) {
	body := grpcclient.InstanceBody(service, "registerInstance", ip, port)
	body["instance"].(grpcclient.Object)["metadata"] = metadata
	c.OK("InstanceRequest", body)
}

func TestSharedAddress_IsAProblemAfterAMinute(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		const bridged = "127.17.0.2"
		for _, host := range []string{"127.0.2.5", "127.0.2.6", "127.0.2.7"} {
			d.connect(host, bridged, grpcclient.JavaSetup)
		}
		d.pass(2 * time.Minute) // the minute is that of the claims, not of the connections
		for _, c := range d.clients {
			claim(c, "orders", bridged, 8080, nil)
		}
		d.pass(50 * time.Second)
		d.prints("problems", 0, "No problems found")
		claim(d.clients[0], "orders", bridged, 8080, grpcclient.Object{"version": "2"})
		d.pass(15 * time.Second)
		d.prints("problems", cli.ExitDiffers, "misdirected +public +orders .*3 hosts register 127.17.0.2:8080", "127.0.2.5, 127.0.2.6, 127.0.2.7", "spring.cloud.nacos.discovery.ip")
		d.prints("explain orders 127.17.0.2:8080", 0, "claim +no +127.17.0.2 via 127.0.2.5", "via 127.0.2.6", "via 127.0.2.7", "spring.cloud.nacos.discovery.ip", "only that its client is connected")
		d.prints("explain orders", 0, "3 hosts register 127.17.0.2:8080")

		for _, c := range d.clients {
			claim(c, "orders", bridged, 8080, grpcclient.Object{"rollcall.shared": "true"})
		}
		d.pass(2 * time.Second)
		d.prints("problems", 0, "No problems found")
		d.prints("explain orders 127.17.0.2:8080", 0, "claim +yes +127.17.0.2 via 127.0.2.5", "!hosts register")
	})
}

func TestSharedAddress_ACorrectFleetHasNone(t *testing.T) {
	openBehindProxies := func(o *server.Options) {
		o.AuthOff = true
		o.TrustedProxies = []string{"127.0.8.0/24"}
	}
	onFirstDay(t, openBehindProxies, func(d *firstDay) {
		twice := func(setup, service, ip string, port int, metadata grpcclient.Object, hosts ...string) {
			for _, host := range hosts {
				claim(d.connect(host, ip, setup), service, ip, port, metadata)
			}
		}
		twice(grpcclient.JavaSetup, "behind-nat", "127.0.3.1", 80, nil, "127.0.7.1", "127.0.7.1")
		twice(grpcclient.JavaSetup, "behind-nat", "127.0.3.2", 80, nil, "127.0.7.2", "127.0.7.2")
		twice(pythonSetup, "workers", "127.0.3.3", 80, nil, "127.0.3.3", "127.0.3.3", "127.0.3.3")
		twice(pythonSetup, "workers-behind-nat", "127.0.3.4", 80, nil, "127.0.7.1", "127.0.7.2")
		twice(grpcclient.GoSetup, "workers-behind-proxies", "127.0.3.5", 80, nil, "127.0.8.1", "127.0.8.2")
		twice(grpcclient.JavaSetup, "consumers:com.example.Tax::", "127.17.0.2", 0, nil, "127.0.2.1", "127.0.2.2")
		twice(grpcclient.JavaSetup, "by-name", "orders.example.com", 80, nil, "127.0.2.1", "127.0.2.2")
		twice(grpcclient.JavaSetup, "moving", "127.0.3.6", 80, grpcclient.Object{"rollcall.mirror": "nacos"}, "127.0.2.3")
		twice(grpcclient.JavaSetup, "moving", "127.0.3.6", 80, nil, "127.0.3.6")
		// A client that reconnects through another proxy leaves its first claim behind for a while.
		twice(pythonSetup, "reconnects", "127.0.3.7", 80, nil, "127.0.6.1")
		lost := d.Members()[1+(len(d.clients)-1)%2]
		d.pass(70 * time.Second)
		d.prints("problems", 0, "No problems found")
		d.prints("explain behind-nat 127.0.3.1", 0, "claim +yes +127.0.3.1 via 127.0.7.1")

		twice(pythonSetup, "reconnects", "127.0.3.7", 80, nil, "127.0.6.2")
		d.pass(time.Second)
		lost.Stop()
		lost.Start()
		d.pass(65 * time.Second)
		d.prints("problems reconnects", 0, "No problems found")

		twice(pythonSetup, "containers", "127.17.0.2", 80, nil, "127.0.5.1", "127.0.5.2")
		claim(d.connect("127.0.8.1", "127.0.4.1", grpcclient.JavaSetup), "copied", "127.0.4.1", 80, nil)
		claim(d.connect("127.0.8.1", "127.0.4.2", grpcclient.JavaSetup), "copied", "127.0.4.1", 80, nil)
		d.pass(65 * time.Second)
		d.prints("problems", cli.ExitDiffers, "containers .*2 hosts", "copied .*2 hosts .*127.0.4.1, 127.0.4.2", "!reconnects", "!workers.*hosts")
	})
}

func TestExplain_SaysThatAnInstanceAwaitsAReconnect(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		claim(d.connect("127.18.0.3", "127.18.0.3", grpcclient.JavaSetup), "orders", "127.18.0.3", 8080, nil)
		claim(d.connect("127.18.0.4", "127.18.0.4", pythonSetup), "stock", "127.18.0.4", 8080, nil)
		d.pass(time.Second)
		d.prints("explain orders 127.18.0.3", 0, "kept by a gRPC connection", "!reconnect", "!via")
		for _, m := range d.Members() {
			m.Stop()
		}
		time.Sleep(11 * time.Minute)
		for _, m := range d.Members() {
			m.Start()
		}
		d.WaitReady()
		d.T.Setenv(cli.EnvName("addr"), d.Members()[0].HTTP)
		claim(d.connect("127.18.0.4", "127.18.0.4", grpcclient.JavaSetup), "orders", "127.18.0.4", 8080, nil)
		d.pass(time.Second)
		d.prints("explain orders 127.18.0.3", 0, `only awaits a reconnect, for about 2\ds more`, "!kept by a gRPC connection")
		d.prints("explain stock 127.18.0.4", 0, `only awaits a reconnect, for about 1m2\ds more`)
		d.prints("explain orders", 0, "reconnect +no +127.18.0.3:8080", "!127.18.0.4:8080 only")
		d.pass(35 * time.Second)
		d.prints("explain orders", 0, "returns 1 of 1", "!awaits")

		d.Members()[1].Kill()
		d.pass(12 * time.Second)
		d.prints("explain orders 127.18.0.4", 0, `only awaits a reconnect, for about \d+s more`)
	})
}

func TestExplain_DialsOnlyOnRequest(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		working, err := memnet.Current().Listen("127.0.2.1:8080")
		if err != nil {
			d.T.Fatal(err)
		}
		defer working.Close()
		claim(d.spring("127.0.2.1", ""), "orders", "127.0.2.1", 8080, nil)
		claim(d.spring("127.0.2.2", ""), "orders", "127.17.0.2", 8080, nil)
		d.pass(time.Second)
		d.prints("explain orders 127.17.0.2", 0, "--dial", "!dial +(yes|no)")
		d.prints("explain orders 127.0.2.1 --dial", 0, "dial +yes +this machine reaches 127.0.2.1:8080", "!127.17")
		d.prints("explain orders --dial", cli.ExitDiffers, "dial +no +this machine cannot reach 127.17.0.2:8080", "1 of 2", "spring.cloud.nacos.discovery.ip")
		d.prints("explain orders --clusters eu,DEFAULT --dial", cli.ExitDiffers, "1 of 2")
		d.prints("explain orders --clusters eu --dial", cli.ExitNotFound, "nothing was dialled")
		d.prints("explain absent --dial", cli.ExitNotFound, "nothing was dialled")
	})
}

func TestDoctor_NamesAHostThatLogsInAndNeverConnects(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		d.prints("clients", 0, "gRPC port.*1000 above")
		d.spring("127.0.2.2", "")
		d.pass(time.Minute)
		d.login("127.0.2.1", "admin")
		d.login("127.0.2.2", "admin") // renews its token
		d.spring("127.0.2.3", d.login("127.0.2.3", "admin")).Close()
		d.send("127.0.2.4", "GET", "/v1/ns/instance/list?serviceName=orders&accessToken="+d.login("127.0.2.4", "admin"), "", 200)
		d.prints("doctor", 0, "!127.0.2")
		d.pass(30 * time.Second)
		d.prints("doctor", 0, "127.0.2.1 logged in as admin, and then neither connected", "1000 above", "!9848", "!127.0.2.[234]")
		d.prints("problems", 0, "No problems found")
		d.spring("127.0.2.1", "")
		d.prints("doctor", 0, "!127.0.2")
	})
}

func TestDoctor_DoesNotNameAClientThatRenewsItsTokenAndThenStops(t *testing.T) {
	onFirstDay(t, demandAccounts, func(d *firstDay) {
		d.as("admin")
		replaced := d.spring("127.0.2.1", "")
		d.pass(time.Minute)
		d.login("127.0.2.1", "admin")
		d.pass(30 * time.Second)
		replaced.Close()
		d.pass(30 * time.Second)
		d.prints("doctor", 0, "!127.0.2.1")
	})
}
