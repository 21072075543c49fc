package configsyntax

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
)

// examineYAML reads the content as Spring does and as the specification says, and refuses it if both fail.
func examineYAML(f *findings) *Error {
	spring := springYAML{findings: f}
	snakeyaml.Read(f.content, &spring)
	err, duplicate := parseYAML(f)
	switch {
	case err == nil:
		return nil
	case spring.problem == "" && !duplicate:
		f.note(err.Line, err.Column, "Spring loads this, but stricter YAML parsers refuse it")
		return nil
	}
	switch first := f.errorAt("YAML", spring.offset, spring.problem); {
	case duplicate:
	case first.Line > err.Line:
		return first // Go's parser stopped at something that Spring takes
	case spring.lookalike.Line > 0 && spring.lookalike.Line <= err.Line:
		err.Problem += fmt.Sprintf("; at line %d, %s", spring.lookalike.Line, spring.lookalike.Message)
	case first.Line == err.Line && strings.HasSuffix(err.Problem, "cannot start any token"):
		err.Problem += ": " + first.Problem
	}
	return err
}

// parseYAML builds nodes only, so aliases are not expanded.
func parseYAML(f *findings) (_ *Error, duplicate bool) {
	for documents := yaml.NewDecoder(strings.NewReader(f.content)); ; {
		var document yaml.Node
		err := documents.Decode(&document)
		if errors.Is(err, io.EOF) {
			return nil, false
		}
		if bad, ok := errors.AsType[*yaml.LoadError](err); ok {
			return yamlError(f, bad), false
		} else if err != nil {
			return &Error{"YAML", 1, 1, YAMLProblem(err.Error())}, false
		}
		if err := checkKeys(&document); err != nil {
			return err, true
		}
	}
}

func yamlError(f *findings, bad *yaml.LoadError) *Error {
	problem := YAMLProblem(bad.Message)
	if from := bad.ContextMark.Line; from > 0 && from < bad.Mark.Line {
		problem += fmt.Sprintf(" (in what begins at line %d)", from)
	}
	if bad.Mark.Line == 0 { // a character that YAML forbids
		return f.errorAt("YAML", bad.Mark.Index, problem)
	}
	return &Error{"YAML", bad.Mark.Line, max(bad.Mark.Column, 1), problem}
}

// checkKeys refuses a key that a mapping has twice, as Spring Boot does.
func checkKeys(n *yaml.Node) *Error {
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

// springYAML turns what Spring would see into warnings.
type springYAML struct {
	*findings
	// The first fault, if there is a problem.
	offset  int
	problem string
	// lookalike is the first warning of a false space or colon, a likely cause of an error at or after it.
	lookalike Finding
	// The keys of the document, and its anchors that look like values and have no alias so far.
	keys    seenKeys
	anchors map[string]strayAnchor
}

func (s *springYAML) Fault(offset int, problem string) {
	if s.problem == "" || offset < s.offset {
		s.offset, s.problem = offset, problem
	}
	s.springFails(offset, problem)
}

var (
	// falseColon is a key with a full-width colon, or with a false space after its colon.
	falseColon = pattern(`^[A-Za-z_][-\w.]* ?(：|:[\p{Zs}\x{200b}])`)
	// joinedPair is key=value or key:value. URLs, distinguished names and Base64 have more or other signs.
	joinedPair = pattern(`^[A-Za-z_][-\w.]*(?: ?(=)[^=]+|(:)[^:/*]+)$`)
)

// Plain looks for a scalar that was meant as structure.
func (s *springYAML) Plain(offset int, text string, role snakeyaml.Role) {
	if len(s.warnings) == maxWarnings {
		return
	}
	before := strings.TrimRight(s.content[:offset], " ")
	ownLine := before == "" || strings.HasSuffix(before, "\n") || strings.HasSuffix(before, "\r")
	if ownLine || role != snakeyaml.Value {
		s.lineOfScalar(offset, firstLine(text))
	}
	for at := len(firstLine(text)); at < len(text); {
		rest := strings.TrimLeft(text[at:], " \t\r\n")
		line := firstLine(rest)
		s.lineOfScalar(offset+len(text)-len(rest), line)
		at = len(text) - len(rest) + len(line)
	}
	switch last, size := utf8.DecodeLastRuneInString(text); {
	case role == snakeyaml.Key && falseSpace(last):
		s.falseSpaceAt(offset + len(text) - size)
	case role == snakeyaml.Root && strings.Contains(firstLine(text), "="):
		s.warn(offset+strings.IndexByte(text, '='), `YAML reads key=value lines as one text without keys; write "key: value", or use the type properties`)
	case role == snakeyaml.Root && text != "~" && text != "null":
		s.warn(offset, `this document is one text without keys; write "key: value", with a space after the colon`)
	case role == snakeyaml.Value && ownLine:
		if m := joinedPair().FindStringSubmatchIndex(firstLine(text)); m != nil && !strings.HasPrefix(text, "classpath:") {
			s.warn(offset+max(m[2], m[4]), `this line is a text, not a key with a value; write "key: value", or put the text in quotes`)
		}
	}
}

// lineOfScalar checks a part of a scalar that stands where a key could.
func (s *springYAML) lineOfScalar(offset int, line string) {
	if !strings.ContainsFunc(line, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return
	}
	known := len(s.warnings)
	undashed := strings.TrimPrefix(line, "-")
	if first, _ := utf8.DecodeRuneInString(undashed); falseSpace(first) {
		s.falseSpaceAt(offset + len(line) - len(undashed))
	} else if m := falseColon().FindStringSubmatchIndex(line); m != nil && line[m[2]] == ':' {
		s.falseSpaceAt(offset + m[2] + 1)
	} else if m != nil {
		s.warn(offset+m[2], `a full-width colon does not end a key; write ": ", or put the text in quotes`)
	}
	if len(s.warnings) > known && s.lookalike.Line == 0 {
		s.lookalike = s.warnings[known].Finding
	}
}
