package diagnose

import (
	"context"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const signInCheck = "sign-in"

// checkSignIn has the members try the directory and the provider. It finds nothing in a cluster without either.
func checkSignIn(ctx context.Context, c *api.Client, nodes []apiv1.NodeDiagnostics) (findings []finding) {
	if !slices.ContainsFunc(nodes, func(n apiv1.NodeDiagnostics) bool { return n.SignIn != "" }) {
		return nil
	}
	var results []apiv1.SignInChecks
	checks := survey("sign-in")
	checks.Path += "/checks"
	if err := c.Do(ctx, checks, &results); err != nil {
		findings = append(findings, finding{signInCheck, "", failed, notChecked(err), "run doctor again"})
	}
	return append(findings, judgeSources(nodes, results)...)
}

func judgeSources(nodes []apiv1.NodeDiagnostics, results []apiv1.SignInChecks) (findings []finding) {
	for _, n := range nodes {
		at := slices.IndexFunc(results, func(r apiv1.SignInChecks) bool { return r.Node == n.ID })
		if at >= 0 {
			for _, c := range results[at].Checks {
				findings = append(findings, judgeSource(n.ID, c)...)
			}
			for _, f := range results[at].Failures {
				findings = append(findings, finding{f.Source, n.ID, warned, "a sign-in failed at " + f.At.Format(time.RFC3339) + ": " + f.Cause,
					"remove that cause if it persists; a node reports its last failed sign-in for an hour"})
			}
		} else if n.SignIn != "" && len(results) > 0 {
			findings = append(findings, finding{signInCheck, n.ID, failed, "it did not report on its directory or provider", "run doctor again"})
		}
	}
	return findings
}

// sourceAdvice goes with the warning of a check.
var sourceAdvice = map[string]string{
	apiv1.SourceLDAP: "check the groups in ldap-roles; if that server has no memberOf, add it there or set ldap-group-filter",
	apiv1.SourceOIDC: "try a sign-in; if it works, nothing is wrong",
}

func judgeSource(node string, c apiv1.SourceCheck) []finding {
	verdict := judgeAccess(node, c)
	if c.Warning == "" {
		return []finding{verdict}
	}
	warning := finding{c.Source, node, warned, c.URL + ": " + c.Warning, sourceAdvice[c.Source]}
	if c.Callback != "" {
		warning.Detail += "; its redirect URI must be " + c.Callback
	}
	if verdict.Result == passed {
		return []finding{warning}
	}
	return []finding{verdict, warning}
}

func judgeAccess(node string, c apiv1.SourceCheck) finding {
	switch {
	case c.Problem != "":
		return finding{c.Source, node, failed, c.URL + ": " + c.Problem,
			"correct the " + c.Source + " settings, or let the node reach that server; local accounts work meanwhile"}
	case c.Plain:
		return finding{c.Source, node, warned, c.URL + " works, but gets people's passwords as plain text", "use ldaps://, or turn ldap-start-tls on"}
	case c.Source == apiv1.SourceLDAP:
		return finding{c.Source, node, passed, c.URL + " lets rollcall find people", ""}
	}
	return finding{c.Source, node, passed, c.URL + " does not refuse the client; its redirect URI must be " + c.Callback, ""}
}
