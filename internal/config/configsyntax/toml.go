package configsyntax

import (
	"errors"
	"strings"

	"github.com/pelletier/go-toml/v2"
)

// The parser's time grows with the square of the number of keys, so a larger text stays unchecked.
const (
	maxTOMLBytes = 256 << 10
	maxTOMLSigns = 8000
)

// tomlSigns is at least the number of keys, tables and items of a text. A bracket counts four times, for the stack
// that a level of nesting takes.
func tomlSigns(content string) int { return count(content, "=", ",", ".") + 4*count(content, "[", "{") }

func checksTOML(content string) bool {
	return len(content) <= maxTOMLBytes && tomlSigns(content) <= maxTOMLSigns
}

// tomlQuotation finds where the parser's messages repeat the text.
var tomlQuotation = pattern(`(?s)(?:(?: but got|:)? U\+|: ).*`)

// beyondRange finds the messages about numbers that do not fit 64 bits, which some parsers take.
var beyondRange = pattern(`out of range|too large`)

func examineTOML(f *findings) {
	if !checksTOML(f.content) {
		f.note(1, 1, "this TOML is too large for the syntax check, and was not checked")
		return
	}
	err := toml.Unmarshal([]byte(f.content), new(map[string]any))
	if err == nil {
		return
	}
	offset, problem := 0, strings.TrimPrefix(err.Error(), "toml: ")
	if bad, ok := errors.AsType[*toml.DecodeError](err); ok {
		line, column := bad.Position() // the column counts bytes
		for ; line > 1; line-- {
			offset += strings.IndexByte(f.content[offset:], '\n') + 1
		}
		offset += column - 1
	}
	if strings.HasPrefix(problem, "key ") || strings.HasPrefix(problem, "table ") {
		problem = "this key or table is already defined"
	}
	message := "not valid TOML: " + tomlQuotation().ReplaceAllString(problem, "")
	if beyondRange().MatchString(problem) {
		f.warn(offset, message)
		return
	}
	f.fatal(offset, message)
}
