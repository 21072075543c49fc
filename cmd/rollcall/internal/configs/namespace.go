package configs

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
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
