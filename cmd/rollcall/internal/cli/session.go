package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/contexts"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/text/input"
)

// Session is one run of a command. Results go through the Printer to standard output;
// progress, warnings and prompts go to standard error.
type Session struct {
	output.Printer
	Cmd *cobra.Command
	// API and Saved, the context in use, are set for Remote commands only.
	API   *api.Client
	Saved contexts.Context

	answers input.Lines
	ticker  output.Ticker
	// confirmed are the stops that the user has passed at the terminal.
	confirmed []apiv1.Stop
	// unmet fails a Remote command after it has printed its result, unless it is interrupted or fails anyway.
	unmet error
}

// Action is the body of a command.
type Action func(ctx context.Context, s *Session, args []string) error

// Local gives cmd the -o flag and makes it run action. Unless cmd.Args is set, the words of
// cmd.Use after the first are the arguments; see Args.
func Local(cmd *cobra.Command, action Action) *cobra.Command {
	format := output.Table
	formats := output.Formats()
	if IsList(cmd) {
		formats = append(formats, string(output.Names))
	}
	cmd.Flags().VarP(&format, "output", "o", "one of "+strings.Join(formats, ", "))
	CompleteFlag(cmd, "output", Words(formats...))
	if cmd.Args == nil {
		check := Args(strings.Fields(cmd.Use)[1:]...)
		cmd.Args = func(cmd *cobra.Command, args []string) error { return check(cmd, withoutList(cmd, args)) }
	}
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if format == output.Names && !IsList(cmd) {
			return Usagef("-o name is only for lists: %s prints table, json or yaml", cmd.CommandPath())
		}
		s := &Session{Printer: output.Printer{W: cmd.OutOrStdout(), Format: format}, Cmd: cmd}
		return action(cmd.Context(), s, withoutList(cmd, args))
	}
	return cmd
}

// Remote is Local for a command that calls a cluster: it adds the connection flags.
func Remote(cmd *cobra.Command, action Action) *cobra.Command {
	cmd.Flags().AddFlagSet(connectionFlags())
	CompleteFlag(cmd, "context", CompleteContexts)
	return Local(cmd, func(ctx context.Context, s *Session, args []string) error {
		if err := s.connect(); err != nil {
			return Usagef("%w", err)
		}
		defer s.API.Close()
		if err := action(ctx, s, args); err != nil || ctx.Err() != nil {
			return err
		}
		return s.unmet
	})
}

func (s *Session) connect() error {
	cfg, saved, err := resolve(s.Cmd.Flags())
	if err != nil {
		return err
	}
	s.Saved = saved
	s.API, err = api.New(cfg)
	return err
}

// Note writes one escaped line of progress or warning to standard error.
func (s *Session) Note(format string, args ...any) {
	resume := s.ticker.Pause()
	defer resume()
	fmt.Fprintln(s.Cmd.ErrOrStderr(), output.Escape(fmt.Sprintf(format, args...)))
}

// Progress shows on standard error that work goes on. Until its End, print only with Note and Ask.
func (s *Session) Progress(label string) *output.Progress {
	to := s.Cmd.ErrOrStderr()
	return s.ticker.Start(to, IsTerminal(to), label)
}

// completionTimeout bounds how long the tab key may block a shell.
const completionTimeout = 2 * time.Second

// Candidates lists the values of an argument or flag, given the arguments before it and
// what the user has typed of it.
type Candidates func(ctx context.Context, s *Session, args []string, typed string) ([]string, error)

// Complete completes an argument or flag of a Remote command with values from the cluster.
// It reads without a leader, and offers nothing on an error.
func Complete(list Candidates) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		s := &Session{Cmd: cmd}
		if cmd.Flags().Set("stale", "true") != nil || s.connect() != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer s.API.Close()
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTimeout)
		defer cancel()
		words, err := list(ctx, s, args, typed)
		if err != nil {
			cobra.CompDebugln(err.Error(), false)
		}
		return Words(words...)(cmd, args, typed)
	}
}

// Words completes with fixed values. It leaves out those with characters that a shell's
// completion script would expand or that a terminal would interpret.
func Words(words ...string) cobra.CompletionFunc {
	return func(_ *cobra.Command, _ []string, typed string) (found []string, _ cobra.ShellCompDirective) {
		for _, w := range words {
			if strings.HasPrefix(w, typed) && output.Escape(w) == w && !strings.ContainsAny(w, "$`(;|&<>") {
				found = append(found, w)
			}
		}
		return found, cobra.ShellCompDirectiveNoFileComp
	}
}

// CompleteContexts completes the names of saved contexts.
func CompleteContexts(cmd *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
	file, _ := contexts.Load() // an unreadable file offers nothing
	return Words(file.Names()...)(cmd, args, typed)
}

// CompleteFlag registers the completion of a flag. It panics if cmd has no such flag.
func CompleteFlag(cmd *cobra.Command, flag string, complete cobra.CompletionFunc) {
	if err := cmd.RegisterFlagCompletionFunc(flag, complete); err != nil {
		panic(err)
	}
}
