package registry

import (
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Limits of what a request may carry. Names are counted in bytes.
const (
	MaxNamespace = 128
	MaxGroup     = 128
	MaxName      = 512
	MaxCluster   = 64
	MaxIP        = 255
	MaxMetadata  = 16 << 10
	MaxApp       = 256
	// MaxInstanceID bounds an id that a client chose; every generated id would fit.
	MaxInstanceID = 1_024
	// MaxInstances bounds the instances of one service.
	MaxInstances = 20_000
	// MaxClusters bounds the clusters of one service.
	MaxClusters = 1_000
	// MaxSetting bounds a free text among the settings of a service, a cluster or a
	// namespace.
	MaxSetting = 2_048
)

// ValidateServiceKey checks namespace, group and name. Names may have the printable ASCII
// characters that Nacos 2 allows, such as the `$` and `*` of Dubbo's names, except quotes,
// angle brackets and the backslash.
func ValidateServiceKey(k ServiceKey) error {
	if len(k.Namespace) > MaxNamespace {
		return TooLong("namespaceId", k.Namespace, MaxNamespace)
	}
	if !Plain(k.Namespace) {
		return Invalid("namespaceId", k.Namespace, "holds control characters or is not UTF-8")
	}
	group, rest, _ := strings.Cut(k.Grouped, groupSeparator)
	if len(group) > MaxGroup {
		return TooLong("groupName", group, MaxGroup)
	}
	if len(rest) > MaxName {
		return TooLong("serviceName", k.Name(), MaxName)
	}
	if group == "" || rest == "" || strings.HasPrefix(rest, groupSeparator) {
		return Invalid("serviceName", k.Grouped, "must be group@@name, both not empty")
	}
	if !onlyRunes(k.Grouped, namePunctuation) {
		return Invalid("serviceName", k.Grouped, "may only have letters, digits and "+namePunctuation).Caused(CauseBadCharacters, namePunctuation)
	}
	return nil
}

const namePunctuation = "@.:_-/$*#%&+=,;!?~^|()[]{}"

// ValidateClassicKey is ValidateServiceKey with the characters of Nacos 1.4.7: letters,
// digits and `@ . : _ -`. Below feature level 3, no other name may enter the state.
func ValidateClassicKey(k ServiceKey) error {
	if !onlyRunes(k.Grouped, "@.:_-") {
		return Invalid("serviceName", k.Grouped, "may only have letters, digits and @ . : _ -")
	}
	return ValidateServiceKey(k)
}

// ValidateCluster checks a cluster name: letters, digits and `-`, as Nacos 1.4.7.
func ValidateCluster(name string) error {
	if len(name) > MaxCluster {
		return TooLong("clusterName", name, MaxCluster)
	}
	if name == "" || !onlyRunes(name, "-") {
		return Invalid("clusterName", name, "may only have letters, digits and -").Caused(CauseBadCharacters, "-")
	}
	return nil
}

// ValidateWeight checks a weight as it comes from a request: 0 to 10000.
func ValidateWeight(w float64) error {
	if math.IsNaN(w) || w < 0 || w > MaxWeight {
		return Invalid("weight", strconv.FormatFloat(w, 'g', -1, 64), "must be a number from 0 to 10000").Caused(CauseOutOfRange, MaxWeight)
	}
	return nil
}

// ValidateMetadata checks the size of a metadata set and that it is UTF-8.
func ValidateMetadata(m Metadata) error {
	if n := m.Size(); n > MaxMetadata {
		return Invalid("metadata", fmt.Sprintf("%d bytes", n), fmt.Sprintf("keys and values must not exceed %d bytes", MaxMetadata)).Caused(CauseTooLong, MaxMetadata)
	}
	for _, p := range m {
		if !utf8.ValidString(p.Key) || !utf8.ValidString(p.Value) {
			return Invalid("metadata", p.Key, "is not UTF-8")
		}
	}
	return nil
}

// ValidateApp checks the name of the application that an instance belongs to: bounded,
// UTF-8 and without control characters; empty is fine.
func ValidateApp(app string) error {
	if len(app) > MaxApp {
		return TooLong("app", app, MaxApp)
	}
	if !Plain(app) {
		return Invalid("app", app, "holds control characters or is not UTF-8")
	}
	return nil
}

// ValidateProtectThreshold checks a service's threshold: 0 to 1.
func ValidateProtectThreshold(t float64) error {
	if math.IsNaN(t) || t < 0 || t > 1 {
		return Invalid("protectThreshold", strconv.FormatFloat(t, 'g', -1, 64), "must be a number from 0 to 1").Caused(CauseOutOfRange, 1)
	}
	return nil
}

// ValidateSpec checks everything that a client says of an instance. bad names the timeout
// keys whose values were no numbers and fell back to their defaults.
func ValidateSpec(s Spec) (bad []string, err error) {
	if err := ValidateIP(s.IP); err != nil {
		return nil, err
	}
	return ValidateLoggedSpec(s)
}

// ValidateLoggedSpec is ValidateSpec for what stands in the log, with the rule for addresses
// that holds there: nodes of all versions must decide alike about an old entry, so it never
// becomes stricter.
func ValidateLoggedSpec(s Spec) (bad []string, err error) {
	if err := validateLoggedIP(s.IP); err != nil {
		return nil, err
	}
	if err := ValidateWeight(s.Weight); err != nil {
		return nil, err
	}
	if err := ValidateMetadata(s.Metadata); err != nil {
		return nil, err
	}
	if err := ValidateApp(s.App); err != nil {
		return nil, err
	}
	if len(s.InstanceID) > MaxInstanceID {
		return nil, TooLong("instanceId", s.InstanceID, MaxInstanceID)
	}
	if err := ValidateCluster(s.Cluster); err != nil {
		return nil, err
	}
	_, bad, err = ParseTimeouts(s.Metadata)
	return bad, err
}

// TooLong is the ErrInvalid for a value of more than limit bytes.
func TooLong(field, value string, limit int) error {
	return Invalid(field, value, fmt.Sprintf("has %d bytes, the limit is %d", len(value), limit)).Caused(CauseTooLong, limit)
}

// onlyRunes tells whether s holds ASCII letters, digits and the bytes of also.
func onlyRunes(s, also string) bool {
next:
	for i := 0; i < len(s); i++ {
		c := s[i]
		if c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' {
			continue
		}
		for j := 0; j < len(also); j++ {
			if also[j] == c {
				continue next
			}
		}
		return false
	}
	return true
}

// Plain tells whether s is UTF-8 without control characters.
func Plain(s string) bool {
	for i := 0; i < len(s); i++ {
		if s[i] < ' ' || s[i] == 0x7f {
			return false
		}
	}
	return utf8.ValidString(s)
}

// ValidateIP checks an IP address or a host name: what is neither reaches every consumer
// and is shown in every console, so nothing else passes. Nacos accepts host names, and IPv6
// with or without brackets, and so do we.
func ValidateIP(ip string) error {
	if ip == "" {
		return Invalid("ip", ip, "must not be empty").Caused(CauseBlank)
	}
	if len(ip) > MaxIP {
		return TooLong("ip", ip, MaxIP)
	}
	if reason := malformed(ip); reason != "" {
		return Invalid("ip", ip, reason).Caused(CauseBadAddress)
	}
	return nil
}

// malformed is why a text is neither an IP address nor a host name, "" when it is one.
func malformed(ip string) string {
	a, err := netip.ParseAddr(ip)
	switch {
	case a.Is4():
	case BareIP(ip) != ip:
		return malformed(BareIP(ip))
	case strings.ContainsAny(ip, "[]"):
		return "may have brackets only around an IPv6 address, without a port"
	case strings.Contains(ip, ":"):
		if err != nil || !a.Is6() || !onlyRunes(a.Zone(), "._-") {
			return "is neither an IPv6 address nor a host name; a port does not belong here"
		}
	case numeric(ip):
		return "is not an IPv4 address"
	case !hostName(ip):
		return "must be an IP address or a host name"
	}
	return ""
}

// BareIP is an IPv6 address without the brackets around it, as a dialer or parser needs it. Any
// other text is returned as it is.
func BareIP(ip string) string {
	if len(ip) < 2 || ip[0] != '[' || ip[len(ip)-1] != ']' {
		return ip
	}
	bare := ip[1 : len(ip)-1]
	if a, err := netip.ParseAddr(bare); err != nil || !a.Is6() {
		return ip
	}
	return bare
}

// maxLabel bounds a part of a host name between dots (RFC 1035, 2.3.4).
const maxLabel = 63

// hostName tells whether a text is a host name (RFC 1123, 2.1), with underscores as
// containers have them; one of other letters is to be in its ASCII form.
func hostName(name string) bool {
	for _, label := range strings.Split(strings.TrimSuffix(name, "."), ".") {
		if label == "" || len(label) > maxLabel || !onlyRunes(label, "-_") ||
			label[0] == '-' || label[len(label)-1] == '-' {
			return false
		}
	}
	return true
}

// numeric tells whether a text was meant as an IPv4 address.
func numeric(ip string) bool {
	return strings.HasPrefix(ip, "0x") && onlyRunes(ip, "") || strings.Trim(ip, "0123456789.") == ""
}

// validateLoggedIP is the rule of the log: one printable word that is no broken address.
func validateLoggedIP(ip string) error {
	if ip == "" || len(ip) > MaxIP {
		return ValidateIP(ip)
	}
	for i := 0; i < len(ip); i++ {
		if ip[i] <= ' ' || ip[i] == 0x7f || ip[i] == '#' || ip[i] == ',' {
			return Invalid("ip", ip, "must be an address or a host name")
		}
	}
	a, err := netip.ParseAddr(ip)
	switch {
	case a.Is4():
	case !utf8.ValidString(ip):
		return Invalid("ip", ip, "is not UTF-8")
	case strings.ContainsAny(ip, "[]"),
		strings.Contains(ip, ":") && (err != nil || !a.Is6()),
		!strings.Contains(ip, ":") && strings.Contains(ip, "%"),
		numeric(ip):
		return ValidateIP(ip)
	}
	return nil
}
