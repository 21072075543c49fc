package configsyntax

import (
	"slices"
	"strings"
	"unicode/utf8"
)

const xmlSpace = " \t\r\n"

// Parts of XML's grammar.
const (
	xmlName     = `[A-Za-z_:[:^ascii:]][-\w:.[:^ascii:]]*`
	xmlLiteral  = `(?:"[^"]*"|'[^']*')`
	xmlExternal = `(?:SYSTEM|PUBLIC\s+` + xmlLiteral + `)\s+` + xmlLiteral
	xmlRef      = `&(?:` + xmlName + `|#\d+|#x[[:xdigit:]]+);`
	xmlValue    = `(?:"(?:[^"&%]|` + xmlRef + `)*"|'(?:[^'&%]|` + xmlRef + `)*')`
	xmlEntity   = `<!ENTITY\s+(?:%\s+)?` + xmlName + `\s+(?:` + xmlValue + `|` + xmlExternal + `(?:\s+NDATA\s+` + xmlName + `)?)\s*>`
	xmlMarkup   = xmlEntity + `|<!(?:ELEMENT|ATTLIST|NOTATION)\s(?:[^<>"']|` + xmlLiteral + `)*>|<!--(?:-?[^-])*-->|<\?[^>]*\?>|%` + xmlName + `;`
)

var (
	declaration = pattern(`^<\?xml\s+version\s*=\s*(?:"1\.[01]"|'1\.[01]')(?:\s+encoding\s*=\s*(` + xmlLiteral + `))?` +
		`(?:\s+standalone\s*=\s*(?:"(?:yes|no)"|'(?:yes|no)'))?\s*\?>$`)
	// asciiEncoding matches the usual names of encodings that agree with UTF-8 on ASCII.
	asciiEncoding = pattern(`(?i)^(?:(?:us-)?ascii|iso-8859-(?:[1-9]|1[35])|latin1|gbk|gb2312|gb18030|big5|(?:windows-|cp)125[0-8]|` +
		`shift_jis|windows-31j|euc-(?:jp|kr)|koi8-[ru])$`)
	doctype         = pattern(`^<!DOCTYPE\s+` + xmlName + `(?:\s+` + xmlExternal + `)?\s*(?:\[(?:\s|` + xmlMarkup + `)*\]\s*)?>$`)
	externalDoctype = pattern(`^<!DOCTYPE\s+[^\s\[]+\s+(?:SYSTEM|PUBLIC)\s`)
)

// javaXML applies the rules of XML that Java's parser has and Go's lacks, to tokens that Go's has taken.
type javaXML struct {
	*findings
	attributes []attribute
	hasDoctype bool
}

type attribute struct {
	name   string
	offset int
}

// maxAttributes is Java's limit for one element.
const maxAttributes = 10_000

func (j *javaXML) startTag(offset int, tag string) {
	j.attributes = j.attributes[:0]
	for at := strings.IndexAny(tag, xmlSpace); at >= 0; {
		rest := strings.TrimLeft(tag[at:], xmlSpace)
		name, value, found := strings.Cut(rest, "=")
		if !found {
			break
		}
		start := len(tag) - len(rest)
		if start == at {
			j.springFails(offset+start, "attributes without a space between them")
		}
		if len(j.attributes) == maxAttributes {
			j.springFails(offset+start, "an element with more than 10,000 attributes")
			return
		}
		j.attributes = append(j.attributes, attribute{strings.TrimRight(name, xmlSpace), offset + start})
		value = strings.TrimLeft(value, xmlSpace)
		_, after, _ := strings.Cut(value[1:], value[:1])
		at = len(tag) - len(after)
	}
	slices.SortStableFunc(j.attributes, func(a, b attribute) int { return strings.Compare(a.name, b.name) })
	for i := 1; i < len(j.attributes); i++ {
		if j.attributes[i].name == j.attributes[i-1].name {
			j.springFails(j.attributes[i].offset, "an attribute that the element already has; remove one")
		}
	}
}

const lateDeclaration = "an XML declaration that is not at the very start; remove what is before it, also empty lines"

func (j *javaXML) instruction(offset int, written, target string) {
	j.characters(offset, written)
	switch after := written[len("<?")+len(target):]; {
	case after != "?>" && strings.IndexByte(xmlSpace, after[0]) < 0:
		j.springFails(offset+len(written)-len(after), "a processing instruction without a space after its name")
	case !strings.EqualFold(target, "xml"):
	case offset > 0:
		j.springFails(offset, lateDeclaration)
	default:
		j.declaration(written)
	}
}

func (j *javaXML) declaration(written string) {
	m := declaration().FindStringSubmatchIndex(written)
	if m == nil {
		j.springFails(0, `this XML declaration; write <?xml version="1.0" encoding="UTF-8"?>`)
		return
	}
	if m[2] < 0 {
		return
	}
	switch encoding := written[m[2]+1 : m[3]-1]; {
	case strings.EqualFold(encoding, "UTF-8") || strings.EqualFold(encoding, "UTF8"):
	case !asciiEncoding().MatchString(encoding) || utf8.RuneCountInString(j.content) < len(j.content):
		j.warn(m[2]+1, `the content is stored as UTF-8, so Spring fails or garbles it with this encoding; write encoding="UTF-8"`)
	}
}

func (j *javaXML) directive(offset int, written string, afterRoot bool) {
	j.characters(offset, written)
	if afterRoot || j.hasDoctype || !doctype().MatchString(written) {
		j.springFails(offset, "a <! that begins no comment, no CDATA section and no valid DOCTYPE before the root element")
	}
	if i := strings.Index(written, "<?xml "); i >= 0 {
		j.springFails(offset+i, lateDeclaration)
	}
	j.hasDoctype = true
}

// characters checks a token that Go's parser takes any bytes in.
func (j *javaXML) characters(offset int, written string) {
	if i := strings.IndexFunc(written, func(r rune) bool { return isControl(r) || r == 0xfffe || r == 0xffff }); i >= 0 {
		j.springFails(offset+i, controlCharacter)
	}
}
