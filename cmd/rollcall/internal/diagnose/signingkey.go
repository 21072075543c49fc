package diagnose

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const keyCheck = "signing key"

// checkSigningKey has no finding for a key that strangers could never read, unless an access key is older than it.
func checkSigningKey(ctx context.Context, s *cli.Session) (findings []finding) {
	var key apiv1.SigningKey
	if err := s.API.Do(ctx, survey("signing-key"), &key); err != nil {
		return []finding{{keyCheck, "", warned, notChecked(err), ""}}
	}
	if key.Exposed {
		findings = append(findings, finding{keyCheck, "", warned,
			"strangers could read it while a node of 1.4.0 or earlier ran without --auth, and can sign logins with it",
			"once no such node is left, set a new password for each administrator, and run " + s.CommandLine("accounts", "rotate-key")})
	}
	for _, old := range key.Accepted {
		if old.Exposed {
			findings = append(findings, finding{keyCheck, "", passed,
				"replaced key " + old.Fingerprint + ", which strangers could read, is accepted until " + old.Until.UTC().Format(time.RFC3339) +
					"; rotate-key --now ends it sooner", ""})
		}
	}
	for _, t := range key.AccessKeys {
		if t.OldKey {
			findings = append(findings, finding{"tokens", "", warned,
				"access key " + t.Name + " derives from a replaced signing key, so an old backup reveals its secret", s.ReplaceAccessKey(t)})
		}
	}
	return findings
}
