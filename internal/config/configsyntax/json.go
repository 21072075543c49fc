package configsyntax

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"io"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
)

// jacksonDepth is how deep Spring's JSON parser lets arrays and objects nest.
const jacksonDepth = 1000

// examineJSON takes comments and, after an object, any text, as Spring does. An array is silent, although Spring
// wants an object: Sentinel's rules and gateway routes are arrays.
func examineJSON(f *findings) *Error {
	o := outlineJSON(f.content)
	root := bytes.TrimLeft(o.text, jsonSpace)
	start, object := len(o.text)-len(root), bytes.HasPrefix(root, []byte("{"))
	if object && o.values && o.end > 0 {
		if rest := bytes.TrimLeft(o.text[o.end:], jsonSpace); len(rest) > 0 {
			f.warn(len(o.text)-len(rest), "text after the end of the object, which Spring ignores and other parsers refuse; check the braces")
			o.text = o.text[:o.end]
		}
	}
	if err := o.syntaxError(f.content); err != nil {
		return err
	}
	switch {
	case !object && root[0] != '[': // not fatal, since a flag or a limit for another reader is written so
		f.warn(start, "Spring cannot load a single value; write an object, or use the type text")
	case o.tooDeep > 0:
		f.springFails(o.tooDeep, "more than 1,000 levels of nesting")
	case object && !o.values:
		line, column := Position(f.content, start)
		f.note(line, column, "Spring cannot load an object without any value, but other loaders can")
	}
	repeatedJSONKeys(f, o.text)
	if o.comment >= 0 {
		if i := strings.IndexFunc(f.content[:len(o.text)], isControl); i >= 0 {
			f.springFails(i, controlCharacter)
		}
		line, column := Position(f.content, o.comment)
		f.note(line, column, "Spring and .NET load JSON with comments, but strict parsers refuse it")
	}
	return nil
}

// InvalidJSON says where and why a text is not JSON, which has no comments. It is nil for JSON.
// It copies the text, so call it after a decoder has failed.
func InvalidJSON(text string) *Error {
	o := outlineJSON(text)
	if o.comment >= 0 {
		o.text[o.comment] = '/'
	}
	return o.syntaxError(text)
}

func (o *jsonOutline) syntaxError(content string) *Error {
	bad, ok := errors.AsType[*json.SyntaxError](json.Unmarshal(o.text, new(json.RawMessage)))
	if !ok {
		return nil
	}
	line, column := Position(content, startOfInvalidJSON(content, o.text))
	return &Error{"JSON", line, column, jsonProblem(bad.Error())}
}

// commentKey finds the keys that stand in for comments, and are repeated on purpose.
var commentKey = pattern(`^"(?://|#|[_$]*comment|")`)

// repeatedJSONKeys goes through the outline of valid JSON, whose strings are empty.
func repeatedJSONKeys(f *findings, outline []byte) {
	var keys seenKeys
	var objects []int // the offsets of the open ones
	lastString := 0
	for i, c := range outline {
		switch {
		case c == '{':
			objects = append(objects, i)
		case c == '}':
			objects = objects[:len(objects)-1]
		case c == '"' && i > 0 && outline[i-1] == '"':
			lastString = i - 1
		case c == ':':
			_, rest, _ := jsonscan.ReadValue(f.content[lastString:])
			key := f.content[lastString : len(f.content)-len(rest)]
			first, repeated := keys.add(snakeyaml.PathAt(objects[len(objects)-1]).Child(key), lastString)
			if repeated && !commentKey().MatchString(key) {
				f.repeatedKey(lastString, first)
			}
		}
	}
}

// startOfInvalidJSON is the offset at which the outline of a content stops being JSON, or that of its last character if it ends too early.
// A json.SyntaxError has only the end of the invalid part, which can be on a later line.
func startOfInvalidJSON(content string, text []byte) int {
	err := jsonv2.Unmarshal(text, new(jsontext.Value), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	bad, ok := errors.AsType[*jsontext.SyntacticError](err)
	if !ok || errors.Is(err, io.ErrUnexpectedEOF) {
		_, size := utf8.DecodeLastRuneInString(content[:len(text)])
		return len(text) - size
	}
	return int(bad.ByteOffset)
}

const jsonSpace = " \t\r\n"

// jsonOutline is what one pass tells of a text, if that is JSON but for its comments.
type jsonOutline struct {
	// text has spaces in place of the comments, and its valid strings are empty.
	text []byte
	// comment is the offset of the first comment, or -1.
	comment int
	// end is the offset after the first outermost array or object, and tooDeep that of one beyond jacksonDepth, or 0.
	end, tooDeep int
	// values is set if that array or object holds more than keys, arrays and objects.
	values bool
}

func outlineJSON(content string) jsonOutline {
	o := jsonOutline{text: []byte(content), comment: -1}
	values := 0
	for i, depth := 0, 0; i < len(content); i++ {
		switch c := content[i]; c {
		case '/':
			if n := commentLength(content[i:]); n > 0 {
				if o.comment < 0 {
					o.comment = i
				}
				for j := range n {
					o.text[i+j] = ' '
				}
				i += n - 1
				continue
			}
			return o // an error, or text after the end
		case '[', '{':
			if depth++; depth > jacksonDepth && o.tooDeep == 0 && o.end == 0 {
				o.tooDeep = i
			}
		case ']', '}':
			if depth--; depth == 0 && o.end == 0 {
				o.end, o.values = i+1, values > 0
			}
		case ':':
			values-- // the string before it was a key
		case ',', ' ', '\t', '\r', '\n':
		case '"':
			o.emptyString(content, i)
			for i++; i < len(content) && content[i] != '"'; i++ {
				if content[i] == '\\' {
					i++
				}
			}
			values++
		default:
			values++
		}
	}
	return o
}

// emptyString turns the string at an offset into "" and spaces, if it is valid. An error of encoding/json holds
// several copies of all keys above its place, which could take 30 times the size of the text.
func (o *jsonOutline) emptyString(content string, start int) {
	_, rest, valid := jsonscan.ReadValue(content[start:])
	if !valid {
		return
	}
	o.text[start+1] = '"'
	for i := start + len(`""`); i < len(content)-len(rest); i++ {
		o.text[i] = ' '
	}
}

// commentLength is the length of the comment that a text begins with, or 0.
func commentLength(text string) int {
	if strings.HasPrefix(text, "//") {
		return len(firstLine(text))
	}
	if rest, ok := strings.CutPrefix(text, "/*"); ok {
		if end := strings.Index(rest, "*/"); end >= 0 {
			return end + len("/**/")
		}
	}
	return 0
}
