package configsyntax

import "strings"

// Memory in bytes, measured with the costliest texts of each kind.
const (
	// perByte is for the parser's copies of a text and of its values.
	perByte = 4
	// A YAML node starts only after a sign. The parser looks ahead over all of a flow collection, so its signs take more.
	perBlockSign, perFlowSign = 520, 1500
	// perComment is for a YAML comment, which is kept with its node.
	perComment = 400
	// perXMLSign is for an open element or an attribute.
	perXMLSign = 260
	// perJSONLevel is for one open array or object.
	perJSONLevel, maxJSONDepth = 48, 10_000
)

// Cost is about the most memory that Check takes, in bytes. It reads the content a few times and builds nothing.
func Cost(dataID, contentType, content string) int {
	switch formatOf(dataID, contentType) {
	case "yaml":
		return YAMLCost(content)
	case "json":
		return perByte*len(content) + perJSONLevel*min(len(content), maxJSONDepth)
	case "xml":
		return perByte*len(content) + perXMLSign*(count(content, "<", "=")-count(content, "</"))
	}
	return 0
}

// YAMLCost is Cost for parsing a text into YAML nodes.
func YAMLCost(text string) int {
	cost := perByte*len(text) + perComment*count(text, "#") + perBlockSign*count(text, ":", "?", "- ", "-\t", "-\n", "-\r")
	return cost + perFlowSign*flowSigns(text)
}

// flowSigns counts brackets, and the commas after the first. A bracket in a string cannot be told from one
// that ends a collection, so every later comma may be inside one.
func flowSigns(text string) int {
	first := strings.IndexAny(text, "[{")
	if first < 0 {
		return 0
	}
	return count(text[first:], "[", "{", ",")
}

func count(text string, signs ...string) (n int) {
	for _, sign := range signs {
		n += strings.Count(text, sign)
	}
	return n
}
