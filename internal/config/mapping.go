package config

import (
	"regexp"
	"strings"
)

// IsMapping reports whether a key is one of Dubbo's mappings from an interface to the applications that
// provide it. A provider publishes it once, when it starts, and no consumer finds the provider without.
func (k Key) IsMapping() bool { return k.Group == "mapping" }

var applications = regexp.MustCompile(`^[\w.-]+(,[\w.-]+)*$`)

// JoinMappings is the content of a mapping with the applications of another appended. It is present
// unless both are lists of applications.
func JoinMappings(present, other string) string {
	if !applications.MatchString(present) || !applications.MatchString(other) {
		return present
	}
	var names []string
	seen := make(map[string]bool)
	for name := range strings.SplitSeq(present+","+other, ",") {
		if !seen[name] {
			names, seen[name] = append(names, name), true
		}
	}
	return strings.Join(names, ",")
}
