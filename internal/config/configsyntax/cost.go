package configsyntax

import "strings"

// Memory in bytes, measured with the costliest texts of each kind.
const (
	// perByte is for the parser's copies of a text and of its values.
	perByte = 4
	// A YAML node starts only after a sign. The parser looks ahead over all of a flow collection, so its signs take more.
	perBlockSign, perFlowSign = 520, 1500
	// perToken is for a quoted string, an anchor, an alias or a tag, of which the scanner may queue any number.
	perToken = 640
	// perComment is for a YAML comment, which is kept with its node.
	perComment = 400
	// perXMLSign is for an open element or an attribute.
	perXMLSign = 260
	// perJSONLevel is for one open array or object.
	perJSONLevel = 48
	// perTOMLSign is for a key or an item. perTOMLByte allows for the excerpt in the parser's error.
	perTOMLSign, perTOMLByte = 800, 12
	// perKey is for a key that is kept to find its repeats.
	perKey = 100
	// maxDepth is where the parsers of JSON and YAML stop, and examineXML too.
	maxDepth = 10_000
)

// Cost is about the most memory that Examine takes, in bytes. It reads the content a few times and builds nothing.
func Cost(dataID, contentType, content string) int {
	switch formatOf(dataID, contentType) {
	case "yaml":
		return YAMLCost(content) + perKey*min(count(content, ":"), maxKeys)
	case "properties":
		return perKey * min(count(content, "\n", "\r"), maxKeys)
	case "json":
		return perByte*len(content) + perJSONLevel*min(len(content), maxDepth) + perKey*min(count(content, ":"), maxKeys)
	case "xml":
		return perByte*len(content) + perXMLSign*(min(count(content, "<"), maxDepth)+mostAttributes(content))
	case "toml":
		if content = strings.TrimPrefix(content, "\ufeff"); checksTOML(content) {
			return perTOMLByte*len(content) + perTOMLSign*tomlSigns(content)
		}
	}
	return 0
}

// YAMLCost is Cost for parsing a text into YAML nodes.
func YAMLCost(text string) int {
	cost := perByte*len(text) + perComment*count(text, "#") + perBlockSign*indicators(text)
	tokens := count(text, `"`, "'")/2 + count(text, "&", "*", "!")
	return cost + perFlowSign*flowSigns(text) + perToken*tokens + 2*longestTagPrefix(text)*count(text, "!")
}

// longestTagPrefix is the length of the longest %TAG directive, whose prefix is copied into each node that uses it.
func longestTagPrefix(text string) (longest int) {
	for line := range strings.Lines(text) {
		if i := strings.Index(line, "%TAG"); i >= 0 {
			longest = max(longest, len(line)-i)
		}
	}
	return longest
}

// mostAttributes is at least the number of attributes of any one element, plus the declarations of namespaces
// and entities, which the parser keeps.
func mostAttributes(text string) (most int) {
	for tag := range strings.SplitSeq(text, "<") {
		most = max(most, strings.Count(tag, "="))
	}
	return most + count(text, "xmlns", "<!ENTITY")
}

// printable reports whether a byte is a character of ASCII that is no blank. Some line breaks are not ASCII.
func printable(c byte) bool { return c > ' ' && c < 0x7f }

// indicators counts the signs that start a node in block style, which they do only before a blank.
func indicators(text string) (n int) {
	for i := range len(text) {
		if c := text[i]; (c == ':' || c == '-' || c == '?') && (i+1 == len(text) || !printable(text[i+1])) {
			n++
		}
	}
	return n
}

// flowSigns counts the brackets and commas of flow collections, which begin only after a blank. A bracket in a
// string, a tag or a comment cannot be told from one that ends a collection, so from the first collection that
// has one of these, or spans lines, all that follow count.
func flowSigns(text string) (n int) {
	for i, depth := 0, 0; i < len(text); i++ {
		switch c := text[i]; {
		case (c == '[' || c == '{') && (depth > 0 || i == 0 || !printable(text[i-1]) || opensAfter(text[:i])):
			depth, n = depth+1, n+1
		case depth == 0:
		case c == ']' || c == '}':
			depth--
		case c == ',':
			n++
		case c != ' ' && !printable(c) || strings.IndexByte(`"'#!&*`, c) >= 0:
			return n + count(text[i:], "[", "{", ",")
		}
	}
	return n
}

// opensAfter reports whether a text ends in a token that a collection may follow without a blank.
func opensAfter(before string) bool {
	if strings.IndexByte(`"']},`, before[len(before)-1]) >= 0 {
		return true
	}
	const longest = 64 // a longer word is taken for one
	word := before[max(len(before)-longest, 0):]
	start := strings.LastIndexFunc(word, func(r rune) bool { return r >= 0x7f || r <= ' ' })
	return start < 0 && len(word) == longest || strings.ContainsAny(word[start+1:], "&!*")
}

func count(text string, signs ...string) (n int) {
	for _, sign := range signs {
		n += strings.Count(text, sign)
	}
	return n
}
