package directory

import (
	"strings"

	"github.com/go-ldap/ldap/v3"

	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

func isDN(group string) bool { return strings.Contains(group, "=") }

// GroupKey is the one spelling of a group's DN or name, whatever its case and spaces.
func GroupKey(group string) string {
	if dn, err := ldap.ParseDN(group); err == nil && isDN(group) {
		group = dn.String()
	}
	return outside.Lower(group)
}

// group can be found by its DN, and by its name if it is below base. A name that looks like a DN is no key, or it could
// pass for another group.
func group(text, base string) outside.Group {
	g := outside.Group{Name: text}
	dn, err := ldap.ParseDN(text)
	if err != nil || len(dn.RDNs) == 0 {
		return g
	}
	g.Keys = []string{GroupKey(text)}
	name := dn.RDNs[0].Attributes[0].Value
	if parent, err := ldap.ParseDN(base); err == nil && base != "" && parent.AncestorOfFold(dn) && !isDN(name) {
		g.Keys = append(g.Keys, GroupKey(name))
	}
	return g
}
