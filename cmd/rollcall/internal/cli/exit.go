package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The exit codes; docs/cli.md lists them for scripts.
const (
	ExitOK          = 0
	ExitFailure     = 1 // refused, or a check found a problem
	ExitUsage       = 2 // bad command line or value
	ExitNotFound    = 3
	ExitDenied      = 4 // not logged in, or not permitted
	ExitUnavailable = 5 // no node or no leader; nothing was changed
	ExitUnknown     = 6 // a write may or may not have been applied
	ExitDiffers     = 7 // diff, verify or compare found differences, or --wait has not seen its end
	ExitInterrupted = 130
)

type exitError struct {
	error
	code int
}

func (e exitError) ExitCode() int { return e.code }
func (e exitError) Unwrap() error { return e.error }

// Exitf returns an error that ends the command with code.
func Exitf(code int, format string, args ...any) error {
	return exitError{fmt.Errorf(format, args...), code}
}

// Usagef returns an error in the command line, the environment or an input file.
func Usagef(format string, args ...any) error { return Exitf(ExitUsage, format, args...) }

// Execute runs one command line, prints its error and returns the exit code.
func Execute(ctx context.Context, root *cobra.Command, args []string, stdout, stderr io.Writer) int {
	cleanEnvironment()
	acceptFormsBelow(root)
	addAliases(root)
	args = withoutGet(root, args)
	parsed := true
	root.SetFlagErrorFunc(func(cmd *cobra.Command, err error) error {
		parsed = false
		return flagError(cmd, args, err)
	})
	root.PersistentPreRunE = func(cmd *cobra.Command, _ []string) error { return checkSwallowed(cmd, args) }
	root.SetArgs(args)
	root.SetOut(stdout)
	root.SetErr(stderr)
	cmd, err := root.ExecuteContextC(ctx)
	if err == nil {
		return ExitOK
	}
	code, advice := classify(err)
	if hint := misreading(cmd, parsed); hint != "" && slices.Contains([]int{ExitUsage, ExitNotFound}, code) {
		advice += "\n" + hint
	}
	for line := range strings.SplitSeq("rollcall: "+err.Error()+advice, "\n") {
		fmt.Fprintln(stderr, output.Escape(line))
	}
	return code
}

// classify is the one table from errors to exit codes and general advice.
func classify(err error) (code int, advice string) {
	coded, hasCode := errors.AsType[interface {
		error
		ExitCode() int
	}](err)
	switch status := api.Status(err); {
	case hasCode:
		return coded.ExitCode(), ""
	case errors.Is(err, api.ErrOutcomeUnknown):
		return ExitUnknown, ""
	case errors.Is(err, api.ErrUnavailable):
		return ExitUnavailable, ""
	case errors.Is(err, context.Canceled):
		return ExitInterrupted, ""
	case api.LacksRoute(err):
		return ExitFailure, ""
	case api.IsNotFound(err):
		return ExitNotFound, ""
	case status == http.StatusBadRequest || status == http.StatusUnprocessableEntity:
		return ExitUsage, ""
	case api.HasCause(err, apiv1.CauseAdminLogin), errors.Is(err, api.ErrPlainText): // these have their own advice
		return ExitDenied, ""
	case status == http.StatusUnauthorized:
		return ExitDenied, "\nRun rollcall login, or pass --user with the password in ROLLCALL_PASSWORD"
	case status == http.StatusForbidden:
		return ExitDenied, "\nrollcall whoami shows your permissions; rollcall login --user NAME changes the account"
	case status == http.StatusPreconditionFailed:
		return ExitFailure, "\nSomeone else changed it at the same time: run the command again"
	}
	return ExitFailure, ""
}
