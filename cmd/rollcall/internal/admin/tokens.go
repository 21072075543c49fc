package admin

import (
	"context"
	"errors"
	"net/http"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

func newTokens() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "tokens",
		GroupID: cli.GroupAccess,
		Short:   "List, create and revoke API tokens and access keys for machines",
		Example: "  rollcall tokens\n  rollcall tokens create prometheus prod,staging r",
	})
	cmd.AddCommand(newTokenCreate(), newTokenRevoke())
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		tokens, err := api.List[apiv1.APIToken](ctx, s.API, api.Path("tokens"), nil)
		if err != nil {
			return err
		}
		defer noteOldAccessKeys(s, tokens)
		return cli.Listing[apiv1.APIToken]{
			Header: []any{"NAME", "KIND", "NAMESPACES", "ACTION", "EXPIRED", "EXPIRES", "CONFIGS"},
			Name:   func(t apiv1.APIToken) string { return t.Name },
			Row: func(t apiv1.APIToken) []any {
				return []any{t.Name, t.Kind, t.Namespaces, t.Action, t.Expired, t.ExpiresAt, t.ConfigAction}
			},
			Empty: "No API tokens. Create one with rollcall tokens create NAME NAMESPACES r.",
		}.Print(s, tokens)
	})
}

func newTokenCreate() *cobra.Command {
	cmd := cli.AddReason(&cobra.Command{
		Use:   "create NAME NAMESPACES r|w|rw|none",
		Short: "Create an API token and print its secret, once",
		Long: `Create an API token. NAMESPACES is a list with commas, or * for all. Only the secret goes to
standard output. Use it as ROLLCALL_TOKEN, as a bearer token, or in a Nacos client as the
password of the user NAME. With --access-key, NAME is a client's accessKey and the secret its secretKey.
The last argument is the access to services. Only --configs gives access to configurations.`,
		Example: `  rollcall tokens create prometheus '*' r --ttl 365d > prometheus.token
  rollcall tokens create shop prod rw --access-key --configs r
  rollcall tokens create deploy prod none --configs rw`,
		ValidArgsFunction: cli.Positional(cli.Words(), cli.CompleteNamespaces(), cli.Words("r", "w", "rw", apiv1.NoAction)),
	})
	ttl := cmd.Flags().String("ttl", "90d", "how long it is valid: a `duration` such as 12h or 30d")
	configs := cmd.Flags().String("configs", "", "`access` to the configurations of the namespaces: r, w or rw")
	signs := cmd.Flags().Bool("access-key", false, "create an AK/SK pair that signs requests")
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) (err error) {
		var body apiv1.APITokenRequest
		body.Name, body.Namespaces, body.Action = args[0], input.List(args[1]), args[2]
		if err := s.NoteNamespaceNames(ctx, body.Namespaces...); err != nil {
			return err
		}
		body.ConfigAction = *configs
		if *signs {
			body.Kind = apiv1.KindAccessKey
		}
		if body.TTL, err = parseTTL(*ttl); err != nil {
			return err
		}
		return createToken(ctx, s, body)
	})
}

func createToken(ctx context.Context, s *cli.Session, body apiv1.APITokenRequest) error {
	var made apiv1.NewAPIToken
	if err := s.API.Do(ctx, write(http.MethodPost, "tokens", body, "reason", s.Reason()), &made); err != nil {
		if errors.Is(err, api.ErrOutcomeUnknown) {
			s.Note("If rollcall tokens lists %s, its secret is lost: revoke it and create it again.", body.Name)
		}
		return err
	}
	s.Note("Created %s, valid until %s. Its secret is shown only this once.", made.Name, output.Cell(made.ExpiresAt))
	return s.Print(made, func(t *output.Text) { t.Line("%s", made.Secret) })
}

func parseTTL(text string) (apiv1.Duration, error) {
	ttl, err := input.Duration(text)
	if err != nil {
		return 0, cli.Usagef("--ttl %q: must be a duration such as 12h or 30d", text)
	}
	return apiv1.Duration(ttl), nil
}

func newTokenRevoke() *cobra.Command {
	names := cli.CompleteNames("tokens", func(t apiv1.APIToken) string { return t.Name })
	cmd := cli.AddReason(&cobra.Command{
		Use:               "revoke NAME",
		Short:             "Revoke an API token on all nodes and end its streams",
		Example:           "  rollcall tokens revoke shop --yes --reason leaked",
		ValidArgsFunction: cli.Positional(names),
	})
	cli.AddYes(cmd)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, args []string) error {
		if err := s.Confirm("Clients that use " + args[0] + " will lose access. Go on?"); err != nil {
			return err
		}
		return s.Change(ctx, write(http.MethodDelete, "token", nil, "name", args[0]), "Revoked %s", args[0])
	})
}
