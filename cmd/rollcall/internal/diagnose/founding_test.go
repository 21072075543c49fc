package diagnose

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func TestCheckFounding_OnlyWarns(t *testing.T) {
	got := checkFounding([]apiv1.NodeDiagnostics{{ID: "n1", FoundsAlone: true}, {ID: "n2"}})
	if len(got) != 1 || got[0].Node != "n1" || got[0].Result != warned || !strings.Contains(got[0].Advice, "--join") {
		t.Errorf("findings %+v, want one warning about the --join of n1", got)
	}
}
