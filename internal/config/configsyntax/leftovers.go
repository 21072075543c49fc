package configsyntax

import (
	"iter"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/internal/config/secrets"
)

// This file finds what tools leave in a text of any type.

var conflictMarker = pattern(`^(?:(?:<{7}|>{7}|\|{7})(?: |$)|={7}$)`)

// continuesValue reports whether the last line of some properties ends with a backslash.
func continuesValue(before string) bool {
	return strings.HasSuffix(strings.TrimSuffix(strings.TrimSuffix(before, "\n"), "\r"), `\`)
}

// examineConflicts finds Git's markers. In YAML none can be meant, and in properties only within a value. Elsewhere a single one may
// underline a heading or decorate a comment, so only the three of a whole conflict are certain.
func examineConflicts(f *findings, format string) {
	const message = "a conflict marker of Git; finish the merge"
	start, divided := -1, false
	for offset, line := range lines(f.content) {
		if line == "" || strings.IndexByte("<=>|", line[0]) < 0 || !conflictMarker().MatchString(line) {
			continue
		}
		switch {
		case format == "yaml", format == "properties" && !continuesValue(f.content[:offset]):
			f.fatal(offset, message)
		case line[0] == '<':
			start, divided = offset, false
			f.warn(offset, message)
		case line[0] == '=':
			divided = start >= 0
		case line[0] == '>' && divided:
			f.fatal(start, message)
		case line[0] == '>':
			f.warn(offset, message)
		}
	}
}

var (
	// dots is a run of the mask's character, which an editor may have escaped.
	dots        = pattern(`(?:•|\\u2022)+`)
	lineComment = pattern(`^\s*(?:[#!;]|//)|\s(?:#|//)`)
	// shownMask is the end of a key whose dots are meant for a screen.
	shownMask = pattern(`(?i)(?:placeholder|mask|masked|hint|replacement)(?:[-_.]?(?:text|value|string))?["']?\s*[:=>]\s*["']?$`)
)

// examineMasks finds the mask that a line has if it was copied from a diff or from the console.
func examineMasks(f *findings, format string) {
	if !strings.Contains(f.content, secrets.Mask) && !strings.Contains(f.content, `\u2022`) {
		return
	}
	const message = "these dots are the mask that rollcall shows in place of a secret; write the real value"
	inComment := blockComments(f.content, format)
	for offset, line := range lines(f.content) {
		comment := lineComment().FindStringIndex(line)
		for at := range masksAsValues(line) {
			if inComment(offset+at) || comment != nil && comment[0] < at {
				f.warn(offset+at, message)
			} else {
				f.fatal(offset+at, message)
			}
		}
	}
}

// masksAsValues yields where a line has a mask that begins a value, or the password of a URL.
func masksAsValues(line string) iter.Seq[int] {
	return func(yield func(int) bool) {
		for end := 0; ; {
			m := dots().FindStringIndex(line[end:])
			if m == nil {
				return
			}
			start := end + m[0]
			end += m[1]
			whole := count(line[start:end], "•", `\u2022`) == utf8.RuneCountInString(secrets.Mask)
			beforeDigits := end < len(line) && '0' <= line[end] && line[end] <= '9' // as of a card's number
			if whole && !beforeDigits && beginsValue(line[max(start-64, 0):start]) && !yield(start) {
				return
			}
		}
	}
}

// beginsValue reports whether a value follows a text, and not the next word of a sentence.
func beginsValue(before string) bool {
	before = strings.TrimRight(before, " \t")
	if shownMask().MatchString(before) {
		return false
	}
	last, _ := utf8.DecodeLastRuneInString(before)
	word := before[strings.LastIndexAny(before, " \t")+1:]
	return before == "" || strings.ContainsRune(`=:："'>[,-/`, last) || word == "Bearer" || secrets.IsKey(word)
}

// blockComments returns a function that tells whether an offset is in a comment of XML or HTML. Its offsets must not fall.
func blockComments(content, format string) func(offset int) bool {
	done, open := 0, false
	return func(offset int) bool {
		passed := content[done:offset]
		done = offset
		start, end := strings.LastIndex(passed, "<!--"), strings.LastIndex(passed, "-->")
		if start != end {
			open = start > end
		}
		return open && (format == "xml" || format == "html")
	}
}

// lines yields each line with its offset. A CRLF has an empty line in its middle.
func lines(content string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for offset := 0; offset < len(content); {
			line := firstLine(content[offset:])
			if !yield(offset, line) {
				return
			}
			offset += len(line) + 1
		}
	}
}
