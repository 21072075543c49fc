// Package configsyntax finds syntax errors in configurations, before an operator publishes them. It is pure.
package configsyntax

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/config"
)

// Error is a syntax error. Line and Column count from 1, the latter in characters.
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
	Err      *Error
	Findings []Finding
}

// Finding is something that an application may fail on or misread. Its message never quotes a value.
type Finding struct {
	Line, Column int
	Message      string
	// Note marks a finding that is for information only, and no error even for a strict caller.
	Note bool
}

// Examine checks a content by its type, or by the extension of its dataId if the type is text.
func Examine(dataID, kind, content string) Report {
	bad, _ := errors.AsType[*Error](Check(dataID, kind, content))
	return Report{Err: bad}
}

// Check parses YAML, JSON and XML, and accepts anything else. The type "text" is what clients send when they
// name none, and frameworks go by the dataId's extension, so then the extension decides. The error is an *Error.
func Check(dataID, contentType, content string) error {
	switch content = strings.TrimPrefix(content, "\ufeff"); formatOf(dataID, contentType) {
	case "yaml":
		return checkYAML(content)
	case "json":
		return checkJSON(content)
	case "xml":
		return checkXML(content)
	}
	return nil
}

func formatOf(dataID, contentType string) string {
	if config.TypeOf(contentType) == config.TypeText {
		return config.TypeOfName(dataID)
	}
	return contentType
}

// at is an error at an offset in bytes.
func at(format, content string, offset int64, problem string) *Error {
	before := content[:min(max(offset, 0), int64(len(content)))]
	line := before[strings.LastIndexByte(before, '\n')+1:]
	return &Error{format, 1 + strings.Count(before, "\n"), 1 + utf8.RuneCountInString(line), problem}
}

func checkJSON(content string) error {
	if bad, ok := errors.AsType[*json.SyntaxError](json.Unmarshal([]byte(content), new(json.RawMessage))); ok {
		return at("JSON", content, bad.Offset-1, bad.Error())
	}
	return nil
}

// checkYAML builds nodes only, so aliases are not expanded.
func checkYAML(content string) error {
	for documents := yaml.NewDecoder(strings.NewReader(content)); ; {
		var document yaml.Node
		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			return nil
		}
		if bad, ok := errors.AsType[*yaml.LoadError](err); ok {
			return yamlError(content, bad)
		} else if err != nil {
			return &Error{"YAML", 1, 1, err.Error()}
		}
		if err := checkKeys(&document); err != nil {
			return err
		}
	}
}

func yamlError(content string, bad *yaml.LoadError) *Error {
	problem := bad.Message
	if from := bad.ContextMark.Line; from > 0 && from < bad.Mark.Line {
		problem += fmt.Sprintf(" (in what begins at line %d)", from)
	}
	if bad.Mark.Line == 0 { // a character that YAML forbids
		return at("YAML", content, int64(bad.Mark.Index), problem)
	}
	return &Error{"YAML", bad.Mark.Line, max(bad.Mark.Column, 1), problem}
}

// checkKeys refuses a key that a mapping has twice, as Spring Boot does.
func checkKeys(n *yaml.Node) error {
	var lines map[string]int
	if n.Kind == yaml.MappingNode {
		lines = make(map[string]int, len(n.Content)/2)
	}
	for i, child := range n.Content {
		if lines != nil && i%2 == 0 && child.Kind == yaml.ScalarNode && child.Value != "<<" {
			key := child.ShortTag() + child.Value
			if first := lines[key]; first > 0 {
				return &Error{"YAML", child.Line, child.Column, fmt.Sprintf("the key %.60q is already at line %d", child.Value, first)}
			}
			lines[key] = child.Line
		}
		if err := checkKeys(child); err != nil {
			return err
		}
	}
	return nil
}

var entityDeclaration = regexp.MustCompile(`<!ENTITY\s+([^\s%]+)`)

func checkXML(content string) error {
	d := xml.NewDecoder(strings.NewReader(content))
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // it is stored as UTF-8
	d.Entity = map[string]string{}
	for depth, roots := 0, 0; ; {
		start := d.InputOffset()
		token, err := d.Token()
		switch bad, syntax := errors.AsType[*xml.SyntaxError](err); {
		case errors.Is(err, io.EOF) && roots == 0:
			return at("XML", content, start, "there is no root element")
		case errors.Is(err, io.EOF):
			return nil
		case syntax:
			return at("XML", content, d.InputOffset()-1, bad.Msg)
		case err != nil:
			return at("XML", content, start, err.Error())
		}
		switch token := token.(type) {
		case xml.StartElement:
			if depth++; depth == 1 {
				roots++
			}
			if depth > maxDepth {
				return at("XML", content, start, fmt.Sprintf("elements are nested more than %d deep", maxDepth))
			}
			if roots > 1 {
				return at("XML", content, start, "a second root element")
			}
		case xml.EndElement:
			depth--
		case xml.CharData:
			if text := strings.TrimLeft(content[start:], " \t\r\n"); depth == 0 && strings.TrimSpace(string(token)) != "" {
				return at("XML", content, int64(len(content)-len(text)), "text outside the root element")
			}
		case xml.Directive:
			for _, declared := range entityDeclaration.FindAllSubmatch(token, -1) {
				d.Entity[string(declared[1])] = ""
			}
		}
	}
}
