package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestExamine_EachFaultGivesOneFindingWithAdvice(t *testing.T) {
	type node = apiv1.NodeDiagnostics
	peer := func(p apiv1.PeerProbe) func(*node) { return func(n *node) { n.Peers = []apiv1.PeerProbe{p} } }
	for want, spoil := range map[string]func(*node){
		"":                  func(n *node) { n.AppendP99, n.Appends = apiv1.Millis(400), 5 }, // too few to judge
		"versions warn":     func(n *node) { n.Version = "v2" },
		"fsync warn":        func(n *node) { n.AppendP99 = apiv1.Millis(400) },
		"disk warn":         func(n *node) { n.FreeDisk = 1 << 30 },
		"disk FAIL":         func(n *node) { n.FreeDisk = 1 << 20 },
		"open files warn":   func(n *node) { n.MaxConnections = 20_000 },
		"open files FAIL":   func(n *node) { n.OpenFiles = 1000 },
		"state budget warn": func(n *node) { n.Memory = &apiv1.NodeMemory{BudgetBytes: 100, StateBytes: 80} },
		"quotas warn":       func(n *node) { n.Memory = &apiv1.NodeMemory{BudgetBytes: 100, StateBytes: 79, FullestQuotaRatio: 0.8} },
		"configurations warn": func(n *node) {
			n.Memory = &apiv1.NodeMemory{Configs: &apiv1.ConfigMemory{ConfigUsage: apiv1.ConfigUsage{History: 200, Spare: 150}, HistoryShareBytes: 100}}
		},
		"clocks warn":    peer(apiv1.PeerProbe{ID: "n2", Behind: apiv1.Millis(1500)}),
		"clocks FAIL":    peer(apiv1.PeerProbe{ID: "n2", Behind: apiv1.Millis(121_000)}),
		"log time warn":  func(n *node) { n.LogAhead = apiv1.Millis(6000) },
		"advertise warn": peer(apiv1.PeerProbe{ID: "n1", Error: "refused"}),
		"peers FAIL":     peer(apiv1.PeerProbe{ID: "n2", Error: "refused"}),
		"handshake FAIL": peer(apiv1.PeerProbe{Address: "n2:7848", Error: "wrong secret", Reached: true}),
	} {
		n1 := node{ID: "n1", Version: "v1", FreeDisk: 1 << 40, Appends: 1000, MaxOpenFiles: 1024}
		n2 := n1
		n2.ID = "n2"
		spoil(&n1)
		got := ""
		for _, f := range examine(status{Status: apiv1.Status{Leader: "n1"}}, apiv1.Diagnostics{Nodes: []node{n1, n2}}) {
			if f.Result != passed {
				got += f.Check + " " + f.Result
			}
			if (f.Advice == "") != (f.Result == passed) {
				t.Errorf("advice does not fit the result: %+v", f)
			}
		}
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestCheckVersions_WarnsOfALevelThatThisVersionDoesNotServe(t *testing.T) {
	same := []apiv1.NodeDiagnostics{{ID: "n1", Version: "v1"}, {ID: "n2", Version: "v1"}}
	mixed := []apiv1.NodeDiagnostics{{ID: "n1", Version: "v2"}, {ID: "n2", Version: "v1"}}
	for name, c := range map[string]struct {
		asked apiv1.Status
		nodes []apiv1.NodeDiagnostics
		warns bool
	}{
		"before the upgrade":          {apiv1.Status{Ready: true, FeatureLevel: 23}, same, true},
		"through the upgraded node":   {apiv1.Status{FeatureLevel: 23, NotReady: "see " + levelPage}, mixed, true},
		"a node that replays its log": {apiv1.Status{FeatureLevel: 1}, mixed, false},
		"an upgrade from level 24":    {apiv1.Status{Ready: true, FeatureLevel: 24}, mixed, false},
	} {
		f := checkVersions(status{Status: c.asked}, c.nodes)
		if warns := f.Result == warned && strings.Contains(f.Advice, "from-before-140"); warns != c.warns {
			t.Errorf("%s: %+v", name, f)
		}
	}
}

func TestCheckCluster_SendsNobodyToStartMembersThatRun(t *testing.T) {
	asked := apiv1.Status{ID: "n1", Leader: "n2", Members: []apiv1.StatusMember{{ID: "n1", State: "STARTING"}, {ID: "n2", State: "UP"}}}
	findings := checkCluster(status{Status: asked, Problems: []string{"n1 is not ready"}}, apiv1.Diagnostics{})
	if len(findings) != 1 || findings[0].Advice != "do what n1 says above" {
		t.Errorf("got %+v", findings)
	}
}
