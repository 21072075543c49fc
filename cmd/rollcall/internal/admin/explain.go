package admin

import (
	"context"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func newRoleExplanation() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "explain USER",
		Short: "Show which roles a person would get at a login, and why",
		Long: `Show which roles a login under a name would get now. Nothing is changed.
The LDAP directory is asked for the person's groups. An OpenID Connect provider cannot be
asked: name the groups with --group, or else those of the last login count.`,
		Example:           "  rollcall accounts explain ann\n  rollcall accounts explain OIDC_bob --group developers",
		ValidArgsFunction: cli.Positional(userNames()),
	}
	groups := cmd.Flags().StringArray("group", nil, "a `group` that the OpenID Connect provider would name; may be repeated")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		var e apiv1.RoleExplanation
		if err := s.API.Do(ctx, api.Request{Path: api.Path("sign-in", "roles"), Query: url.Values{"user": args, "group": *groups}}, &e); err != nil {
			return err
		}
		return s.Print(e, func(t *output.Text) { renderRoles(t, e) })
	})
}

func renderRoles(t *output.Text, e apiv1.RoleExplanation) {
	switch {
	case e.Source == "":
		t.Line("%s is a local account.", e.User)
	case e.LastLogin:
		t.Line("%s has the groups' roles of the last login.", e.User)
	case e.Entry != "":
		t.Line("%s is %s, in %s.", e.User, e.Entry, output.Count(len(e.Groups), "group"))
	default:
		t.Line("%s would be in %s.", e.User, output.Count(len(e.Groups), "group"))
	}
	for _, group := range e.Groups {
		t.Line("  %s", group)
	}
	t.Line("")
	switch {
	case len(e.Roles) > 0:
		t.Row("ROLE", "BECAUSE", "PERMISSIONS")
	case e.Source == "":
		t.Line("No role. Give one with rollcall accounts bind.")
	case e.Entry != "" && len(e.Groups) == 0:
		t.Line("No role, so a login is refused. If the person has groups, check ldap-group-filter: a directory without memberOf needs it.")
	default:
		t.Line("No role, so a login is refused. Map a group in %s-roles, or use rollcall accounts bind.", e.Source)
	}
	for _, r := range e.Roles {
		var because []string
		if r.Bound {
			because = append(because, "bound to the user")
		}
		if r.FromGroups {
			because = append(because, strings.TrimSpace("group "+strings.Join(r.Groups, "; ")))
		}
		var permissions any = permissionList(r.Permissions)
		if r.Role == account.RoleAdmin {
			permissions = "everything"
		}
		t.Row(r.Role, strings.Join(because, "; "), permissions)
	}
}
