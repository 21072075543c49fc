package openid

import (
	"cmp"
	"strings"

	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

// claims are what a provider says of a person.
type claims map[string]any

// find returns the claim of that name, which may hold dots, or else the one at that path. It is nil if there is none.
func (c claims) find(name string) any {
	if value, found := c[name]; found {
		return value
	}
	for at := range len(name) {
		if inner, is := c[name[:at]].(map[string]any); is && name[at] == '.' {
			return claims(inner).find(name[at+1:])
		}
	}
	return nil
}

func (c claims) text(name string) string {
	text, _ := c.find(name).(string)
	return strings.TrimSpace(text)
}

func (c claims) profile(s Settings, subject string) (outside.Profile, error) {
	p := outside.Profile{Issuer: s.Issuer, Subject: subject, Name: cmp.Or(c.text(s.NameClaim), c.text("email"), c.text("name"), subject)}
	var groups []any
	switch value := c.find(s.GroupsClaim).(type) {
	case []any:
		groups = value
	case string:
		groups = []any{value}
	case nil:
		if c.find("_claim_names."+s.GroupsClaim) != nil && len(s.Roles) > 0 {
			return p, &outside.Refusal{Reason: "the provider left the groups out of the token, because there are too many: " +
				"an administrator must have it send only the groups that are assigned to rollcall"}
		}
	}
	for _, g := range groups {
		if name, is := g.(string); is {
			p.Groups = append(p.Groups, Group(name))
		}
	}
	return p, nil
}

// Group is a provider's group, whose name must match exactly.
func Group(name string) outside.Group { return outside.Group{Name: name, Keys: []string{name}} }
