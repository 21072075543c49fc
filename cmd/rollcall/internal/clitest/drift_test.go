package clitest_test

import (
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
)

func TestConfigsDiff_FindsDriftInEveryNamespace(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		const diff = "configs diff --to-context west -A"
		s.write("one", "a: 1\n")
		s.write("two", "a: 2\n")
		s.says(diff, 0, "No differences")
		s.Must("configs set a.yaml -f one -n prod")
		s.Must("configs set a.yaml -f two -n prod --context west")
		s.Must("configs set a.yaml -f one -n lab --context west")
		s.says(diff, cli.ExitDiffers, `(?s)2 namespaces: lab, prod.*differences in 2 conf.*\+\+\+ west: lab.*--- east: prod`)
		s.says(diff+" -o json", cli.ExitDiffers, `(?s)"namespace": "lab".*"namespace": "prod"`)
		s.Must("configs set a.yaml -f two -n prod")
		s.Must("configs set a.yaml -f one -n lab")
		s.says(diff, 0, "No differences")

		s.says("configs diff --to-context east -A", cli.ExitUsage, "both sides")
		for _, bad := range []string{diff + " -n prod", diff + " --to-namespace prod", diff + " a.yaml", "configs diff -A -f one"} {
			s.says(bad, cli.ExitUsage, "--all-namespaces needs --to-context")
		}
	})
}

func TestConfigsDiff_FailsForANamespaceThatNeitherSideHas(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.says("configs diff --to-context west -n prdo", cli.ExitNotFound, "neither cluster has namespace prdo")
		s.says("configs diff -n prdo --to-namespace tset", cli.ExitNotFound, "neither namespace prdo nor tset exists")
		s.Must("namespaces create prod --context west")
		s.says("configs diff --to-context west -n prod", 0, "No differences")
	})
}

func TestConfigsDiff_LeavesOutWhatDubboGeneratesButNotItsRules(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		const diff, revision = "configs diff --to-context west", "0123456789abcdef0123456789abcdef"
		s.write("text", "shop")
		s.write("app", `{"app":"shop","revision":"`+revision+`","services":{}}`)
		for _, generated := range []string{"mapping/a.Pay", "dubbo/a.Pay:::provider:shop", "own/a.Pay:1.0:blue:consumer:web"} {
			s.Must("configs set -f text " + generated)
		}
		s.Must("configs set -f app --context west " + revision + "/shop")
		s.says(diff, 0, "Left out 4 differences in .*Dubbo(?s:.*)No differences")
		s.says(diff+" -g mapping", cli.ExitDiffers, "differences in 1 conf")
		s.says(diff+" dubbo/a.Pay:::provider:shop", cli.ExitDiffers, "differences in 1 conf")

		for _, written := range []string{"dubbo/a.Pay::.condition-router", "dubbo/a.Pay:1.0:provider.configurators", "dubbo/shop.tag-router", revision + "/notes"} {
			s.Must("configs set -f text " + written)
		}
		s.says(diff+" -A", cli.ExitDiffers, "Left out 4 (?s:.*)differences in 4 conf")
	})
}

func TestConfigs_AChangeInALentNamespaceNamesTheOtherSite(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		const note = "the other site does not get"
		s.write("one", "a: 1\n")
		s.says("configs set a.yaml -f one --wait", 0, "Namespace public is exported.*"+note)
		s.neverSays("configs set a.yaml -f one", note)
		s.neverSays("configs set a.yaml -f one -n lab", note)
		s.says("configs delete a.yaml -y", 0, note)
		s.says("configs clone -n lab --to-namespace public -y", 0, note)
	})
}

func TestConfigsDiff_FailsForAGroupThatNeitherSideHas(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.write("one", "a: 1\n")
		s.Must("configs set SHOP/a.yaml -f one")
		s.Must("configs set SHOP/a.yaml -f one --context west")
		s.Must("configs set OTHER/a.yaml -f one -n lab")
		for _, other := range []string{"--to-context west", "--to-context west -A", "--to-namespace lab"} {
			s.says("configs diff -g SHPO "+other, cli.ExitNotFound, "neither side has a configuration in group SHPO")
		}
		s.says("configs diff -g SHOP --to-context west -A", 0, "No differences")

		// A script may go through all pairs of a namespace and a group.
		s.Must("configs set WEST/a.yaml -f one -n dev --context west")
		for _, pair := range []string{"-g SHOP -n lab", "-g OTHER", "-g WEST"} {
			s.says("configs diff --to-context west "+pair, 0, "No differences")
		}
	})
}
