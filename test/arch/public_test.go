package arch

import (
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// promised are the packages that docs/upgrading.md promises to other modules.
var promised = []string{"client", "client/fake", "client/grpcresolver", "client/httprr", "server"}

// given are the top-level trees that keep their names. They are no API, although Go lets other modules import them.
var given = []string{"fsm", "raftnode", "httpapi", "health"}

// isImportable reports whether Go lets another module import a package.
func isImportable(path, name string) bool {
	return name != "main" && !slices.Contains(strings.Split(path, "/"), "internal")
}

func mayBeImportable(path string) bool {
	top, _, _ := strings.Cut(path, "/")
	return slices.Contains(promised, path) || slices.Contains(given, top)
}

// onlyDocuments reports whether a package has no file but its comment, as a folder of tests does.
func onlyDocuments(p *packages.Package) bool {
	return !slices.ContainsFunc(p.GoFiles, func(file string) bool { return !strings.HasSuffix(file, "/doc.go") })
}

func TestPublic_OnlyPromisedAndGivenPackagesAreImportable(t *testing.T) {
	loaded, err := listPackages()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range loaded {
		path := strings.TrimPrefix(p.PkgPath, module+"/")
		if isImportable(path, p.Name) && !mayBeImportable(path) && !onlyDocuments(p) {
			t.Errorf("other modules can import %s: move it into a folder named internal", path)
		}
	}
}

func TestPublic_PlantedOnesAreFound(t *testing.T) {
	for path, wantFound := range map[string]bool{
		"registry": true, "server/peers": true, "client/retry": true, "test/cluster": true, "cmd/rollcall/cli": true,
		"client/fake": false, "fsm/state": false, "internal/push": false, "server/internal/peers": false,
	} {
		if found := isImportable(path, "planted") && !mayBeImportable(path); found != wantFound {
			t.Errorf("%s: found is %v, want %v", path, found, wantFound)
		}
	}
}
