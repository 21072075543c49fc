package diagnose

import (
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// expiryWarning is how long before the end of a certificate, or of a link's token, doctor warns.
const expiryWarning = 30 * 24 * time.Hour

// checkCredentials judges certificates and account settings. It only warns.
func checkCredentials(nodes []apiv1.NodeDiagnostics, now time.Time) (findings []finding) {
	for _, n := range nodes {
		findings = append(findings, checkCertificates(n, now)...)
	}
	someStrict := slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return checksPasswords(n) && n.StrictPasswordChange })
	for _, n := range nodes {
		if n.StrictPasswordChange == someStrict { // compareSettings names the others
			findings = append(findings, checkPasswordChange(n)...)
		}
	}
	return findings
}

// checkCertificates gives one finding for each port with TLS.
func checkCertificates(n apiv1.NodeDiagnostics, now time.Time) (findings []finding) {
	for _, c := range n.Certificates {
		what, end := "certificate", c.ExpiresAt
		if !c.CAExpiresAt.IsZero() && c.CAExpiresAt.Before(end) {
			what, end = "CA", c.CAExpiresAt
		}
		f := finding{Check: "certificate", Node: n.ID, Result: warned}
		f.Detail = fmt.Sprintf("%s port: the %s expires at %s", c.Port, what, end.UTC().Format(time.RFC3339))
		switch {
		case c.Problem != "":
			f.Detail = fmt.Sprintf("%s port: %s", c.Port, c.Problem)
			f.Advice = "replace the files: new connections fail, although open ones go on"
			if c.NotYetValid {
				f.Advice = "check the clock of " + n.ID + "; if it is right, " + f.Advice
			}
		case c.Refused != "":
			f.Detail += "; changed files are not in use: " + c.Refused
			f.Advice = "correct the changed files before the next restart, which would use them"
		case end.Sub(now) < expiryWarning:
			f.Advice = "renew it (rollcall tls renew); changed files are read without a restart, unless they are systemd's credentials"
		default:
			f.Result = passed
		}
		findings = append(findings, f)
	}
	return findings
}

// checkPasswordChange gives a finding if the node takes logins.
func checkPasswordChange(n apiv1.NodeDiagnostics) []finding {
	switch {
	case !checksPasswords(n):
		return nil
	case n.StrictPasswordChange:
		return []finding{{passwordsCheck, n.ID, passed, "--auth-strict-password-change is on", ""}}
	}
	return []finding{{passwordsCheck, n.ID, warned,
		"--auth-strict-password-change is off: a login token is enough to change its account's password",
		"remove --auth-strict-password-change=false from all nodes, unless a Nacos tool changes its own password without sending " +
			"the present one; up to 1.4.0, set it to true"}}
}
