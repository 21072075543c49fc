package arch

import (
	"path"
	"slices"
	"strings"
	"testing"
)

// internalPackages returns the folders below internal that have Go files.
func internalPackages(paths []string) (folders []string) {
	for _, name := range paths {
		if strings.HasPrefix(name, "internal/") && path.Ext(name) == ".go" && !strings.Contains(name, "/testdata/") {
			folders = append(folders, path.Dir(name))
		}
	}
	slices.Sort(folders)
	return slices.Compact(folders)
}

// mapMistakes compares the packages of internal with the tables of a page that have the columns "package" and "job".
func mapMistakes(page string, packages []string) (bad []string) {
	listed := map[string]bool{}
	for _, row := range tableRows(page, "package", "job") {
		name := strings.Trim(row[0], "`")
		switch {
		case !slices.Contains(packages, name):
			bad = append(bad, name+" is listed, but is no package of internal")
		case listed[name]:
			bad = append(bad, name+" is listed twice")
		case row[1] == "":
			bad = append(bad, name+" is listed without its job")
		}
		listed[name] = true
	}
	for _, name := range packages {
		if !listed[name] {
			bad = append(bad, name+" is missing: give it a row under its theme")
		}
	}
	return bad
}

func TestArchitecture_ListsEveryInternalPackage(t *testing.T) {
	const page = "docs/architecture.md"
	packages := internalPackages(thisTree(t).paths)
	for _, line := range mapMistakes(currentPages(t)[page], packages) {
		t.Errorf("%s: %s", page, line)
	}
}

func TestArchitecture_PlantedPackagesAreFound(t *testing.T) {
	packages := internalPackages([]string{
		"internal/a/a.go", "internal/a/b/b.go", "internal/a/new/new_test.go", "internal/a/testdata/x.go", "internal/c/d/d.go", "fsm/internal/e/e.go",
	})
	const page = "Prose that names `internal/a/new` is no row.\n\n| theme | package | job |\n|---|---|---|\n" +
		"| a | `internal/a` | good |\n| | `internal/gone` | planted |\n| | `internal/a` | planted |\n| | `internal/a/b` | |\n" +
		"| c | `internal/c` | only a folder |\n| | `internal/c/d` | good |\n"
	wantReports(t, mapMistakes(page, packages),
		"internal/gone is listed, but", "internal/a is listed twice", "internal/a/b is listed without", "internal/c is listed, but", "internal/a/new is missing")
}
