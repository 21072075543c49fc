package configsyntax

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"strings"
)

var entityDeclaration = pattern(`<!ENTITY\s+([^\s%]+)`)

// examineXML refuses what Go's parser refuses, as far as Java's does too, and warns of what only Java's refuses.
func examineXML(f *findings) *Error {
	in := newLenientXML(f.content)
	d := xml.NewDecoder(in)
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil } // it is stored as UTF-8
	d.Entity = map[string]string{}
	java := javaXML{findings: f}
	for depth, roots := 0, 0; ; {
		start := int(d.InputOffset())
		token, err := d.Token()
		end := int(d.InputOffset())
		switch bad, syntax := errors.AsType[*xml.SyntaxError](err); {
		case errors.Is(err, io.EOF) && roots == 0:
			return f.errorAt("XML", start, "there is no root element")
		case errors.Is(err, io.EOF):
			return nil
		case syntax:
			return f.errorAt("XML", end-1, xmlProblem(bad.Msg))
		case err != nil:
			return f.errorAt("XML", start, xmlProblem(err.Error()))
		}
		switch written := f.content[start:end]; token := token.(type) {
		case xml.StartElement:
			if depth++; depth == 1 {
				roots++
			}
			if depth > maxDepth {
				return f.errorAt("XML", start, fmt.Sprintf("elements are nested more than %d deep", maxDepth))
			}
			if roots > 1 {
				return f.errorAt("XML", start, "a second root element")
			}
			java.startTag(start, written)
		case xml.EndElement:
			depth--
		case xml.CharData:
			if text := strings.TrimLeft(written, xmlSpace); depth == 0 && text != "" {
				if strings.TrimSpace(string(token)) != "" {
					return f.errorAt("XML", end-len(text), "text outside the root element")
				}
				f.springFails(end-len(text), "a special space or a CDATA section outside the root element; remove it")
			}
		case xml.Comment:
			java.characters(start, written)
		case xml.ProcInst:
			java.instruction(start, written, token.Target)
		case xml.Directive:
			for _, declared := range entityDeclaration().FindAllSubmatch(token, -1) {
				d.Entity[string(declared[1])] = ""
			}
			java.directive(start, written, roots > 0)
			in.anyEntity = in.anyEntity || externalDoctype().MatchString(written)
		}
	}
}

var (
	version11        = pattern(`^<\?xml\s+version\s*=\s*["']1\.1`)
	controlReference = pattern(`^&#(?:0*(?:[1-9]|[12]\d|3[01])|x0*(?:[1-9a-fA-F]|1[[:xdigit:]]));`)
	entityReference  = pattern(`^&[A-Za-z_][-\w.]*;`)
)

// lenientXML reads a text with single bytes replaced, so that Go's parser takes what Java's does: XML 1.1, names
// with several colons, and entities that an external DTD may declare.
type lenientXML struct {
	text   string
	offset int
	// minorVersion is the offset of the last digit of version="1.1", or 0.
	minorVersion int
	anyEntity    bool
	afterColon   bool
}

func newLenientXML(text string) *lenientXML {
	return &lenientXML{text: text, minorVersion: max(len(version11().FindString(text))-1, 0)}
}

func (l *lenientXML) ReadByte() (byte, error) {
	if l.offset == len(l.text) {
		return 0, io.EOF
	}
	c := l.text[l.offset]
	switch {
	case l.offset == l.minorVersion && l.offset > 0:
		c = '0'
	case c == ':' && l.afterColon:
		c = '_'
	case c == ':':
		l.afterColon = true
	case c == '&':
		const longest = 64
		l.afterColon = false
		next := l.text[l.offset:min(l.offset+longest, len(l.text))]
		if l.minorVersion > 0 && controlReference().MatchString(next) || l.anyEntity && entityReference().MatchString(next) {
			c = '_'
		}
	case c <= ' ' || c == '<' || c == '>':
		l.afterColon = false
	}
	l.offset++
	return c, nil
}

// Read makes it an io.Reader. The parser uses ReadByte.
func (l *lenientXML) Read(p []byte) (n int, err error) {
	for ; n < len(p); n++ {
		if p[n], err = l.ReadByte(); err != nil {
			break
		}
	}
	return n, err
}
