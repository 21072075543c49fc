package config

import (
	"cmp"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Limits in bytes.
const (
	MaxContent = 2 << 20
	// MaxWrite bounds Write.Size.
	MaxWrite = 5 << 20
)

// Limits in characters.
const (
	MaxNamespace = 64
	MaxGroup     = 128
	MaxDataID    = 256
	MaxGrayTag   = 16
	maxGrayName  = 64
	maxGrayRule  = 16 << 10
	maxSearchTag = 64
	maxDataKey   = 8 << 10
	maxCondition = 128
)

// Limits in numbers.
const (
	MaxOps        = 4096
	MaxGrays      = 10
	maxSearchTags = 5
)

// Problem is the kind of a Violation.
type Problem uint8

// The problems.
const (
	// Missing is empty, or for content only white space.
	Missing Problem = iota
	TooLong
	TooMany
	Malformed
)

// Violation says which rule a value breaks, so that a protocol can say it in its own words. It is a
// registry.ErrInvalid.
type Violation struct {
	// Field is the name of the parameter in Nacos' v1 API, or "namespace", "grays" or "operations".
	Field string
	// Value is empty for what may be secret.
	Value   string
	Problem Problem
	// Limit is for TooLong and TooMany; Form says what a Malformed value must be.
	Limit int
	Form  string
	// Length is that of a value that is TooLong and is not shown, with its unit.
	Length string
	// signs are what a Malformed name may have beside letters and digits.
	signs string
}

func (v *Violation) Error() string {
	if v.Length != "" { // an empty Value would read as an empty content
		return v.Field + " " + v.reason()
	}
	return v.Unwrap().Error()
}

// Unwrap is the violation as a *registry.Error.
func (v *Violation) Unwrap() error {
	invalid := registry.Invalid(v.Field, v.Value, v.reason())
	switch {
	case v.Problem == Missing:
		return invalid.Caused(registry.CauseBlank)
	case v.Problem == TooLong:
		return invalid.Caused(registry.CauseTooLong, v.Limit)
	case v.Problem == TooMany:
		return invalid.Caused(registry.CauseTooMany, v.Limit)
	case v.signs != "":
		return invalid.Caused(registry.CauseBadCharacters, v.signs)
	}
	return invalid
}

func (v *Violation) reason() (reason string) {
	switch v.Problem {
	case Missing:
		reason = "must not be blank"
	case TooLong:
		reason = fmt.Sprintf("is longer than the limit of %d", v.Limit)
		if v.Length != "" {
			reason = fmt.Sprintf("has %s, more than the limit of %d", v.Length, v.Limit)
		}
	case TooMany:
		reason = fmt.Sprintf("are more than the limit of %d", v.Limit)
	case Malformed:
		reason = "must be " + v.Form
	}
	return reason
}

// ValidateNamespace checks the namespace of a key. The error is a *Violation, as for all that follow.
func ValidateNamespace(id string) error { return name("namespace", id, MaxNamespace, "_-") }

// Validate checks the names of a key.
func (k Key) Validate() error {
	return cmp.Or(ValidateNamespace(k.Namespace), name("dataId", k.DataID, MaxDataID, "_-.:"), name("group", k.Group, MaxGroup, "_-.:"))
}

// Validate checks all that does not depend on the state.
func (w Write) Validate() error {
	switch {
	case len(w.Ops) == 0:
		return &Violation{Field: "operations", Problem: Missing}
	case len(w.Ops) > MaxOps:
		return &Violation{Field: "operations", Problem: TooMany, Limit: MaxOps}
	}
	for i := range w.Ops {
		if err := w.Ops[i].Validate(); err != nil {
			return err
		}
	}
	if w.Size() > MaxWrite {
		return &Violation{Field: "operations", Problem: TooLong, Limit: MaxWrite}
	}
	return nil
}

// Validate checks one operation.
func (op *Op) Validate() error {
	err := cmp.Or(op.Key.Validate(), text("casMd5", op.IfMD5, maxCondition), text("grayName", op.Cause.Gray, maxGrayName), op.Gray.validate(op.Action == Put))
	switch {
	case err != nil:
		return err
	case op.Action == Put:
		return op.Value.validate()
	case op.Action != Delete && (op.Action != Purge && op.Action != Trim || op.Gray != Gray{}), op.Value != Value{}:
		return &Violation{Field: "operations", Problem: Malformed, Form: "a put, a delete without a value, or a purge of a whole key"}
	}
	return nil
}

func (v *Value) validate() error {
	switch {
	case len(v.Content) > MaxContent:
		return &Violation{Field: "content", Problem: TooLong, Limit: MaxContent, Length: fmt.Sprint(len(v.Content), " bytes")}
	case strings.Trim(v.Content, " \t\n\v\f\r") == "":
		return &Violation{Field: "content", Problem: Missing}
	case strings.Count(strings.TrimRight(v.Tags, ","), ",") >= maxSearchTags:
		return &Violation{Field: "config_tags", Problem: TooMany, Limit: maxSearchTags}
	}
	for tag := range strings.SplitSeq(v.Tags, ",") {
		if err := text("config_tags", tag, maxSearchTag); err != nil {
			return err
		}
	}
	return cmp.Or(text("content", v.Content, MaxContent), text("encryptedDataKey", v.EncryptedDataKey, maxDataKey),
		text("config_tags", v.Tags, maxSearchTags*(maxSearchTag+1)), text("type", v.Type, 64), text("appName", v.AppName, 128),
		text("desc", v.Desc, 128), text("use", v.Use, 32), text("effect", v.Effect, 32), text("schema", v.Schema, 32768))
}

// validate checks the name, and the rule if it is needed.
func (g Gray) validate(needsRule bool) error {
	if g == (Gray{}) {
		return nil
	}
	switch g.Kind() {
	case ByAddress:
		if err := text("betaIps", g.Rule, maxGrayRule); err != nil || !needsRule {
			return err
		}
		return validateAddresses(g.Rule)
	case ByTag:
		tag := g.Name[len(tagPrefix):]
		if g.Rule != tag && (needsRule || g.Rule != "") {
			return &Violation{Field: "grayName", Value: g.Name, Problem: Malformed, Form: "a name that does not start with " + tagPrefix}
		}
		return name("tag", tag, MaxGrayTag, "_-.:")
	}
	if err := cmp.Or(name("grayName", g.Name, maxGrayName, "_-.:"), text("grayRuleExp", g.Rule, maxGrayRule)); err != nil || !needsRule {
		return err
	}
	for label := range strings.SplitSeq(g.Rule, ",") {
		if key, value := splitLabel(label); key == "" || value == "" || strings.Contains(value, "=") {
			return &Violation{Field: "grayRuleExp", Value: g.Rule, Problem: Malformed, Form: "labels as key=value, separated by commas"}
		}
	}
	return nil
}

// validateAddresses refuses what could match no client, such as a network or a host name.
func validateAddresses(list string) error {
	if strings.Trim(list, " \t,") == "" {
		return &Violation{Field: "betaIps", Problem: Missing}
	}
	for item := range strings.SplitSeq(list, ",") {
		if _, err := listedAddress(item); err != nil && strings.Trim(item, " \t") != "" {
			return &Violation{Field: "betaIps", Value: item, Problem: Malformed, Form: "IP addresses, separated by commas"}
		}
	}
	return nil
}

// name checks a name of ASCII letters, digits and some signs.
func name(field, value string, limit int, signs string) error {
	switch {
	case value == "":
		return &Violation{Field: field, Problem: Missing}
	case utf8.RuneCountInString(value) > limit:
		return &Violation{Field: field, Value: value, Problem: TooLong, Limit: limit}
	}
	for _, c := range []byte(value) {
		letter, digit := c|0x20 >= 'a' && c|0x20 <= 'z', c >= '0' && c <= '9'
		if !letter && !digit && strings.IndexByte(signs, c) < 0 {
			return &Violation{Field: field, Value: value, Problem: Malformed, Form: "made of letters, digits and " + signs, signs: signs}
		}
	}
	return nil
}

func text(field, value string, limit int) error {
	switch {
	case len(value) > limit && utf8.RuneCountInString(value) > limit:
		return &Violation{Field: field, Problem: TooLong, Limit: limit, Length: fmt.Sprint(utf8.RuneCountInString(value), " characters")}
	case !utf8.ValidString(value):
		return &Violation{Field: field, Problem: Malformed, Form: "UTF-8"}
	}
	return nil
}
