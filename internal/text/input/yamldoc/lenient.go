package yamldoc

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// Earlier releases read some forms that the parser refuses or reads otherwise: {ip: 2001:db8::},
// {a: -}, a: %b, {zone:eu}, surrogate pairs, Unicode line separators and a %YAML 1.2 line. mask hides the
// characters at fault behind a marker that the text does not use, and restore puts them back.

// masks undoes mask. The zero value stands for a text that needed none.
type masks struct {
	marker string
	undo   *strings.Replacer
	pair   *regexp.Regexp
}

var (
	// escapes matches an escaped backslash too, so that none begins a pair.
	escapes   = regexp.MustCompile(`\\\\|\\u[dD][89abAB][[:xdigit:]]{2}\\u[dD][c-fC-F][[:xdigit:]]{2}`)
	directive = regexp.MustCompile(`\A((?:[ \t]*(?:#.*)?\n)*)%YAML 1\.2\b`)
)

// unusedMarker is a Unicode noncharacter that text holds neither plain nor escaped, or empty.
func unusedMarker(text string) string {
	text = strings.ToLower(text)
	for r := '\ufdd0'; r <= '\ufdef'; r++ {
		if !strings.ContainsRune(text, r) && !strings.Contains(text, fmt.Sprintf("u%x", r)) && !strings.Contains(text, fmt.Sprintf("u%08x", r)) {
			return string(r)
		}
	}
	return ""
}

func mask(text string) (string, masks) {
	if strings.Contains(text, "%YAML 1.2") {
		text = directive.ReplaceAllString(text, "$1%YAML 1.1")
	}
	m := unusedMarker(text)
	if m == "" {
		return text, masks{}
	}
	source := strings.NewReplacer("::,", ":"+m+"c,", "::}", ":"+m+"c}", "::]", ":"+m+"c]",
		" -,", " "+m+"d,", " -}", " "+m+"d}", " -]", " "+m+"d]", ": %", ": "+m+"s",
		"\u0085", m+"n", "\u2028", m+"l", "\u2029", m+"p").Replace(text)
	if strings.Contains(source, `\ud`) || strings.Contains(source, `\uD`) {
		source = escapes.ReplaceAllStringFunc(source, func(escape string) string {
			if escape == `\\` {
				return escape
			}
			return strings.ReplaceAll(escape, `\`, m+"b")
		})
	}
	return source, masks{
		marker: m, pair: regexp.MustCompile(`(` + m + `bu[[:xdigit:]]{4}){2}`),
		undo: strings.NewReplacer(m+"c", ":", m+"d", "-", m+"s", "%", m+"n", "\u0085", m+"l", "\u2028", m+"p", "\u2029", m+"b", `\`),
	}
}

// restore returns the text of a node as it was before mask.
func (m masks) restore(n *yaml.Node) string {
	text := n.Value
	if m.marker == "" || !strings.Contains(text, m.marker) {
		return text
	}
	if n.Style&yaml.DoubleQuotedStyle != 0 {
		text = m.pair.ReplaceAllStringFunc(text, func(pair string) (character string) {
			_ = json.Unmarshal([]byte(`"`+m.undo.Replace(pair)+`"`), &character) // the pattern admits only valid escapes
			return character
		})
	}
	return m.undo.Replace(text)
}

// splitPair reads {zone:eu} as a key and a value. The parser's nodes do not tell it from
// {zone:eu: }, a key without a value, so it looks for that colon in the source.
func (b *builder) splitPair(written *yaml.Node, key, value *Value) error {
	name, text, found := strings.Cut(key.text, ":")
	if !found || !key.plain || !value.Null() || value.text != "" {
		return nil
	}
	if b.lines == nil {
		for line := range strings.SplitSeq(b.source, "\n") {
			b.lines = append(b.lines, []rune(line))
		}
	}
	line := b.lines[min(written.Line, len(b.lines))-1]
	rest := line[min(written.Column-1+utf8.RuneCountInString(written.Value), len(line)):]
	if next := slices.IndexFunc(rest, func(r rune) bool { return r != ' ' }); next >= 0 && rest[next] == ':' {
		return nil
	}
	key.text, value.text, value.kind, value.plain = name, text, single, !strings.HasPrefix(text, `"`) && !strings.HasPrefix(text, "'")
	if !value.plain && yaml.Unmarshal([]byte(text), &value.text) != nil {
		return fmt.Errorf("line %d: put a space after the colon of %.80q", key.Line(), name)
	}
	return nil
}
