package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckFounding_OnlyWarns(t *testing.T) {
	got := checkFounding([]apiv1.NodeDiagnostics{{ID: "n1", FoundsAlone: true}, {ID: "n2"}})
	if len(got) != 1 || got[0].Node != "n1" || got[0].Result != warned || !strings.Contains(got[0].Advice, "--join") {
		t.Errorf("findings %+v, want one warning about the --join of n1", got)
	}
}

func TestCheckPeers_LeavesTheChoiceAfterARecoveryToTheNodes(t *testing.T) {
	const first = "0123456789abcdef0123456789abcdef"
	recovered := lineage.Of(first).Next("aaaaaaaaaaaa")
	for other, check := range map[string]string{
		first:                                  "handshake",
		lineage.Of(first).Next("bbbbbbbbbbbb"): "join", // neither of two separate recoveries replaces the other
		"fedcba9876543210fedcba9876543210":     "join",
	} {
		refusal := "in any words, " + recovered + " is not " + other
		got := checkPeers(apiv1.NodeDiagnostics{ID: "n1", Peers: []apiv1.PeerProbe{{Address: "n2:7848", Error: refusal, Clusters: []string{recovered, other}}}})
		if len(got) != 1 || got[0].Check != check || got[0].Result != failed || !strings.Contains(got[0].Detail, other) {
			t.Errorf("%s: %+v, want a failed check %q that names the clusters", refusal, got, check)
		}
	}
}
