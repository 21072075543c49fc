package admin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/plans"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/security/permcheck"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

func newAccounts() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "accounts",
		GroupID: cli.GroupAccess,
		Short:   "List and manage users, roles and permissions",
		Long: "List the users. A user has roles, and a role has permissions. A role exists while a user has it,\n" +
			"or a group is mapped to it. Users with ROLE_ADMIN are administrators. The last local one cannot lose that role.",
		Example: `  rollcall accounts create ann
  rollcall accounts bind ann shop
  rollcall accounts grant shop 'prod:*:naming/*' rw
  rollcall accounts bind bob ROLE_ADMIN`,
	})
	cmd.AddCommand(newUserCreate(), newUserDelete(), newPassword(), newRotateKey(), newRoles(),
		newBind(), newUnbind(),
		newPermission("grant", http.MethodPut, "Give a role a permission", "Granted %s on %s to %s", "Granted %s on %s to %s"),
		newPermission("revoke", http.MethodDelete, "Take a permission from a role", "Revoked %s on %s from %s",
			"no permission of exactly %s on %s is granted to %s"))
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		users, err := api.List[apiv1.User](ctx, s.API, api.Path("users"), nil)
		if err != nil {
			return err
		}
		defer noteMissingPasswords(ctx, s, users)
		columns := 3
		if slices.ContainsFunc(users, func(u apiv1.User) bool { return u.Source != "" }) {
			columns = 5
		}
		return cli.Listing[apiv1.User]{
			Header: []any{"USER", "ADMIN", "ROLES", "SOURCE", "GROUP ROLES"}[:columns],
			Name:   func(u apiv1.User) string { return u.Name },
			Row: func(u apiv1.User) []any {
				return []any{u.Name, u.Admin, u.Roles, cmp.Or(u.Source, "local"), u.GroupRoles}[:columns]
			},
			Empty: "No accounts yet. A cluster makes admin once it has a leader; up to 1.4.0, only with --auth.",
		}.Print(s, users)
	})
}

// noteMissingPasswords leaves out the users who sign in elsewhere, or will: a password would make them local for good.
func noteMissingPasswords(ctx context.Context, s *cli.Session, users []apiv1.User) {
	directory := sync.OnceValue(func() bool {
		signIn, _ := s.API.SignIn(ctx) // the note is only advice
		return signIn.LDAP
	})
	var names []string
	for _, u := range users {
		if u.NoPassword && u.Source == "" && !(strings.HasPrefix(u.Name, "LDAP_") && directory()) {
			names = append(names, u.Name)
		}
	}
	if len(names) > 0 {
		s.Note("No password yet: %s. Set one with rollcall accounts password USER.", strings.Join(names, ", "))
	}
}

func userNames() cobra.CompletionFunc {
	return cli.CompleteNames("users", func(u apiv1.User) string { return u.Name })
}

func roleNames() cobra.CompletionFunc {
	return cli.CompleteNames("roles", func(r apiv1.Role) string { return r.Name })
}

func newUserCreate() *cobra.Command {
	return cli.Remote(cli.AddReason(&cobra.Command{
		Use:               "create USER [ROLE]",
		Short:             "Create a user; the password comes from a prompt or standard input",
		Example:           "  rollcall accounts create ann shop\n  rollcall accounts create deploy < password.txt",
		ValidArgsFunction: cli.Positional(cli.Words(), roleNames()),
	}), func(ctx context.Context, s *cli.Session, args []string) error {
		password, err := askNewPassword(s)
		if err != nil {
			return err
		}
		user := apiv1.Credentials{User: args[0], Password: password}
		if len(args) == 2 {
			return createWithRole(ctx, s, user, args[1])
		}
		return s.Change(ctx, write(http.MethodPost, "users", user), "Created user %s", user.User)
	})
}

// createWithRole takes two writes. A repeat fails at the first, so its errors name the command that finishes the job.
func createWithRole(ctx context.Context, s *cli.Session, user apiv1.Credentials, role string) error {
	if role == user.Password {
		return cli.Usagef("ROLE is the same as the password. The second argument names a role, which others can see. Nothing was changed")
	}
	if err := account.ValidatePermission(account.Permission{Role: role, Resource: "*", Action: "r"}); err != nil { // only the role can be at fault
		return cli.Usagef("%w. Nothing was changed", err)
	}
	bindLine := s.CommandLine("accounts", "bind", user.User, role)
	_, err := s.Write(ctx, write(http.MethodPost, "users", user))
	if api.Status(err) == http.StatusConflict {
		return fmt.Errorf("%w\nTo give an existing user the role, run: %s", err, bindLine)
	}
	if err != nil {
		return err
	}
	s.Note("Created user %s", user.User)

	err = bind(ctx, s, user.User, role, "")
	switch {
	case err == nil:
		return nil
	case errors.Is(err, api.ErrOutcomeUnknown), errors.Is(err, context.Canceled):
		return fmt.Errorf("%w\nThe user exists, but may lack the role. It is safe to run: %s", err, bindLine)
	}
	// The binding's own exit code would say that nothing has changed.
	return cli.Exitf(cli.ExitFailure, "%w\nThe user exists, but has no role. Run: %s", err, bindLine)
}

func newUserDelete() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:               "delete USER",
		Short:             "Delete a user",
		Example:           "  rollcall accounts delete ann --yes",
		ValidArgsFunction: cli.Positional(userNames()),
	})
	cli.AddYes(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := s.Confirm("Clients that log in as " + args[0] + " will lose access. Go on?"); err != nil {
			return err
		}
		r := write(http.MethodDelete, "user", nil, "user", args[0], "reason", s.Reason())
		return withdraw(ctx, s, r, "Deleted user %s", "there is no user %s", args[0])
	})
}

func newPassword() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:   "password [USER]",
		Short: "Change your own password or, as an administrator, set a user's",
		Long: "Change your own password or, as an administrator, set a user's. A new password ends all logins of the user,\n" +
			"so move running applications to a second user first. The present password changes nothing.\n" +
			"From a pipe, your own change takes two lines: the present password, then the new one.\n" +
			"A script needs --yes to replace the password of any user but admin.",
		Example:           "  rollcall accounts password\n  rollcall accounts password deploy --yes < password.txt",
		ValidArgsFunction: cli.Positional(userNames()),
	})
	cli.AddYes(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		caller, err := s.API.Whoami(ctx)
		if err != nil {
			return err
		}
		need, err := presentPassword(ctx, s, caller, args)
		if err != nil {
			return err
		}
		own := need == needed
		var change apiv1.PasswordChange
		if own {
			if change.OldPassword, err = s.AskSecret("Current password: "); err != nil {
				return err
			}
		}
		if change.Password, err = askNewPassword(s); err != nil {
			return err
		}
		if need == notOnThisMachine {
			if err := refuseSecondLine(s, change.Password); err != nil {
				return err
			}
		}
		if own {
			put := api.Request{Method: http.MethodPut, Path: api.Path("whoami", "password"), Body: change}
			return setPassword(ctx, s, put, caller.User, "Changed your password; run rollcall login again")
		}
		put := write(http.MethodPut, "user", apiv1.Password{Password: change.Password}, "user", args[0])
		return setPassword(ctx, s, put, args[0], "Set the password of "+args[0])
	})
}

// setPassword begins with a dry run, which tells whether logins would end.
func setPassword(ctx context.Context, s *cli.Session, put api.Request, user, done string) error {
	trial := put
	trial.Query = api.Query("dryRun", "true", "reason", s.Reason())
	maps.Copy(trial.Query, put.Query)
	trial.Repeatable = true
	var plan apiv1.PasswordResult
	if err := s.API.Do(ctx, trial, &plan); err != nil {
		return err
	}
	if !plan.Changed {
		return s.Done(plan.Result, "That is the present password of %s (no change)", user)
	}
	if plan.EndsLogins {
		plans.WarnOfLostAccess(s, plans.LogInAs(user), "until they are restarted with the new password",
			"create a second user with the same roles, move the applications to it, and then delete the first")
		confirm := s.Confirm
		if user == account.FirstUser { // the operators' account, whose first or lost password an installation's script sets
			confirm = s.ConfirmAtTerminal
		}
		if err := confirm("Change the password?"); err != nil {
			return err
		}
	}
	return s.Change(ctx, put, "%s", done)
}

// passwordNeed says whether a change of a password needs the present one.
type passwordNeed int

const (
	notForOthers passwordNeed = iota
	// notOnThisMachine is for a node's machine, where the password may be the caller's own, and a leftover login must not block a reset.
	notOnThisMachine
	needed
)

// presentPassword fails for a caller who would be refused anyway.
func presentPassword(ctx context.Context, s *cli.Session, caller apiv1.Identity, args []string) (passwordNeed, error) {
	switch {
	case len(args) == 0 && caller.User == "":
		return needed, cli.Exitf(cli.ExitDenied, "you are not logged in: run rollcall login --user NAME first, or name the user whose password you want to set")
	case len(args) == 0:
		return needed, nil
	case caller.User == "" && caller.Admin:
		return notOnThisMachine, nil
	case args[0] != caller.User:
		return notForOthers, s.RequireAdmin(ctx, "set the password of "+args[0])
	case caller.Auth:
		return needed, nil
	}
	anonymous, err := s.API.Anonymous().Whoami(ctx)
	if !anonymous.Admin {
		return needed, err
	}
	return notOnThisMachine, nil
}

// refuseSecondLine keeps a script that pipes the present and the new password from setting the first.
func refuseSecondLine(s *cli.Session, first string) error {
	if cli.IsTerminal(s.Cmd.InOrStdin()) {
		return nil
	}
	more, err := s.Ask("")
	if more != "" && more != first {
		return cli.Usagef("on a node's machine, this takes only the new password, but the input has two lines. Nothing was changed. " +
			"To give the present and the new one, log in and leave the user's name out")
	}
	return err
}

// askNewPassword asks twice at a terminal, where the user cannot see a typing mistake.
func askNewPassword(s *cli.Session) (string, error) {
	password, err := s.AskSecret("New password: ")
	if err != nil {
		return "", err
	}
	if !cli.IsTerminal(s.Cmd.InOrStdin()) {
		if err := input.CheckPasswordEnds(password); err != nil {
			return "", cli.Usagef("the new password %w. Nothing was changed", err)
		}
		return password, nil
	}
	again, err := s.AskSecret("Repeat it: ")
	if err == nil && again != password {
		err = cli.Usagef("the passwords differ; nothing was changed")
	}
	return password, err
}

func newRoles() *cobra.Command {
	return cli.Remote(cli.List(&cobra.Command{
		Use:     "roles",
		Short:   "List the roles with their users and permissions",
		Example: "  rollcall accounts roles",
	}), func(ctx context.Context, s *cli.Session, _ []string) error {
		roles, err := api.List[apiv1.Role](ctx, s.API, api.Path("roles"), nil)
		if err != nil {
			return err
		}
		columns := 3
		if slices.ContainsFunc(roles, func(r apiv1.Role) bool { return len(r.Groups)+len(r.GroupUsers) > 0 }) {
			columns = 5
		}
		return cli.Listing[apiv1.Role]{
			Header: []any{"ROLE", "USERS", "PERMISSIONS", "GROUP USERS", "GROUPS"}[:columns],
			Name:   func(r apiv1.Role) string { return r.Name },
			Row: func(r apiv1.Role) []any { // the name of a group may have commas
				return []any{r.Name, r.Users, permissionList(r.Permissions), r.GroupUsers, strings.Join(r.Groups, "; ")}[:columns]
			},
			Empty: "No roles. Create one with rollcall accounts bind USER ROLE.",
		}.Print(s, roles)
	})
}

func permissionList(permissions []apiv1.Permission) (texts []string) {
	for _, p := range permissions {
		texts = append(texts, p.Resource+"="+p.Action)
	}
	return texts
}

func newPermission(verb, method, short, done, unchanged string) *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:               verb + " ROLE RESOURCE r|w|rw|rd|rda",
		Short:             short,
		Long:              short + ". RESOURCE is NAMESPACE:GROUP:naming/SERVICE,\nNAMESPACE:GROUP:config/DATAID or NAMESPACE:*:ai/NAME,\nwhere * matches any text. r reads and w writes. For configurations, rd reads and\ndrafts changes, and rda also approves the drafts of others.",
		Example:           "  rollcall accounts " + verb + " shop 'prod:*:naming/orders' rw",
		ValidArgsFunction: cli.Positional(roleNames(), cli.Words(), cli.Words("r", "w", "rw", "rd", "rda")),
	})
	if method == http.MethodDelete {
		cli.AddYes(cmd)
	}
	change := func(ctx context.Context, s *cli.Session, args []string) error {
		namespace, _, _ := strings.Cut(args[1], ":")
		if method == http.MethodPut && !strings.Contains(namespace, "*") {
			if err := s.NoteNamespaceNames(ctx, namespace); err != nil {
				return err
			}
		}
		if method == http.MethodDelete {
			if err := confirmWithdrawal(ctx, s, args[0], withoutPermission(args[1], args[2])); err != nil {
				return err
			}
		}
		var result apiv1.Granted
		r := write(method, "permission", nil, "role", args[0], "resource", args[1], "action", args[2], "reason", s.Reason())
		if err := s.API.Do(ctx, r, &result); err != nil {
			return withBindHint(s, err, account.Permission{Role: args[0], Resource: args[1], Action: args[2]})
		}
		if result.Warning != "" {
			defer s.Note("Warning: %s", result.Warning)
		}
		if strings.HasPrefix(args[1], ":") {
			defer s.Note("The namespace in %s is empty, which means public.", args[1])
		}
		if method == http.MethodPut {
			defer noteBypasses(ctx, s, args[0])
		}
		if !result.Changed && method == http.MethodDelete {
			return cli.Exitf(cli.ExitNotFound, unchanged, args[2], args[1], args[0])
		}
		if !result.Changed {
			return s.Done(result, unchanged+" (no change)", args[2], args[1], args[0])
		}
		return s.Done(result, done, args[2], args[1], args[0])
	}
	if method == http.MethodDelete {
		return cli.Remote(cmd, change)
	}
	return forEachPermission(cmd, change)
}

// forEachPermission lets further pairs of a resource and an action follow the three arguments of change.
func forEachPermission(cmd *cobra.Command, change cli.Action) *cobra.Command {
	cmd.Long += "\nFurther pairs of a resource and an action may follow. They are granted in turn, up to the first error."
	cmd.Example += "\n  rollcall accounts grant shop 'prod:*:naming/*' rw 'prod:*:config/*' r"
	cmd.Args = func(cmd *cobra.Command, args []string) error {
		names := strings.Fields(cmd.Use)[1:]
		for len(names) < len(args) {
			names = append(names, names[1], names[2])
		}
		return cli.Args(names...)(cmd, args)
	}
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if len(args) > 3 && s.Format != output.Table {
			return cli.Usagef("-o %s prints one result: grant one permission at a time", s.Format)
		}
		for pair := range slices.Chunk(args[1:], 2) {
			if err := change(ctx, s, []string{args[0], pair[0], pair[1]}); err != nil {
				return err
			}
		}
		return nil
	})
}

// withBindHint adds the next step to the refusal of an unknown role: the only one that blames a well-formed name.
func withBindHint(s *cli.Session, err error, p account.Permission) error {
	refusal, refused := errors.AsType[*api.Error](err)
	if !refused || refusal.Field != "role" || account.ValidatePermission(p) != nil {
		return err
	}
	return fmt.Errorf("%w. A role exists once a user has it, so first run: %s", err, s.CommandLine("accounts", "bind", "USER", p.Role))
}

// noteBypasses names the users whom a role should make draft, or lets publish what they should draft.
func noteBypasses(ctx context.Context, s *cli.Session, role string) {
	roles, _ := api.List[apiv1.Role](ctx, s.API, api.Path("roles"), nil) // doctor checks the same
	for _, b := range permcheck.Bypasses(roles) {
		if b.Draft.Role == role || b.Publish.Role == role {
			s.Note("Warning: %s. Permissions add up, so revoke or narrow that one.", b)
		}
	}
}
