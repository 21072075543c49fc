package clitest_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
)

const leftOut = "left out 1 ephemeral instance of services whose fallback has available instances: public/DEFAULT_GROUP@@pay\n"

func TestRestore_KeepsAWorkingFailover(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("backup save east.rcbak")
		s.Must("deregister pay 127.1.0.1")
		s.Must("backup verify --live east.rcbak")
		s.says("backup restore east.rcbak -y", 0, "not restore +the ephemeral instances of public/DEFAULT_GROUP@@pay: its fallback has available instances(?s:.*)"+leftOut)
		s.gets(s.east, "pay", "127.2.0.1")

		s.neverSays("backup restore east.rcbak -y --exact --undo-file undo.rcbak", "fallback has available instances")
		s.gets(s.east, "pay", "127.1.0.1")
	})
}

func TestRestore_BringsBackWhatNoFallbackReplaces(t *testing.T) {
	for name, row := range map[string]struct {
		beforeBackup, afterBackup []string
		westIsLost                bool
		want                      string
	}{
		"a persistent instance": {
			beforeBackup: []string{"register pay 127.1.0.9:80 --persistent"}, afterBackup: []string{"deregister pay 127.1.0.9"}, want: "127.1.0.9",
		},
		"the backup has no fallback": {
			beforeBackup: []string{"namespaces set public --fallback none -y"}, afterBackup: []string{"namespaces set public --fallback west -y"}, want: "127.1.0.1",
		},
		"the restore removes the source's instance": {
			beforeBackup: []string{"namespaces set public --fallback spare -y"}, afterBackup: []string{"register pay 127.1.0.9:80 --persistent -n spare"}, want: "127.1.0.1",
		},
		"the mirror is drained": {afterBackup: []string{"drain --all -n west --allow outage"}, want: "127.1.0.1"},
		"the mirror is stale":   {westIsLost: true, want: "127.1.0.1"},
	} {
		t.Run(name, func(t *testing.T) {
			withConsumers(t, func(t *testing.T, s twoSites) {
				s.east.Must(t, http.MethodPut, "/nacos/v1/ns/operator/switches", "entry=check&value=false")
				for _, line := range row.beforeBackup {
					s.Must(line)
				}
				s.Must("backup save east.rcbak")
				s.Must("deregister pay 127.1.0.1 --allow outage")
				for _, line := range row.afterBackup {
					s.Must(line)
				}
				if row.westIsLost {
					s.west.Stop()
					time.Sleep(40 * time.Second)
				}
				if row.want == "127.1.0.1" {
					s.neverSays("backup restore east.rcbak -y", "fallback has available instances")
				} else {
					s.says("backup restore east.rcbak -y", 0, leftOut)
				}
				s.gets(s.east, "pay", row.want)
			})
		})
	}
}

// West stands for a rebuilt east: the backup is another cluster's, has connections, and brings the fallback with it.
func TestRestore_InAnotherClusterLeavesOutTheConnectionsOfAServiceThatFailsOver(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set lab --fallback public -y")
		provide := func(c *grpcclient.Client, service, ip string) {
			body := grpcclient.InstanceBody(service, "registerInstance", ip, 80)
			body["namespace"] = "lab"
			c.OK("InstanceRequest", body)
		}
		address := s.east.Node.GRPC().Addr().String()
		both, second := grpcclient.Dial(t, address), grpcclient.Dial(t, address)
		provide(both, "tax", "127.1.0.7")
		provide(both, "cart", "127.1.0.7")
		provide(second, "tax", "127.1.0.7")
		s.east.Must(t, http.MethodPut, "/nacos/v2/ns/instance", "namespaceId=lab&serviceName=tax&ip=127.1.0.7&port=80&weight=3")
		s.Must("backup save east.rcbak")
		both.Close()
		second.Close()

		s.says("backup restore east.rcbak --allow-foreign -y --context west", 0, "left out 1 ephemeral instance .*: lab/DEFAULT_GROUP@@tax\n")
		s.gets(s.west, "tax&namespaceId=lab", "127.2.0.2")
		s.gets(s.west, "cart&namespaceId=lab", "127.1.0.7")
		s.Must("register tax 127.1.0.7:80 -n lab --context west" + withoutBeats)
		s.Until("instances tax -n lab -o json --context west", clitest.Prints(`"weight": 3`)) // its edit has waited for it
	})
}

func TestRestore_IsVerifiedWhenTheSourceIsPersistent(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.east.Must(t, http.MethodPut, "/nacos/v1/ns/operator/switches", "entry=check&value=false")
		s.Must("register pay 127.1.0.9:80 --persistent -n spare")
		s.Must("namespaces set public --fallback spare -y")
		s.Must("backup save east.rcbak")
		s.Must("deregister pay 127.1.0.1")
		s.says("backup restore east.rcbak -y", 0, "not restore +the ephemeral instances of public/DEFAULT_GROUP@@pay(?s:.*)"+leftOut)
		s.gets(s.east, "pay", "127.1.0.9")
		s.Must("backup verify --live east.rcbak")
	})
}

func TestRestore_NamesTheServicesThatLoseTheirFallback(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback none -y")
		s.Must("register pay 127.1.0.9:80 --persistent")
		s.east.Must(t, http.MethodPut, "/nacos/v1/ns/operator/switches", "entry=check&value=false")
		s.Must("backup save east.rcbak")
		s.Must("namespaces set public --fallback west -y")
		s.Must("deregister pay 127.1.0.1")
		s.Must("deregister pay 127.1.0.9")
		const warning = "would have no available instance afterwards.*: "
		s.says("backup restore east.rcbak", cli.ExitFailure, warning+"public/DEFAULT_GROUP@@tax\n")

		s.Must("drain --all -y") // which the restore keeps
		s.says("backup restore east.rcbak -y --context east", 0,
			warning+"public/DEFAULT_GROUP@@pay, public/DEFAULT_GROUP@@tax\n.*rollcall namespaces set public --fallback west --context=east\n")
		s.gets(s.east, "pay", "")
		s.gets(s.east, "tax", "")
	})
}

// The restore ends the fallback, so without the backup's instances the list would be empty at once.
func TestRestore_SaysThatTheOtherSitesInstancesBecomeItsOwn(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		provider := grpcclient.Dial(t, s.west.Node.GRPC().Addr().String())
		provider.OK("InstanceRequest", grpcclient.InstanceBody("cart", "registerInstance", "127.2.0.7", 80))
		s.Until("instances -n west", clitest.Prints("cart"))
		s.Must("backup save west.rcbak --context west")
		s.says("backup restore west.rcbak --allow-foreign -y", 0,
			"would lose their fallback.*this cluster's own.*: public/DEFAULT_GROUP@@cart, public/DEFAULT_GROUP@@tax\n.*namespaces set public --fallback west\n")
		s.gets(s.east, "cart", "127.2.0.7")
		time.Sleep(3 * time.Minute)
		s.gets(s.east, "cart", "")
		s.Must("namespaces set public --fallback west -y")
		s.gets(s.east, "cart", "127.2.0.7")
	})
}

func TestRestore_KeepsAFailoverWhoseSourceTheBackupAlsoNames(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("backup save east.rcbak")
		s.Must("namespaces set public --fallback west,spare -y")
		s.Must("deregister pay 127.1.0.1")
		s.says("backup restore east.rcbak --exact", cli.ExitFailure, "would replace the working failover.*: public/DEFAULT_GROUP@@pay\n")
		s.neverSays("backup restore east.rcbak", "Warning")
		s.says("backup restore east.rcbak -y", 0, "not restore +the ephemeral instances of public/DEFAULT_GROUP@@pay(?s:.*)"+leftOut)
		s.gets(s.east, "pay", "127.2.0.1")
		s.Must("backup verify --live east.rcbak")
	})
}
