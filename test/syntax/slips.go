package main

import (
	"math/rand/v2"
	"slices"
	"strings"
)

// A slip is one small change to a text. It knows nothing of the format or of the check.
type slip struct {
	name  string
	apply func(r *rand.Rand, text string) string
}

// lookalikes are what input methods, word processors and web pages put in place of a character.
var lookalikes = map[rune]string{
	' ': "\u00a0\u3000\t", ':': "：", '=': "＝", ',': "，", ';': "；", '"': "“”'", '\'': "‘’\"", '-': "–—", '#': "＃",
	'(': "（", ')': "）", '[': "【", ']': "】", '<': "《", '>': "》", '/': `\`, '.': "。", '!': "！", '?': "？",
}

const (
	signs     = "!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~ \t\n"
	letters   = "abcdefghijklmnopqrstuvwxyzABCDEFXYZ0123456789中é"
	invisible = "\u200b\ufeff\u00a0\x1b\x08\u2028"
)

var slips = []slip{
	{"delete a character", onCharacter(anywhere, func(_ *rand.Rand, _ rune) string { return "" })},
	{"delete a sign", onCharacter(isSign, func(_ *rand.Rand, _ rune) string { return "" })},
	{"double a sign", onCharacter(isSign, func(_ *rand.Rand, c rune) string { return string(c) + string(c) })},
	{"insert a sign", onCharacter(anywhere, insert(signs))},
	{"insert a sign at a sign", onCharacter(isSign, insert(signs))},
	{"insert a letter", onCharacter(anywhere, insert(letters))},
	{"insert a tab", onCharacter(isSign, insert("\t"))},
	{"insert an invisible character", onCharacter(anywhere, insert(invisible))},
	{"replace a character", onCharacter(anywhere, func(r *rand.Rand, _ rune) string { return pick(r, signs+letters) })},
	{"type a lookalike", onCharacter(func(c rune) bool { return lookalikes[c] != "" }, func(r *rand.Rand, c rune) string { return pick(r, lookalikes[c]) })},
	{"swap two characters", func(r *rand.Rand, text string) string {
		all := []rune(text)
		i := r.IntN(len(all) - 1)
		all[i], all[i+1] = all[i+1], all[i]
		return string(all)
	}},
	{"indent a line", onLines(1, func(r *rand.Rand, l []string) string { return []string{" ", "  ", "\t"}[r.IntN(3)] + l[0] })},
	{"outdent a line", onLines(1, func(r *rand.Rand, l []string) string { return strings.TrimPrefix(l[0], "  "[r.IntN(2):]) })},
	{"delete a line", onLines(1, func(*rand.Rand, []string) string { return "" })},
	{"repeat a line", onLines(1, func(_ *rand.Rand, l []string) string { return l[0] + l[0] })},
	{"add a blank line", onLines(1, func(r *rand.Rand, l []string) string { return []string{"\n", "  \n", "\t\n"}[r.IntN(3)] + l[0] })},
	{"swap two lines", onLines(2, func(_ *rand.Rand, l []string) string { return l[1] + l[0] })},
	{"join two lines", onLines(2, func(_ *rand.Rand, l []string) string { return strings.TrimRight(l[0], "\r\n") + l[1] })},
	{"lose the end", func(r *rand.Rand, text string) string {
		all := []rune(text)
		return string(all[:len(all)-1-r.IntN(min(40, len(all)-1))])
	}},
}

func anywhere(rune) bool { return true }

func isSign(c rune) bool { return strings.ContainsRune(signs, c) }

func pick(r *rand.Rand, set string) string {
	all := []rune(set)
	return string(all[r.IntN(len(all))])
}

// insert puts a character of a set before or after another.
func insert(set string) func(*rand.Rand, rune) string {
	return func(r *rand.Rand, c rune) string {
		if r.IntN(2) == 0 {
			return pick(r, set) + string(c)
		}
		return string(c) + pick(r, set)
	}
}

// onCharacter replaces one of the characters that fit.
func onCharacter(fits func(rune) bool, change func(*rand.Rand, rune) string) func(*rand.Rand, string) string {
	return func(r *rand.Rand, text string) string {
		all := []rune(text)
		for {
			if i := r.IntN(len(all)); fits(all[i]) {
				return string(all[:i]) + change(r, all[i]) + string(all[i+1:])
			}
		}
	}
}

// onLines replaces n lines in a row.
func onLines(n int, change func(*rand.Rand, []string) string) func(*rand.Rand, string) string {
	return func(r *rand.Rand, text string) string {
		lines := slices.Collect(strings.Lines(text))
		i := r.IntN(len(lines) - n + 1)
		return strings.Join(lines[:i], "") + change(r, lines[i:i+n]) + strings.Join(lines[i+n:], "")
	}
}
