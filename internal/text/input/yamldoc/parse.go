// Package yamldoc reads one YAML or JSON document that a person wrote. Values keep their
// spelling, errors name the line, and nesting and aliases are bounded.
package yamldoc

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/rollcall-io/rollcall/internal/text/input"
)

const (
	// maxDepth bounds the nesting, also through aliases.
	maxDepth = 32
	// Aliases may repeat aliasAllowance values, and one more for each byte of the document.
	aliasAllowance = 1_000_000
	// valueBytes is the length of text that counts as one more value.
	valueBytes = 64
	// maxAlmostJSON is the size up to which broken JSON is tried as YAML, which allows comments, a trailing comma and
	// words without quotes. The YAML parser can take 600 times the size of the text to find an error.
	maxAlmostJSON = 64 << 10
)

var (
	// jsonStart does not match the usual flow style of YAML, such as {a: b}. The slash begins a comment.
	jsonStart = regexp.MustCompile(`^[\s\[{]*[\[{]\s*["\d/]`)
	// versionLine matches a directive that the parser refuses, although it reads such documents.
	versionLine = regexp.MustCompile(`\A((?:[ \t]*(?:#.*)?\n)*)%YAML 1\.2\b`)
)

// Parse reads the one document of raw that has content; without any it returns null.
func Parse(raw []byte) (Value, error) {
	text, err := input.Text(raw)
	if err != nil {
		return Value{}, err
	}
	if !jsonStart.Match(text) {
		return parseYAML(string(text))
	}
	root, notJSON := parseJSON(text)
	if notJSON != nil && len(text) <= maxAlmostJSON {
		if root, err := parseYAML(string(text)); err == nil {
			return root, nil
		}
	}
	return root, notJSON
}

func parseYAML(source string) (Value, error) {
	// The parser takes these for line ends, as YAML 1.1 does, and would change a value or end a comment there.
	if at := strings.IndexAny(source, "\u0085\u2028\u2029"); at >= 0 {
		r, _ := utf8.DecodeRuneInString(source[at:])
		line := 1 + strings.Count(source[:at], "\n")
		return Value{}, fmt.Errorf("line %d: has the invisible line separator %U: remove it, or write \\u%04x in double quotes", line, r, r)
	}
	if strings.Contains(source, "%YAML 1.2") {
		source = versionLine.ReplaceAllString(source, "$1%YAML 1.1")
	}
	source = hidePairs(source)
	if root, ok := parsePieces(source, pieceBytes); ok {
		return root, nil
	}
	return newBuilder(source).document(source)
}

// builder turns the parser's nodes into Values, which take a quarter of the memory.
type builder struct {
	anchors map[*yaml.Node]anchor
	// lineOffset is added to the parser's lines.
	lineOffset int
	// values and deepest describe what has been built, with aliases expanded.
	values, deepest int
	// repeatable is how many more values aliases may repeat.
	repeatable int
}

type anchor struct {
	Value
	values, height int
}

func newBuilder(source string) *builder {
	return &builder{repeatable: aliasAllowance + len(source)}
}

func (b *builder) document(source string) (root Value, err error) {
	for documents := yaml.NewDecoder(strings.NewReader(source)); ; {
		var document yaml.Node
		if err := documents.Decode(&document); errors.Is(err, io.EOF) {
			return root, nil
		} else if err != nil {
			return root, syntaxError(err, source)
		}
		b.anchors = map[*yaml.Node]anchor{}
		for _, n := range document.Content {
			switch v, err := b.value(n, 1); {
			case err != nil:
				return root, err
			case v.Null():
			case !root.Null():
				return root, fmt.Errorf("line %d: holds more than one YAML document: merge them", v.Line())
			default:
				root = v
			}
		}
	}
}

func (b *builder) value(n *yaml.Node, depth int) (Value, error) {
	if n.Kind == yaml.AliasNode {
		return b.alias(n, depth)
	}
	if depth > maxDepth {
		return Value{}, tooDeep(n.Line)
	}
	before, outer := b.values, b.deepest
	b.values, b.deepest = before+1+len(n.Value)/valueBytes, depth
	v := Value{kind: kindOf(n), line: int32(n.Line + b.lineOffset), text: textOf(n), plain: n.Style == 0}
	v.content = make([]Value, len(n.Content))
	for i, child := range n.Content {
		var err error
		if v.content[i], err = b.value(child, depth+1); err != nil {
			return v, err
		}
	}
	if v.kind == mapping && n.Style&yaml.FlowStyle != 0 {
		if err := refuseJoinedPairs(v); err != nil {
			return v, err
		}
	}
	if n.Anchor != "" {
		b.anchors[n] = anchor{v, b.values - before, b.deepest - depth}
	}
	b.deepest = max(b.deepest, outer)
	return v, nil
}

// refuseJoinedPairs finds {zone:eu}, which YAML reads as one key without a value. The error leaves out what follows the
// colon, since that may be a secret.
func refuseJoinedPairs(braces Value) error {
	for pair := range slices.Chunk(braces.content, 2) {
		key, value := pair[0], pair[1]
		name, _, hasColon := strings.Cut(key.text, ":")
		if hasColon && key.plain && value.Null() && value.text == "" {
			if strings.HasSuffix(key.text, ":") {
				return fmt.Errorf("line %d: put a value that ends with a colon in quotes, such as an IPv6 address", key.Line())
			}
			return fmt.Errorf("line %d: put a space after the colon of %.80q, or put the whole key in quotes", key.Line(), name)
		}
	}
	return nil
}

func (b *builder) alias(n *yaml.Node, depth int) (Value, error) {
	a, complete := b.anchors[n.Alias]
	b.values, b.repeatable, b.deepest = b.values+a.values, b.repeatable-a.values, max(b.deepest, depth+a.height)
	switch {
	case !complete || b.deepest > maxDepth: // an alias inside its own anchor never ends
		return Value{}, tooDeep(n.Line)
	case b.repeatable < 0:
		return Value{}, fmt.Errorf("line %d: aliases repeat more than %d values: write them out", n.Line, aliasAllowance)
	}
	a.line = int32(n.Line + b.lineOffset)
	return a.Value, nil
}

func kindOf(n *yaml.Node) kind {
	switch {
	case n.Kind == yaml.MappingNode:
		return mapping
	case n.Kind == yaml.SequenceNode:
		return list
	case n.ShortTag() == "!!null":
		return null
	}
	return single
}

func syntaxError(err error, source string) error {
	bad, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return err
	}
	// The parser puts the end of the text on a line of its own.
	line := max(min(bad.Mark.Line, 1+strings.Count(strings.TrimRight(source, "\n"), "\n")), 1)
	advice := "check the brackets and the indentation, and put values with punctuation in quotes"
	switch {
	case strings.Contains(bad.Message, "max depth"):
		return tooDeep(line)
	case strings.Contains(source, ":\u00a0") || strings.Contains(source, "\n\u00a0"):
		advice = "replace the no-break spaces (U+00A0) with plain ones"
	case strings.HasPrefix(source, "```") || strings.Contains(source, "\n```"):
		advice = "remove the ``` lines of Markdown"
	case strings.Contains(source, "\n\t"):
		advice = "indent with spaces, not tabs"
	case bad.ContextMark.Line > 0 && bad.ContextMark.Line < line:
		advice += fmt.Sprintf(", from line %d on", bad.ContextMark.Line)
	}
	return fmt.Errorf("line %d: %.120s at [%[1]d:%[3]d]: %s", line, bad.Message, bad.Mark.Column, advice)
}

func tooDeep(line int) error {
	return fmt.Errorf("line %d: is nested more than %d levels deep", line, maxDepth)
}
