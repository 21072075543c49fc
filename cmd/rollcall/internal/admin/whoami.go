package admin

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
)

func newWhoami() *cobra.Command {
	return cli.Remote(&cobra.Command{
		Use:     "whoami",
		GroupID: cli.GroupAccess,
		Short:   "Show your account and its permissions",
		Example: "  rollcall whoami --context prod",
	}, func(ctx context.Context, s *cli.Session, _ []string) error {
		id, err := s.API.Whoami(ctx)
		if err != nil {
			return err
		}
		if !id.Auth && id.User == "" {
			noteUnusedCredentials(s, id)
			return s.Done(id, "Not logged in; %s", withoutLogin(id))
		}
		if !id.Auth {
			defer s.Note("This machine needs no login to use services and configurations, so these permissions do not limit it.")
		}
		return s.Print(id, func(t *output.Text) {
			t.Row("USER", "ADMIN", "ROLES", "PERMISSIONS")
			t.Row(id.User, id.Admin, id.Roles, permissionList(id.Permissions))
		})
	})
}

func noteUnusedCredentials(s *cli.Session, id apiv1.Identity) {
	cfg := s.API.Config()
	sent := cfg.Token != "" || cfg.User != ""
	if sent && !api.IgnoresLogins(id) {
		s.Note("Your password or token is wrong or has expired, so it counts as none.")
	}
}

// withoutLogin says what an anonymous caller may do, and what still needs a login.
func withoutLogin(id apiv1.Identity) string {
	switch {
	case api.IgnoresLogins(id):
		return "the cluster has accounts turned off, so everybody may do everything"
	case !id.Admin:
		return "this machine may do everything but administration, which needs rollcall login --user admin"
	case id.AuthMode == account.AuthOff.String():
		return "this machine may do everything, and others need a login only for administration"
	}
	return "this machine may do everything, and others need a login"
}
