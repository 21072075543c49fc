package cli

import (
	"cmp"
	"net/netip"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// suggestion names the commands that may be meant by words whose first is no subcommand of cmd.
func suggestion(cmd *cobra.Command, words []string) string {
	word := strings.ToLower(words[0])
	next := ""
	if len(words) > 1 {
		next = strings.ToLower(words[1])
	}
	meant := meaning(cmd, word, next)
	if len(meant) == 0 && verbOf(word).words == "" { // meaning beats spelling: get is one letter from set
		meant = meaning(cmd, corrected(cmd, word), next)
	}
	switch {
	case len(meant) == 0:
		return ""
	case cmd.HasParent():
		return ", did you mean rollcall " + strings.Join(meant, " or rollcall ") + "?"
	}
	return ", did you mean " + strings.Join(meant, " or ") + "?"
}

// misreading is the hint for a command that has failed or found nothing, if its first argument looks like a subcommand or a host.
// After a bad flag, parsed is false and the arguments behind that are unknown.
func misreading(cmd *cobra.Command, parsed bool) string {
	subject, word := nounOf(cmd.Root(), pathOf(cmd)), cmd.Flags().Arg(0)
	if subject == nil || cmd.HasSubCommands() {
		return ""
	}
	if word == "" && parsed && subject != cmd {
		return "Did you mean " + subject.CommandPath() + "?"
	}
	meant := actionOn(subject, word)
	if _, err := netip.ParseAddr(word); err == nil && cmd.Flag("ip") != nil {
		meant = []string{pathOf(cmd) + " --ip " + word}
	}
	if flag := flagFor(cmd, word); strings.Contains(flag, " ") { // a value, as in "instances unhealthy"
		meant = []string{pathOf(cmd) + " --" + flag}
	}
	takesName := cmd.Parent() == cmd.Root() && cmd.Use != cmd.Name() // the other lists have understood the word
	if !takesName {
		meant = slices.DeleteFunc(meant, func(path string) bool { return path == pathOf(cmd) })
	}
	if len(meant) == 0 {
		return ""
	}
	return `"` + word + `" was read as an argument. Did you mean rollcall ` + meant[0] + "?"
}

// meaning returns the commands for a word after cmd. At the top, next may complete it to a noun and a verb, in any order.
func meaning(cmd *cobra.Command, word, next string) []string {
	if sub := child(cmd, word); sub != nil {
		return []string{pathOf(sub)}
	}
	takesParts := !cmd.HasParent() || among(cmd.Name(), "configs services") // "namespaces rm beta" names a namespace
	if command := cmp.Or(removal(word, next), removal(next, word)); command != "" && takesParts {
		return []string{command}
	}
	if cmd.HasParent() {
		return below(cmd, word)
	}
	if subject := nounOf(cmd, word); subject != nil && next != "" {
		return orElse(below(subject, next), subject)
	}
	if subject := nounOf(cmd, next); subject != nil && verbOf(word).words != "" {
		return orElse(actionOn(subject, word), subject)
	}
	meant := verbOf(word).commandsFor("")
	if len(meant) > 0 {
		return meant[:min(3, len(meant))]
	}
	if subject := nounOf(cmd, word); subject != nil {
		return []string{pathOf(subject)}
	}
	for _, parent := range cmd.Commands() {
		sub := child(parent, word)
		if sub != nil && parent.Name() != "bench" { // a guess must not put load on a cluster
			meant = append(meant, pathOf(sub))
		}
	}
	if subject := nounOf(cmd, next); subject != nil && len(meant) > 0 { // "recover config" is no members recover
		return orElse(actionOn(subject, word), subject)
	}
	return meant
}

// below returns the commands for a word after a noun: an action on it, or another noun.
func below(subject *cobra.Command, word string) []string {
	if other := nounOf(subject.Root(), word); other != nil && len(verbOf(word).commandsFor(pathOf(subject))) == 0 {
		return []string{pathOf(other)}
	}
	return actionOn(subject, word)
}

// actionOn returns the commands that do to a noun what a word says.
func actionOn(subject *cobra.Command, word string) []string {
	if sub := child(subject, word); sub != nil {
		return []string{pathOf(subject) + " " + word}
	}
	v := verbOf(word)
	meant := v.commandsFor(pathOf(subject))
	if v.effect == lists && IsList(subject) {
		return orElse(meant, subject)
	}
	return meant
}

func orElse(meant []string, cmd *cobra.Command) []string {
	if len(meant) > 0 {
		return meant
	}
	return []string{pathOf(cmd)}
}

// corrected returns the word that a typo stands for, or nothing. One that changes something must be the only one nearby,
// and begin with the same letter.
func corrected(cmd *cobra.Command, typo string) string {
	reading := readingWords()
	near := func(word string) bool { return Resembles(typo, word) || len(typo) > 4 && strings.HasPrefix(word, typo) }
	var names []string
	for _, sub := range cmd.Commands() {
		asksForList := typo == sub.Name()+"s" || typo == sub.Name()+"d" // as in "configs deleted"
		if near(sub.Name()) && !asksForList {
			names = append(names, sub.Name())
		}
	}
	for _, word := range slices.Concat(names, reading) {
		if near(word) && slices.Contains(reading, word) {
			return word
		}
	}
	if len(names) == 1 && names[0][0] == typo[0] {
		return names[0]
	}
	cmd.SuggestionsMinimumDistance = 2
	for _, name := range cmd.SuggestionsFor(typo) {
		if len(typo) > 2 && slices.Contains(reading, name) {
			return name
		}
	}
	return ""
}

// pathOf is a command's path without the name of the binary.
func pathOf(cmd *cobra.Command) string { return strings.TrimPrefix(cmd.CommandPath(), "rollcall ") }
