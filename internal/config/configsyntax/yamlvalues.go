package configsyntax

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config/configsyntax/snakeyaml"
)

// This file finds the values of YAML that Spring loads as something else than was written.

// strayAnchor is an anchor that was probably meant as a value, unless an alias uses it.
type strayAnchor struct {
	offset int
	fatal  bool
}

func (s *springYAML) Setting(v snakeyaml.Setting) {
	if first, repeated := s.keys.add(v.Path, v.KeyOffset); repeated {
		s.repeatedKey(v.KeyOffset, first)
	}
	switch {
	case v.Anchor != "":
		s.anchored(v)
	case v.Empty:
		s.commentedOut(v)
	case v.Plain != "" && s.takes(v.Offset):
		if kind := misreadAs(v.Key, v.Plain); kind != "" {
			s.warn(v.Offset, "Spring reads this value as "+kind+"; if it is a text, put it in quotes")
		}
	}
}

func (s *springYAML) anchored(v snakeyaml.Setting) {
	secret := holdsSecret(v.Key)
	if !v.Empty && !secret {
		return
	}
	if s.anchors == nil {
		s.anchors = map[string]strayAnchor{}
	}
	if !s.anchors[v.Anchor].fatal {
		s.anchors[v.Anchor] = strayAnchor{v.Offset, v.Empty && secret}
	}
}

func (s *springYAML) Alias(name string) { delete(s.anchors, name) }

func (s *springYAML) EndOfDocument() {
	const message = "a word that begins with & is an anchor and no part of the value; put the value in quotes"
	byOffset := func(a, b strayAnchor) int { return cmp.Compare(a.offset, b.offset) }
	for _, a := range slices.SortedFunc(maps.Values(s.anchors), byOffset) {
		if a.fatal {
			s.fatal(a.offset, message)
		} else {
			s.warn(a.offset, message)
		}
	}
	s.keys, s.anchors = nil, nil
}

var (
	// wordAsComment is a comment of one word in ASCII, perhaps before a real comment.
	wordAsComment = pattern(`^#([!-~]+)(?:\s+#.*|\s*)$`)
	// remark is such a word that may well be a comment: TODO, optional, a row of signs, or a disabled ${NAME}.
	remark = pattern(`^(?:[(<\[]?(?:[A-Z]?[a-z]+|[A-Z]+)(?:[-_/](?:[A-Z]?[a-z]+|[A-Z]+))*[)>\].:!?]?|(?:TODO|FIXME)\b.*|[-#=*.?]+|\$\{.*)$`)
)

// commentedOut checks what follows an empty value.
func (s *springYAML) commentedOut(v snakeyaml.Setting) {
	const message = `a value that begins with # is a comment, so this one is empty; put it in quotes, or write "# " for a comment`
	rest := strings.TrimLeft(s.content[min(v.Offset, len(s.content)):], " \t")
	if !strings.HasPrefix(rest, "#") {
		return
	}
	offset := len(s.content) - len(rest)
	switch m := wordAsComment().FindStringSubmatch(firstLine(rest)); {
	case m == nil:
	case holdsSecret(v.Key) && !remark().MatchString(m[1]):
		s.fatal(offset, message)
	default:
		s.warn(offset, message)
	}
}

var (
	// keptNumber is a number that Java prints as it is written.
	keptNumber = pattern(`^-?(?:0|[1-9]\d*|(?:0|[1-9]\d{0,6})\.(?:0|\d*[1-9]))$`)
	// octal has a value that differs from the decimal one.
	octal = pattern(`^[-+]?0+[1-7][0-7]+$`)
	// The ends of keys: of file modes, of texts that consist of digits, and of codes that may spell no or on.
	octalKey = pattern(`(?i)(?:mode|perm|permission|mask)s?$`)
	textKey  = pattern(`(?:^|[-_.])(?i:id|no|pin|zip|tel|tag)s?$|[a-z](?:Id|No|Tag)s?$|` +
		`(?i:version|code|area|phone|mobile|account|user|name|number|prefix|appid|commit|hash)s?$`)
	codeKey = pattern(`(?i)^password$|(?:country|countries|region|province|lang|language|locale)(?:[-_]?code)?s?$`)
)

// misreadAs says what Spring makes of a plain scalar, if that is probably not meant. The key decides doubtful forms.
func misreadAs(key, plain string) string {
	if len(plain) <= len("yes") && slices.Contains([]string{"yes", "no", "on", "off"}, strings.ToLower(plain)) && codeKey().MatchString(key) {
		return "true or false"
	}
	if plain[0] > '9' || keptNumber().MatchString(plain) || !snakeyaml.IsNumber(plain) {
		return ""
	}
	switch {
	case strings.Contains(plain, ":"):
		return "a number in base 60"
	case octal().MatchString(plain) && !octalKey().MatchString(key):
		return "an octal number"
	case holdsSecret(key) || textKey().MatchString(key):
		return "a number, which loses zeros and signs"
	}
	return ""
}
