package yamldoc

import (
	"encoding/json/jsontext"
	"regexp"
	"strings"

	"go.yaml.in/yaml/v4"
)

// The parser refuses an escaped surrogate pair such as "\ud83d\ude00", which YAML has from JSON. Only the parser knows
// whether a pair stands in double quotes. So its backslashes pass the parser as a noncharacter, which Unicode reserves for such use.
const hiddenBackslash = "\ufdd0"

var (
	// escapedPair matches an escaped backslash too, so that none begins a pair.
	escapedPair = regexp.MustCompile(`\\\\|\\u[dD][89abAB][[:xdigit:]]{2}\\u[dD][c-fC-F][[:xdigit:]]{2}`)
	hiddenPair  = regexp.MustCompile(hiddenBackslash + `u[dD][89abAB][[:xdigit:]]{2}` + hiddenBackslash + `u[dD][c-fC-F][[:xdigit:]]{2}`)
)

func hidePairs(source string) string {
	if !strings.Contains(source, `\u`) { // saves a copy
		return source
	}
	return escapedPair.ReplaceAllStringFunc(source, func(escape string) string {
		if escape == `\\` {
			return escape
		}
		return strings.ReplaceAll(escape, `\`, hiddenBackslash)
	})
}

// textOf returns the text of a node, with each hidden pair decoded or, outside double quotes, as it was written.
func textOf(n *yaml.Node) string {
	if !strings.Contains(n.Value, hiddenBackslash) {
		return n.Value
	}
	return hiddenPair.ReplaceAllStringFunc(n.Value, func(pair string) string {
		pair = strings.ReplaceAll(pair, hiddenBackslash, `\`)
		if n.Style&yaml.DoubleQuotedStyle == 0 {
			return pair
		}
		character, _ := jsontext.AppendUnquote(nil, `"`+pair+`"`) // the pattern admits only valid pairs
		return string(character)
	})
}
