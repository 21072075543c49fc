// Package secrets finds the values in a text that look like passwords, to keep them off screens and out of logs.
// One function, find, decides what is secret for the command line, the diffs and the console. It reads an ordinary
// configuration by lines, so it also works on a broken text, and an MCP server or agent as JSON. The package is pure.
package secrets

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Mask stands for a secret of any length.
const Mask = "••••••"

var secretWords = []string{"pass", "pwd", "secret", "token", "credential", "authorization", "密码", "密钥", "私钥", "口令"}

// IsKey reports whether a key's value is likely a credential, such as Spring's user.password or Dubbo's token.
func IsKey(key string) bool {
	key = strings.ToLower(key)
	return strings.HasSuffix(key, "key") || slices.ContainsFunc(secretWords, func(word string) bool { return strings.Contains(key, word) })
}

// suspect is false for a line that has no secret of its own. Most lines of a long text are spared the expressions.
func suspect(line string) bool {
	return IsKey(line) || strings.Contains(line, "@") || strings.Contains(line, derPrefix) || strings.Contains(strings.ToLower(line), "key")
}

// span is a part of a text, in bytes.
type span struct{ from, to int }

// inLines finds the secrets of a text in any format.
func inLines(text string) (spans []span) {
	var s scanner
	start := 0
	for line := range strings.Lines(text) {
		for _, p := range s.next(strings.TrimRight(line, "\r\n")) {
			spans = append(spans, span{start + p.from, start + p.to})
		}
		start += len(line)
	}
	return spans
}

// scanner reads the lines of one text in order: a value may go on in the next ones.
type scanner struct {
	// What is indented beyond the column of a secret key is secret. In a literal, also what looks like a key.
	inBlock, literal bool
	column           int
	// until is in the last line of a value that indentation does not delimit. A backslash is in all but the last.
	until string
	// named counts the lines left in which a key "value" belongs to a secret "name".
	named int
	name  string
	// parents are the secret key whose value goes on, at column -1, and the keys in it that lead to the current line.
	parents []parent
}

type parent struct {
	key    string
	column int
}

// harmless is no secret itself: a reference to one, or the start of a value on the next lines.
var harmless = regexp.MustCompile(`^(?:["']?\$\{[\w.-]+\}["']?|[|>][-+\d]*|[\[\]{},]*|""|''|"""|'''|\\)$`)

func (s *scanner) next(line string) []span {
	s.named--
	spans := s.continuation(line)
	if spans == nil && (s.named > 0 || suspect(line)) {
		spans = s.own(line)
	}
	return slices.DeleteFunc(spans, func(p span) bool { return harmless.MatchString(strings.TrimSpace(line[p.from:p.to])) })
}

var nestedKey = regexp.MustCompile(`^(?:- +)?(?:["']?([\pL\d_.-]+)["']?:(?:\s+|$))?`)

// continuation returns nil for a line that continues no secret.
func (s *scanner) continuation(line string) []span {
	text := strings.TrimLeft(line, " \t")
	indent := len(line) - len(text)
	switch {
	case s.until != "":
		if s.until == `\` && !strings.HasSuffix(line, `\`) || s.until != `\` && strings.Contains(line, s.until) {
			s.until = ""
		}
	case !s.inBlock || text == "":
		return nil
	case indent < s.column || indent == s.column && (s.literal || !strings.HasPrefix(text, "- ")):
		s.inBlock = false
		return nil
	case !s.literal:
		m := nestedKey.FindStringSubmatch(text)
		s.nest(m[1], len(line)-len(strings.TrimLeft(line, " \t-")))
		indent += len(m[0])
	}
	return []span{secretPart(s.parents[len(s.parents)-1].key, line, span{indent, len(line)})}
}

// nest makes a line's key the last of the parents. An item of a list has no name of its own.
func (s *scanner) nest(name string, column int) {
	s.parents = slices.DeleteFunc(s.parents, func(p parent) bool { return p.column >= column })
	key := s.parents[len(s.parents)-1].key
	s.parents = append(s.parents, parent{key[:min(len(key), maxKey)] + "." + name, column})
}

var (
	word = regexp.MustCompile(`[\pL\d_.-]+(?:\[[\pL\d_.-]+\][\pL\d_.-]*)*`)
	// lead is what may precede the key that a whole line is about.
	lead      = regexp.MustCompile(`^[\s#!/-]*(?:export\s+)?`)
	nameValue = regexp.MustCompile(`^["']?\s*[:=>]\s*["']?[\w.-]+`)
	// entryText can reach to the end of the line, so it is tried only where its match is then skipped.
	entryText = regexp.MustCompile(`^["']>[^<]+`)
	// The second form has a slash in the password. It must not start like a port.
	passwordInAddress = regexp.MustCompile(`://[^\s/:"']*:([^\s/"]+)@|://[^\s/:"'\[]*:(\d*[^\s\d/"$,;{@?][^\s"@?]*)@|:([^\s:"]+)@tcp\(|:thin:[^\s/@]+/([^\s@]+)@`)
)

func (s *scanner) own(line string) (spans []span) {
	keyColumn, isMarkup, done := len(lead.FindString(line)), strings.Contains(line, "<"), 0
	indent := len(line) - len(strings.TrimLeft(line, " \t-"))
	for _, m := range word.FindAllStringIndex(line, -1) {
		start, end := m[0], m[1]
		switch key, rest := line[start:end], line[end:]; {
		case start < done || strings.HasSuffix(line[:start], "</"):
		case key == "name" || key == "key" && isMarkup && strings.HasPrefix(rest, "="):
			s.named = 0
			if name := nameValue.FindString(rest); IsKey(name) {
				s.named = 2
				s.name = name
				if text := entryText.FindString(rest[len(name):]); text != "" { // <entry key="password">text</entry>
					done = end + len(name) + len(text)
					spans = append(spans, secretPart(name, line, span{end + len(name) + len(`">`), done}))
				}
			}
		case hasSecretPart(key) || key == "value" && (s.named > 0 || laterSecretName(rest) != ""):
			if value, ok := valueOf(line, span{start, end}, start <= keyColumn && keyColumn < end); ok {
				if key == "key" && IsKey(strings.Trim(line[value.from:value.to], `"', `)) { // {"key":"Authorization","value":…}
					s.named = 2
					s.name = line[value.from:value.to]
				}
				if key == "value" {
					key = cmp.Or(laterSecretName(rest), s.name)
				}
				spans = append(spans, secretPart(key, line, value))
				done = value.to
				if text := strings.TrimSpace(line[value.from:value.to]); start <= keyColumn+1 || text == "{" || text == "[" {
					s.parents = []parent{{key, -1}}
					s.open(line[indent:], indent, text)
				}
			}
		}
	}
	if strings.Contains(line, "PRIVATE KEY-----") && !strings.Contains(line, "-----END") {
		s.until = "-----END"
		s.parents = []parent{{"", -1}}
	}
	spans = append(spans, keysInComment(line)...)
	for _, m := range passwordInAddress.FindAllStringSubmatchIndex(line, -1) {
		spans = append(spans, span{max(m[2], m[4], m[6], m[8]), max(m[3], m[5], m[7], m[9])})
	}
	return spans
}

// hasSecretPart is IsKey for a key with indexes, such as passwords[db] or map[password].
func hasSecretPart(key string) bool {
	return slices.ContainsFunc(strings.FieldsFunc(key, func(r rune) bool { return r == '[' || r == ']' }), IsKey)
}

// closed is a value that has ended at its quote.
var closed = regexp.MustCompile(`^(?:"(?:.*[^\\])?"|'.*')$`)

// open notes how the value of a line's secret key can go on.
func (s *scanner) open(text string, indent int, value string) {
	switch quotes := value[:min(3, len(value))]; {
	case (quotes == `"""` || quotes == "'''") && !strings.Contains(value[3:], quotes):
		s.until = quotes
	case strings.HasSuffix(value, `\`):
		s.until = `\`
	case !strings.ContainsAny(text[:min(1, len(text))], "#!/") && !closed.MatchString(value):
		s.inBlock, s.column, s.literal = true, indent, value != "" && value != "[" && value != "{"
	}
}

var laterName = regexp.MustCompile(`^[^<>{}]*?\b(?:name|key)["']?\s*[:=]\s*["']?([\w.-]+)`)

// laterSecretName is the secret name that the tag or object goes on with, if any.
func laterSecretName(rest string) string {
	if rest = rest[:min(len(rest), 300)]; !strings.Contains(rest, "name") && !strings.Contains(rest, "key") {
		return ""
	}
	if m := laterName.FindStringSubmatch(rest); m != nil && IsKey(m[1]) {
		return m[1]
	}
	return ""
}

const quoted = `\\".*?(?:\\"|$)|"[^"\\]*(?:\\.[^"\\]*)*"?|'[^']*(?:''[^']*)*'?|\[[^\]]*\]?|\{[^}]*\}?`

// restOfLine ends early at a quote that the end of a tag or another setting follows.
const restOfLine = `(?:("[^"\\]*(?:\\.[^"\\]*)*"|'[^']*')(?:\s*/?>|[\s,;]+[\w.:-]+\s*[:=])|(.*))`

var tagPrefix = regexp.MustCompile(`<[\w.-]+:$`)

// What follows a key, up to the end of its value, which is a group. Each has one ^, outside all alternatives:
// otherwise it would be tried along the whole line, for every key.
var (
	afterTag        = regexp.MustCompile(`^[^<>]*>(<!\[CDATA\[.*?(?:\]\]>|$)|[^<]*)`)
	afterFirstKey   = regexp.MustCompile(`^(?:\s*[:=：]\s*|\s+)` + restOfLine)
	afterCommentKey = regexp.MustCompile(`^\s*[:=：]\s*` + restOfLine)
	afterInnerKey   = regexp.MustCompile(`^(?:(?:\]?\\?["']\]?\s*[:=]\s*|:\s+|：)(` + quoted + `|[^,}\]]*)|\s*=\s*(` + quoted + `|[^\s&;"<]*))`)
)

// valueOf returns the value of a word, if that is a key.
func valueOf(line string, key span, first bool) (span, bool) {
	after := afterInnerKey
	switch before := line[:key.from]; {
	case strings.HasSuffix(before, "<"),
		strings.HasPrefix(line[key.to:], ">") && tagPrefix.MatchString(before[max(len(before)-40, 0):]):
		after = afterTag
	case first && strings.ContainsAny(before, "#!/"):
		after = afterCommentKey
	case first:
		after = afterFirstKey
	}
	m := after.FindStringSubmatchIndex(line[key.to:])
	if m == nil {
		return span{}, false
	}
	return span{key.to + max(m[2], m[len(m)-2]), key.to + max(m[3], m[len(m)-1])}, true
}
