package mistakes

import (
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// After a change of the password, a restart alone fails at the login.
func TestRefusalAdvice_ForAnEndedLoginNamesTheNewPassword(t *testing.T) {
	advice := refusalAdvice(Refusal{Cause: apiv1.CauseBadCredentials}, false)
	if !strings.Contains(advice, "restart") || !strings.Contains(advice, "new password") {
		t.Errorf("the advice is %q", advice)
	}
}
