package request

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Required is a parameter that must be there and not empty (Nacos,
// WebUtils.required). It is trimmed, and blanks alone pass as "".
func (p *Params) Required(name string) (string, error) {
	v, _ := p.Get(name)
	if v == "" {
		return "", Missing(name)
	}
	return JavaTrim(v), nil
}

// Optional is a parameter or, when it is missing or blank, the fallback; trimmed.
func (p *Params) Optional(name, fallback string) string {
	if v, _ := p.Get(name); v != "" {
		if v = JavaTrim(v); v != "" {
			return v
		}
	}
	return fallback
}

// Bound is a parameter that Nacos binds by annotation: it must be there, may be empty
// and is not trimmed.
func (p *Params) Bound(name string) (string, error) {
	v, found := p.Get(name)
	if !found {
		return "", unbound(name, "String")
	}
	return v, nil
}

// BoundFlag is a boolean that Nacos binds by annotation, false when missing or empty.
func (p *Params) BoundFlag(name string) (bool, error) {
	v := p.Optional(name, "")
	switch strings.ToLower(v) {
	case "true", "on", "yes", "1":
		return true, nil
	case "", "false", "off", "no", "0":
		return false, nil
	}
	return false, registry.Invalid(name, v, "must be true or false")
}

// Either is the parameter name, else its alias, else the fallback.
func (p *Params) Either(name, alias, fallback string) string {
	return p.Optional(name, p.Optional(alias, fallback))
}

// BoundInteger is a number that Nacos binds by annotation. It answers 500 to a text
// there; here the text is named.
func (p *Params) BoundInteger(name string) (int, error) {
	text, found := p.Get(name)
	if !found {
		return 0, unbound(name, "int")
	}
	n, err := Integer(JavaTrim(text))
	if err != nil {
		return 0, registry.Invalid(name, text, "must be a number")
	}
	return n, nil
}

// Flag is a boolean of the open API, where `1` is true and other words are refused.
func (p *Params) Flag(name string, fallback bool) (bool, error) {
	if p.Optional(name, "") == "" {
		return fallback, nil
	}
	return p.BoundFlag(name)
}

// Number is a number of the open API.
func (p *Params) Number(name string, fallback int) (int, error) {
	v := p.Optional(name, "")
	if v == "" {
		return fallback, nil
	}
	n, err := Integer(v)
	if err != nil {
		return 0, registry.Invalid(name, v, "must be a number")
	}
	return n, nil
}
