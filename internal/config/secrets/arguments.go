package secrets

import (
	"regexp"
	"strings"
)

const (
	// The values of these flags set a header or a variable, whose name says nothing about how secret it is.
	headerFlags   = `-H|--headers?`
	variableFlags = `-e|--env|--env-var|--environment|--build-arg|` + headerFlags
	// shellWord also takes the words after an unquoted "Name:" and "Bearer".
	shellWord = `(?:[\w-]+:\s+)?(?:(?:Bearer|Basic)\s+)?(?:"(?:[^"\\]|\\.)*"?|'[^']*'?|[^\s"'])+`
)

var (
	flagAlone    = regexp.MustCompile(`^--?[\w.-]+$`)
	headerFlag   = regexp.MustCompile(`^(?:` + headerFlags + `)$`)
	variableFlag = regexp.MustCompile(`^(?:` + variableFlags + `)$`)
	flagInLine   = regexp.MustCompile(`(?:^|[\s"'])(--?[\w.-]+)`)
	flagValue    = regexp.MustCompile(`^(?:=|\s+)(` + shellWord + `)`)
	nextFlag     = regexp.MustCompile(`^(?:=|\s+)-`)

	// Each of these has a secret as its group.
	secretParts = []*regexp.Regexp{
		regexp.MustCompile(`://([^\s/:@]+)@`),                         // a user without a password is usually a token
		regexp.MustCompile(`(?s)^(?:` + variableFlags + `)[=\s](.+)`), // one argument, so a blank does not end the value
		regexp.MustCompile(`["'](?:` + variableFlags + `)=([^"']+)`),
		regexp.MustCompile(`(?s)^-[eH]([\w.-]+[=:].*)`),
		regexp.MustCompile(`\s-[eH]([\w.-]+[=:]\s?` + shellWord + `|"[^"]*"|'[^']*')`),
		regexp.MustCompile(`(?:^|[\s"';(])[A-Z][A-Z\d_]*=(` + shellWord + `)`),
	}
)

// takesSecret reports whether an argument is a flag whose value is secret.
func takesSecret(argument string) bool {
	return flagAlone.MatchString(argument) && (IsKey(argument) || variableFlag.MatchString(argument))
}

// inArgument finds the secrets in an address, a template, an argument or a command line.
func inArgument(text string) (spans []span) {
	add := func(from, to int) {
		if !harmless.MatchString(text[from:to]) {
			spans = append(spans, span{from, to})
		}
	}
	if !strings.ContainsAny(text, ":=-\n") {
		return nil
	}
	for _, pattern := range secretParts {
		for _, m := range pattern.FindAllStringSubmatchIndex(text, -1) {
			add(m[2], m[3])
		}
	}
	done := 0
	for _, flag := range flagInLine.FindAllStringSubmatchIndex(text, -1) {
		end := flag[3]
		if end < done || !takesSecret(text[flag[2]:end]) {
			continue
		}
		value := valueAt(text, end)
		if !isSetting(text[flag[2]:end], text[value.from:value.to]) {
			add(value.from, value.to)
		}
		if headerFlag.MatchString(text[flag[2]:end]) && !strings.ContainsAny(text[value.from:value.to], ":=") { // --headers NAME VALUE
			value = valueAt(text, value.to)
			add(value.from, value.to)
		}
		done = value.to
	}
	if strings.ContainsAny(text, ":=\n") { // inLines takes a blank for a separator too
		spans = append(spans, inLines(text)...)
	}
	return joined(spans)
}

// valueAt is the word after an offset of a command line. It is empty if a flag or nothing follows.
func valueAt(text string, at int) span {
	if !nextFlag.MatchString(text[at:]) {
		if m := flagValue.FindStringSubmatchIndex(text[at:]); m != nil {
			return span{at + m[2], at + m[3]}
		}
	}
	return span{at, at}
}
