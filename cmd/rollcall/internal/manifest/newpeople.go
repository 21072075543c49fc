package manifest

import (
	"context"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// checkNewPeople asks the cluster about the people whom apply would add, after identifyPeople. The refusal is about
// the file, and err says that a question got no response.
func (m *manifest) checkNewPeople(ctx context.Context, c *api.Client) (refusal, err error) {
	var issuer string
	if slices.ContainsFunc(m.Users, func(u user) bool { return u.absent && u.Issuer != "" }) {
		if issuer, err = c.Issuer(ctx); err != nil {
			return nil, fmt.Errorf("cannot read the cluster's provider: %w", err)
		}
	}
	refusal = each(m.lines, "users", m.Users, "", func(u *user, _ string) error {
		switch {
		case !u.absent || err != nil:
		case u.Issuer != "" && u.Issuer != issuer:
			return registry.Invalid("issuer", u.Issuer, "is not this cluster's provider, where the subject may be somebody else")
		case u.Source == apiv1.SourceLDAP && len(u.Roles) > 0:
			if failure := c.FindInDirectory(ctx, u.Name); api.IsNotFound(failure) {
				return registry.Invalid("name", u.Name, "is not in the directory: correct or remove the entry")
			} else if failure != nil {
				err = fmt.Errorf("cannot look up %s in the directory: %w", u.Name, failure)
			}
		}
		return nil
	})
	return refusal, err
}
