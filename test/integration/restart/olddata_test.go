package restart

import (
	"archive/zip"
	"errors"
	"os"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// oldDirectory unpacks the data directory of a single node built from commit 3717d51 (feature level 1,
// snapshot format 1) and ended by kill -9. Its snapshot holds the namespace dev and the service
// orders with 10.0.0.1 to 10.0.0.5; the log behind it removes the first and adds 10.0.0.6.
func oldDirectory(t *testing.T) string {
	archive, err := zip.OpenReader("testdata/data-3717d51.zip")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, archive), archive.Close()); err != nil {
		t.Fatal(err)
	}
	return dir
}

func TestDataDirectory_FromBeforeSessionsOpensAndTakesThem(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		dir := oldDirectory(t)
		c := cluster.Start(t, 1, func(o *server.Options) { o.DataDir = dir })
		m := c.Leader()
		check := func(when string) {
			t.Helper()
			hosts, err := m.List("orders")
			if err != nil || len(hosts) != 5 || hosts[0].IP != "10.0.0.2" || hosts[4].IP != "10.0.0.6" {
				t.Errorf("%s: hosts %v, %v", when, hosts, err)
			}
			if got := m.Node.State().Namespaces(); len(got) != 1 || got[0].Name != "Development" {
				t.Errorf("%s: namespaces %v", when, got)
			}
		}
		check("as it was written")
		fleet := grpcclient.StartFleet(t, "stock", 1, m.Node.GRPC().Addr().String())
		c.Until("a gRPC client has published", func() bool { return fleet.Published() == 1 })
		fleet.Kill()
		m.Stop()
		m.Start()
		c.WaitReady()
		check("after new entries and a restart")
	})
}

// Clients may have seen entries that the survivor lacks, so the revisions must jump past them.
func TestDataDirectory_FromBeforeSessionsIsRecovered(t *testing.T) {
	const lostEntries = 1_000_000
	memnet.Test(t, func(t *testing.T) {
		dir := oldDirectory(t)
		if _, err := server.Recover(dir, false); err != nil {
			t.Fatal(err)
		}
		m := cluster.Start(t, 1, func(o *server.Options) { o.DataDir = dir }).Leader()
		orders := m.Node.State().Service(registry.NewServiceKey("", "", "orders"))
		if orders == nil || orders.Len() != 5 || orders.Revision <= lostEntries {
			t.Errorf("after the recovery the service is %+v", orders)
		}
	})
}
