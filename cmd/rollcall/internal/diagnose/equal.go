package diagnose

import (
	"net/netip"
	"slices"
	"strings"
)

// equalSetting is a setting of rollcall serve that must be equal on all members.
type equalSetting struct {
	flag   string
	also   []string            // further flags that go into the value
	key    string              // in a member's report; by default the flag with underscores
	form   func(string) string // one spelling for all values that mean the same
	needs  string              // it has an effect only on members that report this key as true
	want   string              // the right value if members differ; by default that of most members
	check  string              // by default settingsCheck
	result string              // by default warned
	effect string
}

// equalSettings is the one list that doctor compares and docs/settings.md marks. Values are printed, so none may hold a secret.
var equalSettings = []equalSetting{
	{flag: "auth-strict-password-change", needs: "logins", want: "true", check: passwordsCheck, effect: "a login token is enough to change a password there"},
	{flag: "auth-min-password-length", form: zeroIs("1"), needs: "logins", effect: "members accept different passwords"},
	{flag: "auth-token-ttl", needs: "logins", effect: "a login's lifetime depends on the member"},
	{flag: "ldap-url", form: setOrNot, check: signInCheck, effect: "people can sign in only on some members"},
	{flag: "oidc-name-claim", needs: "oidc", check: signInCheck, effect: "a new account's name depends on the member"},
	{flag: "ldap-* or --oidc-*", key: "sign_in", also: signInFlags, check: signInCheck, effect: "these digests differ, so a person's roles depend on the member; rollcall serve --check prints the settings"},
	{flag: "external-url", form: strings.ToLower, effect: "links lead people to different addresses"},
	{flag: "trusted-proxies", form: networks, effect: "some members take a proxy for the client"},
	{flag: "audit-log", effect: "only some members record changes"},
	{flag: "http-tls-cert-file", form: setOrNot, effect: "HTTPS works only on some members"},
	{flag: "tls-required", effect: "only some members refuse plain text"},
	{flag: "http-tls-required", needs: "tls_optional", effect: "only some members refuse plain HTTP"},
	{flag: "http-tls-client-ca-file", form: setOrNot, effect: "only some members ask HTTP clients for a certificate"},
	{flag: "grpc-addr", form: offOrOn, effect: "only some members serve gRPC"},
	{flag: "grpc-tls-cert-file", form: setOrNot, effect: "gRPC over TLS works only on some members"},
	{flag: "grpc-tls-client-ca-file", form: setOrNot, effect: "only some members ask gRPC clients for a certificate"},
	{flag: "grpc-max-list-size", key: "grpc_max_list_mib", form: zeroIs("10"), effect: "only some members send a large list"},
	{flag: "context-path", result: failed, effect: "clients get 404 from some members"},
	{flag: "v1-compat", form: zeroIs("1.4"), effect: "members respond differently to the v1 API"}, // only 1.4.0 reports an empty value
	{flag: "config-service", want: "true", check: "configurations", effect: "its clients use their local copies"},
	{flag: "python-negotiation", effect: "Python clients get MCP servers and agents only from some members"},
	{flag: "java-short-connections", effect: "the death of some members delays the heartbeats of Java 1.x"},
	{flag: "client-pause-limit", form: zeroIs("10s"), effect: "a paused client keeps its instances only on some members"},
	{flag: "session-ttl", effect: "the leader and a member disagree on when its sessions end"},
	{flag: "stale-restart-window", effect: "only some members serve reads after a restart without a leader"},
	{flag: "empty-service-ttl", effect: "how long an empty service stays depends on who leads"},
	{flag: "dead-member-timeout", effect: "whether a silent member is dropped depends on who leads"},
	{flag: "backup-dir", form: setOrNot, effect: "whether backups are saved there depends on who leads"},
	{flag: "backup-s3-url", form: setOrNot, effect: "whether backups are uploaded depends on who leads"},
	{flag: "backup-interval", needs: "backups", effect: "the schedule of backups depends on who leads"},
	{flag: "backup-keep", needs: "backups", effect: "a leader with the lower number deletes older backups"},
	{flag: "backup-recipient", also: []string{"backup-recipients-file"}, key: "backup_recipients", form: setOrNot, needs: "backups", effect: "some leaders save plain backups"},
	{flag: "webhooks", form: sortedList, check: webhooksCheck, effect: "which webhooks get events depends on who leads"},
	{flag: "dns-domain", needs: "dns", effect: "a name resolves only on some members"},
	{flag: "dns-namespaces", needs: "dns", form: sortedList, effect: "a name resolves only on some members"},
	{flag: "dns-recursors", needs: "dns", form: setOrNot, effect: "other names resolve only on some members"},
	{flag: "dns-ttl", needs: "dns", effect: "how long resolvers keep an answer depends on the member"},
	{flag: "dns-udp-size", needs: "dns", form: zeroIs("1232"), effect: "some members cut large answers short"},
}

// signInFlags go into the digest of a member's sign-in settings.
var signInFlags = []string{"ldap-roles", "ldap-user-base", "ldap-user-attribute", "ldap-user-filter", "ldap-group-base", "ldap-group-filter",
	"oidc-roles", "oidc-issuer", "oidc-client-id", "oidc-groups-claim", "oidc-scopes", "oidc-skip-userinfo"}

// MustBeEqual reports whether doctor compares a flag of rollcall serve between the members.
func MustBeEqual(flag string) bool {
	if flag == "auth" { // by checkAuthMode
		return true
	}
	return slices.ContainsFunc(equalSettings, func(s equalSetting) bool { return s.flag == flag || slices.Contains(s.also, flag) })
}

// setOrNot is for paths and addresses, which may differ between machines.
func setOrNot(value string) string {
	if value == "" || value == "0" {
		return ""
	}
	return "set"
}

// offOrOn is for the address of a port that is on by default.
func offOrOn(address string) string {
	if address == "" {
		return "off"
	}
	return "enabled"
}

// zeroIs is for a setting whose zero value selects the default.
func zeroIs(standard string) func(string) string {
	return func(value string) string {
		if value == "" || value == "0" || value == "0s" {
			return standard
		}
		return value
	}
}

func sortedList(list string) string {
	items := strings.Split(list, ",")
	slices.Sort(items)
	return strings.Join(slices.Compact(items), ",")
}

// networks writes an address as the network that holds only it.
func networks(list string) string {
	items := strings.Split(list, ",")
	for i, item := range items {
		if ip, err := netip.ParseAddr(item); err == nil {
			items[i] = netip.PrefixFrom(ip.Unmap(), ip.Unmap().BitLen()).String()
		} else if network, err := netip.ParsePrefix(item); err == nil {
			items[i] = network.Masked().String()
		}
	}
	return sortedList(strings.Join(items, ","))
}
