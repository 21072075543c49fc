package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckConfigs_NamesNodesThatAreAllOffAndEachWideRoleOnce(t *testing.T) {
	found := checkConfigs([]apiv1.NodeDiagnostics{
		{ID: "n1", ConfigServiceOff: true, WideRoles: []string{"ops", "shop"}}, {ID: "n2", ConfigServiceOff: true, WideRoles: []string{"ops", "shop"}},
	})
	if len(found) != 3 || found[1].Node != "n2" || !strings.HasSuffix(found[2].Detail, ": ops, shop") {
		t.Errorf("got %+v", found)
	}
	if found := checkConfigs([]apiv1.NodeDiagnostics{{ID: "n1"}}); found != nil {
		t.Errorf("a node with defaults: %+v", found)
	}
}

func TestCheckConfigs_ReportsTheHoldOnce(t *testing.T) {
	found := checkConfigs([]apiv1.NodeDiagnostics{{ID: "n1", ConfigHold: true}, {ID: "n2", ConfigHold: true}})
	if len(found) != 1 || !strings.Contains(found[0].Detail, "keep their local copies") {
		t.Errorf("got %+v", found)
	}
}

func TestDoctor_NamesANodeThatLacksTheVariablesOfTheOthers(t *testing.T) {
	nodes := []apiv1.NodeDiagnostics{{ID: "n1", ConfigHold: true, AwaitsImport: true}, {ID: "n2", ConfigHold: true}}
	found := checkConfigs(nodes)
	if last := found[len(found)-1]; last.Node != "n2" || !strings.Contains(last.Detail, "absent") {
		t.Errorf("n2 is not named: %+v", found)
	}
}
