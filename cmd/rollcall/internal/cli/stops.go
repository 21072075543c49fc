package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// allowFlag is the value of --allow.
type allowFlag struct{ possible, given []string }

func (a *allowFlag) String() string { return strings.Join(a.given, ",") }
func (a *allowFlag) Type() string   { return "list" }

// Set takes the stops of every command, so that a script can give one list to all its steps.
func (a *allowFlag) Set(list string) error {
	for name := range strings.SplitSeq(list, ",") {
		name = strings.TrimSpace(name)
		if !slices.Contains(a.possible, name) && !slices.Contains(knownStops, name) {
			return Usagef("must be among %s", strings.Join(a.possible, ", "))
		}
		a.given = append(a.given, name)
	}
	return nil
}

// The stops that the command line finds by itself.
const (
	StopHiddenLink     = "hidden-link"     // a symbolic link leads out of a folder of configurations
	StopSimilarName    = "similar-name"    // a new file differs from a configuration only in case
	StopOtherNamespace = "other-namespace" // a manifest of one namespace would prune others
	StopIgnoredWeight  = "ignored-weight"  // consumers would go on calling an instance of weight 0
)

var knownStops = []string{
	apiv1.StopOutage, apiv1.StopStaleFailover, apiv1.StopBelowMinimum, apiv1.StopUnknownResult, apiv1.StopFailover,
	apiv1.StopEmptyNamespace, apiv1.StopNamespaceName, apiv1.StopDependents,
	StopHiddenLink, StopSimilarName, StopOtherNamespace, StopIgnoredWeight,
	apiv1.WarnLaterChange, apiv1.WarnSimilarNamespace, apiv1.WarnLostCanary, apiv1.WarnUntried, apiv1.WarnNoListener,
	apiv1.WarnLeftoverBeta, apiv1.WarnAbsentAddress, apiv1.WarnRefusedClient, apiv1.WarnAbsentMember,
}

// AddAllow gives cmd the flag --allow, whose help names some stops. A further call adds names.
func AddAllow(cmd *cobra.Command, names ...string) {
	if cmd.Flags().Lookup("allow") == nil {
		cmd.Flags().Var(new(allowFlag), "allow", "")
	}
	flag := cmd.Flags().Lookup("allow")
	value := flag.Value.(*allowFlag)
	for _, name := range names {
		if !slices.Contains(value.possible, name) {
			value.possible = append(value.possible, name)
		}
	}
	flag.Usage = "go on in spite of these `stops`: " + strings.Join(value.possible, ", ")
}

// Allows reports whether --allow names a stop, or the user has confirmed it at the terminal.
func (s *Session) Allows(name string) bool {
	return s.flagAllows(name) || slices.ContainsFunc(s.confirmed, func(stop apiv1.Stop) bool { return stop.Name == name })
}

func (s *Session) flagAllows(name string) bool {
	flag := s.Cmd.Flags().Lookup("allow")
	return flag != nil && slices.Contains(flag.Value.(*allowFlag).given, name)
}

// Unmet returns the stops that are not allowed. A person confirms only what was shown, so a stop that has got worse since is unmet.
func (s *Session) Unmet(stops []apiv1.Stop) []apiv1.Stop {
	return slices.DeleteFunc(slices.Clone(stops), func(stop apiv1.Stop) bool { return s.flagAllows(stop.Name) || slices.Contains(s.confirmed, stop) })
}

// Pass returns nil if --allow names every stop, or a person at a terminal confirms the others. Otherwise it is Refuse.
// Neither --yes nor a piped answer passes a stop. With --yes or --dry-run nobody is asked, since a script may have a terminal too.
func (s *Session) Pass(exitCode int, stops []apiv1.Stop, advice ...string) error {
	stops = s.Unmet(stops)
	yes, _ := s.Cmd.Flags().GetBool("yes")
	dryRun, _ := s.Cmd.Flags().GetBool("dry-run")
	attended := IsTerminal(s.Cmd.InOrStdin()) && IsTerminal(s.Cmd.ErrOrStderr())
	if len(stops) == 0 || yes || dryRun || !attended {
		return s.Refuse(exitCode, stops, advice...)
	}
	for line := range strings.SplitSeq(listStops(stops), "\n") {
		s.Note("%s", line)
	}
	answer, err := s.Ask("Go on all the same? [y/N] ")
	if err != nil {
		return err
	}
	if !isYes(answer) {
		return Exitf(exitCode, "not confirmed, nothing was changed")
	}
	s.confirmed = append(s.confirmed, stops...)
	return nil
}

// Refuse returns nil if every stop is allowed. Otherwise its error lists the others, the lines of advice, and the --allow that passes them.
func (s *Session) Refuse(exitCode int, stops []apiv1.Stop, advice ...string) error {
	stops = s.Unmet(stops)
	if len(stops) == 0 {
		return nil
	}
	lines := slices.Concat([]string{listStops(stops)}, advice)
	return Exitf(exitCode, "nothing was changed.\n%s\nTo go on all the same, pass --allow %s", strings.Join(lines, "\n"), strings.Join(namesOf(stops), ","))
}

func listStops(stops []apiv1.Stop) string {
	var lines []string
	for _, stop := range stops {
		lines = append(lines, output.Escape("Stop "+stop.Name+": "+stop.Message))
	}
	return SomeOf(lines, len(lines), "\n")
}

func namesOf(stops []apiv1.Stop) (names []string) {
	for _, stop := range stops {
		if !slices.Contains(names, stop.Name) {
			names = append(names, stop.Name)
		}
	}
	return names
}
