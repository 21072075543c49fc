package inspect_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// lasting keeps an ephemeral instance healthy without beats for the length of a test.
const lasting = " -m preserved.heart.beat.timeout=600000 -m preserved.ip.delete.timeout=900000"

// commands include those that set up what the tests inspect.
func commands() []*cobra.Command { return append(inspect.Commands(), traffic.Commands()...) }

func TestCommands(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		s.Mask(` *"age": .*\n`, "") // absent in the first millisecond
		registering(s)
		overriding(s)
		listing(s)
		explaining(s)
		completing(s)
		connections(s, c.Members()[0])
		mistakes(s)
		nameWithTwoSeparatorsKeepsItsGroup(s)
		namespaceNameLeadsToItsID(s, c)
		addressesAreInNumericOrder(s)
		withoutLeader(s, c)
	})
}

func namespaceNameLeadsToItsID(s *clitest.Shell, c *cluster.Cluster) {
	const id = "7f3c1b52-9a4e-4c1d-b6f0-2d8e5a91c370"
	if a, err := c.Leader().Call("PUT", "/api/v1/namespace?namespace="+id, `{"name":"Staging"}`, "Content-Type: application/json"); err != nil || a.Status != 200 {
		s.T.Fatal(a, err)
	}
	c.Sync()
	for _, line := range []string{"services -n Staging", "service orders -n staging", "explain orders -n Staging -o json"} {
		if r := s.Exec(line); !strings.Contains(r.Stderr, "the id "+id) {
			s.T.Errorf("%s does not name the id: %+v", line, r)
		}
	}
	if r := s.Exec("services -n " + id); strings.Contains(r.Stderr, "the id") {
		s.T.Errorf("a hint beside the right id: %+v", r)
	}
}

func addressesAreInNumericOrder(s *clitest.Shell) {
	sorted := []string{"10.0.0.8:80", "10.0.0.8:443", "10.0.0.10:80", "[fd00::9]:80", "[fd00::10]:80", "db:80"}
	for _, address := range sorted {
		s.Must("register sorted -n order " + address + lasting)
	}
	var got []string
	for line := range strings.Lines(s.Must("instances sorted -n order")) {
		got = append(got, strings.Fields(line)[0])
	}
	if !slices.Equal(got[1:], sorted) {
		s.T.Errorf("order %v, want %v", got[1:], sorted)
	}
}

func registering(s *clitest.Shell) {
	s.Show("services", "register orders 10.0.0.1:8080 -m zone=eu"+lasting,
		"services set orders --threshold 0.25 -m team=a")
	s.Must("register orders 10.0.0.2:8080 --weight 2" + lasting)
	s.Must("register PAY@@billing [fd00::1]:443 -n prod -m note=\x1b[2J" + lasting)
	s.Must("register old 10.0.0.3:80 --cluster east" + lasting)
	s.Must("register old 10.0.0.3:80 --cluster west" + lasting)
	s.Run("services delete old", "deregister old 10.0.0.3:80", "deregister old 10.0.0.3:80 --cluster east",
		"deregister old 10.0.0.3 -o json", "deregister old 10.0.0.3:80", "services delete old",
		"services set old", "services delete old -o json")
	s.Golden("register")
}

func overriding(s *clitest.Shell) {
	s.Show("set orders 10.0.0.1:8080 --weight 5 -m lane=blue --reason canary")
	s.Run("drain orders 10.0.0.1 --for 1h")
	s.Show("drain orders 10.0.0.1")
	s.Run("drain orders 10.0.0.2") // the last one that serves
	s.Stdin = "y\n"
	s.Run(`drain orders 10.0.0.2 --for 1h --reason "heap dump"`, "instances orders")
	s.Show("overrides")
	s.Run("drain orders 10.0.0.1 --undo", "set orders 10.0.0.1 -m lane-", "set orders 10.0.0.1 --clear",
		"undrain orders 10.0.0.1", "undrain orders 10.0.0.1 --for 1h", "services list -q orders")
	s.Golden("override")
}

func listing(s *clitest.Shell) {
	s.Show("services -A", "service billing -g PAY -n prod", "instances --health disabled", "events orders --limit 2")
	s.Run("services -q ord -o yaml", "instances -A --show-metadata", "instances -m zone=eu", "instances --port 1",
		"events -A --kind deregistered --since 1h")
	s.Golden("list")
}

func explaining(s *clitest.Shell) {
	s.Show("explain billing")
	s.Run("explain orders 10.0.0.2:8080", "service billing")
	s.Golden("explain")
}

func completing(s *clitest.Shell) {
	s.Mask(`! Completion ended.*\n`, "")
	offers := func(r clitest.Result) bool { return !strings.HasPrefix(r.Stdout, ":") } // a slow answer offers nothing
	for _, typed := range []string{
		"drain o", `drain orders ""`, `service -n prod ""`, "services -n pr", "clients --node n2",
	} {
		s.Record("__complete "+typed, s.Until("__complete "+typed, offers))
	}
	s.Run("__complete drain --addr 127.0.0.1:1 o")
	s.Golden("complete")
}

func connections(s *clitest.Shell, m *cluster.Member) {
	client := grpcclient.Dial(s.T, m.Node.GRPC().Addr().String())
	defer client.Close()
	client.Subscribe("orders", "")
	var clients []apiv1.Client
	if err := json.Unmarshal([]byte(s.Must("clients -o json")), &clients); err != nil || len(clients) != 1 {
		s.T.Fatalf("clients: %v, %v", clients, err)
	}
	s.Replace(clients[0].ID, "<client>")
	s.Show("clients", "subscribers orders")
	s.Mask(`"id": "n\d-\d+"`, `"id": "<run>"`)
	s.Show("clients rebalance")
	s.Run("clients rebalance --nodes n1,n9", "clients rebalance --rate 0")
	s.Golden("clients")
}

func mistakes(s *clitest.Shell) {
	s.Run("register orders", `register "" 10.0.0.1:80`, "register orders 10.0.0.1", "register orders 10.0.0.1:99999",
		"register orders 10.0.0.1:80 -m zone", "register orders 10.0.0.1:80 --keep --persistent",
		"set orders 10.0.0.1", "drain orders 10.0.0.1 --for 0s", "services delte", "services -o xml")
	s.Golden("mistakes")
	s.Fails("register orders 10.0.0.1:80 --weight -1", cli.ExitUsage, "weight")
	s.Fails("instances --health sick", cli.ExitUsage, "health")
	s.Fails("watch orders --addr 127.0.0.1:1", cli.ExitUnavailable, "--addr")
}

func nameWithTwoSeparatorsKeepsItsGroup(s *clitest.Shell) {
	s.Must("register c@@d@@e 10.0.0.1:80" + lasting)
	if out := s.Must("services -g c"); !strings.Contains(out, "\nc@@d@@e ") {
		s.T.Errorf("services of group c: %s", out)
	}
	s.Must("deregister c@@d@@e 10.0.0.1")
}

func withoutLeader(s *clitest.Shell, c *cluster.Cluster) {
	s.LoseQuorum(c)
	reads := []string{"services", "service orders", "instances", "overrides", "events", "explain orders"}
	s.NeedLeader(append(reads, "watch orders", "register new 10.0.0.1:80", "deregister orders 10.0.0.1",
		"set orders 10.0.0.1 --weight 2", "drain orders 10.0.0.2 --stale", "services set new",
		"services delete new")...)
	for _, line := range reads {
		if out := s.Must(line + " --stale"); !strings.Contains(out, "orders") {
			s.T.Errorf("%s --stale: %s", line, out)
		}
	}
	s.Must("clients --stale")
	s.Must("subscribers --stale")
	watch := s.Start("watch orders --stale")
	watch.Await("10.0.0.1:8080")
	watch.Interrupt()
}

func TestCommandsThatKeepRunning(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		followThroughNodeLoss(s, c)
		keepRegistered(s)
	})
}

// followThroughNodeLoss stops the node that the commands read from. The golden file shows
// that they neither miss nor repeat a change.
func followThroughNodeLoss(s *clitest.Shell, c *cluster.Cluster) {
	s.Must("register orders 10.0.0.1:80" + lasting)
	lines := []string{"watch orders", "watch ord* -o json", "events -f", "events -f -o json"}
	var jobs []*clitest.Job
	for _, line := range lines {
		jobs = append(jobs, s.Start(line+" --addr "+c.Members()[2].HTTP+","+c.Members()[0].HTTP))
	}
	await := func(text string) {
		for _, j := range jobs {
			j.Await(text)
		}
	}
	await("10.0.0.1")
	c.Members()[2].Stop()
	s.Must("register orders 10.0.0.2:80" + lasting)
	await("10.0.0.2")
	s.Must("set orders 10.0.0.2 --weight 777.5")
	await("777.5")
	s.Must("deregister orders 10.0.0.1")
	await("deregistered")
	for i, j := range jobs {
		s.Record(lines[i], j.Interrupt())
	}
	s.Golden("follow")
}

func keepRegistered(s *clitest.Shell) {
	job := s.Start("register kept 10.0.0.3:80 --keep -m preserved.heart.beat.interval=200" + lasting)
	job.Await("Sending heartbeats")
	s.Until("instances kept -o json", func(r clitest.Result) bool {
		var list []apiv1.Instance
		return json.Unmarshal([]byte(r.Stdout), &list) == nil && len(list) == 1 &&
			list[0].Lease.LastBeat.Sub(list[0].RegisteredAt) > 300*time.Millisecond
	})
	s.Must("deregister kept 10.0.0.3 --allow outage")
	job.Await("registered it again")
	s.Record("register kept 10.0.0.3:80 --keep", job.Interrupt())
	s.Run("instances kept")
	s.Golden("keep")
}
