package manifest

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// storeAsEarlierReleases writes to the log what no native route accepts.
func storeAsEarlierReleases(t *testing.T, c *cluster.Cluster) {
	db := registry.NewServiceKey("", "", "db")
	unprobed, http := registry.NewCluster(registry.DefaultCluster), registry.NewCluster("web")
	unprobed.Checker = registry.Checker{Type: registry.CheckNone, Path: "/health", User: "root"}
	http.Checker = registry.Checker{Type: registry.CheckHTTP}
	commands := []command.Command{
		command.NamespaceCreate{Namespace: registry.Namespace{ID: "nameless"}},
		command.ServiceCreate{Key: db},
		command.ClusterUpdate{Key: db, Cluster: unprobed},
		command.ClusterUpdate{Key: db, Cluster: http},
	}
	for _, ip := range []string{"${DB_HOST}", "fe80::1%${IF}", "bücher"} {
		commands = append(commands, command.Register{Service: db, Spec: registry.Spec{
			Address: registry.Address{Cluster: registry.DefaultCluster, IP: ip, Port: 80}, Weight: 1, Enabled: true, Healthy: true,
			Metadata: registry.NewMetadata([]registry.Pair{{Key: registry.KeyBeatTimeout, Value: "soon"}}),
		}})
	}
	for _, cmd := range commands {
		if _, err := c.Members()[0].Node.Raft().Propose(t.Context(), cmd); err != nil {
			t.Fatal(err)
		}
	}
	c.Sync()
}

func TestCommands_HandleWhatEarlierReleasesStored(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, nil)
		storeAsEarlierReleases(s.T, c)
		s.Must("drain db ${DB_HOST}:80 --yes")
		s.Must("drain db [fe80::1%${IF}]:80 --yes")
		s.Must("drain db [fe80::1%${IF}]:80 --undo")
		s.Must("deregister db [fe80::1%${IF}]:80")
		exported := s.Must("export")
		s.Stdin = exported
		s.Must("diff -f - --prune")

		s.Stdin = strings.ReplaceAll(exported, "weight: 1", "weight: 2")
		if out := s.Must("apply -f -"); !strings.Contains(out, "Applied 2 of 2") {
			s.T.Errorf("an edit of both instances: %s", out)
		}
		s.Stdin = strings.ReplaceAll(exported, "bücher", "${OTHER}")
		s.Fails("apply -f -", cli.ExitUsage, `instances[1]: ip "${OTHER}"`)
		s.Fails("register db ${DB_HOST}:81 --persistent", cli.ExitUsage, "must be an IP address or a host name")

		s.Must("drain db bücher --yes")
		s.Stdin = "apiVersion: rollcall/v1\ninstances: [{service: db, ip: bücher, port: 80}]"
		s.Must("apply -f - --prune --yes")
		s.Stdin = "apiVersion: rollcall/v1\ninstances: []\noverrides: []"
		s.Must("apply -f - --prune --yes")
		s.Must("services delete db")
	})
}
