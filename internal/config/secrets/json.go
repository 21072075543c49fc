package secrets

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

// padding may surround a document.
const padding = "\ufeff \t\r\n"

func document(text string) (jsonscan.Value, bool) {
	v, rest, ok := jsonscan.ReadValue(strings.Trim(text, padding))
	return v, ok && rest == ""
}

var lineContent = regexp.MustCompile(`\S[^\r\n]*`)

// inJSON finds the secrets of a specification, and keeps descriptions and schemas readable. In a text that is not JSON
// nothing says which values are variables or headers, so each line is a secret.
func inJSON(text string) []span {
	m := masker{text: text}
	if v, ok := document(text); ok {
		m.value(v, "", ordinary)
		return m.spans
	}
	for _, line := range lineContent.FindAllStringIndex(text, -1) {
		m.spans = append(m.spans, span{line[0], line[1]})
	}
	return m.spans
}

// place is what the surroundings say of a value.
type place uint8

const (
	ordinary place = iota
	// secret holds for all that is nested in it.
	secret
	// described is the schema or declaration of a secret: only the values that it gives are secret.
	described
	// variables are headers or an environment, where any name may hold a credential.
	variables
)

var (
	proseKey     = regexp.MustCompile(`^(?:name|title|description)$`)
	valueKey     = regexp.MustCompile(`^(?:value|default(?:Value|_value)?|choices|const|enum|examples?)$`)
	variablesKey = regexp.MustCompile(`(?i)headers$|^env(?:ironment(?:_?variables)?)?$`)
	// namesKey holds objects under the names of parameters, tools and the like.
	namesKey = regexp.MustCompile(`^(?:properties|\$defs|definitions|toolsMeta|securitySchemes|mcpServers|variables)$`)
)

// maxScanned bounds the memory that looking into one string takes. A longer one is masked as a whole.
const maxScanned = 64 << 10

// masker visits the names and values of a text in their order.
type masker struct {
	text string
	// done is the end of the last name or scalar. Only punctuation lies between it and the next.
	done  int
	spans []span
}

// pass moves over the next name or scalar, and returns its start.
func (m *masker) pass() (start int) {
	rest := strings.TrimLeft(m.text[m.done:], padding+"{}[],:")
	v, _, _ := jsonscan.ReadValue(rest)
	start = len(m.text) - len(rest)
	m.done = start + len(v.Raw)
	return start
}

// value visits the member called key, or an element of it.
func (m *masker) value(v jsonscan.Value, key string, at place) {
	switch v.Raw[0] {
	case '{':
		m.object(v.Raw, key, at)
	case '[':
		m.array(v.Raw, key, at)
	case 't', 'f', 'n':
		m.pass()
	default:
		text, _ := v.Scalar()
		l := literal{text: m.text, at: m.pass()}
		if v.Raw[0] == '"' {
			l.at++
		}
		for _, s := range inScalar(text, key, at) {
			m.spans = append(m.spans, span{l.seek(s.from), l.seek(s.to)})
		}
	}
}

// array reads its elements as arguments: strings, or the objects of a server.json.
func (m *masker) array(raw, key string, at place) {
	afterFlag, afterHeaderFlag := false, false
	previous := ""
	jsonscan.ReadArray(raw, func(v jsonscan.Value) bool {
		word, isObject := "", v.Raw[0] == '{'
		if isObject {
			word = readInput(v.Raw).lastWord
		} else {
			word, _ = v.Scalar()
		}
		isValue := afterFlag && !strings.HasPrefix(word, "--")
		switch {
		case isObject && at != secret && (isValue || at == variables):
			m.value(v, key, described)
		case isValue && !isSetting(previous, v.Raw):
			m.value(v, key, secret)
		default:
			m.value(v, key, at)
		}
		isHeaderName := afterHeaderFlag && isValue && !strings.ContainsAny(word, ":=") // as in --headers NAME VALUE
		afterFlag, afterHeaderFlag = takesSecret(word) || isHeaderName, headerFlag.MatchString(word)
		previous = word
		return true
	})
}

func (m *masker) object(raw, key string, at place) {
	in := readInput(raw)
	holdsSecret := sync.OnceValue(func() bool { return in.secret || len(inScalar(in.lastWord, "", ordinary)) > 0 }) // a name can be repeated
	jsonscan.ReadObject(raw, func(name string, v jsonscan.Value) bool {
		m.pass()
		inner, declares := at, v.Raw[0] == '{' && namesKey.MatchString(key)
		switch {
		case at == secret, at == variables:
			inner = secret
		case declares:
			if IsKey(name) || variablesKey.MatchString(name) {
				inner = described
			}
		case name == "key" && in.hasValue:
		case IsKey(name) && !isSetting(name, v.Raw), (at == described || in.secret) && valueKey.MatchString(name):
			inner = secret
		case name == "variables" && holdsSecret(): // they fill in a secret
			inner = described
		case variablesKey.MatchString(name):
			inner = variables
		}
		m.value(v, name, inner)
		return true
	})
}

// input is what an object says if it is an argument, a header or a variable.
type input struct {
	hasValue, secret bool
	// lastWord is its value, or without one its name.
	lastWord string
}

func readInput(raw string) (in input) {
	var label, value, usual string
	jsonscan.ReadObject(raw, func(name string, v jsonscan.Value) bool {
		switch name {
		case "value":
			in.hasValue = true
			value, _ = v.Scalar()
		case "default":
			usual, _ = v.Scalar()
		case "name", "key", "valueHint", "value_hint":
			label, _ = v.Scalar()
			bare := strings.Trim(label, "-= ")
			in.secret = in.secret || IsKey(label) || variableFlag.MatchString("-"+bare) || variableFlag.MatchString("--"+bare)
		case "isSecret", "is_secret":
			in.secret = in.secret || v.Raw == "true"
		}
		return true
	})
	in.lastWord = cmp.Or(value, usual, label)
	return in
}

// inScalar finds the secrets of a decoded string or a number, in order.
func inScalar(text, key string, at place) []span {
	switch {
	case at == secret, at == variables:
		if harmless.MatchString(text) {
			return nil
		}
	case proseKey.MatchString(key) && (key != "name" || !strings.HasPrefix(text, "-")):
		return nil
	case len(text) <= maxScanned:
		return inArgument(text)
	}
	return []span{{0, len(text)}}
}

// literal translates ascending offsets in a decoded string into offsets in the text that spells it.
type literal struct {
	text        string
	at, decoded int
}

func (l *literal) seek(offset int) int {
	for l.decoded < offset {
		spelled, decoded := firstCharacter(l.text[l.at:])
		l.at, l.decoded = l.at+spelled, l.decoded+decoded
	}
	return l.at
}

// firstCharacter is the length of an escape or a byte, before and after decoding.
func firstCharacter(s string) (spelled, decoded int) {
	const escape = len(`\u0000`)
	code := func(s string) rune {
		n, _ := strconv.ParseUint(s[2:escape], 16, 16)
		return rune(n)
	}
	switch {
	case s[0] != '\\':
		return 1, 1
	case s[1] != 'u':
		return 2, 1
	case strings.HasPrefix(s[escape:], `\u`) && utf16.DecodeRune(code(s), code(s[escape:])) != unicode.ReplacementChar:
		return 2 * escape, utf8.UTFMax
	}
	return escape, len(string(code(s)))
}
