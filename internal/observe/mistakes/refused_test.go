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

func TestRefusalAdvice_NamesSpringsSettingsOnlyToWhoMayUseSpring(t *testing.T) {
	for agent, maySpring := range map[string]bool{
		"Nacos-Java-Client:v3.1.1": true, "Nacos-Java-Client:v1.4.7": true, "": true,
		"Nacos-Java-Client:v1.0.0": false, "Nacos-Go-Client:v2.3.5": false, "Nacos-Python-Client:v3.2.0": false, "rollcall-go:v1.1.0": false,
	} {
		for _, cause := range []string{apiv1.CauseNoCredentials, apiv1.CauseLoginRefused, apiv1.CauseForbidden} {
			advice := refusalAdvice(Refusal{Client: Client{Agent: agent}, Cause: cause}, false)
			if strings.Contains(advice, "spring.cloud") != maySpring {
				t.Errorf("%q with the cause %s is told: %s", agent, cause, advice)
			}
		}
	}
}
