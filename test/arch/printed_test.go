package arch

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// printedList has what the releases in .ci/releases and this tree print. A release goes on printing a link after the
// tree has dropped it, so the tree alone cannot say which pages must stay.
const printedList = "testdata/printed.txt"

var (
	manualLink  = regexp.MustCompile(`\b(?:docs|deploy|examples)/[\w/-]+\.md(?:#[\w-]+)?`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor = regexp.MustCompile(`[^\pL\pN_ -]`)
	lineComment = regexp.MustCompile(`(?m)(?:^|\s)// .*$`)
)

// deadLinks returns the links, given from the root of the tree, whose page or heading is missing. Anchors are GitHub's.
func deadLinks(pages map[string]string, links []string) (dead []string) {
	for _, link := range links {
		name, anchor, _ := strings.Cut(link, "#")
		anchors := []string{""}
		for _, m := range heading.FindAllStringSubmatch(prose(pages[name]), -1) {
			anchors = append(anchors, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
		}
		if pages[name] == "" || !slices.Contains(anchors, anchor) {
			dead = append(dead, link)
		}
	}
	return dead
}

func textOf(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// reachesUsers reports whether a file is source of the binary, the alerts or the chart.
func reachesUsers(file string) bool {
	switch path.Ext(file) {
	case ".go", ".ts", ".tsx":
		return !strings.HasSuffix(file, "_test.go") && !strings.HasPrefix(file, "test/")
	case ".yml", ".yaml", ".tpl", ".txt", ".json", ".service":
		return strings.HasPrefix(file, "deploy/")
	}
	return false
}

func TestDocs_PrintedLinksKeepWorking(t *testing.T) {
	for _, link := range deadLinks(currentPages(t), manualLink.FindAllString(textOf(t, printedList), -1)) {
		t.Errorf("%s is gone, but a binary, an alert or the chart sends users there", link)
	}
}

func TestDocs_PrintedLinksAreListed(t *testing.T) {
	listed, total := manualLink.FindAllString(textOf(t, printedList), -1), 0
	for _, file := range thisTree(t).paths {
		if !reachesUsers(file) {
			continue
		}
		text := textOf(t, "../../"+file)
		if !strings.Contains(text, ".md") {
			continue
		}
		for _, link := range manualLink.FindAllString(lineComment.ReplaceAllString(text, ""), -1) {
			total++
			if !slices.Contains(listed, link) {
				t.Errorf("%s names %s: add it to test/arch/%s", file, link, printedList)
			}
		}
	}
	if total < 25 {
		t.Errorf("only %d links are printed: has the pattern stopped matching?", total)
	}
}

func TestDocs_PlantedDeadLinksAreFound(t *testing.T) {
	pages := map[string]string{"docs/a.md": "# A\n\n## Java 1.x and `--wait`\n\n```sh\n# comment\n```\n"}
	planted := []string{"docs/b.md", "docs/a.md#gone", "docs/a.md#comment"}
	wantReports(t, deadLinks(pages, append([]string{"docs/a.md", "docs/a.md#java-1x-and---wait"}, planted...)), planted...)
}
