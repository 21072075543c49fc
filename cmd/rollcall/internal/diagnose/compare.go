package diagnose

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const settingsCheck = "settings"

// compareSettings names the members that differ from the others in one of equalSettings.
func compareSettings(nodes []apiv1.NodeDiagnostics) (findings []finding) {
	if len(nodes) < 2 {
		return nil
	}
	var unknown []string
	for _, s := range equalSettings {
		holders, complete := s.holders(nodes)
		findings = append(findings, s.judge(holders)...)
		if !complete {
			unknown = append(unknown, "--"+s.flag)
		}
	}
	if len(unknown) > 0 {
		return append(findings, finding{settingsCheck, "", passed, "not compared on members of an earlier release: " + strings.Join(unknown, ", "), ""})
	}
	if len(findings) == 0 {
		return []finding{{settingsCheck, "", passed, "the members agree", ""}}
	}
	return findings
}

// reportsOf returns what each member has reported, by its id. Either certificate counts for both client ports.
// While a member runs 1.4.0 it does not, so that an upgrade with equal flags raises no warning.
func reportsOf(nodes []apiv1.NodeDiagnostics) map[string]map[string]string {
	allShare := idsWithTLS(nodes, func(c clientTLS) bool { return !c.shares }) == ""
	reports := map[string]map[string]string{}
	for _, n := range nodes {
		all := reported(n)
		if allShare && clientTLSOf(n).hasCertificate {
			all["http_tls_cert_file"] = "set"
			all["grpc_tls_cert_file"] = "set"
		}
		reports[n.ID] = all
	}
	return reports
}

// reported returns a member's settings, and what follows from them and from the rest of its report.
func reported(n apiv1.NodeDiagnostics) map[string]string {
	all := map[string]string{}
	if n.Details != nil {
		maps.Copy(all, n.Details.Settings)
	}
	all["logins"] = strconv.FormatBool(checksPasswords(n))
	all["oidc"] = strconv.FormatBool(all["oidc_issuer"] != "")
	all["dns"] = strconv.FormatBool(all["dns_addr"] != "")
	all["backups"] = strconv.FormatBool(all["backup_dir"] != "" || all["backup_s3_url"] != "")
	all["config_service"] = strconv.FormatBool(!n.ConfigServiceOff)
	all["sign_in"] = n.SignIn
	if all["http_tls_client_ca_file"] != "" {
		all["http_tls_required"] = "true"
	}
	all["tls_required"] = cmp.Or(all["tls_required"], "false") // 1.4.0 lacks it
	// --http-tls-required has an effect only while this is true.
	all["tls_optional"] = strconv.FormatBool(all["tls_required"] == "false")
	return all
}

// holders returns the ids of members by their value, without those on which the setting has no effect.
// It is not complete if a member is too old to report the setting.
func (s equalSetting) holders(nodes []apiv1.NodeDiagnostics) (holders map[string][]string, complete bool) {
	holders = map[string][]string{}
	complete = true
	reports := reportsOf(nodes)
	for _, n := range nodes {
		all := reports[n.ID]
		if s.needs != "" && all[s.needs] != "true" {
			continue
		}
		value, known := all[cmp.Or(s.key, strings.ReplaceAll(s.flag, "-", "_"))]
		if !known {
			complete = false
			continue
		}
		if s.form != nil {
			value = s.form(value)
		}
		value = cmp.Or(value, "not set")
		holders[value] = append(holders[value], n.ID)
	}
	return holders, complete
}

// judge has a finding for each member without the wanted value, or else without that of most members.
func (s equalSetting) judge(holders map[string][]string) (findings []finding) {
	if len(holders) < 2 {
		return nil
	}
	values := slices.Sorted(maps.Keys(holders))
	slices.Reverse(values) // so that set and true win a tie
	commonest := slices.MaxFunc(values, func(a, b string) int { return len(holders[a]) - len(holders[b]) })
	usual := cmp.Or(s.want, commonest)
	others := strings.Join(holders[usual], ",")
	for _, value := range slices.DeleteFunc(values, func(v string) bool { return v == usual }) {
		detail := fmt.Sprintf("--%s is %s, but %s on %s: %s", s.flag, value, usual, others, s.effect)
		advice := fmt.Sprintf("restart %s with --%s as on %s; if you are changing it, go on one member at a time until all have the new value",
			strings.Join(holders[value], ","), s.flag, others)
		if s.want == "" && len(holders[value]) == len(holders[usual]) { // nothing says which is right
			advice = fmt.Sprintf("decide which --%s is right, and restart the members that have the other", s.flag)
		}
		for _, id := range holders[value] {
			findings = append(findings, finding{cmp.Or(s.check, settingsCheck), id, cmp.Or(s.result, warned), detail, advice})
		}
	}
	return findings
}
