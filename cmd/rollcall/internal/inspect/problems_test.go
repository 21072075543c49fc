package inspect_test

import (
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestProblemsAndApplications(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		start := func(app, provides string, needs ...string) *grpcclient.Client {
			client := grpcclient.Open(t, c.Members()[0].Node.GRPC().Addr().String(), nil)
			if client.SetUp(strings.Replace(grpcclient.JavaSetup, "orders", app, 1)); provides != "" {
				client.Register(provides, "10.0.0."+string(rune('0'+len(provides))))
			}
			for _, service := range needs {
				client.Subscribe(service, "")
			}
			time.Sleep(2 * time.Second)
			return client
		}
		tax := start("", "tax")
		start("", "cart", "tax")
		start(`web\"];\n<b>x</b>\u001b[2J%%{init}`, "", "cart")
		s.Mask(`\d+_[\d.]+_\d+_n\d_\d+`, "<client>")
		s.Run("problems", "problems --weak-spots", "apps -q crat", "services -q crat")
		s.Must("problems cart")
		tax.Close()
		start("report", "").Subscribe("cart", "HZ")
		time.Sleep(2 * time.Second)
		s.Run("problems", "services --health down", "apps", "apps cart", "apps crat", "service cart", "service tax --graph mermaid", "service tax --graph dot",
			"subscribers --app cart", "subscribers --state misdirected", "events --limit 1", "events --summary", "services delete tax")
		time.Sleep(2 * time.Second)
		s.Run("problems --kind down")
		s.Fails("problems crat", cli.ExitNotFound, "cart")
		s.Golden("problems")

		c.Members()[2].Kill()
		c.Leader()
		time.Sleep(2 * time.Second)
		s.Fails("problems --kind down", cli.ExitFailure, "the clients of n3 are not known")
	})
}
