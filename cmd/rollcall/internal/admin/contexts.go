package admin

import (
	"cmp"
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
)

// summary is a context as commands print it: without its token.
type summary struct {
	Name    string `json:"name"`
	Current bool   `json:"current"`
	contexts.Context
}

func summarize(name, current string, c contexts.Context) summary {
	c.Token = ""
	return summary{Name: name, Current: name == current, Context: c}
}

func newContexts() *cobra.Command {
	cmd := cli.List(&cobra.Command{
		Use:     "contexts",
		GroupID: cli.GroupAccess,
		Short:   "List the saved clusters and choose among them",
		Example: "  rollcall contexts use prod\n  rollcall services --context staging   # for one command",
	})
	cmd.AddCommand(
		editContext(&cobra.Command{
			Use: "use CONTEXT", Short: "Make a context the current one", Example: "  rollcall contexts use prod",
		}, "Switched to context %s", func(f *contexts.File, name string) { f.Current = name }),
		editContext(&cobra.Command{
			Use: "delete CONTEXT", Short: "Forget a context and its token",
			Example: "  rollcall contexts delete staging",
		}, "Deleted context %s", func(f *contexts.File, name string) {
			delete(f.Contexts, name)
			if f.Current == name {
				f.Current = ""
			}
		}))
	return cli.Local(cmd, listContexts)
}

func listContexts(_ context.Context, s *cli.Session, _ []string) error {
	file, err := contexts.Load()
	if err != nil {
		return err
	}
	all := []summary{}
	for _, name := range file.Names() {
		all = append(all, summarize(name, file.Current, file.Contexts[name]))
	}
	return cli.Listing[summary]{
		Header: []any{"NAME", "CURRENT", "ADDRESSES", "NAMESPACE", "USER", "TOKEN EXPIRES"},
		Name:   func(c summary) string { return c.Name },
		Row:    func(c summary) []any { return []any{c.Name, c.Current, c.Addrs, c.Namespace, c.User, c.Expires} },
		Empty:  "No contexts. Create one with rollcall login NAME --addr HOST.",
	}.Print(s, all)
}

// editContext makes cmd change the context that its argument names, or the one in use.
func editContext(cmd *cobra.Command, done string, edit func(f *contexts.File, name string)) *cobra.Command {
	cmd.ValidArgsFunction = cli.Positional(cli.CompleteContexts)
	return cli.Local(cmd, func(_ context.Context, s *cli.Session, args []string) error {
		var result summary
		err := contexts.Update(func(f *contexts.File) error {
			name := contextName(args, f.Current)
			if _, err := f.Get(name); err != nil {
				return cli.Exitf(cli.ExitNotFound, "%w", err)
			}
			edit(f, name)
			result = summarize(name, f.Current, f.Contexts[name])
			return nil
		})
		if err != nil {
			return err
		}
		return s.Done(result, done, result.Name)
	})
}

func contextName(args []string, current string) string {
	return cmp.Or(append(args, os.Getenv(cli.EnvName("context")), current, defaultContext)...)
}
