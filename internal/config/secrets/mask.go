package secrets

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf16"
)

// specificationGroups hold MCP servers and agents, in the layout of Nacos 3.
var specificationGroups = []string{"mcp-server", "mcp-server-versions", "mcp-tools", "mcp-resources", "agent", "agent-version"}

// jsonMember finds JSON whose start is damaged.
var jsonMember = regexp.MustCompile(`^(?:\s*(?:(?://|#).*\n|(?s:/\*.*?\*/)))*[^:="]*"[^"\n]*"\s*:`)

// isSpecification also looks at the text, since an ordinary configuration may be in such a group.
func isSpecification(text string, groups []string) bool {
	return slices.ContainsFunc(groups, func(group string) bool { return slices.Contains(specificationGroups, group) }) &&
		(strings.HasPrefix(strings.TrimLeft(text, padding), "{") || jsonMember.MatchString(text))
}

// find returns the secrets of a text in order. They do not touch, and none includes the end of a line.
func find(text string, specification bool) []span {
	if specification {
		return joined(inJSON(text))
	}
	return joined(inLines(text))
}

func joined(spans []span) []span {
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	all := spans[:0]
	for _, s := range spans {
		if last := len(all) - 1; last >= 0 && s.from <= all[last].to {
			all[last].to = max(all[last].to, s.to)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// MaskLines returns the lines of a configuration, with their ends, and with Mask in place of each secret. groups are
// those that the text comes from or goes to.
func MaskLines(text string, groups ...string) []string {
	var b strings.Builder
	done := 0
	for _, s := range find(text, isSpecification(text, groups)) {
		b.WriteString(text[done:s.from] + Mask)
		done = s.to
	}
	return slices.Collect(strings.Lines(b.String() + text[done:]))
}

// MaskJSON masks the specification of an MCP server or an agent, and leaves valid JSON. A text that is not JSON is
// masked as a whole.
func MaskJSON(text string) (result string, found bool) {
	if _, ok := document(text); !ok {
		return `"` + Mask + `"`, true
	}
	var b strings.Builder
	done, inString := 0, false
	for _, s := range find(text, true) {
		for i := done; i < s.from; i++ {
			switch text[i] {
			case '\\':
				i++
			case '"':
				inString = !inString
			}
		}
		mask := Mask
		if !inString { // a number
			mask = `"` + Mask + `"`
		}
		b.WriteString(text[done:s.from] + mask)
		done = s.to
	}
	return b.String() + text[done:], done > 0
}

// Ranges are the start and end of what MaskLines replaces, in UTF-16 code units as a browser counts them. The result is not nil.
func Ranges(text string, groups ...string) [][2]int {
	done, units := 0, 0
	advance := func(to int) int {
		for _, r := range text[done:to] {
			units += utf16.RuneLen(r)
		}
		done = to
		return units
	}
	ranges := [][2]int{}
	for _, s := range find(text, isSpecification(text, groups)) {
		ranges = append(ranges, [2]int{advance(s.from), advance(s.to)})
	}
	return ranges
}
