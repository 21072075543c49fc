package arch

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// change is a row of CONTRIBUTING.md's table of where to change what.
type change struct {
	what          string
	folder, files []string
}

var quoted = regexp.MustCompile("`([^`]+)`")

// changesOf reads the table below the heading.
func changesOf(text string) (all []change) {
	_, rest, _ := strings.Cut(text, "## Where do I change")
	section, _, _ := strings.Cut(rest, "\n## ")
	for row := range strings.Lines(section) {
		cells := strings.Split(row, "|")
		if len(cells) != 5 || strings.Contains(row, "---") || strings.Contains(row, "| folder |") {
			continue
		}
		c := change{what: strings.TrimSpace(cells[1])}
		for i, to := range []*[]string{&c.folder, &c.files} {
			for _, m := range quoted.FindAllStringSubmatch(cells[2+i], -1) {
				*to = append(*to, m[1])
			}
		}
		all = append(all, c)
	}
	return all
}

// astray returns a line for each row that names no folder, too many files, or what is not
// in the tree at root.
func astray(root string, all []change) (bad []string) {
	for _, c := range all {
		if len(c.folder) != 1 || len(c.files) < 1 || len(c.files) > 2 {
			bad = append(bad, fmt.Sprintf("%s: want one folder and one or two files, got %v and %v", c.what, c.folder, c.files))
			continue
		}
		for _, path := range slices.Concat(c.folder, c.files) {
			info, err := os.Stat(filepath.Join(root, path))
			if err != nil || info.IsDir() != slices.Contains(c.folder, path) {
				bad = append(bad, fmt.Sprintf("%s: %s is gone, or no longer what it was: %v", c.what, path, err))
			}
		}
	}
	return bad
}

func TestContributing_EveryPathExists(t *testing.T) {
	text, err := os.ReadFile("../../CONTRIBUTING.md")
	if err != nil {
		t.Fatal(err)
	}
	all := changesOf(string(text))
	for _, line := range astray("../..", all) {
		t.Error(line)
	}
	if len(all) == 0 {
		t.Error("the table \"Where do I change\" was not found")
	}
}

func TestContributing_PlantedPathsAreFound(t *testing.T) {
	const table = "## Where do I change ...\n\n| change | folder | files |\n|---|---|---|\n" +
		"| good | `internal/registry` | `internal/registry/errors.go`, `fsm/apply/apply.go` |\n" +
		"| no folder | registry | `internal/registry/errors.go` |\n" +
		"| three files | `internal/registry` | `internal/registry/errors.go`, `internal/registry/state.go`, `internal/registry/keys.go` |\n" +
		"| a file that is gone | `internal/registry` | `internal/registry/nothing.go` |\n" +
		"| a file for a folder | `internal/registry/errors.go` | `fsm/apply/apply.go` |\n\n## Else\n\n| a | `b` | `c` |\n"
	if all := changesOf(table); len(all) != 5 {
		t.Fatalf("rows %+v", all)
	} else if bad := astray("../..", all); len(bad) != 4 {
		t.Errorf("told %q", bad)
	}
}
