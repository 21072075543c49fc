package cli

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// sectionKey is the annotation with a flag's place in the help: its section's rank as text that sorts, then the title.
const sectionKey = "section"

// InSection lists a flag under a title in the help. Sections follow the flags without one, the lowest rank first.
func InSection(f *pflag.Flag, rank int, title string) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[sectionKey] = []string{fmt.Sprintf("%03d", rank), title}
}

// withFlagSections regroups the flags in cobra's usage text. A usage template could do the same, but
// text/template makes the linker keep every exported method of the program (see scripts/goflags.sh).
func withFlagSections(usage func(*cobra.Command) error) func(*cobra.Command) error {
	return func(cmd *cobra.Command) error {
		var text strings.Builder
		out, flags := cmd.OutOrStderr(), cmd.LocalFlags()
		cmd.SetOut(&text)
		defer cmd.SetOut(out)
		if err := usage(cmd); err != nil {
			return err
		}
		_, err := fmt.Fprint(out, strings.Replace(text.String(), flags.FlagUsages(), flagSections(flags), 1))
		return err
	}
}

func flagSections(flags *pflag.FlagSet) (text string) {
	type section struct{ rank, title string }
	sections := map[section]*pflag.FlagSet{}
	flags.VisitAll(func(f *pflag.Flag) {
		var s section
		if place := f.Annotations[sectionKey]; place != nil {
			s = section{place[0], "\n" + place[1] + ":\n"}
		}
		sections[s] = cmp.Or(sections[s], new(pflag.FlagSet))
		sections[s].AddFlag(f)
	})
	for _, s := range slices.SortedFunc(maps.Keys(sections), func(a, b section) int { return cmp.Compare(a.rank, b.rank) }) {
		text += s.title + sections[s].FlagUsages()
	}
	return text
}
