package config

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// In the wanted texts ? stands for U+FFFD.
func TestRepairUTF8_ReplacesAsJavaDoes(t *testing.T) {
	for text, want := range map[string]string{
		"a\xffb": "a?b", "\xff\xfe": "??", "\x80\x80": "??", "\xc0\xaf": "??", "\xc3": "?", "\xc3a": "?a",
		"\xe8\xae": "?", "\xe8\xaea": "?a", "\xe0\x80\x80": "???", "\xed\xa0\x80": "?", "\xed\xa0\xbd\xed\xb8\x80": "??",
		"\xf0\x9f\x98": "?", "\xf0\x9f\x98a": "?a", "\xf0\x80\x80\x80": "????", "\xf4\x90\x80\x80": "????", "\xf5\x80": "??",
		"\ufeff订\x00😀\xff\ufffd": "\ufeff订\x00😀??",
	} {
		if got := RepairUTF8(text); got != strings.ReplaceAll(want, "?", "\ufffd") {
			t.Errorf("%+q: got %+q, want %+q", text, got, want)
		}
	}
}

func FuzzRepairUTF8(f *testing.F) {
	f.Add("a\xe8\xae\xed\xa0\x80订")
	f.Fuzz(func(t *testing.T, text string) {
		got := RepairUTF8(text)
		if !utf8.ValidString(got) || strings.ReplaceAll(got, "\ufffd", "") != strings.ReplaceAll(strings.ToValidUTF8(text, ""), "\ufffd", "") {
			t.Fatalf("%+q became %+q", text, got)
		}
	})
}
