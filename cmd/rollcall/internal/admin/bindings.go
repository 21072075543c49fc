package admin

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

func newBind() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:   "bind USER ROLE",
		Short: "Give a user a role",
		Long: "Give a user a role. A person need not have signed in yet: name one from the directory LDAP_NAME,\n" +
			"and one from OpenID Connect OIDC_NAME with --subject.",
		Example: `  rollcall accounts bind ann shop
  rollcall accounts bind LDAP_bob shop
  rollcall accounts bind OIDC_eve shop --subject 248289761001`,
		ValidArgsFunction: cli.Positional(userNames(), roleNames()),
	})
	subject := cmd.Flags().String("subject", "", "the `id` of the person at the OpenID Connect provider (the claim sub)")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		return bind(ctx, s, args[0], args[1], *subject)
	})
}

func bind(ctx context.Context, s *cli.Session, user, role, subject string) error {
	r := write(http.MethodPut, "role", nil, "user", user, "role", role, "subject", subject)
	err := s.Change(ctx, r, "%s has the role %s", user, role)
	if api.IsNotFound(err) {
		return fmt.Errorf("bind %q: %w; rollcall accounts lists the users", user, err)
	}
	if err == nil {
		noteSimilarRole(ctx, s, role)
	}
	if err == nil && resemblesAdmin(role) {
		s.Note("Warning: %s is an ordinary role and makes nobody an administrator. If you meant %s, run: %s && %s", role, account.RoleAdmin,
			s.CommandLine("accounts", "bind", user, account.RoleAdmin), s.CommandLine("accounts", "unbind", user, role))
	}
	return err
}

func resemblesAdmin(role string) bool {
	return outside.ResemblesAdmin(role) || role != account.RoleAdmin && cli.Resembles(role, account.RoleAdmin)
}

// noteSimilarRole warns of a role without permissions whose name resembles that of one with some.
func noteSimilarRole(ctx context.Context, s *cli.Session, name string) {
	roles, _ := api.List[apiv1.Role](ctx, s.API, api.Path("roles"), nil) // the note is only advice
	roles = slices.DeleteFunc(roles, func(r apiv1.Role) bool { return len(r.Permissions) == 0 })
	if slices.ContainsFunc(roles, func(r apiv1.Role) bool { return r.Name == name }) {
		return
	}
	for _, r := range roles {
		if cli.Resembles(name, r.Name) {
			s.Note("Warning: the role %s has no permission. Did you mean %s?", name, r.Name)
		}
	}
}

func newUnbind() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:               "unbind USER ROLE",
		Short:             "Take a role from a user",
		Example:           "  rollcall accounts unbind ann shop",
		ValidArgsFunction: cli.Positional(userNames(), roleNames()),
	})
	cli.AddYes(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := confirmWithdrawal(ctx, s, args[1], withoutUser(args[0])); err != nil {
			return err
		}
		r := write(http.MethodDelete, "role", nil, "user", args[0], "role", args[1], "reason", s.Reason())
		err := withdraw(ctx, s, r, "%s no longer has the role %s", "there is no binding of %s to the role %s", args[0], args[1])
		if err != nil && resemblesAdmin(args[1]) {
			return fmt.Errorf("%w\n%s is an ordinary role, so an administrator stays one. If you meant %s, run: %s", err, args[1], account.RoleAdmin,
				s.CommandLine("accounts", "unbind", args[0], account.RoleAdmin))
		}
		return err
	})
}
