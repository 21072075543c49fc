package clitest_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/admin"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/backups"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/configs"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/diagnose"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/inspect"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/manifest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/bridge"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/traffic"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const withoutBeats = " -m preserved.heart.beat.timeout=600000 -m preserved.ip.delete.timeout=900000"

func commands() []*cobra.Command {
	return slices.Concat(admin.Commands(), inspect.Commands(), traffic.Commands(), diagnose.Commands(), manifest.Commands(), []*cobra.Command{configs.Command(), backups.Command()})
}

// twoSites has pay in both sites and tax in west.
type twoSites struct {
	*clitest.Shell
	east, west *cluster.Member
}

func inTwoSites(t *testing.T, test func(*testing.T, twoSites), tweaks ...func(*server.Options)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s, east, west := clitest.Sites(t, commands, tweaks...)
		for _, instance := range []string{"pay 127.1.0.1:80", "pay 127.2.0.1:80 --context west", "tax 127.2.0.2:80 --context west"} {
			s.Must("register " + instance + withoutBeats)
		}
		s.Until("instances -n west", clitest.Prints("tax"))
		s.Until("instances -n east --context west", clitest.Prints("pay"))
		test(t, twoSites{s, east, west})
	})
}

// says matches the standard error followed by the standard output.
func (s twoSites) says(line string, code int, pattern string) {
	s.T.Helper()
	if r := s.Exec(line); r.Code != code || !regexp.MustCompile(pattern).MatchString(r.Stderr+r.Stdout) {
		s.T.Errorf("%s: want exit %d and %s, got %+v", line, code, pattern, r)
	}
}

func (s twoSites) write(name, content string) {
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		s.T.Fatal(err)
	}
}

func TestLinks_CommandsFollowTheLossOfASite(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.says("status", 0, "west +l +public +live +2 ")
		s.says("namespaces", 0, "MIRROR OF(?s:.*)west .*public by link l .live")
		s.says("doctor", 0, "warn +no fallback uses mirror west")
		s.Must("namespaces set public --fallback west -y --wait")
		s.says("doctor", 0, "links +- +ok")

		s.west.Stop()
		time.Sleep(40 * time.Second)
		s.says("status", 0, "stale +2 +[0-9]+s .*connection refused")
		s.says("status -o yaml", 0, "state: stale")
		s.says("doctor", 1, "FAIL +link l: mirror west is stale")
		s.says("namespaces set lab --fallback west -y", 0, "fall back to west .a stale mirror")
		s.write("m", "apiVersion: rollcall/v1\nfallbacks: [{namespace: dev, sources: [west]}]")
		s.says("apply -f m --dry-run", 0, "stale mirror")
		const failedWait = "(?s)behind link l.*--ignore links"
		for _, what := range []string{"pay 127.1.0.1", "--ip 127.1.0.1", "--inside 127.1.0.0/16"} {
			s.says("drain --dry-run "+what, cli.ExitFailure, "failover.*stale mirror")
			s.says("drain -y "+what, cli.ExitFailure, "--allow stale-failover")
			s.says("drain --allow stale-failover "+what, 0, "failover.*stale mirror")
			s.says("drain -y --wait-timeout 1s "+what, cli.ExitDiffers, failedWait)
			s.says("undrain --wait-timeout 1s -o json "+what, cli.ExitDiffers, failedWait+".*\"links\"")
			s.says("undrain --wait --ignore link=l "+what, 0, "left out on request")
		}
		s.says("set pay 127.1.0.1 --weight 2 --wait-timeout 1s", cli.ExitDiffers, failedWait)
		s.says("deregister pay 127.1.0.1 --allow stale-failover --wait-timeout 1s", cli.ExitDiffers, failedWait)

		time.Sleep(3 * time.Minute)
		s.says("status", 0, "expired +0 (?s:.*)the export lease of namespace public has expired")
	})
}

func TestLinks_AMirrorTakesOnlyDrains(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback west -y")
		for _, line := range []string{"deregister tax 127.2.0.2", "set tax 127.2.0.2 --weight 2", "services set tax -m a=b"} {
			s.says(line+" -n west", cli.ExitUsage, "mirror")
		}
		s.says("drain tax 127.2.0.2", 1, "change it in the other cluster of link l, as tax -n public; a drain with -n west stops only this site's calls\n")
		s.says("drain --inside 127.2.0.0/16 -A --dry-run", 0, "west is a mirror")
		s.Must("namespaces create second")
		s.says("drain --all -A --dry-run", 0, "failover")
		s.says("drain pay 127.2.0.1 -n west -y --wait", 0, "west is a mirror")
		s.says("drain --ip 127.2.0.2 -A -y --wait", cli.ExitDiffers, "registered in a linked one")
		s.Must("drain --ip 127.2.0.2 -A -y --wait --ignore links")
		s.Must("drain --ip 127.2.0.2 -A -y --wait --context west")
		s.Must("drain --ip 127.2.0.2 -A -y --wait")
		s.says("undrain --ip 127.2.0.2 -A --wait", cli.ExitDiffers, "drain ended; it is disabled in the other site")
	})
}

func TestLinks_ManifestsAndMigrationLeaveMirrorsOut(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set west --name West")
		s.Must("drain pay 127.2.0.1 -n west -y")
		export := s.Must("export")
		if strings.Contains(export, "tax") || strings.Count(export, "127.2.0.1") != 1 {
			t.Errorf("want only the drain of the mirror:\n%s", export)
		}
		for _, file := range []string{export, "apiVersion: rollcall/v1\nnamespaces: []\nservices: []\ninstances: []"} {
			s.write("m", file)
			s.says("apply -f m --prune -y", 0, "No changes")
		}
		s.write("m", "apiVersion: rollcall/v1\ninstances: [{namespace: west, service: a, ip: 127.0.0.9, port: 1}]")
		s.says("apply -f m", cli.ExitUsage, "west is a mirror")

		c, err := api.New(api.Config{Addrs: []string{s.east.HTTP}, Timeout: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		if bridged, err := (bridge.Rollcall{API: c}).Read(t.Context(), nil); err != nil || len(bridged.Instances) != 1 {
			t.Errorf("the bridge reads %+v, %v", bridged, err)
		}
		if compared, err := c.OwnServices(t.Context()); err != nil || len(compared) != 1 {
			t.Errorf("compare reads %+v, %v", compared, err)
		}
	})
}

func TestLinks_ThePlanOfARestoreLeavesMirrorsAlone(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback west -y")
		s.Must("backup save a")
		s.says("backup inspect a", 0, "mirror +west by link l")
		s.Must("register new 127.2.0.3:80 --context west" + withoutBeats)
		s.Must("deregister pay 127.2.0.1 --context west --wait")
		s.Must("backup verify --live a")
		s.says("backup restore a -y --exact", 0, "services +1 +1\ninstances +1 +1\n(?s:.*)digest.*\nwith --exact(?s:.*)restored a: .*1 instance")
		s.says("services -n west", 0, "new")
		s.Must("backup verify --live a")

		s.Must("register own 127.2.0.4:80 -n west --context west")
		s.Must("backup save b --context west")
		s.says("backup verify --live b", cli.ExitDiffers, "would refuse")
		s.says("backup restore b --allow-foreign --undo-file u", 1, "nothing was restored: .*namespace west, which is a mirror")
	})
}

func TestConfigsDiff_ComparesTwoClusters(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.write("one", "a: 1\n")
		s.write("two", "a: 2\n")
		s.Must("configs set a.yaml -f one")
		s.Must("configs set a.yaml -f two --context west")
		s.says("configs diff --to-context west", cli.ExitDiffers, "--- east: .*\n... west: .*\n.*\n-a: 1\n.a: 2")
		s.says("configs diff b.yaml --to-context west", cli.ExitNotFound, "neither")
		s.says("configs diff --to-context west --to-namespace dev", cli.ExitDiffers, "west: Namespace dev has no")
		for _, bad := range []string{"east", "north", "", "west -f one", "west a.yaml 1"} {
			s.says("configs diff --to-context="+bad, cli.ExitUsage, "context")
		}
		s.Must("configs set a.yaml -f two")
		s.says("configs diff --to-context west", 0, "No differences")
		s.west.Stop()
		s.says("configs diff --to-context west", cli.ExitUnavailable, "west: ")
	})
}

func TestConfigsDiff_KeepsCredentialsApart(t *testing.T) {
	serve := func(id, authorization string) string {
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if got := r.Header.Get("Authorization"); !regexp.MustCompile(authorization).MatchString(got) {
				t.Errorf("%s got %q", id, got)
			}
			w.Write([]byte(`{"ready":true,"items":[],"clusterId":"` + id + `"}`))
		}))
		t.Cleanup(node.Close)
		return node.URL
	}
	s := clitest.New(t, commands)
	err := contexts.Update(func(f *contexts.File) error {
		f.Contexts["west"] = contexts.Context{Addrs: []string{serve("west", "^Bearer w$")}, Token: "w"}
		f.Contexts["open"] = contexts.Context{Addrs: []string{serve("open", "^$")}}
		f.Current = "west"
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv(cli.EnvName("addr"), serve("east", "^Bearer e$|^Basic "))
	t.Setenv(cli.EnvToken, "e")
	t.Setenv(cli.EnvPassword, "p")
	for _, rest := range []string{"west", "open", "west --user ann", "open --user ann"} {
		s.Must("configs diff --to-context " + rest)
	}
}

func TestLinks_AnEvacuationOfTheWrongSiteFails(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		const evacuate = "drain -A --inside 127.2.0.0/16 -y --wait"
		for range 2 {
			s.says(evacuate, cli.ExitDiffers, "registered in a linked one")
		}
		s.Must(evacuate + " --ignore link=l")
		s.Must(evacuate + " --context west")
		s.Must(evacuate)
	})
}

func TestLinks_PlansAndDoctorNameWhatTheyCannotSee(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.says("drain --all --dry-run", 0, "does not count those behind link l")
		s.Must("drain --all -n west -y")
		s.says("doctor", 0, "warn +mirror west is drained")
	})
}
