// Package configsyntax finds syntax errors in configurations, before an operator publishes them. It is pure.
//
// An error is what neither Go's parser nor Spring loads. A warning is what only Spring fails on, or what loads but
// is probably not what its author meant. Properties and TOML only get warnings.
package configsyntax

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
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

// Examine checks YAML, JSON, XML, properties and TOML, and accepts anything else. The type "text" is what clients
// send when they name none, and frameworks go by the dataId's extension, so then the extension decides.
func Examine(dataID, kind, content string) Report {
	f := findings{content: strings.TrimPrefix(content, "\ufeff")}
	var err *Error
	switch formatOf(dataID, kind) {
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
	slices.SortStableFunc(f.list, func(a, b Finding) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
	return Report{Findings: f.list}
}

func formatOf(dataID, contentType string) string {
	if config.TypeOf(contentType) == config.TypeText {
		return config.TypeOfName(dataID)
	}
	return contentType
}

const maxWarnings = 10

// findings collects the findings about a content. Offsets count bytes.
type findings struct {
	content string
	list    []Finding
	// warned are the lines that have a warning, by the offsets of their first byte and of their end.
	warned [][2]int
}

// takes reports whether a warning at an offset would be kept.
func (f *findings) takes(offset int) bool {
	return len(f.warned) < maxWarnings && !slices.ContainsFunc(f.warned, func(line [2]int) bool { return line[0] <= offset && offset <= line[1] })
}

func (f *findings) warn(offset int, message string) {
	if offset = min(offset, len(f.content)); !f.takes(offset) {
		return
	}
	f.warned = append(f.warned, [2]int{lineStart(f.content, offset), offset + len(firstLine(f.content[offset:]))})
	line, column := position(f.content, offset)
	f.list = append(f.list, Finding{Line: line, Column: column, Message: message})
}

// springFails warns of something that Spring's loader throws an exception for.
func (f *findings) springFails(offset int, problem string) {
	if f.takes(offset) {
		f.warn(offset, "Spring cannot load "+problem)
	}
}

func (f *findings) note(line, column int, message string) {
	f.list = append(f.list, Finding{line, column, message, true})
}

func (f *findings) errorAt(format string, offset int, problem string) *Error {
	line, column := position(f.content, offset)
	return &Error{format, line, column, problem}
}

// position is the line and column of an offset. Lines end in LF, CRLF or CR.
func position(content string, offset int) (line, column int) {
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
