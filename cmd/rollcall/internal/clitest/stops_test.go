package clitest_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// withPay has three nodes with the service pay, whose only instance is at 127.1.0.1.
func withPay(t *testing.T, tweak func(*server.Options), test func(*clitest.Shell, *cluster.Cluster)) {
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, commands, tweak)
		s.Must("register pay 127.1.0.1:80" + withoutBeats)
		test(s, c)
	})
}

func dial(s *clitest.Shell, c *cluster.Cluster) *grpcclient.Client {
	return grpcclient.Dial(s.T, c.Members()[1].Node.GRPC().Addr().String())
}

// native calls n1, and returns the body of a success.
func native(s *clitest.Shell, c *cluster.Cluster, method, target string) string {
	answer, err := c.Members()[0].Call(method, apiv1.Prefix+target, "")
	if err != nil || answer.Status != http.StatusOK {
		s.T.Fatalf("%s %s: %v, %v", method, target, answer, err)
	}
	return answer.Body
}

func subscribes(s *clitest.Shell, c *cluster.Cluster) {
	dial(s, c).Subscribe("pay", "")
	time.Sleep(time.Second)
}

func does(lines ...string) func(*clitest.Shell, *cluster.Cluster) {
	return func(s *clitest.Shell, _ *cluster.Cluster) {
		for _, line := range lines {
			s.Must(line)
		}
	}
}

var stopLine = regexp.MustCompile(`(?m)^Stop ([a-z-]+):`)

func TestStops_AreThoseOfTheNodesPlan(t *testing.T) {
	const second = "register pay 127.1.0.2:80" + withoutBeats
	for name, row := range map[string]struct {
		before func(*clitest.Shell, *cluster.Cluster)
		stops  []string
	}{
		"a live consumer":  {subscribes, []string{apiv1.StopOutage}},
		"no consumer":      {does(), nil},
		"another instance": {does(second), nil},
		"a minimum":        {does(second, "services set pay --min-instances 2"), []string{apiv1.StopBelowMinimum}},
		"only a minimum":   {does("services set pay --min-instances 1"), []string{apiv1.StopOutage}},
		"a live fallback":  {does("register pay 127.2.0.1:80 -n dev"+withoutBeats, "namespaces set public --fallback dev -y"), nil},
		"a person's look": {func(s *clitest.Shell, c *cluster.Cluster) {
			if _, err := c.Leader().Call(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=pay", "", "User-Agent: curl/8.5.0"); err != nil {
				s.T.Fatal(err)
			}
		}, nil},
		"a provider that subscribes to itself": {func(s *clitest.Shell, c *cluster.Cluster) {
			s.Must("deregister pay 127.1.0.1")
			spring := dial(s, c)
			spring.OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "127.1.0.1", 80))
			spring.Subscribe("pay", "")
		}, nil},
		"a consumer whose node is lost": {func(s *clitest.Shell, c *cluster.Cluster) {
			subscribes(s, c)
			c.Members()[1].Kill()
		}, []string{apiv1.StopOutage}},
	} {
		t.Run(name, func(t *testing.T) {
			withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
				row.before(s, c)
				var plan apiv1.DrainPlan
				if err := json.Unmarshal([]byte(native(s, c, http.MethodGet, "/drain/plan?ip=127.1.0.1")), &plan); err != nil {
					s.T.Fatal(err)
				}
				var planned []string
				for _, stop := range plan.Stops {
					planned = append(planned, stop.Name)
				}
				if !slices.Equal(planned, row.stops) {
					s.T.Errorf("the plan has the stops %q", planned)
				}
				for _, line := range []string{
					"drain pay 127.1.0.1 -y", "drain --ip 127.1.0.1 -y", "drain --inside 127.1.0.1/32 -y", "set pay 127.1.0.1 --weight 0 -y", "deregister pay 127.1.0.1",
				} {
					if len(row.stops) == 0 {
						line += " --dry-run"
					}
					s.Stdin = "y\n"
					r := s.Exec(line)
					var shown []string
					for _, m := range stopLine.FindAllStringSubmatch(r.Stderr, -1) {
						shown = append(shown, m[1])
					}
					if !slices.Equal(shown, row.stops) || (r.Code == cli.ExitOK) != (len(row.stops) == 0) {
						s.T.Errorf("%s: %+v", line, r)
					}
				}
				passes := " --yes"
				if len(row.stops) > 0 {
					passes = " --allow " + row.stops[0]
				}
				if out := s.Must("drain pay 127.1.0.1 --wait --ignore network=127.0.0.0/8" + passes); strings.Contains(out, "no change") {
					s.T.Errorf("a command that stopped has drained it: %s", out)
				}
			})
		})
	}
}

func TestStops_CountTheConsumersOfAnotherSite(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback west -y")
		s.Must("drain tax 127.2.0.2 --context west -y --dry-run")
		s.east.Must(t, http.MethodGet, "/nacos/v1/ns/instance/list", "serviceName=tax")
		s.Fails("drain tax 127.2.0.2 --context west -y", cli.ExitFailure, "--allow outage")
	})
}

func TestStops_BlockNoRepair(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
		does("register pay 127.2.0.1:80 -n dev"+withoutBeats, "register pay 127.2.0.2:80 -n dev"+withoutBeats, "namespaces set public --fallback dev -y")(s, c)
		subscribes(s, c)
		s.Stdin = manifestHeader + "services: [{service: pay, minInstances: 2}]"
		s.Must("apply -f -")
		for _, target := range []string{"pay 127.1.0.1", "--ip 127.1.0.1", "--all"} {
			s.Must("drain -y " + target)
			s.Fails("undrain --require-serving "+target, cli.ExitFailure, "below its minimum") // the end of the failover leaves one instance
			s.Must("undrain --wait " + target)
		}
		s.Must("register pay 127.1.0.1:80 --disabled" + withoutBeats)
		s.Must("register pay 127.1.0.1:80" + withoutBeats)
	})
}

func TestStops_AManifestMayLowerAMinimumButNotHideBehindIt(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, _ *cluster.Cluster) {
		s.Must("register pay 127.1.0.2:80" + withoutBeats)
		s.Must("services set pay --min-instances 2")
		const drain = "overrides: [{service: pay, ip: 127.1.0.1, port: 80, enabled: false}]\n"
		s.Stdin = manifestHeader + drain + "services: [{service: pay, minInstances: 3}]"
		s.Fails("apply -f - --yes", cli.ExitFailure, "--allow below-minimum")
		s.Stdin = manifestHeader + drain + "services: [{service: pay, minInstances: 1}]"
		s.Must("apply -f -")
	})
}

func TestStops_ARegistrationCannotHideTheLastInstance(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
		subscribes(s, c)
		s.Must("drain -m zone=a --yes")
		s.Fails("register pay 127.1.0.1:80 -m zone=a", cli.ExitFailure, "--allow outage")
		if plan := native(s, c, http.MethodGet, "/drain/plan?ip=127.1.0.1&weight=own&metadata=zone=a"); !strings.Contains(plan, `"stops":[{"name":"outage"`) {
			s.T.Errorf("the console's plan of the same metadata: %s", plan)
		}
		s.Must("register pay 127.1.0.2:80 -m zone=a")
		s.Must("register pay 127.1.0.1:80 -m lane=blue" + withoutBeats)
		s.Must("drain -m lane!=blue --yes")
		s.Fails("register pay 127.1.0.1:80", cli.ExitFailure, "--allow outage")
	})
}

func TestStops_CountTheBorrowersThatTheCallerMayNotRead(t *testing.T) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := openSite(t, 1, nil)
		s.Must("register pay 127.1.0.1:80 -n shared" + withoutBeats)
		s.Must("namespaces set prod --fallback shared --yes")
		s.call("shop", http.MethodGet, "/nacos/v1/ns/instance/list?namespaceId=prod&serviceName=pay", "")
		token := strings.TrimSpace(s.Must("tokens create deploy shared rw"))
		t.Setenv(cli.EnvName("user"), "")
		t.Setenv(cli.EnvName("token"), token)
		s.Fails("drain pay 127.1.0.1 -n shared --yes", cli.ExitFailure, "Stop outage: The change would harm a service that falls back")
	})
}

func TestHostDrain_FailsIfASeparateDrainEndsFirst(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, _ *cluster.Cluster) {
		s.Must("drain pay 127.1.0.1 --for 10m --yes")
		s.Fails("drain --ip 127.1.0.1 --for 1h --wait", cli.ExitDiffers, "ends earlier")
		s.Must("drain --ip 127.1.0.1 --for 5m --wait")
	})
}

func TestStops_ADoubtfulNamespaceStopsEveryWrite(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, _ *cluster.Cluster) {
		s.Must("namespaces set prod --name Production")
		before := s.Must("export") + s.Must("instances -A -o name")
		for _, line := range []string{
			"register tax 127.1.0.5:80", "deregister pay 127.1.0.1", "drain pay 127.1.0.1 -y", "drain --all -y", "undrain pay 127.1.0.1",
			"set pay 127.1.0.1 --weight 2", "services set pay --threshold 0.5", "services delete pay", "apply -f - --prune -y",
		} {
			for flag, stop := range map[string]string{` -n ""`: apiv1.StopEmptyNamespace, " -n Production": apiv1.StopNamespaceName} {
				s.Stdin = manifestHeader + "services: []"
				s.Fails(line+flag, cli.ExitUsage, "--allow "+stop)
			}
		}
		s.Fails("quotas set Production --instances 5", cli.ExitUsage, "--allow namespace-name")
		if after := s.Must("export") + s.Must("instances -A -o name"); after != before {
			s.T.Errorf("before:\n%s\nafter:\n%s", before, after)
		}
		s.Must(`set pay 127.1.0.1 --weight 2 -n "" --allow empty-namespace`)
	})
}

func TestUnsetVariable_SwallowsNoFlag(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, _ *cluster.Cluster) {
		for _, flags := range []string{"--reason --dry-run", "--reason -y", "-n --wait", "--reason --for=1h"} {
			s.Fails("drain pay 127.1.0.1 -y "+flags, cli.ExitUsage, "needs a value")
		}
		s.Must("drain pay 127.1.0.1 -y --reason=--dry-run")
		s.Must("undrain pay 127.1.0.1 --reason --none-such")
	})
}

func TestWait_OutlastsASilentConsumerAndSaysSoEarly(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
		s.Must("register pay 127.1.0.2:80" + withoutBeats)
		for range 3 { // Node.js polls, and exits without a sign
			c.Leader().Must(s.T, http.MethodGet, "/nacos/v1/ns/instance/list", "serviceName=pay&app=exited")
			time.Sleep(time.Second)
		}
		began := time.Now()
		job := s.Start("drain pay 127.1.0.1 --wait")
		job.Await("Waiting until")
		if after := time.Since(began); after > 3*time.Second {
			s.T.Errorf("it was silent for %s", after)
		}
		if r := job.Wait(); r.Code != cli.ExitOK || !regexp.MustCompile(`Waiting until .*\n.*exited`).MatchString(r.Stderr) {
			s.T.Errorf("%+v", r)
		}
	})
}

func TestUndrain_FailsIfAHookKeepsTheInstanceOut(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
		dial(s, c).OK("InstanceRequest", grpcclient.InstanceBody("pay", "registerInstance", "127.1.0.2", 80))
		for _, ip := range []string{"127.1.0.1", "127.1.0.2"} {
			s.Must("drain pay -y " + ip)
			native(s, c, http.MethodPost, "/instance/disable?service=pay&port=80&ip="+ip)
			s.Fails("undrain pay "+ip, cli.ExitDiffers, "stop hook")
			s.Must("set pay --enabled --weight 2 " + ip)
			native(s, c, http.MethodPost, "/instance/disable?service=pay&port=80&ip="+ip)
			s.Fails("undrain pay "+ip, cli.ExitDiffers, "stop hook")
		}
	})
}

func TestHostDrain_IsOneWriteAndOneWait(t *testing.T) {
	withPay(t, nil, func(s *clitest.Shell, c *cluster.Cluster) {
		for _, instance := range []string{"tax 127.1.0.1:81", "cart 127.1.0.1:82 -n prod"} {
			s.Must("register " + instance + withoutBeats)
		}
		var writes, waits atomic.Int32
		counted := inFrontOf(s.T, c.Leader().HTTP, func(r *http.Request, pass func() *httptest.ResponseRecorder) (int, string) {
			if r.Method == http.MethodPut {
				writes.Add(1)
			}
			if strings.HasSuffix(r.URL.Path, "/wait") {
				waits.Add(1)
			}
			response := pass()
			return response.Code, response.Body.String()
		})
		s.Must("drain --ip 127.1.0.1 -A --yes --wait" + counted)
		revisions := map[uint64]bool{}
		for _, o := range c.Leader().Node.State().Inspector().Overrides() {
			revisions[o.Revision] = true
		}
		if writes.Load() != 1 || waits.Load() != 1 || len(revisions) != 1 {
			s.T.Errorf("%d writes, %d waits, and the log entries %v", writes.Load(), waits.Load(), revisions)
		}
		if records := s.Must("audit"); strings.Count(records, "override.set") != 3 {
			s.T.Errorf("the audit log lacks an instance:\n%s", records)
		}
	})
}

func TestHostDrain_EndsForAnInstanceThatHasCrashed(t *testing.T) {
	for name, tweak := range map[string]func(*server.Options){"newest level": nil, "level 24": func(o *server.Options) { o.MaxFeatureLevel = 24 }} {
		t.Run(name, func(t *testing.T) {
			withPay(t, tweak, func(s *clitest.Shell, _ *cluster.Cluster) {
				s.Must("register tax 127.1.0.1:81 -n prod")
				s.Must("drain --ip 127.1.0.1 -A --yes --wait")
				time.Sleep(time.Minute) // tax gets no heartbeat, and is evicted
				s.Must("undrain --ip 127.1.0.1 -n prod --dry-run")
				s.Must("undrain --ip 127.1.0.1 -A --wait")
				s.Must("register tax 127.1.0.1:81 -n prod")
				if listed := s.Must("instances -A"); strings.Contains(listed, "disabled") {
					s.T.Error(listed)
				}
			})
		})
	}
}
