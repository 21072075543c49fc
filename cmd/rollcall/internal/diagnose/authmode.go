package diagnose

import (
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

const passwordsCheck = "passwords"

// modeOf is the mode in force. A node up to 1.4.0 reports only whether it has --auth.
func modeOf(n apiv1.NodeDiagnostics) account.AuthMode {
	switch {
	case n.Auth:
		return account.AuthOn
	case n.AuthMode == account.AuthRemote.String():
		return account.AuthRemote
	}
	return account.AuthOff
}

// checksPasswords is false only for a node up to 1.4.0 without --auth.
func checksPasswords(n apiv1.NodeDiagnostics) bool { return n.Auth || n.AuthMode != "" }

func setsAuthOff(n apiv1.NodeDiagnostics) bool { return n.AuthSetting == account.AuthOff.String() }

// overridesDecision is true for a node that has been opened on loopback, as for a lost password.
func overridesDecision(n apiv1.NodeDiagnostics) bool {
	return modeOf(n) == account.AuthOff && n.AuthStored == account.AuthOn.String()
}

func whoLogsIn(n apiv1.NodeDiagnostics) string {
	switch {
	case !checksPasswords(n):
		return "nobody needs a login"
	case modeOf(n) == account.AuthOff:
		return "only administration from another machine needs a login"
	case modeOf(n) == account.AuthRemote:
		return "only other machines need a login"
	}
	return "everybody needs a login"
}

// idsWhere lists the selected members, separated by commas.
func idsWhere(nodes []apiv1.NodeDiagnostics, selected func(apiv1.NodeDiagnostics) bool) string {
	var ids []string
	for _, n := range nodes {
		if selected(n) {
			ids = append(ids, n.ID)
		}
	}
	return strings.Join(ids, ",")
}

// checkAuthMode compares the modes in force. Settings may differ, since a member without one follows the cluster.
func checkAuthMode(d apiv1.Diagnostics) []finding {
	if len(d.Nodes) == 0 {
		return nil
	}
	findings := slices.Concat(compareModes(d.Nodes), checkPendingOff(d))
	if len(findings) > 0 {
		return findings
	}
	if opened := idsWhere(d.Nodes, overridesDecision); opened != "" {
		return []finding{{passwordsCheck, opened, warned, "--auth=false is in force only because the client ports are on loopback; the cluster has stored --auth",
			"once the lost password is replaced, restart " + opened + " with the usual settings"}}
	}
	return checkWrittenDown(d.Nodes)
}

// compareModes fails for each member that asks for fewer logins than the strictest.
func compareModes(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	strictest := slices.MaxFunc(nodes, func(a, b apiv1.NodeDiagnostics) int { return int(modeOf(a)) - int(modeOf(b)) })
	isLax := func(n apiv1.NodeDiagnostics) bool { return modeOf(n) < modeOf(strictest) }
	strict := idsWhere(nodes, func(n apiv1.NodeDiagnostics) bool { return !isLax(n) })
	advice := "give all members the same ROLLCALL_AUTH, or none, and restart those that you change"
	if strictest.Auth {
		advice = fmt.Sprintf("restart %s with --auth as on %s; if you are changing it, go on one member at a time until all have the new value",
			idsWhere(nodes, isLax), strict)
	} else if strictest.AuthStored == "" { // a new member of an open cluster that is not upgraded yet
		advice = "applications without credentials are refused on " + strict + ": restart it with ROLLCALL_AUTH=false, or finish the upgrade"
	}
	for _, n := range nodes {
		if isLax(n) {
			detail := fmt.Sprintf("%s, but on %s %s", whoLogsIn(n), strict, whoLogsIn(strictest))
			findings = append(findings, finding{passwordsCheck, n.ID, failed, detail, advice})
		}
	}
	return findings
}

// checkPendingOff names the members that keep --auth=false from taking effect.
func checkPendingOff(d apiv1.Diagnostics) []finding {
	waiting := idsWhere(d.Nodes, func(n apiv1.NodeDiagnostics) bool { return setsAuthOff(n) && modeOf(n) != account.AuthOff })
	if waiting == "" {
		return nil
	}
	f := finding{Check: passwordsCheck, Node: waiting, Result: warned, Detail: "--auth=false is set, but not in force"}
	lacking := idsWhere(d.Nodes, func(n apiv1.NodeDiagnostics) bool { return !setsAuthOff(n) })
	switch {
	case lacking != "":
		f.Detail += ", because it is missing on " + lacking
		f.Advice = "to open the cluster, restart " + lacking + " with ROLLCALL_AUTH=false too; otherwise remove it from " + waiting
	case len(d.Unreachable) > 0:
		f.Detail += ", because there is no response from " + strings.Join(d.Unreachable, ",")
		f.Advice = "start every member with ROLLCALL_AUTH=false, or remove those that are gone"
	default:
		f.Advice = "the leader stores it within seconds, unless --max-feature-level holds the cluster back or a member's client ports are all on loopback"
	}
	return []finding{f}
}

// checkWrittenDown warns of a decision that only the data directories hold. The members have one mode.
func checkWrittenDown(nodes []apiv1.NodeDiagnostics) []finding {
	unset := idsWhere(nodes, func(n apiv1.NodeDiagnostics) bool { return n.AuthMode != "" && n.AuthSetting == "" })
	mode := modeOf(nodes[0])
	switch {
	case unset == "", mode == account.AuthRemote:
		return nil
	case mode == account.AuthOff:
		return []finding{{passwordsCheck, unset, warned,
			"the cluster is open, but no setting says so here: rebuilt, or restarted without its volumes, it would be a new one and refuse other machines",
			"write ROLLCALL_AUTH=false into the settings of " + unset}}
	}
	return []finding{{passwordsCheck, unset, warned,
		"the cluster has stored --auth, but no setting says so here: rebuilt, or restarted without its volumes, it would be a new one and ask a node's own machine for no login",
		"write ROLLCALL_AUTH=true into the settings of " + unset}}
}
