package diagnose

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const keyCheck = "signing key"

// checkSigningKey has no finding for a key that strangers could never read, unless an access key is older than it.
func checkSigningKey(ctx context.Context, s *cli.Session, nodes []apiv1.NodeDiagnostics) (findings []finding) {
	var key apiv1.SigningKey
	switch err := s.API.Do(ctx, survey("signing-key"), &key); {
	case api.IsNotFound(err): // an earlier release
		return nil
	case err != nil:
		return []finding{{keyCheck, "", warned, notChecked(err), ""}}
	}
	rotate := "set a new password for each administrator, and run " + s.CommandLine("accounts", "rotate-key")
	guarded := slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return n.Auth })
	switch {
	case key.Fingerprint != "" && !guarded:
		findings = append(findings, finding{keyCheck, "", warned,
			"authentication is in permissive mode: anybody can download a backup, which contains the signing key and the password hashes",
			"set --auth on all nodes; then " + rotate})
	case key.Exposed:
		findings = append(findings, finding{keyCheck, "", warned,
			"strangers could read it while a node ran without --auth, and can sign logins with it", "once all nodes have --auth, " + rotate})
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
