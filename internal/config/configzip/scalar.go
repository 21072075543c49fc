package configzip

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// Texts are written in the style that Nacos' YAML library chooses, so that exports of both can be
// compared, or kept in one repository. No Go library has that style.
const (
	foldAfter = 80
	indent    = "    "
)

var (
	// otherType matches what YAML 1.1 reads as a boolean, null, number or time.
	otherType = regexp.MustCompile(`^(|~|<<|=|[Nn]ull|NULL|[Yy]es|YES|[Nn]o|NO|[Tt]rue|TRUE|[Ff]alse|FALSE|[Oo]n|ON|[Oo]ff|OFF|` +
		`[-+]?(0b[01_]+|0x[0-9a-fA-F_]+|([0-9][0-9_]*(:[0-5]?[0-9])*(\.[0-9_]*)?|\.[0-9_]+)([eE][-+]?[0-9]+)?|\.(inf|Inf|INF))|\.(nan|NaN|NAN)|` +
		`[0-9]{4}-[0-9]{1,2}-[0-9]{1,2}([Tt ].*)?)$`)
	// syntax matches what YAML would read as more than text.
	syntax = regexp.MustCompile("^[ #,\\[\\]{}&*!|>'\"%@`]|^[-?]( |$)|^(---|\\.\\.\\.)|:( |$)| #| $")
)

// appendScalar appends a line, or several, of a key and its text.
func appendScalar(b []byte, key, text string) []byte {
	b = append(b, key...)
	unusual := strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && !unicode.IsGraphic(r) })
	switch lines := strings.Contains(text, "\n"); {
	case unusual, lines && !fitsBlock(text):
		b = strconv.AppendQuote(b, text) // YAML has all of Go's escapes
	case lines:
		b = appendBlock(b, text)
	case otherType.MatchString(text) || syntax.MatchString(text):
		b = append(appendFolded(append(b, '\''), len(key)+1, strings.ReplaceAll(text, "'", "''")), '\'')
	default:
		b = appendFolded(b, len(key), text)
	}
	return append(b, '\n')
}

func fitsBlock(text string) bool {
	return text[0] != ' ' && text[0] != '\n' && !strings.Contains(text+"\n", " \n") && !strings.HasSuffix(text, "\n\n")
}

func appendBlock(b []byte, text string) []byte {
	text, ended := strings.CutSuffix(text, "\n")
	if b = append(b, '|'); !ended {
		b = append(b, '-')
	}
	for line := range strings.SplitSeq(text, "\n") {
		if b = append(b, '\n'); line != "" {
			b = append(b, indent+line...)
		}
	}
	return b
}

// appendFolded breaks the line at single spaces beyond foldAfter.
func appendFolded(b []byte, column int, text string) []byte {
	for i, r := range text {
		if r == ' ' && column > foldAfter && i > 0 && i < len(text)-1 && text[i-1] != ' ' && text[i+1] != ' ' {
			b, column = append(b, "\n"+indent...), len(indent)
			continue
		}
		b, column = append(b, string(r)...), column+1
	}
	return b
}
