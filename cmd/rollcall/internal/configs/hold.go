package configs

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func newHold() *cobra.Command {
	var release bool
	cmd := cli.AddReason(&cobra.Command{
		Use: "hold", Short: "Show or turn off empty-cluster protection, which keeps clients' local copies",
		Long: `Empty-cluster protection turns on when a listener reports a content to a cluster that has never had a
configuration, because the cluster has probably lost its data. It is also on in a new cluster that starts with
--await-import or in place of Nacos' image. Clients are then not told that a configuration without history is
absent, so they keep their local copies. A restore or an import turns the protection off. --release turns it
off for good, and the clients delete those copies. It stops while listeners that have a content are refused.`,
		Example: "  rollcall configs hold\n  rollcall configs hold --release",
	})
	cmd.Flags().BoolVar(&release, "release", false, "turn off empty-cluster protection for good")
	cli.AddYes(cmd)
	cli.AddAllow(cmd, apiv1.WarnRefusedClient)
	return cli.Remote(cmd, func(ctx context.Context, s *cli.Session, _ []string) error {
		var hold apiv1.ConfigHold
		if err := s.API.Get(ctx, api.Path("configs", "hold"), nil, &hold); err != nil {
			return err
		}
		session{Session: s, warned: map[warning]bool{}}.noteUnanswered(hold.Unanswered)
		if release {
			return releaseHold(ctx, s, hold)
		}
		return s.Print(hold, func(t *output.Text) { renderHold(t, hold) })
	})
}

const refusedAdvice = "Restore their accounts and permissions first, and restart those that stay refused."

func renderHold(t *output.Text, hold apiv1.ConfigHold) {
	if !hold.Set {
		t.Line("Empty-cluster protection is off.")
		return
	}
	protection := cmp.Or(hold.Protection, apiv1.ProtectsListeners) // 1.4.0 does not say
	if hold.AwaitsImport {
		protection = apiv1.ProtectsUntilImport
	}
	t.Line("Empty-cluster protection is on: %s.", protection.Summary())
	if len(hold.Refused) > 0 {
		t.Line("The listeners at %s are refused. %s", cli.SomeOf(hold.Refused, len(hold.Refused), ", "), refusedAdvice)
	}
	if len(hold.Copies) == 0 {
		t.Line("No client listens to a configuration that only it has.")
		return
	}
	t.Line("Only clients have these configurations:")
	t.Row("CONFIGURATION", "A CLIENT THAT HAS IT")
	for _, c := range hold.Copies {
		t.Row(c.ConfigKey.String(), c.Address)
	}
	if len(hold.Copies) >= apiv1.MaxConfigCopies {
		t.Line("There may be more: a node names at most %d. Publish these, and ask again before you use --release.", apiv1.MaxConfigCopies)
	}
}

func releaseHold(ctx context.Context, s *cli.Session, hold apiv1.ConfigHold) error {
	fmt.Fprintln(s.Cmd.ErrOrStderr(), strings.TrimSpace(output.Render(func(t *output.Text) { renderHold(t, hold) })))
	if err := s.Pass(cli.ExitDiffers, hold.Stops); err != nil {
		return err
	}
	if err := s.Confirm("Let clients delete their copies of configurations that the cluster lacks, now and later?"); err != nil {
		return err
	}
	reason, _ := s.Cmd.Flags().GetString("reason")
	var result apiv1.Result
	request := api.Request{Method: http.MethodDelete, Path: api.Path("configs", "hold"), Query: api.Query("reason", reason)}
	if err := s.API.Do(ctx, request, &result); err != nil {
		return err
	}
	if !hold.Set && !hold.AwaitsImport {
		return s.Done(result, "empty-cluster protection was off, and stays off for good")
	}
	return s.Done(result, "turned off empty-cluster protection")
}
