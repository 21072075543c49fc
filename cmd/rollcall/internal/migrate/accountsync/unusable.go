package accountsync

import (
	"cmp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/permcheck"
)

// LeaveOutUnusable takes out the permissions that rollcall would refuse because they can never match, with a remark
// each. One that rollcall holds already stays, so that it is no difference. ours are rollcall's namespaces, and coming
// are those that it may or may not get before the permissions.
func (s *Source) LeaveOutUnusable(to *Target, ours, coming []apiv1.Namespace) {
	now, later := permcheck.For(ours), permcheck.For(slices.Concat(ours, coming))
	for _, role := range sortedKeys(s.roles) {
		for _, p := range s.roles[role].without(to.rightsOf(role)).permissions(role) {
			_, refusedNow := now.Check(p.Resource)
			_, refusedLater := later.Check(p.Resource)
			refusal := cmp.Or(refusedLater, refusedNow)
			if refusal == nil {
				continue
			}
			s.roles[role] = s.roles[role].without(rightsOf(p))
			f := Finding{KindRole, role, permissionText(p) + " is not copied: it can never match, because " + refusal.Cause, ""}
			switch { // these did match in Nacos
			case refusedLater == nil || starSpansColons(p.Resource):
				f.Remedy = remedyGrant
			case refusal.MissingID != "":
				f.Remedy = remedyNamespace
			}
			s.remarks = append(s.remarks, f)
		}
	}
}

// starSpansColons reports whether a permission is like `*:naming/a:b`, which Nacos matches as a whole.
func starSpansColons(resource string) bool {
	namespace, rest, _ := strings.Cut(resource, ":")
	return strings.Contains(namespace, "*") && strings.HasPrefix(rest, "naming/") && strings.Contains(rest, ":")
}
