package arch

import (
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"
	"testing/fstest"
)

// testRuleFaults returns a line for each Go file that would make a test run differ from what scripts/test.sh promises.
func testRuleFaults(t *testing.T, tree fs.FS, paths []string) (bad []string) {
	t.Helper()
	var properties []string
	seeded := map[string]bool{}
	for _, name := range paths {
		if path.Ext(name) != ".go" || strings.HasPrefix(name, "test/arch/") {
			continue
		}
		content, err := fs.ReadFile(tree, name)
		if err != nil {
			t.Fatal(err)
		}
		text := string(content)
		if !strings.HasSuffix(name, "_test.go") {
			if strings.Contains(text, "testing.Short()") {
				bad = append(bad, name+" calls testing.Short, which scripts/test.sh --rest finds only in a package's own test files")
			}
			continue
		}
		if strings.Contains(text, `"pgregory.net/rapid"`) {
			properties = append(properties, name)
		}
		if strings.Contains(text, `/internal/testkit/fixedseed"`) {
			seeded[path.Dir(name)] = true
		}
	}
	for _, name := range properties {
		if !seeded[path.Dir(name)] {
			bad = append(bad, name+" has a new seed in each run: import internal/testkit/fixedseed in a test file of its package")
		}
	}
	return bad
}

func TestTests_HaveFixedSeedsAndAreNotShortenedUnseen(t *testing.T) {
	for _, line := range testRuleFaults(t, os.DirFS("../.."), thisTree(t).paths) {
		t.Error(line)
	}
}

func TestTests_PlantedFaultsAreFound(t *testing.T) {
	tree := fstest.MapFS{
		"good/a_test.go": {Data: []byte(`"pgregory.net/rapid"; testing.Short()`)},
		"good/b_test.go": {Data: []byte(`_ "` + module + `/internal/testkit/fixedseed"`)},
		"bad/helper.go":  {Data: []byte(`testing.Short()`)},
		"bad/a_test.go":  {Data: []byte(`"pgregory.net/rapid"`)},
	}
	paths, err := fs.Glob(tree, "*/*")
	if err != nil {
		t.Fatal(err)
	}
	wantReports(t, testRuleFaults(t, tree, paths), "bad/helper.go calls testing.Short", "bad/a_test.go has a new seed")
}
