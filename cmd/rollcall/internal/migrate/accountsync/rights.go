package accountsync

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/wildcard"
)

// right is one action on one resource. The default namespace is spelled public.
type right struct {
	resource string
	action   rune
}

// actionOrder is that of the letters in an action.
const actionOrder = "rwda"

// rights are permissions in a form that can be compared: `:*:*` rw equals `public:*:*` r and w.
type rights map[right]bool

func rightsOf(permissions ...account.Permission) rights {
	all := rights{}
	for _, p := range permissions {
		if strings.HasPrefix(p.Resource, ":") {
			p.Resource = registry.DefaultNamespace + p.Resource
		}
		for _, action := range p.Action {
			all[right{p.Resource, action}] = true
		}
	}
	return all
}

func (r rights) without(other rights) rights {
	rest := maps.Clone(r)
	maps.DeleteFunc(rest, func(one right, _ bool) bool { return other[one] })
	return rest
}

// permissions gives the rights to a role, with one permission for each resource.
func (r rights) permissions(role string) (all []account.Permission) {
	for _, one := range slices.SortedFunc(maps.Keys(r), func(a, b right) int {
		return cmp.Or(cmp.Compare(a.resource, b.resource), cmp.Compare(strings.IndexRune(actionOrder, a.action), strings.IndexRune(actionOrder, b.action)))
	}) {
		if len(all) == 0 || all[len(all)-1].Resource != one.resource {
			all = append(all, account.Permission{Role: role, Resource: one.resource})
		}
		all[len(all)-1].Action += string(one.action)
	}
	return all
}

func (r rights) texts() (all []string) {
	for _, p := range r.permissions("") {
		all = append(all, permissionText(p))
	}
	return all
}

// Version is that of the Nacos that the accounts come from; zero if it is not known.
type Version struct{ Major, Minor int }

// ParseVersion reads a text such as 2.5.1 or 3, and returns zero for any other.
func ParseVersion(text string) (v Version) {
	if !versionForm.MatchString(text) {
		return v
	}
	_, _ = fmt.Sscanf(text, "%d.%d", &v.Major, &v.Minor) // the minor number is optional
	return v
}

var (
	versionForm = regexp.MustCompile(`^[1-9](\.\d|$)`)
	// expression finds what only a regular expression understands. A dot within a name is taken for itself.
	expression = regexp.MustCompile(`[\\^$|?+()\[\]{}]|(^|[:/_-])\.\*`)
)

// translation is what becomes of one of Nacos' permissions.
type translation struct {
	rights rights
	// remark says why there are no rights, or how they are narrower than in Nacos.
	remark string
	// remedy is set if clients are likely to miss access that they had.
	remedy Remedy
}

// translate never returns more than a permission gave in Nacos. Nacos turns each `*` of the resource into `.*`,
// matches that as a regular expression, and only looks for the letters r and w in the action.
func translate(p account.Permission, v Version) translation {
	actions := ""
	for _, action := range []string{"r", "w"} {
		if strings.Contains(p.Action, action) {
			actions += action
		}
	}
	p.Action = actions
	namespace, _, _ := strings.Cut(p.Resource, ":")
	public := namespace == registry.DefaultNamespace
	switch err := account.ValidatePermission(p); {
	case actions == "":
		return translation{remark: "not copied: its action has neither r nor w, so it allows nothing"}
	case err != nil:
		return translation{remark: "not copied: " + err.Error(), remedy: remedyGrant}
	case expression.MatchString(p.Resource):
		return translation{remark: "not copied: rollcall knows * but no regular expressions", remedy: remedyGrant}
	case public && v.Major == 2 && v.Minor >= 3:
		return translation{remark: "not copied: it allows nothing in this Nacos, where the default namespace is the empty text"}
	case public && v.Major < 3:
		return translation{remark: "not copied: this Nacos applies it only to requests that spell out public, rollcall would to all", remedy: remedyGrant}
	}
	t := translation{rights: rightsOf(p)}
	if v.Major >= 3 && !public && wildcard.Match(namespace, registry.DefaultNamespace) && !wildcard.Match(namespace, "") {
		t.remark, t.remedy = "narrower in rollcall, where it does not match the default namespace", remedyGrant
	} else if strings.Contains(p.Resource, ".*") {
		t.remark, t.remedy = "narrower in rollcall, where the dot before * matches only a dot", remedyGrant
	}
	return t
}
