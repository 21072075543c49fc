package output

import (
	"slices"
	"strings"
	"unicode"
)

// Name adds a line for the format Names: the arguments that name an item, of which empty ones are left out.
func (t *Text) Name(arguments ...string) {
	words := slices.DeleteFunc(slices.Clone(arguments), func(word string) bool { return word == "" })
	if len(words) == 0 {
		return
	}
	if slices.ContainsFunc(words, func(word string) bool { return strings.HasPrefix(word, "-") }) {
		words = slices.Insert(words, 0, "--") // a name must not become a flag
	}
	t.names = append(t.names, words)
}

// renderNames returns each line that render passes to Name once.
func renderNames(render func(*Text)) string {
	var t Text
	render(&t)
	var b strings.Builder
	seen := map[string]bool{}
	for _, words := range t.names {
		for i, word := range words {
			words[i] = oneWord(Escape(word))
		}
		line := strings.Join(words, " ") + "\n"
		if !seen[line] {
			b.WriteString(line)
		}
		seen[line] = true
	}
	return b.String()
}

// oneWord quotes a name that xargs would split or change.
func oneWord(name string) string {
	if !strings.ContainsAny(name, `'"\`) && !strings.ContainsFunc(name, unicode.IsSpace) {
		return name
	}
	return "'" + strings.ReplaceAll(name, "'", `'\''`) + "'"
}
