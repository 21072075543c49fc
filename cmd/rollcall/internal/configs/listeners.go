package configs

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/config/configplan"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// maxNamed bounds the listeners that a message names.
	maxNamed = cli.MaxNamed
	// allListeners is the most that a node lists.
	allListeners = 100_000
)

func (s session) rollout(ctx context.Context, k apiv1.ConfigKey, limit int) (r apiv1.ConfigRollout, err error) {
	err = s.API.Get(ctx, api.Path("config", "rollout"), query(k, "limit", fmt.Sprint(limit)), &r)
	return r, err
}

func newListeners() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use: "listeners [NAME]", Aliases: []string{"rollout"}, Short: "Show which clients, on any node, have which revision",
		Long: "Show the clients that listen to a configuration: the revision that each has cached, the one that it is served,\n" +
			"and the rule by which it gets a gray content. During a gray release, also say whether its canaries are well.\n" +
			"A client that is refused or only reads gets no row, but may be named in a note.\n" +
			"With --address instead of NAME, list the configurations that the clients there listen to or have lately read,\n" +
			"in all namespaces unless -n is given.",
		Example: "  rollcall configs listeners shop.yaml -n prod\n  rollcall configs listeners --address 10.0.0.7",
	})
	addWait(cmd)
	at := cmd.Flags().String("address", "", "list the configurations that the clients at this `IP` listen to")
	cmd.ValidArgsFunction = cli.Positional(cli.Complete(completeNames))
	return scoped(cmd, func(ctx context.Context, s session, args []string) error {
		switch given := cmd.Flags().Changed; {
		case (len(args) == 0) == (*at == ""), given("address") && *at == "":
			return cli.Usagef("listeners needs either NAME or --address: see %s --help", cmd.CommandPath())
		case *at != "" && (given("wait") || given("wait-timeout")):
			return cli.Usagef("--wait needs NAME instead of --address")
		case *at != "":
			return s.printListening(ctx, *at)
		}
		k, err := s.key(args[0])
		if err != nil {
			return err
		}
		if err := s.await(ctx, apiv1.ConfigStep{ConfigKey: k}); err != nil {
			return err
		}
		r, err := s.rollout(ctx, k, allListeners)
		if err != nil {
			return err
		}
		s.noteUnanswered(r.Unanswered)
		defer s.noteMistakes(ctx, query(k))
		defer s.noteRefused(k, r)
		trials := s.trials(ctx, k)
		defer s.noteTrials(k, trials)
		apps := s.appNames(ctx, "")
		return s.Print(newListing(r, trials), func(t *output.Text) {
			if r.Total == 0 {
				t.Line("No client listens to %s.", k)
				return
			}
			t.Row("ADDRESS", "NODE", "CACHED", "SERVED", "CURRENT", "APP", "SDK", "GRAY")
			for _, l := range r.Listeners {
				served, why := "nothing", ""
				if l.Gets != 0 {
					served = fmt.Sprint(l.Gets)
				}
				if l.Gray != nil {
					why = l.Gray.Name + ": " + audience(*l.Gray)
				}
				t.Row(address(l), l.Node, holds(l), served, currency(l.Current, r.Missing), apps.of(l.App, l.Address, k.DataID), l.Agent, why)
				t.Name(l.Address)
			}
			if r.Missing {
				t.Line("%s does not exist, so nothing is served to %s.", k, output.Count(r.Total, "listener"))
				return
			}
			t.Line("%d of %s up to date.", r.Current, output.Count(r.Total, "listener"))
		})
	})
}

// currency does not call a client current that holds nothing because there is nothing.
func currency(current, missing bool) any {
	if current && missing {
		return "does not exist"
	}
	return current
}

func address(l apiv1.ConfigListener) string {
	text := l.Client()
	if l.Disconnected {
		text += " (disconnected)"
	}
	return text
}

func holds(l apiv1.ConfigListener) string {
	switch {
	case l.Holds != 0:
		return fmt.Sprint(l.Holds)
	case l.MD5 != "":
		return "md5 " + l.MD5
	}
	return "nothing"
}

func (s session) noteUnanswered(members []string) {
	names := strings.Join(members, ", ")
	if names != "" && s.isNews(apiv1.ConfigKey{}, names) {
		s.Note("No response from %s: listeners there are not counted.", names)
	}
}

func (s session) noteRefused(k apiv1.ConfigKey, r apiv1.ConfigRollout) {
	for _, obstacle := range configplan.Obstacles(apiv1.ConfigStep{}, r) {
		s.warnOnce("", k, obstacle.Message)
	}
}

// noteUse names the listeners that would lose a configuration, or its gray content of a name.
func (s session) noteUse(ctx context.Context, k apiv1.ConfigKey, gray string) error {
	r, err := s.rollout(ctx, k, allListeners)
	var users []string
	for _, l := range r.Listeners {
		if gray == "" || l.Gray != nil && l.Gray.Name == gray {
			users = append(users, output.Escape(address(l)+" on "+l.Node))
		}
	}
	if len(users) > 0 {
		s.Note("%s is in use by %s: %s.", name(k), output.Count(len(users), "listener"), cli.SomeOf(users, len(users), ", "))
	}
	s.noteUnanswered(r.Unanswered)
	return err
}
