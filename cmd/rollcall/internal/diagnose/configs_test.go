package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/apiv1"
)

func TestCheckConfigs_NamesANodeThatIsOffAndEachWideRoleOnce(t *testing.T) {
	found := checkConfigs([]apiv1.NodeDiagnostics{
		{ID: "n1", WideRoles: []string{"ops", "shop"}}, {ID: "n2", ConfigServiceOff: true, WideRoles: []string{"ops", "shop"}},
	})
	if len(found) != 2 || found[0].Node != "n2" || !strings.HasSuffix(found[1].Detail, ": ops, shop") {
		t.Errorf("got %+v", found)
	}
	if found := checkConfigs([]apiv1.NodeDiagnostics{{ID: "n1"}}); found != nil {
		t.Errorf("a node with defaults: %+v", found)
	}
}
