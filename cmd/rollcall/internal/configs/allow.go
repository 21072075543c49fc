package configs

import (
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// The stops that no plan warns of.
const (
	stopEmptyNamespace = "empty-namespace"
	stopHiddenLink     = "hidden-link"
	stopAbsentMember   = "absent-member"
)

var stops = append([]string{
	stopEmptyNamespace, stopHiddenLink, apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace, apiv1.WarnLostCanary, apiv1.WarnUntried, apiv1.WarnNoListener,
}, liveStops...)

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

// addAllow adds --allow. Its help names the stops that the command can meet, with those of --strict if it has that flag already.
func addAllow(cmd *cobra.Command, possible ...string) {
	if cmd.Flags().Lookup("strict") != nil {
		possible = slices.Concat(possible, []string{apiv1.WarnLostCanary}, liveStops)
	}
	cmd.Flags().Var(new(allowed), "allow", "go on in spite of these `stops`: "+strings.Join(possible, ", "))
}

// allows is false for a command without --allow.
func (s session) allows(stop string) bool {
	flag := s.Cmd.Flags().Lookup("allow")
	return flag != nil && slices.Contains(*flag.Value.(*allowed), stop)
}

// emptyNamespace names the flag or the variable that would choose the namespace, if it is set but empty. That is most
// likely a shell variable that is not set.
func (s session) emptyNamespace() string {
	flag := s.Cmd.Flags().Lookup("namespace")
	switch value, set := os.LookupEnv(cli.EnvNamespace); {
	case s.allows(stopEmptyNamespace), flag.Value.String() != "":
	case flag.Changed:
		return "-n"
	case set && value == "":
		return cli.EnvNamespace
	}
	return ""
}

// checkNamedNamespace stops a deletion with an empty namespace.
func (s session) checkNamedNamespace() error {
	empty := s.emptyNamespace()
	if empty == "" {
		return nil
	}
	return cli.Usagef("%s is empty, so this would delete in namespace %s. Nothing was changed: name the namespace, or pass --allow %s",
		empty, s.namespace, stopEmptyNamespace)
}

// checkNamespaceOfKey is checkNamedNamespace for one key that the user has named. An empty variable gets only
// a warning there, because scripts clear it to get the default.
func (s session) checkNamespaceOfKey() error {
	if s.emptyNamespace() != cli.EnvNamespace {
		return s.checkNamedNamespace()
	}
	s.Note("Warning: %s is empty, so the namespace is %s.", cli.EnvNamespace, s.namespace)
	return nil
}
