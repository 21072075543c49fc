package configs

import (
	"errors"
	"fmt"
	"net/http"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// addChecks adds the flags of the syntax check.
func addChecks(cmd *cobra.Command) {
	cmd.Flags().Bool("force", false, "do not check the syntax: publish a text that applications may fail to load")
	addStrict(cmd, "treat a warning about the syntax or the type as an error; ")
}

func addForceFile(cmd *cobra.Command) {
	cmd.Flags().StringSlice("force-file", nil, "do not check the syntax of the configuration or file of this `NAME`; may be repeated")
}

// exempt marks the entries that --force-file names. A name that matches none is most likely mistyped.
func (s session) exempt(entries []entry) error {
	names, _ := s.Cmd.Flags().GetStringSlice("force-file")
	for _, typed := range names {
		k, notName := s.key(typed)
		found := false
		for i := range entries {
			c := &entries[i].change
			if notName == nil && c.Group == k.Group && c.DataID == k.DataID || entries[i].label != "" && filepath.Clean(typed) == entries[i].label {
				c.Force, found = true, true
			}
		}
		if !found {
			return cli.Usagef("--force-file %q names none of the configurations: write DATAID or GROUP/DATAID", typed)
		}
	}
	return nil
}

const forceAdvice = "nothing was published; --force publishes it as it is"

// errorsOf has a syntax error for each of a plan's errors.
func errorsOf(plan apiv1.ConfigPlan) (errs []error) {
	for _, e := range plan.Errors {
		errs = append(errs, &api.Error{Status: http.StatusBadRequest, Code: apiv1.CodeSyntax, Message: e.Message})
	}
	return errs
}

func isSyntaxError(err error) bool {
	e, ok := errors.AsType[*api.Error](err)
	return ok && e.Code == apiv1.CodeSyntax
}

func withForceAdvice(err error) error {
	if isSyntaxError(err) {
		return fmt.Errorf("%w\n%s", err, forceAdvice)
	}
	return err
}
