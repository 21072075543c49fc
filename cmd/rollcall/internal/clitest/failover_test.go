package clitest_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// withConsumers is inTwoSites with the fallbacks of the guide, and a consumer of pay in each site.
func withConsumers(t *testing.T, test func(*testing.T, twoSites)) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public --fallback west -y")
		s.Must("namespaces set public --fallback east -y --context west")
		s.gets(s.east, "pay", "127.1.0.1")
		s.gets(s.west, "pay", "127.2.0.1")
		s.says("problems", 0, "No problems")
		s.says("explain pay", 0, "failover +yes +it would fail over to west, with 1 available instance\n")
		s.says("doctor", 0, "failover +- +ok")
		test(t, s)
	})
}

// gets polls a list as a consumer, and compares its addresses. The service may be followed by further parameters.
func (s twoSites) gets(site *cluster.Member, service, want string) {
	s.T.Helper()
	response, err := site.Call(http.MethodGet, "/nacos/v1/ns/instance/list?app=shop&serviceName="+service, "")
	var got []string
	for _, match := range regexp.MustCompile(`"ip":"(.*?)"`).FindAllStringSubmatch(response.Body, -1) {
		got = append(got, match[1])
	}
	if err != nil || strings.Join(got, " ") != want {
		s.T.Errorf("%s: got %q, want %q: %v", service, got, want, err)
	}
}

// lostFailover expects the same cause in every view of the site in context.
func (s twoSites) lostFailover(context string, site *cluster.Member, cause string) {
	s.T.Helper()
	sentence := "it would not fail over: " + cause
	s.says("problems --context "+context, cli.ExitDiffers, "no_failover +public +pay +- +shop +"+sentence)
	s.says("explain pay --context "+context, 0, "failover +no +"+sentence)
	s.says("doctor --context "+context, 0, "failover +- +warn +pay in public: "+sentence)
	site.Metrics(s.T) // the leader counts only while it is scraped
	time.Sleep(6 * time.Second)
	metrics := site.Metrics(s.T)
	for _, series := range []string{`rollcall_problems{kind="no_failover"} 1`, `kind="no_failover",namespace="public",service=""} 1`} {
		if !strings.Contains(metrics, series) {
			s.T.Errorf("the metrics lack %s", series)
		}
	}
}

func TestFailover_IsLostByTheOtherSitesExport(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("drain tax --all -n west --reason test -y") // names the namespace, but gives it nothing to lend
		s.write("east.yaml", s.Must("export"))
		s.Must("undrain tax --all -n west")
		s.says("apply -f east.yaml --dry-run --context west", 0, "would replace the live mirror east by west, which does not exist here")
		s.says("apply -f east.yaml --context west", cli.ExitFailure, "would replace the live mirror east by west(?s:.*)--yes")
		s.says("problems --context west", 0, "No problems")

		s.Must("apply -f east.yaml --context west --yes")
		s.lostFailover("west", s.west, "the fallback of its namespace names west, but not the mirror east")
		s.Must("deregister pay 127.2.0.1 --context west --allow outage")
		s.gets(s.west, "pay", "")
	})
}

func TestFailover_ApplyAsksOnlyIfASourceIsUnknown(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.write("m", manifestHeader+"fallbacks: [{namespace: public, group: DEFAULT_GROUP, sources: [wets]}]")
		s.Must("drain tax 127.2.0.2 --context west -y") // so that no list changes
		s.Until("instances tax -n west", clitest.Prints("disabled"))
		s.says("apply -f m", cli.ExitFailure, "would replace the live mirror west by wets")
		for _, harmless := range []string{
			"fallbacks: [{namespace: public, sources: [west, later]}]",
			"fallbacks: [{namespace: public, sources: [spare]}]\nnamespaces: [{id: spare}]",
		} {
			s.write("m", manifestHeader+harmless)
			s.Must("apply -f m")
		}
	})
}

func TestFailover_IsLostByTheOtherSitesBackup(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("backup save east.rcbak")
		s.Must("backup restore east.rcbak --allow-foreign --yes --context west")
		s.lostFailover("west", s.west, "the fallback of its namespace names west, but not the mirror east")
	})
}

func TestFailover_IsLostByTheFallbackOfAGroup(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("namespaces set public -g DEFAULT_GROUP --fallback public/SHOP -y")
		s.lostFailover("east", s.east, "the fallback of its group names public/SHOP, but not the mirror west")
		s.Must("namespaces set public -g DEFAULT_GROUP --fallback public/SHOP,west -y")
		s.says("problems", 0, "No problems")
	})
}

func TestFailover_IsLostByADrainInTheMirror(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("drain -A --ip 127.2.0.1 -y --reason reboot")
		s.Must("drain -A --ip 127.2.0.1 -y --context west")
		s.Until("problems", clitest.Succeeds) // the other site has nothing to offer meanwhile
		s.Must("undrain -A --ip 127.2.0.1 --context west")
		time.Sleep(time.Second)
		const cause = "the drain of 127.2.0.1 in this site excludes its instances in the mirror west"
		s.lostFailover("east", s.east, cause)

		s.Must("drain pay 127.1.0.1 --allow outage")
		s.gets(s.east, "pay", "")
		s.says("problems", cli.ExitDiffers, "1 problem(?s:.*)down +public +pay .*; it does not fail over: "+cause)
	})
}

func TestFailover_AStandingDrainWithAReasonMarksAnIsolation(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("drain --inside 127.2.0.0/16 -n west -y")
		s.lostFailover("east", s.east, "the standing drain network=127.2.0.0/16 excludes its instances in the mirror west")
		s.Must("drain --inside 127.2.0.0/16 -n west -y --reason audit")
		for _, fallback := range []string{"west", "none"} {
			s.Must("namespaces set public -y --fallback " + fallback)
			const sentence = "it would not fail over: the mirror west is isolated on purpose, by the standing drain network=127.2.0.0/16 .audit."
			s.says("problems", 0, "No problems")
			s.says("explain pay", 0, "failover +no +"+sentence)
			s.says("doctor", 0, "failover +- +warn +pay, tax in public: "+sentence)
		}
	})
}

func TestFailover_ProblemsAreGroupedByCause(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("register cart 127.1.0.3:80" + withoutBeats)
		s.Must("register cart 127.2.0.3:80 --context west" + withoutBeats)
		s.Must("register unused 127.2.0.4:80 --context west" + withoutBeats)
		s.Until("instances -n west", clitest.Prints("unused"))
		s.gets(s.east, "cart", "127.1.0.3")
		time.Sleep(2 * time.Second) // a census serves for 1.5 s
		s.Must("namespaces set public --fallback none -y")
		const sentence = "it would not fail over: it has no fallback, although it is available in the mirror west\n"
		s.says("problems", cli.ExitDiffers, "2 problems(?s:.*)no_failover +public +cart, pay +- +shop +"+sentence)
		s.says("problems --kind no_failover", cli.ExitDiffers, "public +cart +- +shop +"+sentence+".*public +pay ")
		s.says("doctor", 0, "warn +cart, pay in public: "+sentence+"(?s:.*)rollcall namespaces set public --fallback west")
	})
}

func TestFailover_ExplainKnowsWhatThePlanKnows(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.says("explain pay --clusters HZ", 0, "failover +no +it would not fail over: west has no available instance in the clusters that the consumer asks for")
		s.Must("services set pay --min-instances 2")
		s.says("explain pay", 0, "failover +no +it would fail over to west, with 1 available instance, which is below its minimum")
		s.Must("services set pay --min-instances none")

		s.Must("register db 127.3.0.1:80" + withoutBeats)
		s.Must("register cart 127.1.0.3:80" + withoutBeats)
		s.Must("register db 127.3.0.1:80 --context west" + withoutBeats)
		s.Until("instances -n west", clitest.Prints("db"))
		s.gets(s.east, "db", "127.3.0.1")
		s.gets(s.east, "cart", "127.1.0.3")
		s.says("explain db", 0, "failover +no +it would not fail over: west has only the addresses of its own instances")
		s.says("explain cart", 0, "failover +no +it would not fail over: no instance is available in west")
		s.says("problems", 0, "No problems")

		s.west.Stop()
		time.Sleep(40 * time.Second)
		s.says("explain pay", 0, "failover +no +it would fail over to west, with 1 available instance, but that mirror is stale")
		s.neverSays("problems", "no_failover")
	})
}

func TestFailover_DoctorNamesANamespaceWithoutAMirror(t *testing.T) {
	withConsumers(t, func(t *testing.T, s twoSites) {
		s.Must("register pay 127.1.0.5:80 -n fresh" + withoutBeats)
		s.Must("register pay 127.1.0.6:80 -n idle" + withoutBeats)
		s.gets(s.east, "pay&namespaceId=fresh", "127.1.0.5")
		time.Sleep(2 * time.Second) // a census serves for 1.5 s
		s.says("doctor", 0, "failover +- +warn +namespaces with consumers but no mirror do not fail over to another site: fresh\n")
		s.says("explain pay -n fresh", 0, "failover +no +it would not fail over: it has no fallback\n")
	})
}

func TestFailover_ADisplayNameIsNoID(t *testing.T) {
	const id, hint = "7d3f0c1e-prod", "is the name of the namespace with the id 7d3f0c1e-prod"
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		var s twoSites
		s.Shell, s.east, s.west = clitest.Sites(t, commands, func(o *server.Options) {
			l := &o.Links.Links[0]
			l.Mirror = []link.Mirror{{From: "prod", To: "other-prod"}, {From: "typo", To: "other-typo"}}
			l.Lend = []string{"prod", "typo"}
		})
		s.write("m", manifestHeader+"namespaces: [{id: "+id+", name: prod}]\nservices: [{namespace: prod, service: pay}]")
		s.Until("apply -f m --dry-run --allow namespace-name", clitest.Succeeds)
		s.says("apply -f m --dry-run", cli.ExitUsage, hint)
		s.Must("namespaces create " + id + " --name prod")
		time.Sleep(10 * time.Second)
		s.says("doctor", 0, "warn +link l exports prod, which "+hint)
		s.says("doctor", 0, "warn +link l mirrors prod, which "+hint)
		s.says("doctor", 0, "warn +link l exports namespace typo, which does not exist")
		s.says("doctor", 0, "rollcall namespaces set "+id+" --fallback other-prod")
		s.Must("namespaces create twin --name Prod")
		s.says("doctor", 0, "warn +link l exports prod, which "+hint+" or twin")
		s.says("doctor", 0, "warn +link l mirrors prod, which "+hint+" or twin")
		s.says("doctor", 0, "(?s)set "+id+" --fallback other-prod.*set twin --fallback other-prod")
		for _, section := range []string{
			"standingDrains: [{namespace: prod, select: [all]}]",
			"fallbacks: [{namespace: prod, sources: [other-prod]}]",
			"fallbacks: [{namespace: lab, sources: [prod]}]",
			"quotas: [{namespace: prod, instances: 5}]",
			"services: [{namespace: prod, service: pay, minInstances: 1}]",
		} {
			s.write("m", manifestHeader+section)
			s.says("apply -f m --yes", cli.ExitUsage, hint)
			s.Must("apply -f m --yes --allow namespace-name")
		}
		s.says("doctor", 0, "warn +link l exports prod, which "+hint) // although the manifests have made that namespace
		s.Must("namespaces create prod")
		s.neverSays("apply -f m", hint)
		s.neverSays("doctor", hint)
	})
}
