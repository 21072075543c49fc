package audit

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"
)

// wordsIn finds the first group of a pattern in the Go code of a folder of the repository, without its tests.
func wordsIn(t *testing.T, folder, pattern string) (words []string) {
	t.Helper()
	repository, wanted := os.DirFS("../.."), regexp.MustCompile(pattern)
	err := fs.WalkDir(repository, folder, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		code, err := fs.ReadFile(repository, path)
		for _, match := range wanted.FindAllSubmatch(code, -1) {
			words = append(words, string(match[1]))
		}
		return err
	})
	if err != nil || len(words) == 0 {
		t.Fatalf("%s has nothing like %s: %v", folder, pattern, err)
	}
	return words
}

func TestConsole_TranslatesEveryActionAndError(t *testing.T) {
	const action = `"([a-z_]+\.[a-z_.-]+)"`
	chinese, err := os.ReadFile("../../internal/console/web/src/i18n/zh/audit.ts")
	if err != nil {
		t.Fatal(err)
	}
	for _, source := range []struct{ prefix, folder, pattern string }{
		{"", "httpapi/audit", action},
		{accessPrefix, "httpapi/audit", `= accessPrefix \+ "(\w+)"`},
		{"", "httpapi", `\.[aA]udit\((?:r, )?` + action},
		{"", "server", `\.Audit\(` + action},
		{"member.", "internal/registry/roster", `Action = "([a-z-]+)"`},
		{"", "internal/protocol/apiv1", `\tCode\w+ += "(\w+)"`},
	} {
		for _, word := range wordsIn(t, source.folder, source.pattern) {
			key := regexp.QuoteMeta(source.prefix + word)
			if !regexp.MustCompile(`(?m)^  '?` + key + `'?: '.*\p{Han}`).Match(chinese) {
				t.Errorf("i18n/zh/audit.ts lacks %s%s, which %s has", source.prefix, word, source.folder)
			}
		}
	}
}
