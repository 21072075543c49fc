package grpc

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const v1Instance = "/nacos/v1/ns/instance"

func asNacos2(t *testing.T, test func(*testing.T, *cluster.Member)) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		levelled(c)
		test(t, c.Followers()[0])
	})
}

// deleteAt sends a DELETE for 127.0.0.9:80, and compares how many instances are then listed.
func deleteAt(t *testing.T, m *cluster.Member, path, service, more string, want int, headers ...string) {
	t.Helper()
	a, err := m.Call(http.MethodDelete, path+"?ip=127.0.0.9&port=80&serviceName="+service+more, "", headers...)
	if hosts, _ := m.List(service); err != nil || a.Status != http.StatusOK || len(hosts) != want {
		t.Errorf("%s %s %v: %d %s, %v; %d instances are left, want %d", path, more, headers, a.Status, a.Body, err, len(hosts), want)
	}
}

func TestDeregistration_FindsTheOnlyOtherCluster(t *testing.T) {
	asNacos2(t, func(t *testing.T, m *cluster.Member) {
		for _, named := range []string{"", "SH", "DEFAULT_GROUP"} {
			for _, path := range []string{v1Instance, "/nacos/v2/ns/instance", "/nacos/v3/client/ns/instance", "/nacos/v3/admin/ns/instance"} {
				for _, ephemeral := range []bool{true, false} {
					service := fmt.Sprint("pay-", ephemeral)
					m.MustRegister(service, "127.0.0.9", 80, "clusterName=BJ", fmt.Sprint("ephemeral=", ephemeral))
					deleteAt(t, m, path, service, fmt.Sprint("&clusterName=", named, "&ephemeral=", ephemeral), 0)
				}
			}
			m.MustRegister("db", "127.0.0.9", 80, "clusterName=BJ", "ephemeral=false")
			body := grpcclient.InstanceBody("db", "deregisterInstance", "127.0.0.9", 80)
			body["instance"].(grpcclient.Object)["clusterName"] = named
			dial(t, m).OK("PersistentInstanceRequest", body)
			if hosts, _ := m.List("db"); len(hosts) > 0 {
				t.Errorf("gRPC with cluster %q leaves %v", named, hosts)
			}
		}
	})
}

func TestDeregistration_LeavesAnotherClusterInDoubt(t *testing.T) {
	asNacos2(t, func(t *testing.T, m *cluster.Member) {
		m.MustRegister("db", "127.0.0.9", 80, "clusterName=BJ", "ephemeral=false")
		m.MustRegister("db", "127.0.0.9", 80, "clusterName=SH", "ephemeral=false")
		deleteAt(t, m, v1Instance, "db", "", 2)
		deleteAt(t, m, v1Instance, "db", "&clusterName=SH", 1)
		deleteAt(t, m, v1Instance, "db", "&clusterName=SH", 1) // a repeat
		deleteAt(t, m, v1Instance, "db", "&ephemeral=true", 1)
		deleteAt(t, m, v1Instance, "db", "", 1, "Client-Version: rollcall-go:v1.2.0")
		deleteAt(t, m, v1Instance, "db", "", 0, "User-Agent: "+java2)

		dial(t, m).OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "127.0.0.9", 80))
		deleteAt(t, m, v1Instance, "pay", "&clusterName=SH", 1, "User-Agent: "+java2)
		deleteAt(t, m, v1Instance, "pay", "&clusterName=SH", 0)
	})
}

func TestDeregistration_AsNacos1MeansItsCluster(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := newest(t, 1, func(o *server.Options) { o.V1Compat = "1.4" }).Leader()
		m.MustRegister("pay", "127.0.0.9", 80, "clusterName=BJ")
		deleteAt(t, m, v1Instance, "pay", "", 1)
		deleteAt(t, m, "/nacos/v2/ns/instance", "pay", "", 0)
	})
}

func TestDeregistration_AnSDKsRetryLeavesASuccessorInAnotherCluster(t *testing.T) {
	asNacos2(t, func(t *testing.T, m *cluster.Member) {
		m.MustRegister("pay", "127.0.0.9", 80, "clusterName=BJ")
		deleteAt(t, m, v1Instance, "pay", "&clusterName=BJ", 0, "User-Agent: "+java2)
		time.Sleep(time.Second)
		m.MustRegister("pay", "127.0.0.9", 80, "clusterName=SH")
		deleteAt(t, m, v1Instance, "pay", "&clusterName=BJ", 1, "User-Agent: "+java2)
		deleteAt(t, m, v1Instance, "pay", "&clusterName=BJ", 0)
	})
}
