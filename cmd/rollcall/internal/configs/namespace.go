package configs

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// checksNamespace is the annotation that addStops leaves.
const checksNamespace = "checks-namespace"

// addStops makes a scoped command stop at a doubtful namespace before it runs. Its --allow also names the other stops that it can meet.
func addStops(cmd *cobra.Command, others ...string) {
	cli.AddAllow(cmd, others...)
	cli.AddNamespaceStops(cmd)
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[checksNamespace] = "true"
}

// checkNamespace only notes its doubts for a command that changes nothing.
func (s session) checkNamespace(ctx context.Context) error {
	if s.Cmd.Annotations[checksNamespace] == "" {
		return s.NoteNamespaceNames(ctx, s.namespace)
	}
	return s.CheckNamespace(ctx, s.namespace)
}

// hasEmptyVariable reports whether the variable that would choose the namespace is set, but empty.
func (s session) hasEmptyVariable() bool {
	value, set := os.LookupEnv(cli.EnvNamespace)
	return set && value == "" && !s.Cmd.Flags().Changed("namespace") && !s.Allows(apiv1.StopEmptyNamespace)
}

// checkVariable stops deletions that the user has not named one by one.
func (s session) checkVariable() error {
	if !s.hasEmptyVariable() {
		return nil
	}
	return cli.Usagef("%s is empty, so this would delete in namespace %s. Nothing was changed: name the namespace, or pass --allow %s",
		cli.EnvNamespace, s.namespace, apiv1.StopEmptyNamespace)
}

// noteVariable is for one key that the user has named. It only warns, because scripts clear the variable to get the default.
func (s session) noteVariable() {
	if s.hasEmptyVariable() {
		s.Note("Warning: %s is empty, so the namespace is %s.", cli.EnvNamespace, s.namespace)
	}
}
