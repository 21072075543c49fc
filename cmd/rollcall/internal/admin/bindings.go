package admin

import (
	"context"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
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
		r := write(http.MethodPut, "role", nil, "user", args[0], "role", args[1], "subject", *subject)
		return s.Change(ctx, r, "%s has the role %s", args[0], args[1])
	})
}

func newUnbind() *cobra.Command {
	return cli.Remote(cli.AddReason(&cobra.Command{
		Use:               "unbind USER ROLE",
		Short:             "Take a role from a user",
		Example:           "  rollcall accounts unbind ann shop",
		ValidArgsFunction: cli.Positional(userNames(), roleNames()),
	}), func(ctx context.Context, s *cli.Session, args []string) error {
		r := write(http.MethodDelete, "role", nil, "user", args[0], "role", args[1])
		return s.Change(ctx, r, "%s no longer has the role %s", args[0], args[1])
	})
}
