package configsyntax

import "strings"

// The parsers' messages repeat parts of the text, and what breaks a parser is often a password. These functions
// return them without those parts.

var yamlQuotation = pattern(`(?s) \(value: \d+\)| '.'( that is not allowed)| for ".*`)

// YAMLProblem is a message of the YAML parser without what it quotes of the text.
func YAMLProblem(message string) string {
	if strings.HasPrefix(message, "unknown anchor") {
		return "a value that begins with * is an alias, and there is no such anchor; put a text in quotes"
	}
	return yamlQuotation().ReplaceAllString(message, "$1")
}

// jsonQuotation finds a quoted character or escape. JSON's own punctuation is matched first, to be kept.
var jsonQuotation = pattern(`(?s)( '[][{}:,/]')| '(?:\\?.|\\\w+)'| \(expecting .*| in literal \w+| ` + "[`\"].*[`\"]")

func jsonProblem(message string) string { return jsonQuotation().ReplaceAllString(message, "$1") }

func xmlProblem(message string) string {
	for _, known := range [][2]string{
		{"invalid character entity", "an & that begins no known entity; write &amp;"},
		{"element <", "this end tag does not match the open element"},
		{"unexpected end element", "an end tag without an open element"},
		{"invalid characters between", "invalid characters in an end tag"},
		{"invalid XML name", "an invalid name; in a text write &lt; for <"},
		{"xml: unsupported version", "an unsupported version of XML"},
	} {
		if strings.HasPrefix(message, known[0]) {
			return known[1]
		}
	}
	return message
}
