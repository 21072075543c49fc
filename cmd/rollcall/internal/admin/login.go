package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/security/signin/outside"
)

const defaultContext = "default"

func newLogin() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "login [CONTEXT]",
		GroupID: cli.GroupAccess,
		Short:   "Save a cluster's addresses and a token, so other commands need no flags",
		Long: `Log in and make the cluster the current context. The password comes from ROLLCALL_PASSWORD,
a prompt or standard input, and is not saved. The token goes into a file that only you can
read. Where this machine needs no login and no user is given, login only saves the addresses.
To administer an open cluster from another machine, give --user or --oidc. Where a login is
needed, the cluster has OpenID Connect and no user is given, you sign in with your browser.`,
		Example: `  rollcall login prod --addr n1,n2,n3 --ca-file ca.pem --user ann
  rollcall login prod --addr https://rollcall.example.com --oidc
  rollcall login   # again, when the token has expired`,
		ValidArgsFunction: cli.Positional(cli.CompleteContexts),
		PreRunE:           selectSaved,
	}
	namespace := cmd.Flags().StringP("namespace", "n", "", "default namespace `id` of the context")
	var way loginWay
	cmd.Flags().BoolVar(&way.oidc, "oidc", false, "sign in with your browser, whichever user the context has")
	cmd.Flags().BoolVar(&way.paste, "no-browser", false, "like --oidc, for a browser on another machine: paste the address at which it ends")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		saved, err := newContext(s.API.Config())
		if err != nil {
			return err
		}
		token, err := login(ctx, s, way)
		if err != nil {
			return err
		}
		saved.User, saved.Token, saved.Expires = token.User, token.Token, token.ExpiresAt
		saved.Namespace = cmp.Or(*namespace, s.Saved.Namespace)
		name := cmp.Or(append(args, s.Saved.Name, defaultContext)...)
		err = contexts.Update(func(f *contexts.File) error {
			f.Current, f.Contexts[name] = name, saved
			return nil
		})
		if err != nil {
			return err
		}
		if saved.Token == "" {
			return s.Done(summarize(name, name, saved), "Saved context %s without a login; %s", name, withoutLogin(token.Identity))
		}
		return s.Done(summarize(name, name, saved), "Logged in to %s as %s until %s", name, saved.User,
			output.Cell(saved.Expires))
	})
}

// selectSaved makes `login NAME` start from what is saved under NAME.
func selectSaved(cmd *cobra.Command, args []string) error {
	file, err := contexts.Load()
	if err != nil || len(args) == 0 || !slices.Contains(file.Names(), args[0]) {
		return err
	}
	return cmd.Flags().Set("context", args[0])
}

// loginWay holds the flags that choose the browser.
type loginWay struct{ oidc, paste bool }

// usesBrowser is also true where the cluster offers it and nothing points to a password.
func (w loginWay) usesBrowser(ctx context.Context, c *api.Client, who apiv1.Credentials) bool {
	if w.oidc || w.paste {
		return true
	}
	if who.Password != "" || who.User != "" && !strings.HasPrefix(who.User, outside.PrefixOIDC) {
		return false
	}
	var offered apiv1.SignIn
	return c.Do(ctx, api.Request{Path: api.Path("sign-in"), Local: true}, &offered) == nil && offered.OIDC
}

// newContext has the addresses and certificates of the command line, and no login.
func newContext(cfg api.Config) (saved contexts.Context, err error) {
	saved = contexts.Context{Addrs: cfg.Addrs, CAFile: cfg.CAFile, CertFile: cfg.CertFile, KeyFile: cfg.KeyFile}
	for _, file := range []*string{&saved.CAFile, &saved.CertFile, &saved.KeyFile} {
		if *file == "" {
			continue
		}
		if *file, err = filepath.Abs(*file); err != nil {
			return saved, err
		}
	}
	return saved, nil
}

// login gets a token, or else the identity of a caller without one. It sends no old token: the addresses may be new.
func login(ctx context.Context, s *cli.Session, way loginWay) (apiv1.Token, error) {
	cfg := s.API.Config()
	who := apiv1.Credentials{User: cmp.Or(cfg.User, s.Saved.User), Password: cfg.Password}
	anonymous := s.API.Anonymous()
	id, err := anonymous.Whoami(ctx)
	required := api.Status(err) == http.StatusUnauthorized
	if err != nil && !required {
		return apiv1.Token{}, err
	}
	none := apiv1.Token{Identity: id}
	asked := who.User != "" || way.oidc || way.paste
	switch {
	case required:
	case !asked:
		return none, nil
	case api.IgnoresLogins(id):
		s.Note("Not logged in: this node takes no logins without --auth.")
		return none, nil
	}
	if way.usesBrowser(ctx, anonymous, who) {
		return browserLogin{s, anonymous, way.paste}.run(ctx)
	}
	if who, err = completeCredentials(s, who); err != nil {
		return none, err
	}
	token, err := requestToken(ctx, anonymous, who)
	switch {
	case err != nil, token.Token != "":
		return token, err
	case id.Admin && s.Saved.Token == "": // a login would add nothing, and none is lost
		s.Note("Not logged in as %s: wrong user name or password.", who.User)
		return none, nil
	}
	return none, cli.Exitf(cli.ExitDenied, "log in as %q: wrong user name or password", who.User)
}

func completeCredentials(s *cli.Session, who apiv1.Credentials) (_ apiv1.Credentials, err error) {
	if who.User == "" {
		if who.User, err = s.Ask("User: "); err != nil {
			return who, err
		}
	}
	if who.Password == "" {
		who.Password, err = s.AskSecret("Password for " + who.User + ": ")
	}
	return who, err
}

// requestToken gets neither a token nor an error for a wrong password where no login is needed.
func requestToken(ctx context.Context, c *api.Client, who apiv1.Credentials) (t apiv1.Token, err error) {
	post := api.Request{Method: http.MethodPost, Path: api.Path("login"), Body: who, Repeatable: true}
	err = c.Do(ctx, post, &t)
	if api.Status(err) == http.StatusUnauthorized {
		err = cli.Exitf(cli.ExitDenied, "log in as %q: %w", who.User, err)
	}
	t.User = who.User // the next login needs NAME, not token:NAME
	return t, refusedLogin(err)
}

func newLogout() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "logout [CONTEXT]",
		GroupID: cli.GroupAccess,
		Short:   "Revoke and forget the token of a context",
		Long:    "Revoke the saved token on all nodes, then remove it from the context; the addresses stay.",
		Example: "  rollcall logout\n  rollcall logout prod --local",
	}
	local := cmd.Flags().Bool("local", false, "only forget the token; a copy stays valid until it expires")
	timeout := cmd.Flags().Duration("timeout", 10*time.Second, "how long to wait for an answer or a leader")
	cmd.PreRunE = func(cmd *cobra.Command, args []string) error {
		file, err := contexts.Load()
		if err != nil || *local {
			return err
		}
		if *timeout <= 0 {
			return cli.Usagef("--timeout %s: must be positive", *timeout)
		}
		return revokeLogin(cmd.Context(), file.Contexts[contextName(args, file.Current)], *timeout)
	}
	return editContext(cmd, "Logged out of %s", func(f *contexts.File, name string) {
		c := f.Contexts[name]
		c.Token, c.Expires = "", time.Time{}
		f.Contexts[name] = c
	})
}

// revokeLogin ignores the environment: a saved token goes only to the cluster that issued it.
func revokeLogin(ctx context.Context, saved contexts.Context, timeout time.Duration) error {
	if saved.Token == "" {
		return nil
	}
	c, err := api.New(api.Config{Addrs: saved.Addrs, CAFile: saved.CAFile, CertFile: saved.CertFile,
		KeyFile: saved.KeyFile, Token: saved.Token, Timeout: timeout})
	if err == nil {
		defer c.Close()
		post := api.Request{Method: http.MethodPost, Path: api.Path("logout"), Repeatable: true}
		err = c.Do(ctx, post, new(apiv1.Result))
	}
	if err == nil || api.Status(err) == http.StatusUnauthorized { // the token has ended already
		return nil
	}
	return fmt.Errorf("revoke the token (--local only forgets it): %w", err)
}
