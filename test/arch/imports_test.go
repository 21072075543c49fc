package arch

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/rollcall-io/rollcall"

// cliTree holds the packages of the command line.
const cliTree = "cmd/rollcall/internal/"

// cliMain is the main package alone, without the packages below it.
const cliMain = "cmd/rollcall"

// rule restricts a tree of packages. Each path also stands for the packages below it.
type rule struct {
	tree string
	only []string
	why  string
}

// importedOnlyBy says who may import a tree. These rules add to those of floors_test.go.
var importedOnlyBy = []rule{
	{"github.com/hashicorp/raft", []string{"fsm", "raftnode", "internal/testkit/cluster"},
		"the Raft library stays behind fsm and raftnode"},
	{"internal/codec", []string{"fsm", "raftnode", "internal/backup", "server/internal/peers", cliTree + "backups/outline", cliTree + "diagnose"},
		"only what stores or sends the log and snapshots knows their bytes"},
	{"fsm", []string{"internal/backup", "server", cliTree + "backups", cliTree + "devnode"},
		"a command asks a node through the API, unless it reads a backup or runs a node"},
	{"raftnode", []string{"server", "test", "internal/testkit/cluster", cliMain, cliTree + "devnode", cliTree + "logstore"},
		"a command asks a node through the API, unless it reads a data directory or runs a node"},
	{"httpapi", []string{"server", "test"}, "a command knows the API by its types in internal/protocol"},
	{"internal/testkit", []string{"test", cliTree + "clitest", cliTree + "demo"}, "a node must link no test code"},
	{"internal/testkit/cluster", []string{"test", "internal/testkit", cliTree + "clitest"}, "a node must link no test code"},
	{"internal/testkit/memnet", []string{"test", "internal/testkit", cliTree + "clitest"}, "a node must link no test code"},
	{"internal/testkit/replay", []string{"test", cliTree + "clitest"}, "a node must link no test code"},
	{cliTree + "clitest", nil, "a node must link no test code"},
}

// importsOnly says what a tree may import of this module.
var importsOnly = []rule{
	{"client", []string{"internal/system"}, "an application that uses the client must link no server"},
	{"internal/system", nil, "the client links it"},
	{"examples", []string{"client"}, "an example uses only what an application can"},
	{"internal/testkit/sdkmodel", []string{"internal/system"}, "a model of an SDK must share no mistake with the server"},
	{"internal/testkit/judge", nil, "the judge of a test must share no mistake with the server"},
}

// pureStd is all that the domain may use of the standard library.
var pureStd = []string{"cmp", "errors", "fmt", "maps", "math", "net/netip", "slices", "strconv", "strings", "time", "unicode/utf8"}

// hashingStd is what internal/security/keyring may use besides, for fingerprints and secrets. It is pure too.
var hashingStd = []string{"crypto/hmac", "crypto/sha256", "encoding/binary", "encoding/hex", "iter"}

// pkg is a package with its imports, both without the module's prefix.
type pkg struct {
	path    string
	imports []string
}

// violations returns a line for each import that breaks a rule.
func violations(pkgs []pkg) []string {
	var bad []string
	for _, p := range pkgs {
		for _, imp := range p.imports {
			if why := judge(p.path, imp); why != "" {
				bad = append(bad, fmt.Sprintf("%s imports %s: %s", p.path, imp, why))
			}
		}
	}
	return bad
}

// judge says why a package must not make an import, or returns "".
func judge(path, imp string) string {
	target, ours := strings.CutPrefix(imp, module+"/")
	if inDomain(path) && !ours {
		return impurity(path, imp)
	}
	for _, r := range importedOnlyBy {
		if within(target, r.tree) && !r.admits(path) {
			return r.why
		}
	}
	for _, r := range importsOnly {
		if ours && within(path, r.tree) && !r.admits(target) {
			return r.why
		}
	}
	return ""
}

func impurity(path, imp string) string {
	hashes := path == "internal/security/keyring" && slices.Contains(hashingStd, imp)
	if hashes || slices.Contains(pureStd, imp) {
		return ""
	}
	return "the domain uses a few pure packages of the standard library only"
}

func (r rule) admits(path string) bool {
	return within(path, r.tree) || slices.ContainsFunc(r.only, func(tree string) bool {
		return path == tree || tree != cliMain && within(path, tree)
	})
}

// within also takes a module such as raft-wal as a part of the tree raft. No folder of ours has a hyphen.
func within(path, tree string) bool {
	return path == tree || strings.HasPrefix(path, tree+"/") || strings.HasPrefix(path, tree+"-")
}

// inDomain tells whether a package is registry, one of its sub-packages, or one of the two helpers that they import.
func inDomain(path string) bool {
	return within(path, "internal/registry") || path == "internal/text/ipaddr" || path == "internal/protocol/dubbo" ||
		path == "internal/security/keyring"
}

var listPackages = sync.OnceValues(func() ([]*packages.Package, error) {
	return packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedFiles | packages.NeedImports, Dir: "../.."}, "./...")
})

// loadAll lists the packages of the module with the imports of their code, tests apart.
func loadAll(t *testing.T) []pkg {
	t.Helper()
	loaded, err := listPackages()
	if err != nil {
		t.Fatal(err)
	}
	var pkgs []pkg
	for _, l := range loaded {
		p := pkg{path: strings.TrimPrefix(l.PkgPath, module+"/")}
		for imp := range l.Imports {
			p.imports = append(p.imports, imp)
		}
		slices.Sort(p.imports)
		pkgs = append(pkgs, p)
	}
	if len(pkgs) < 3 {
		t.Fatalf("only %d packages found", len(pkgs))
	}
	return pkgs
}

func TestImports_FollowTheRules(t *testing.T) {
	for _, line := range violations(loadAll(t)) {
		t.Error(line)
	}
}

func TestImports_RulesNameOnlyWhatExists(t *testing.T) {
	pkgs := loadAll(t)
	for _, r := range slices.Concat(importedOnlyBy, importsOnly) {
		for _, tree := range append([]string{r.tree}, r.only...) {
			exists := slices.ContainsFunc(pkgs, func(p pkg) bool {
				return within(p.path, tree) || slices.Contains(p.imports, tree)
			})
			if !exists {
				t.Errorf("a rule names %s, which has no package", tree)
			}
		}
	}
}

func TestImports_PlantedOnesAreFound(t *testing.T) {
	for _, planted := range []pkg{
		{"internal/registry", []string{"sync"}},
		{"internal/registry", []string{"crypto/sha256"}},
		{"internal/registry", []string{module + "/fsm"}},
		{"health", []string{module + "/fsm"}},
		{"health", []string{"github.com/hashicorp/raft"}},
		{"server", []string{"github.com/hashicorp/raft-boltdb/v2"}},
		{"httpapi", []string{module + "/raftnode"}},
		{"httpapi", []string{module + "/internal/codec"}},
		{"fsm", []string{module + "/raftnode/mux"}},
		{"cmd/rollcall", []string{module + "/fsm"}},
		{cliTree + "inspect", []string{module + "/raftnode"}},
		{cliTree + "inspect", []string{module + "/httpapi"}},
		{"server", []string{module + "/internal/testkit/memnet"}},
		{cliTree + "demo", []string{module + "/internal/testkit/memnet"}},
		{cliTree + "demo", []string{module + "/internal/testkit/replay"}},
		{cliTree + "inspect", []string{module + "/" + cliTree + "clitest"}},
		{"client/internal/rpc", []string{module + "/internal/registry"}},
		{"internal/system/sockets", []string{module + "/internal/config"}},
		{"examples/provider", []string{module + "/server"}},
		{"internal/testkit/sdkmodel/light", []string{module + "/internal/protocol/sdk"}},
		{"internal/testkit/judge", []string{module + "/internal/registry"}},
		{"util", nil},
	} {
		pkgs := []pkg{planted}
		if violations(pkgs) == nil && upward(pkgs) == nil {
			t.Errorf("%s importing %v was not refused", planted.path, planted.imports)
		}
	}
	good := pkg{"raftnode/new", []string{"net", "github.com/hashicorp/raft", module + "/internal/registry", module + "/internal/codec"}}
	if bad := violations([]pkg{good}); bad != nil {
		t.Errorf("a new package that keeps the rules was refused: %v", bad)
	}
}
