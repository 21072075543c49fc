package backups

import (
	"fmt"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// site is one node, an application that is connected to it, and an operator's shell.
type site struct {
	*clitest.Shell
	node *cluster.Member
	app  *grpcclient.Client
}

func newSite(t *testing.T, tweak func(*server.Options)) site {
	m, s := cluster.Start(t, 1, tweak).Leader(), clitest.New(t, commands)
	t.Setenv("ROLLCALL_ADDR", m.HTTP)
	t.Setenv("ROLLCALL_TIMEOUT", "1m")
	return site{s, m, grpcclient.Dial(t, m.Node.GRPC().Addr().String())}
}

func (s site) publish(group, dataID, content string) {
	s.app.PublishConfig(grpcclient.Config{Group: group, DataID: dataID}, content, nil)
}

func (s site) commit(c command.Command) {
	s.T.Helper()
	if _, err := s.node.Node.Raft().Propose(s.T.Context(), c); err != nil {
		s.T.Fatal(err)
	}
}

// undo runs the line that a restore has printed.
func (s site) undo(restore clitest.Result) {
	s.T.Helper()
	_, line, _ := strings.Cut(restore.Stderr, "to undo: rollcall ")
	line, _, _ = strings.Cut(line, "\n")
	s.Must(line + " --yes --undo-file $DIR/redo")
}

func TestRestore_ListsItsChangesKeepsRunningClientsAndIsUndone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		s.Replace(s.node.Node.State().ClusterID(), "CLUSTER-ID")
		s.Mask(`[0-9a-f]{32}`, "DIGEST")
		s.Mask(`[0-9.]+ (Ki)?B\b`, "SIZE")
		steady := registry.Address{Cluster: "DEFAULT", IP: "127.0.0.3", Port: 80}.In(registry.NewServiceKey("", "", "orders"))
		s.node.MustRegister("orders", steady.IP, 80, cluster.Lasting)
		s.commit(command.OverrideSet{Override: registry.Override{Key: steady, Enabled: new(false)}})
		s.app.Register("retired", "127.0.0.1")
		for _, dataID := range []string{"same", "changed", "deleted"} {
			s.publish("shop", dataID, "1")
		}
		s.publish("mapping", "shop.Cart", "a,b")
		s.Must("backup save $DIR/a")

		s.publish("mapping", "shop.Cart", "a")
		s.commit(command.OverrideClear{Key: steady})
		s.app.Deregister("retired", "127.0.0.1")
		s.app.Register("newer", "127.0.0.2")
		s.publish("shop", "same", "1")
		s.publish("shop", "changed", "2")
		s.publish("shop", "newer", "1")
		s.publish("mapping", "shop.Greeter", "greeter")
		s.app.RemoveConfig(grpcclient.Config{Group: "shop", DataID: "deleted"})
		s.Run("backup restore $DIR/a --exact")
		restore := s.Exec("backup restore $DIR/a --yes --undo-file $DIR/undo")
		s.Record("backup restore $DIR/a --yes --undo-file $DIR/undo", restore)
		s.Run("backup verify --live $DIR/a")
		s.Fails("backup verify --live --exact $DIR/a", cli.ExitDiffers, "the cluster differs")
		s.Golden("live")

		s.app.Register("latest", "127.0.0.4")
		s.undo(restore)
		s.Must("backup verify --live $DIR/undo")
		s.Fails("backup verify --live $DIR/a", cli.ExitDiffers, "public/shop/changed")
		if s.app.Gone() || s.node.Healthy("newer")+s.node.Healthy("latest") != 2 {
			t.Error("the restore or its undo has disturbed a provider")
		}
	})
}

func TestRestore_LeavesTheDrainsOfAbsentInstancesAsItsPreviewSays(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		at := func(ip string) registry.InstanceKey {
			return registry.Address{Cluster: "DEFAULT", IP: ip, Port: 80}.In(registry.NewServiceKey("", "", "orders"))
		}
		ended, newer := at("127.0.0.1"), at("127.0.0.2")
		onlyDrained := func(s site, want registry.InstanceKey) {
			t.Helper()
			for _, k := range []registry.InstanceKey{ended, newer} {
				if got := s.node.Node.State().Inspector().Override(k).Drained(); got != (k == want) {
					t.Errorf("whether %v is drained is %t", k, got)
				}
			}
		}
		s := newSite(t, nil)
		s.commit(command.OverrideSet{Override: registry.Override{Key: ended, Enabled: new(false)}})
		s.commit(command.Register{Service: ended.Service, Spec: registry.Spec{Address: ended.Address(), Ephemeral: true, Enabled: true, Weight: 1}})
		s.Must("backup save $DIR/a")
		s.commit(command.Deregister{Key: ended})
		s.commit(command.OverrideSet{Override: registry.Override{Key: newer, Enabled: new(false)}})

		s.Fails("backup verify --live $DIR/a", 0, "the override of the instance "+ended.String())
		restore := s.Exec("backup restore $DIR/a --yes --undo-file $DIR/undo")
		onlyDrained(s, newer)
		s.undo(restore)
		onlyDrained(s, newer)
		s.Must("backup restore $DIR/a --exact --yes --undo-file $DIR/undo2")
		onlyDrained(s, ended)

		fresh, file := newSite(t, nil), s.Dir+"/a"
		fresh.Fails("backup verify --live "+file, cli.ExitDiffers, "overrides")
		fresh.Must("backup restore --yes --undo-file $DIR/undo " + file)
		onlyDrained(fresh, ended)
		fresh.Must("backup verify --live " + file)
	})
}

func TestRestore_AnExactOneIsUndoneExactly(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		s.node.MustRegister("orders", "127.0.0.1", 80, cluster.Lasting)
		s.Must("backup save $DIR/a")
		s.node.MustRegister("orders", "127.0.0.2", 80, cluster.Lasting)
		restore := s.Exec("backup restore $DIR/a --exact --yes --undo-file $DIR/undo")
		s.Must("backup verify --live --exact $DIR/a")
		s.undo(restore)
		s.Must("backup verify --live --exact $DIR/undo")
	})
}

func TestVerify_TellsANewClusterFromARestoredOne(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		lost := newSite(t, nil)
		lost.app.Register("orders", "127.0.0.1")
		lost.node.MustRegister("billing", "127.0.0.2", 80, cluster.Lasting)
		lost.publish("shop", "other", "1")
		lost.Must("backup save $DIR/a")

		s, file := newSite(t, nil), lost.Dir+"/a"
		s.app.Register("orders", "127.0.0.3")
		s.app.ListenConfigs(grpcclient.Config{Group: "shop", DataID: "db"}.Holding("last copy"))
		s.Fails("backup verify --live --keep-accounts "+file, cli.ExitDiffers, "ephemeral instances")
		s.Until("backup restore --allow-foreign "+file, func(r clitest.Result) bool {
			return strings.Contains(r.Stderr, "they delete those that the backup lacks")
		})
		s.Must("backup restore --allow-foreign --keep-accounts --yes --undo-file $DIR/undo " + file)
		s.node.Must(t, "DELETE", "/instance", "serviceName=billing&ip=127.0.0.2&port=80") // as its timeout would
		s.Must("backup verify --live --keep-accounts " + file)
		s.Fails("backup verify --live "+file, cli.ExitDiffers, "accounts")
	})
}

func TestRestore_NamesThePersistentInstancesThatItEnablesOrDisables(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := newSite(t, nil)
		at := func(ip string) registry.InstanceKey {
			return registry.Address{Cluster: "DEFAULT", IP: ip, Port: 80}.In(registry.NewServiceKey("", "", "db"))
		}
		send := func(method string, k registry.InstanceKey, enabled bool) {
			s.node.Must(t, method, "/instance", fmt.Sprintf("serviceName=db&ip=%s&port=80&ephemeral=false&enabled=%t", k.IP, enabled))
		}
		out, back, drained, undrained := at("127.0.0.1"), at("127.0.0.2"), at("127.0.0.3"), at("127.0.0.4")
		for _, k := range []registry.InstanceKey{out, back, drained, undrained} {
			send("POST", k, k != back)
		}
		s.commit(command.OverrideSet{Override: registry.Override{Key: undrained, Enabled: new(false)}})
		s.Must("backup save $DIR/a")
		send("PUT", out, false)
		send("PUT", back, true)
		send("PUT", drained, false)
		s.commit(command.OverrideSet{Override: registry.Override{Key: drained, Enabled: new(false)}})
		s.commit(command.OverrideClear{Key: undrained})

		restore := func(flags string, enabled, disabled registry.InstanceKey, more ...string) {
			t.Helper()
			got := strings.Join(strings.Fields(s.Exec("backup restore $DIR/a --yes "+flags).Stderr), " ")
			for _, want := range append(more, "enable persistent instance "+enabled.String(), "disable persistent instance "+disabled.String()) {
				if !strings.Contains(got, want) {
					t.Errorf("%q is missing in: %s", want, got)
				}
			}
			if strings.Count(got, "persistent instance ") != 2 {
				t.Errorf("want two persistent instances in: %s", got)
			}
		}
		restore("--undo-file $DIR/undo", out, back, undrained.String()+": its drain has ended since the backup")
		restore("--undo-file $DIR/undo2 --exact", drained, undrained, "ends 1 drain and brings back 1",
			"end the drain of the instance "+drained.String(), "bring back the drain of the instance "+undrained.String())
	})
}
