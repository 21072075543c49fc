package request

import (
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/transform"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// charsets are those that the parameter `encoding` may name beside UTF-8, in lower case.
var charsets = map[string]encoding.Encoding{
	"iso-8859-1": charmap.ISO8859_1, "latin1": charmap.ISO8859_1, "gbk": simplifiedchinese.GBK,
	"gb2312": simplifiedchinese.GBK, "gb18030": simplifiedchinese.GB18030,
}

// recodedBytes is the most that one byte becomes in UTF-8.
const recodedBytes = 3

// recode applies the parameter `encoding`.
func (r *Context) recode() error {
	charset, found := r.Params.Get("encoding")
	if !found || charsets[strings.ToLower(JavaTrim(charset))] == nil {
		return nil
	}
	if err := r.HoldRepaired(); err != nil {
		return err
	}
	r.Params.reread(charset)
	return nil
}

// HoldRepaired reserves, until the request ends, the memory for copies in UTF-8 of the parameters that are not.
func (r *Context) HoldRepaired() error {
	bytes := 0
	for _, p := range r.Params.list {
		if !utf8.ValidString(p.value) {
			bytes += recodedBytes * len(p.value)
		}
	}
	return r.HoldMore(int64(bytes))
}

// reread decodes the values that are no UTF-8 from the charset that the request says they
// are in. UTF-8 is left alone whatever it says, and an unknown charset has no effect.
// Nacos re-reads what it has decoded as UTF-8 before, which can only spoil a text.
func (p *Params) reread(charset string) {
	known := charsets[strings.ToLower(JavaTrim(charset))]
	if known == nil {
		return
	}
	for i := range p.list {
		if v := &p.list[i].value; !utf8.ValidString(*v) {
			var text strings.Builder
			text.Grow(recodedBytes * len(*v))
			from := transform.NewReader(strings.NewReader(*v), known.NewDecoder())
			if _, err := io.CopyBuffer(&text, from, make([]byte, min(len(*v), firstRead))); err == nil {
				*v = text.String()
			}
		}
	}
}

// parseJSON adds the members of a JSON object: texts, numbers and booleans as they are,
// objects and arrays (metadata, a selector) as their source text, nulls as missing.
func (p *Params) parseJSON(text string) error {
	err := p.parseSecretJSON(text)
	if err == errNoJSONObject {
		return NotJSON("body", text, "object")
	}
	return err
}

// parseSecretJSON is parseJSON with an error that quotes nothing.
func (p *Params) parseSecretJSON(text string) error {
	tooMany := false
	rest, ok := jsonscan.ReadObject(text, func(key string, v jsonscan.Value) bool {
		if tooMany = len(p.list) == maxParams; tooMany {
			return false
		}
		value, scalar := v.Scalar()
		if !scalar {
			value = v.Raw
		}
		if !v.IsNull() {
			p.list = append(p.list, param{key, value})
		}
		return true
	})
	switch {
	case tooMany:
		return errTooManyParams
	case !ok || jsonscan.SkipSpace(rest) != "":
		return errNoJSONObject
	}
	return nil
}

// NotJSON refuses a parameter that is not the JSON of what, such as "object". For a fault of syntax it gives the place.
func NotJSON(field, text, what string) error {
	reason := "must be a JSON " + what
	if bad := configsyntax.InvalidJSON(text); bad != nil {
		reason += "; it is " + bad.Error()
	}
	return registry.Invalid(field, text, reason)
}
