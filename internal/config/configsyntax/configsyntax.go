// Package configsyntax finds syntax errors in configurations, before an operator publishes them. It is pure, apart from its Cache.
//
// An error is what neither Go's parser nor Spring loads. A fatal finding is what else is certain to break an
// application, such as what only Spring fails on. Any other warning is a guess that the author meant something else.
package configsyntax

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Error is a syntax error. Line and Column count from 1, the latter in characters. Problem never quotes a value.
type Error struct {
	Format       string
	Line, Column int
	Problem      string
}

func (e *Error) Error() string {
	return fmt.Sprintf("not valid %s at line %d, column %d: %.200s", e.Format, e.Line, e.Column, e.Problem)
}

// Report is what Examine found. With an error it has no findings.
type Report struct {
	Err *Error
	// Findings are in the order of the text: at most maxWarnings warnings, one for a line, and notes.
	// Fatal ones take the places of others.
	Findings []Finding
}

// Finding is something that an application may fail on or misread. Its message never quotes a value.
type Finding struct {
	Line, Column int
	Message      string
	// Note marks a finding that is for information only, and no error even for a strict caller.
	Note bool
	// Fatal marks a finding that is certain to break an application. It is an error in a new text, and otherwise a warning.
	Fatal bool
}

// Examine checks YAML, JSON, XML, properties and TOML, and any text for conflict markers and masks. The type "text" is
// what clients send when they name none, and frameworks go by the dataId's extension, so then the extension decides.
func Examine(dataID, kind, content string) Report {
	f := findings{content: strings.TrimPrefix(content, "\ufeff")}
	format := formatOf(dataID, kind)
	examineConflicts(&f, format)
	examineMasks(&f, format)
	var err *Error
	switch format {
	case "yaml":
		err = examineYAML(&f)
	case "json":
		err = examineJSON(&f)
	case "xml":
		err = examineXML(&f)
	case "properties":
		examineProperties(&f, len(f.content) < len(content))
	case "toml":
		examineTOML(&f)
	}
	if err != nil {
		return Report{Err: err}
	}
	return Report{Findings: f.sorted()}
}

func formatOf(dataID, contentType string) string {
	if config.TypeOf(contentType) == config.TypeText {
		return config.TypeOfName(dataID)
	}
	return contentType
}

// Position is the line and column of an offset. Lines end in LF, CRLF or CR.
func Position(content string, offset int) (line, column int) {
	before := content[:min(max(offset, 0), len(content))]
	line = 1 + count(before, "\n", "\r") - count(before, "\r\n")
	return line, 1 + utf8.RuneCountInString(before[lineStart(before, len(before)):])
}

func lineStart(content string, offset int) int {
	return strings.LastIndexAny(content[:offset], "\r\n") + 1
}

func firstLine(text string) string {
	if end := strings.IndexAny(text, "\r\n"); end >= 0 {
		return text[:end]
	}
	return text
}

const controlCharacter = "a control character; remove it"

func isControl(r rune) bool { return r < ' ' && r != '\t' && r != '\n' && r != '\r' }

// falseSpace reports whether a character looks like a space, or like nothing, but is text to a parser.
func falseSpace(r rune) bool {
	return r >= 0xa0 && (unicode.Is(unicode.Zs, r) || r == '\u200b' || r == '\u2060' || r == '\ufeff')
}

// falseSpaceAt warns of such a character.
func (f *findings) falseSpaceAt(offset int) {
	r, _ := utf8.DecodeRuneInString(f.content[offset:])
	f.warn(offset, fmt.Sprintf("%U looks like a space or is invisible, but becomes part of the key or value; use plain spaces", r))
}

// pattern compiles an expression when it is first used, so that commands do not pay for it at their start.
func pattern(expression string) func() *regexp.Regexp {
	return sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(expression) })
}
