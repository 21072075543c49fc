package snakeyaml

import (
	"regexp"
	"strconv"
	"strings"
)

// This file holds the rules for what is well-formed, but cannot become Spring's properties.

type shape uint8

const (
	scalar shape = iota
	sequence
	mapping
	unfinished
)

// node is what its parent, or an alias, needs to know of a node.
type node struct {
	offset int
	// text is a scalar as it is written. If it is plain, its form decides its type.
	text  string
	plain bool
	shape shape
	// id is set for a node with an anchor, so that its aliases need not read it again.
	id *identity
	// unmergeable is set for a sequence with an item that is no mapping.
	unmergeable bool
	// typedKey is one more than the offset of a key in or below the node that is no string, or 0.
	typedKey int
}

func (n *node) add(item node) {
	n.unmergeable = n.unmergeable || item.shape != mapping
	n.typedKey = max(n.typedKey, item.typedKey)
}

// pairs is a mapping that is being read.
type pairs struct {
	node
	keys map[identity]struct{}
}

func newPairs() pairs { return pairs{node{shape: mapping}, map[identity]struct{}{}} }

func (p *parser) put(m *pairs, key, value node) {
	if key.plain && key.text == "<<" {
		if value.shape == scalar || value.unmergeable {
			p.observer.Fault(key.offset, "a merge key (<<) whose value is neither a mapping nor a list of mappings")
		}
		m.typedKey = max(m.typedKey, value.typedKey)
		return
	}
	if p.flatten(value); value.shape == mapping {
		m.typedKey = max(m.typedKey, value.typedKey)
	}
	id := identify(key)
	if _, twice := m.keys[id]; twice {
		p.observer.Fault(key.offset, "a key that the mapping already has (on, yes and true are one key, as are 1 and 01); remove it, or put it in quotes")
	} else if id.class == null {
		p.observer.Fault(key.offset, "a key that is empty or means null; put it in quotes")
	} else if id.class != collection {
		m.keys[id] = struct{}{}
	}
	if id.class != text && id.class != long {
		m.typedKey = key.offset + 1
	}
}

// flatten checks a value as Spring turns it into properties: it converts keys to strings, but not inside lists.
func (p *parser) flatten(n node) {
	if n.shape == sequence && n.typedKey > 0 {
		p.observer.Fault(n.typedKey-1, "a key inside a list that is a number, a boolean or a collection; put it in quotes")
	}
}

type class uint8

const (
	text class = iota
	long
	null
	boolean
	integer
	float
	collection
)

// identity is equal for keys that are equal in Java.
type identity struct {
	class class
	value string
}

// The numbers of YAML 1.1.
var (
	integerForm = regexp.MustCompile(`^[-+]?(?:0b_*[01][01_]*|0_*[0-7][0-7_]*|0|[1-9][\d_]*(?::[0-5]?\d)*|0x_*[[:xdigit:]][[:xdigit:]_]*)$`)
	floatForm   = regexp.MustCompile(`^(?:[-+]?(?:(?:\d[\d_]*\.[\d_]*|\.[\d_]+)(?:[eE][-+]?\d+)?|\d[\d_]*[eE][-+]?\d+|` +
		`\d[\d_]*(?::[0-5]?\d)+\.[\d_]*|\.(?:inf|Inf|INF))|\.(?:nan|NaN|NAN))$`)
)

func identify(key node) identity {
	switch {
	case key.id != nil:
		return *key.id
	case key.shape != scalar:
		return identity{class: collection}
	case len(key.text) > longestKey: // too long to compare once for each alias
		return identity{long, strconv.Itoa(key.offset)}
	case !key.plain:
		return identity{text, unquote(key.text)}
	}
	switch key.text {
	case "", "~", "null", "Null", "NULL":
		return identity{class: null}
	case "true", "True", "TRUE", "yes", "Yes", "YES", "on", "On", "ON":
		return identity{boolean, "true"}
	case "false", "False", "FALSE", "no", "No", "NO", "off", "Off", "OFF":
		return identity{boolean, "false"}
	}
	if key.text[0] > '9' {
		return identity{text, key.text}
	}
	digits := strings.ReplaceAll(key.text, "_", "")
	switch {
	case integerForm.MatchString(key.text):
		if n, err := strconv.ParseInt(digits, 0, 64); err == nil {
			digits = strconv.FormatInt(n, 10)
		}
		return identity{integer, digits}
	case floatForm.MatchString(key.text):
		if f, err := strconv.ParseFloat(digits, 64); err == nil {
			digits = strconv.FormatFloat(f, 'g', -1, 64)
		}
		return identity{float, digits}
	}
	return identity{text, key.text}
}

// unquote returns the value of a scalar, or the scalar as it is written if it has rare escapes or several lines.
func unquote(written string) string {
	if strings.HasPrefix(written, "'") {
		return strings.ReplaceAll(written[1:len(written)-1], "''", "'")
	}
	if value, err := strconv.Unquote(written); err == nil {
		return value
	}
	return written
}

var floatWithoutDigits = regexp.MustCompile(`^[-+]?\._+(?:[eE][-+]?\d+)?$`)

// untagged checks a plain scalar, whose form decides its type.
func (p *parser) untagged(n node, role Role) {
	if strings.Contains(n.text, "._") && floatWithoutDigits.MatchString(n.text) {
		p.observer.Fault(n.offset, "a value that it takes for a number without digits; put it in quotes")
	}
	p.observer.Plain(n.offset, n.text, role)
}

const unknownTag = "an unknown tag; if this is a value that begins with !, put it in quotes"

var (
	standardTags = map[string]shape{
		"str": scalar, "int": scalar, "float": scalar, "bool": scalar, "null": scalar, "binary": scalar, "timestamp": scalar,
		"seq": sequence, "omap": sequence, "pairs": sequence, "map": mapping, "set": mapping,
	}
	className = regexp.MustCompile(`^!!?[A-Za-z][-\w.$]*$`)
)

// tagged checks a node against its tag. A mapping may have any name as its tag, although Spring fails on it: such
// files are for ShardingSphere and others, which have loaders of their own.
func (p *parser) tagged(n node, label token) node {
	name, short := strings.CutPrefix(label.text, "!!")
	if !short {
		name = strings.TrimSuffix(strings.TrimPrefix(name, "!<tag:yaml.org,2002:"), ">")
	}
	want, standard := standardTags[name]
	switch {
	case label.text == "!":
	case standard && (want != n.shape || name == "int" && !isNumber(n, integer) || name == "float" && !isNumber(n, integer) && !isNumber(n, float)):
		p.observer.Fault(label.offset, "a value that does not fit its tag")
	case standard:
		n.plain = n.plain && name != "str"
	case n.shape != mapping || !className.MatchString(label.text):
		p.observer.Fault(label.offset, unknownTag)
	}
	return n
}

func isNumber(n node, c class) bool {
	return identify(node{text: unquote(n.text), plain: true}).class == c
}
