package arch

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// namedTest is a test as documents name it: package, point, name, and after a slash the
// script that is one case of it.
var namedTest = regexp.MustCompile("`([a-z][a-z0-9/]*)\\.((?:Test|Fuzz)[A-Za-z0-9_]+)(?:/([a-z0-9-]+))?`")

// missingTests are the tests that a text names and the tree at root does not have.
func missingTests(root, text string) (missing []string) {
	for _, m := range namedTest.FindAllStringSubmatch(text, -1) {
		if why := lookFor(root, m[1], m[2], m[3]); why != "" {
			missing = append(missing, m[0]+": "+why)
		}
	}
	return missing
}

func lookFor(root, dir, name, script string) string {
	files, _ := filepath.Glob(filepath.Join(root, dir, "*_test.go")) // the pattern is good
	found := false
	for _, file := range files {
		code, err := os.ReadFile(file)
		if err != nil {
			return err.Error()
		}
		found = found || strings.Contains(string(code), "\nfunc "+name+"(")
	}
	if !found {
		return "no such test"
	}
	if script == "" {
		return ""
	}
	scripts, _ := filepath.Glob(filepath.Join(root, dir, "testdata", "*", script+".txt"))
	more, _ := filepath.Glob(filepath.Join(root, dir, "testdata", script+".txt"))
	if len(scripts)+len(more) == 0 {
		return fmt.Sprintf("no script %s.txt", script)
	}
	return ""
}

// markdownPages returns the text of every Markdown file under root, by path. It skips hidden
// directories and those that package managers and builds fill.
func markdownPages(t *testing.T, root string) map[string]string {
	t.Helper()
	pages := map[string]string{}
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		name := entry.Name()
		if entry.IsDir() {
			if path != root && (strings.HasPrefix(name, ".") || name == "node_modules" || name == "dist" || name == "target") {
				return fs.SkipDir
			}
			return nil
		}
		if filepath.Ext(name) != ".md" {
			return nil
		}
		text, err := os.ReadFile(path)
		pages[path] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return pages
}

func TestDocs_EveryTestNamedExists(t *testing.T) {
	for path, text := range markdownPages(t, "../..") {
		for _, m := range missingTests("../..", text) {
			t.Errorf("%s: %s", path, m)
		}
	}
}

func TestBehaviour_PlantedNamesAreFound(t *testing.T) {
	missing := missingTests("../..", "`test/arch.TestNothing`, `nowhere.TestX`, `httpapi.TestContract/nothing`, `test/arch.TestImports_FollowTheRules`")
	if len(missing) != 3 {
		t.Errorf("%d of 3 names that stand for nothing were found: %v", len(missing), missing)
	}
}
