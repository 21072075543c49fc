package configs

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The stops that the command line makes itself. A node makes apiv1.WarnLaterChange and apiv1.WarnSimilarNamespace.
const (
	stopEmptyNamespace = "empty-namespace"
	stopHiddenLink     = "hidden-link"
)

var stops = []string{stopEmptyNamespace, stopHiddenLink, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace}

// allowed is the value of --allow.
type allowed []string

func (a *allowed) String() string { return strings.Join(*a, ",") }
func (a *allowed) Type() string   { return "list" }

func (a *allowed) Set(list string) error {
	for stop := range strings.SplitSeq(list, ",") {
		if stop = strings.TrimSpace(stop); !slices.Contains(stops, stop) {
			return cli.Usagef("must be among %s", strings.Join(stops, ", "))
		}
		*a = append(*a, stop)
	}
	return nil
}

// addAllow adds --allow. Its help names the stops that the command can meet.
func addAllow(cmd *cobra.Command, possible ...string) {
	cmd.Flags().Var(new(allowed), "allow", "go on in spite of these `stops`: "+strings.Join(possible, ", "))
}

// allows is false for a command without --allow.
func (s session) allows(stop string) bool {
	flag := s.Cmd.Flags().Lookup("allow")
	return flag != nil && slices.Contains(*flag.Value.(*allowed), stop)
}

// checkNamedNamespace stops a deletion with an empty -n, which is most likely a shell variable that is not set.
func (s session) checkNamedNamespace() error {
	if flag := s.Cmd.Flags().Lookup("namespace"); !flag.Changed || flag.Value.String() != "" || s.allows(stopEmptyNamespace) {
		return nil
	}
	return cli.Usagef("-n is empty, so this would delete in namespace %s. Nothing was changed: name the namespace, or pass --allow %s",
		s.namespace, stopEmptyNamespace)
}
