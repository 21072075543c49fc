package configsyntax

import (
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
)

const propertySpace = " \t\f"

// badCommentStart is a bad \u escape in the two characters that Spring reads of the first comment line of
// a block, in search of #---.
var badCommentStart = pattern(`^(?:[ \t]+[#!]|[#!]-{0,3}(?:[^\\]|\\[^u])?)(\\u)`)

// examineProperties goes through the lines. marked says that a byte order mark was before them.
func examineProperties(f *findings, marked bool) {
	if first := strings.TrimLeft(firstLine(f.content), propertySpace); marked && first != "" && first[0] != '#' && first[0] != '!' {
		f.warn(0, "Spring reads the byte order mark as part of the first key; save the file without it")
	}
	continued, previous := false, ""
	var keys seenKeys
	heading := -1 // the indentation of the last key, if its line was "key:" alone
	for offset := 0; offset < len(f.content); {
		line := firstLine(f.content[offset:])
		text := strings.TrimLeft(line, propertySpace)
		indent := len(line) - len(text)
		switch start := offset + indent; {
		case text == "":
			continued = false
		case continued:
			continued = f.escapes(start, text)
		case isDocumentSeparator(line):
			keys = nil
		case text[0] == '#' || text[0] == '!':
			if m := badCommentStart().FindStringSubmatchIndex(line); m != nil && !isUnicodeEscape(line[m[2]:]) && !strings.HasPrefix(previous, text[:1]) {
				f.springFails(offset+m[2], badUnicodeEscape)
			}
		default:
			if heading >= 0 && indent > heading {
				f.warn(start, "this looks like YAML, but indentation means nothing in properties; write the whole key, or use the type yaml")
			}
			continued, heading = f.escapes(start, text), -1
			key := f.propertyKey(start, text)
			if strings.TrimRight(text[len(key):], propertySpace) == ":" {
				heading = indent
			}
			if first, repeated := keys.add(snakeyaml.PathAt(0).Child(key), start); repeated {
				f.repeatedKey(start, first)
			}
			if !continued {
				f.propertyValue(start+len(key), key, text[len(key):])
			}
		}
		offset, previous = offset+len(line)+1, text
		if strings.HasPrefix(f.content[offset-1:], "\r\n") {
			offset++
		}
	}
}

func isDocumentSeparator(line string) bool {
	line = strings.TrimRight(line, propertySpace)
	return line == "#---" || line == "!---"
}

var (
	// commentAfterValue is one word and a comment. A sentence, "Order #1" and "a #{b}" are texts.
	commentAfterValue = pattern(`^\S+[ \t]+(#[^{\d]|//\s)`)
	// spaceIsHarmless finds what Spring trims as it converts it, and what a space is meant to follow, such as a prompt.
	spaceIsHarmless = pattern(`^(?:-?\d+|true|false)$|[\s:,>\\]$|^[^=]*\s`)
)

// propertyValue checks how a value ends. The rest of its line after the key begins at the offset.
func (f *findings) propertyValue(offset int, key, rest string) {
	value := strings.TrimLeft(rest, propertySpace)
	if strings.HasPrefix(value, "=") || strings.HasPrefix(value, ":") {
		value = strings.TrimLeft(value[1:], propertySpace)
	}
	offset += len(rest) - len(value)
	if value == "" || !f.takes(offset) {
		return
	}
	if strings.Contains(value, "#") || strings.Contains(value, "// ") {
		if m := commentAfterValue().FindStringSubmatchIndex(value); m != nil {
			f.warn(offset+m[2], "a comment after a value becomes part of the value; put it on a line of its own")
		}
	}
	bare := strings.TrimRight(value, propertySpace)
	last, size := utf8.DecodeLastRuneInString(bare)
	spaced := len(bare) < len(value) && last != '\\'
	quoted := len(bare) > 1 && strings.ContainsRune(`"'`, last) && rune(bare[0]) == last
	switch {
	case falseSpace(last):
		f.falseSpaceAt(offset + len(bare) - size)
	case spaced && (holdsSecret(key) || !spaceIsHarmless().MatchString(bare)):
		f.warn(offset+len(bare), `the space at the end becomes part of the value; remove it, or write \u0020`)
	case quoted && holdsSecret(key):
		f.warn(offset, "in properties, quotes become part of the value; remove them")
	}
}

// propertyKey checks and returns the key that a line begins with.
func (f *findings) propertyKey(offset int, line string) string {
	end := 0
	for ; end < len(line) && strings.IndexByte("=:"+propertySpace, line[end]) < 0; end++ {
		if line[end] == '\\' {
			end++
		}
	}
	key := line[:min(end, len(line))]
	rest := strings.TrimLeft(line[len(key):], propertySpace)
	_, size := utf8.DecodeRuneInString(rest)
	if i := strings.IndexAny(line[:len(line)-len(rest)+size], "＝："); i >= 0 {
		f.warn(offset+i, "a full-width sign does not end a key; write =")
	} else if i := strings.IndexFunc(key, falseSpace); i >= 0 {
		f.falseSpaceAt(offset + i)
	}
	return key
}

const badUnicodeEscape = `\u without four hexadecimal digits; in a path write \\ or /`

// escapes checks the backslashes of a line, and reports whether the last one continues it.
func (f *findings) escapes(offset int, line string) (continued bool) {
	lost := -1 // a line gets one warning, and a failure comes first
	for i := 0; i < len(line); i++ {
		if line[i] != '\\' {
			continue
		}
		switch rest := line[i+1:]; {
		case rest == "":
			continued = true
		case rest[0] == 'u':
			if !isUnicodeEscape(line[i:]) {
				f.springFails(offset+i, badUnicodeEscape)
			}
		case strings.TrimLeft(rest, propertySpace) == "" && (len(rest) > 1 || i > 0 && strings.IndexByte(", ", line[i-1]) >= 0):
			f.warn(offset+i, "a backslash continues a line only as its last character; remove the spaces after it")
		case lost >= 0:
		case strings.IndexByte(`tnrf\=:#!"',/`+propertySpace, rest[0]) < 0, strings.IndexByte("tnrf", rest[0]) >= 0 && endsInDrive(line[:i]):
			lost = i
		}
		i++
	}
	if lost >= 0 {
		f.warn(offset+lost, `this backslash is read as an escape and is lost; write \\, or / in a path`)
	}
	return continued
}

func isUnicodeEscape(text string) bool {
	return len(text) >= 6 && strings.Trim(text[2:6], "0123456789abcdefABCDEF") == ""
}

var drive = pattern(`[=:,;/ \t][A-Za-z]\\?:$`)

// endsInDrive reports whether a text ends in a drive of Windows, such as C:.
func endsInDrive(text string) bool {
	return strings.HasSuffix(text, ":") && drive().MatchString(text[max(len(text)-4, 0):])
}
