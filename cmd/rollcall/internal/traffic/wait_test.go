package traffic

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestDrainsAndWaits(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		for _, instance := range []string{"pay 10.0.0.1:80", "pay 10.0.0.2:80 --weight 3", "tax 10.0.0.1:81"} {
			s.Must("register " + instance + lasting)
		}
		consumer := grpcclient.Dial(t, c.Members()[1].Node.GRPC().Addr().String())
		consumer.Subscribe("pay", "")
		consumer.Subscribe("tax", "")
		time.Sleep(time.Second)
		s.Mask(`\d+_[\d.]+_\d+_n\d_\d+`, "<client>")

		s.Run("drain --ip 10.0.0.1 --dry-run", "set pay 10.0.0.1 --weight 0.5 --dry-run", "drain tax 10.0.0.1", "drain --ip 10.0.0.1",
			"set pay 10.0.0.1 --weight 0.1 --reason canary --wait", `drain pay 10.0.0.1 --reason "double charges" --wait`,
			"drain --ip 10.0.0.1 --for 5s --reason reboot --allow outage --wait --ignore agent=Nacos-Go-*", "set pay 10.0.0.1 --weight 0.2", "drain --ip 10.0.0.1 --undo --wait")
		time.Sleep(10 * time.Second)
		s.Run("overrides", "drain pay 10.0.0.1 --undo --wait", "overrides", "subscribers paay")
		consumer.Deaf(true)
		s.Run("deregister pay 10.0.0.1 --wait-timeout 2s", "subscribers --state behind")
		if out := s.Must("explain pay 10.0.0.1 --consumer 10.1.2.3"); !strings.Contains(out, "has the instance: it has been behind for 2s (no acknowledgement)") {
			t.Error(out)
		}
		s.Fails("explain pay --consumer 10.9.9.9", cli.ExitNotFound, "no consumer of pay is known at 10.9.9.9")
		consumer.Close()
		c.Members()[1].Kill()
		s.Fails("set pay 10.0.0.2 --weight 2 --wait-timeout 5s", cli.ExitDiffers, "n2 does not respond")
		s.Run("set pay 10.0.0.2 --weight 2 --wait-timeout 2m")
		s.Golden("wait")

		s.Must("register db 127.0.0.9:1 --persistent")
		c.Leader().Must(t, "PUT", "/nacos/v3/admin/ns/instance", "serviceName=db&ip=127.0.0.9&port=1&enabled=false")
		if r := s.Exec("drain db 127.0.0.9 --undo"); r.Code != cli.ExitDiffers || !strings.Contains(r.Stderr, "set --clear undoes that") {
			t.Errorf("%+v", r)
		}
		if s.Must("set db 127.0.0.9 --clear"); strings.Contains(s.Must("instances db"), "disabled") {
			t.Error("the edit of a persistent instance stays")
		}
	})
}

func TestWait_FailsIfItsIntentDoesNotHold(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		for _, instance := range []string{"pay 10.0.0.1:80", "pay 10.0.0.2:80", "tax 10.0.0.1:81", "tax 10.0.0.2:81"} {
			s.Must("register " + instance + lasting)
		}
		poll := func() { c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=pay") }
		for _, row := range []struct{ command, meanwhile, want string }{
			{"drain pay 10.0.0.1 --for 1s", "services", "10.0.0.1:80 of pay is available again"},
			{"set pay 10.0.0.1 --weight 0 --for 1s", "services", "at its time limit"},
			{"drain --ip 10.0.0.1", "undrain tax 10.0.0.1", "10.0.0.1:81 of tax is available again"},
			{"undrain pay 10.0.0.1", "drain pay 10.0.0.1", "pay 10.0.0.1:80 was changed again"},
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

		s.Fails("drain pay 10.0.0.2 --yes --wait --ignore curl", cli.ExitUsage, "agent=NAME")
		s.Fails("drain pay 10.0.0.2 --yes --ignore silent", cli.ExitUsage, "needs --wait")
		grpcclient.Dial(t, c.Leader().Node.GRPC().Addr().String()).Subscribe("pay", "")
		type printed struct {
			Changed bool
			Wait    apiv1.Rollout
		}
		var one printed
		r := s.Exec("drain pay 10.0.0.2 --allow outage --wait -o json")
		if err := json.Unmarshal([]byte(r.Stdout), &one); err != nil || r.Code != cli.ExitDiffers || !one.Changed || !strings.Contains(one.Wait.Failure, "empty") {
			t.Errorf("the last instance: %+v, %v", r, err)
		}
		var rows []printed
		out := s.Must("drain --ip 10.0.0.2 --allow outage --wait --ignore network=127.0.0.0/8 -o json")
		if err := json.Unmarshal([]byte(out), &rows); err != nil || len(rows) != 2 || !rows[0].Wait.Done || len(rows[0].Wait.LeftOut) != 2 || rows[1].Wait.Service != "tax" {
			t.Errorf("a host: %s, %v", out, err)
		}
	})
}

func TestWait_GivesAConsumerTheWholeTimeoutToReconnect(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Must("register pay 10.0.0.1:80" + lasting)
		s.Must("register pay 10.0.0.2:80" + lasting)
		subscribe := func() *grpcclient.Client {
			python := grpcclient.Open(t, c.Leader().Node.GRPC().Addr().String(), nil)
			python.SetUp(`{"clientVersion":"Nacos-Python-Client:v2.0.11","labels":{"module":"naming"}}`)
			python.Subscribe("pay", "")
			time.Sleep(time.Second)
			return python
		}
		subscribe().Close()
		job := s.Start("set pay 10.0.0.1 --weight 0 --wait --wait-timeout 60s")
		time.Sleep(8 * time.Second)
		subscribe()
		if r := job.Wait(); r.Code != 0 || !strings.Contains(r.Stderr, "1 of 1 consumer up to date") {
			t.Errorf("%+v", r)
		}
	})
}

func TestWait_PrintsSomeVanishedConsumersAndCountsTheRest(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Must("register pay 10.0.0.1:80" + lasting)
		s.Must("register pay 10.0.0.2:80" + lasting)
		for i := range 2500 {
			c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", fmt.Sprintf("serviceName=pay&app=job-%04d", i))
		}
		s.Must("register tax 10.0.0.1:80" + lasting)
		c.Leader().Must(t, "GET", "/nacos/v1/ns/instance/list", "serviceName=tax")
		time.Sleep(3 * time.Minute)
		r := s.Exec("drain pay 10.0.0.1 --wait")
		for _, want := range []string{"Left out (vanished within the last hour, and may still use its old list): ", ") for 3m", "Check whether", " more", "2500 left out."} {
			if r.Code != 0 || !strings.Contains(r.Stderr, want) || strings.Count(r.Stderr, "job-") != 20 {
				t.Errorf("%+v, want %q", r, want)
			}
		}

		s.Must("register tax 10.0.0.3:80" + lasting)
		if r := s.Exec("drain tax 10.0.0.3 --wait"); r.Code != 0 || !strings.Contains(r.Stderr, "No consumer to wait for") {
			t.Errorf("an instance that it never had: %+v", r)
		}
	})
}
