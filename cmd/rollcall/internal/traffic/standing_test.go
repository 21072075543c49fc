package traffic

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

func twoZones(t *testing.T) (*clitest.Shell, *cluster.Cluster) {
	s, c := clitest.Live(t, commands, nil)
	for _, instance := range []string{"pay 10.0.0.1:80 -m zone=a", "pay 10.0.0.2:80 -m zone=b", "tax 10.0.0.1:81 -m zone=a -n prod", "tax 10.0.0.2:81 -m zone=b -n prod"} {
		s.Must("register " + instance + lasting)
	}
	return s, c
}

func TestStandingDrain(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := twoZones(t)
		consumer := grpcclient.Dial(t, c.Members()[1].Node.GRPC().Addr().String())
		consumer.Subscribe("pay", "")
		consumer.Subscribe("lab", "")
		time.Sleep(time.Second)
		s.Run("drain -m zone=a -A --dry-run", "drain -m zone=A", "drain -m zoen!=b --allow outage", "drain --all -n prdo", "drain -m zone=a --inside 10.0.0.2",
			"drain -m zoen=a --yes --wait", "drain --all -g * --yes",
			"drain -m zone", "drain --outside 10.0.0.1/8", "drain pay 10.0.0.1 -m zone=a", "drain --all --group=", "drain --ip 10.0.0.0/8", "overrides -A",
			`drain -m zone=a -A --reason "power work" --wait`, `drain --outside 10.0.0.0/8 --reason "no laptops"`, "drain --outside 10.0.0.0/8 --for 1m")
		s.Must("register pay 192.168.0.3:80 -m zone=a" + lasting)
		s.Must("register lab 192.168.0.3:80" + lasting)
		s.Must("drain pay 10.0.0.1")
		time.Sleep(5 * time.Second)
		s.Run("overrides -A", "instances pay", "explain pay 192.168.0.3", "problems",
			"undrain pay 10.0.0.1 --dry-run", "undrain pay 10.0.0.1", "undrain --ip 10.0.0.1", "set pay 10.0.0.1 --enabled", "set pay 10.0.0.1 --clear",
			"undrain pay -m zone=a", "undrain -m zone=a -A --wait", "events tax -n prod", "overrides --standing -o json",
			"drain pay --cluster DEFAULT --cluster east --yes --wait --allow outage", "drain pay --cluster DEFAULT --for 5s --yes --wait --allow outage")
		time.Sleep(6 * time.Second)
		s.Run("undrain --outside 10.0.0.0/8", "undrain --outside 10.0.0.0/8", "instances -A --health disabled")
		s.Golden("standing")
	})
}

func TestStandingDrain_WaitFailsIfTheRuleDoesNotLast(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := twoZones(t)
		poll := func() { c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=pay") }
		for _, row := range []struct{ command, meanwhile, want string }{
			{"drain -m zone=a --for 1s", "services", "is not in force"},
			{"drain -m zone=a -A", "undrain -m zone=a -n prod", "of namespace prod has ended"},
			{"undrain -m zone=a", "drain -m zone=a", "is in force"},
		} {
			poll()
			job := s.Start(row.command + " --wait")
			time.Sleep(4 * time.Second)
			s.Must(row.meanwhile)
			poll()
			if r := job.Wait(); r.Code != cli.ExitDiffers || !strings.Contains(r.Stderr, row.want) {
				t.Errorf("%s: %+v, want %q", row.command, r, row.want)
			}
		}
	})
}

func TestStandingDrain_WaitCoversEveryListThatHadAMatchingInstance(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := twoZones(t)
		for i := range 300 { // more than one part of a wait
			c.Leader().Must(t, "POST", "/nacos/v1/ns/instance", fmt.Sprintf("serviceName=a%d&ip=10.0.0.1&port=80&metadata=zone=a", i))
		}
		for service, change := range map[string]string{"w": "services", "x": "deregister x 10.0.0.1", "y": "set y 10.0.0.1 -m zone=a"} {
			zone := map[bool]string{true: "b", false: "a"}[service == "y"]
			s.Must("register " + service + " 10.0.0.1:80 -m zone=" + zone + lasting)
			s.Must("register " + service + " 10.0.0.2:80" + lasting)
			c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName="+service)
			s.Must(change)
		}
		for behind, service := range []string{"w", "x", "y"} {
			var rows []standingResult
			r := s.Exec("drain -m zone=a --yes --wait-timeout 1s -o json")
			if err := json.Unmarshal([]byte(r.Stdout), &rows); err != nil || r.Code != cli.ExitDiffers || len(rows[0].Wait.Behind) != 3-behind {
				t.Fatalf("before the poll of %s: %+v, %v", service, r, err)
			}
			c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName="+service)
		}
		s.Must("drain -m zone=a --wait")
	})
}

func TestStandingDrain_WaitFailsWhileADubboApplicationLacksTheLabel(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := twoZones(t)
		const application = "register shop 10.0.0.1:20880 -m dubbo.metadata.storage-type=local"
		s.Must("register providers:com.acme.Stock:: 10.0.0.1:20880 -m zone=a -m application=shop" + lasting)
		s.Must(application + lasting)
		s.Fails("drain -m zone=a", cli.ExitFailure, "dubbo.labels")
		s.Fails("drain -m zone=a --yes --wait", cli.ExitDiffers, "rollcall: 10.0.0.1:20880 of shop goes on serving")
		s.Must(application + " -m zone=a" + lasting)
		s.Must(strings.Replace(application, "20880", "20881", 1) + lasting) // another process on that host
		s.Must("drain -m zone=a --wait")
		s.Must("undrain -m zone=a")
		s.Fails("drain providers:com.acme.Stock:: -m zone=a --yes --wait", cli.ExitDiffers, "name no service")
	})
}

func TestStandingDrain_ChangesNothingIfOneNamespaceIsFull(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := twoZones(t)
		for i := range standing.MaxInNamespace {
			s.Must(fmt.Sprint("drain --yes --cluster c", i))
		}
		s.Fails("drain -m zone=a -A", cli.ExitUsage, "has 32 standing drains")
		if out := s.Must("instances -A --health disabled"); out != "" {
			t.Error(out)
		}
	})
}

func TestStandingDrain_WaitWarnsOfAServiceThatWasEmptyBefore(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const warning = "A service that the standing drain covers has no instance."
		s, _ := clitest.Live(t, commands, nil)
		s.Must("register pay 10.0.0.1:80 -m zone=a" + lasting)
		s.Must("register pay 10.0.0.2:80" + lasting)
		if r := s.Exec("drain -m zone=a --yes --wait"); r.Code != 0 || strings.Contains(r.Stderr, warning) {
			t.Errorf("without an empty service: %+v", r)
		}
		s.Must("register tax 10.0.0.3:80" + lasting)
		s.Must("deregister tax 10.0.0.3:80")
		if r := s.Exec("drain -m zone=a --yes --wait"); r.Code != 0 || !strings.Contains(r.Stderr, warning) {
			t.Errorf("with one: %+v", r)
		}
	})
}
