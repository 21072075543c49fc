package arch

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// currentPages returns the pages that describe this tree, by their path from its root. Of the changelog that is
// only what precedes the latest release.
func currentPages(t *testing.T) map[string]string {
	t.Helper()
	const root = "../../"
	pages := map[string]string{}
	for path, text := range markdownPages(t, root) {
		pages[strings.TrimPrefix(filepath.ToSlash(path), root)] = text
	}
	pages["CHANGELOG.md"] = unreleased(pages["CHANGELOG.md"])
	return pages
}

var releaseHeading = regexp.MustCompile(`(?m)^## \d`)

func unreleased(changelog string) string { return releaseHeading.Split(changelog, 2)[0] }

var fence = regexp.MustCompile("(?ms)^[ \t]*```(\\w*)\n(.*?)^[ \t]*```$")

// prose is a page without its code blocks.
func prose(page string) string { return fence.ReplaceAllString(page, "") }

// spans returns what a text has between backticks, each on one line.
func spans(text string) (all []string) {
	for _, m := range quoted.FindAllStringSubmatch(text, -1) {
		all = append(all, strings.Join(strings.Fields(m[1]), " "))
	}
	return all
}

// tableRows returns the rows of all tables that have the named columns, and of each row only those cells.
func tableRows(page string, columns ...string) (rows [][]string) {
	var header map[string]int
	for line := range strings.Lines(prose(page)) {
		cells := strings.Split(strings.ReplaceAll(line, `\|`, ""), "|")
		switch {
		case !strings.HasPrefix(line, "|"):
			header = nil
		case header == nil:
			header = map[string]int{}
			for i, name := range cells {
				header[strings.TrimSpace(name)] = i
			}
		case !strings.HasPrefix(line, "|---"):
			var row []string
			for _, name := range columns {
				if i, has := header[name]; has && i < len(cells) {
					row = append(row, strings.TrimSpace(cells[i]))
				}
			}
			if len(row) == len(columns) {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// wantReports fails unless there is one report for each of the planted mistakes, in their order.
func wantReports(t *testing.T, reports []string, planted ...string) {
	t.Helper()
	if len(reports) != len(planted) {
		t.Fatalf("want reports of %q, got:\n%s", planted, strings.Join(reports, "\n"))
	}
	for i, mistake := range planted {
		if !strings.Contains(reports[i], mistake) {
			t.Errorf("want a report of %q, got %q", mistake, reports[i])
		}
	}
}
