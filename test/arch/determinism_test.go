package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

// orderFree marks, in a comment on the line above or on the line itself, a range or an iterator over a
// map whose order cannot reach state, a result or an identifier. It is followed by the
// reason.
const orderFree = "order-free:"

// unordered in the comment of a function of one statement leaves the sorting of an iterator to the callers.
const unordered = "in no order"

// impure reports what would let two replicas differ inside one function: a clock, a
// random number, a goroutine, the order of a map.
type impure struct {
	fset  *token.FileSet
	info  *types.Info
	files map[string]map[int]bool // lines with an orderFree mark
	found []string

	sorted      map[ast.Expr]bool // called functions whose result is sorted at once
	inUnordered bool              // the current declaration has the mark unordered
}

func newImpure(fset *token.FileSet, info *types.Info, files []*ast.File) *impure {
	m := &impure{fset: fset, info: info, files: map[string]map[int]bool{}, sorted: map[ast.Expr]bool{}}
	for _, f := range files {
		lines := map[int]bool{}
		for _, g := range f.Comments {
			for _, c := range g.List {
				if strings.Contains(c.Text, orderFree) {
					lines[fset.Position(g.End()).Line] = true
				}
			}
		}
		m.files[fset.Position(f.Pos()).Filename] = lines
	}
	return m
}

func (m *impure) report(n ast.Node, what string) {
	m.found = append(m.found, fmt.Sprintf("%s: %s", m.fset.Position(n.Pos()), what))
}

func (m *impure) inspect(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.GoStmt:
		m.report(n, "a goroutine")
	case *ast.SelectStmt:
		m.report(n, "a select, whose choice is random")
	case *ast.RangeStmt:
		if _, isMap := m.info.TypeOf(n.X).Underlying().(*types.Map); isMap && !m.marked(n) {
			m.report(n, "a range over a map without the mark "+orderFree)
		}
	case *ast.FuncDecl:
		m.inUnordered = strings.Contains(n.Doc.Text(), unordered) && n.Body != nil && len(n.Body.List) == 1
	case *ast.GenDecl:
		m.inUnordered = false
	case *ast.CallExpr:
		m.noteSorted(n)
	case *ast.SelectorExpr:
		if m.isOneOf(n, "maps", "Keys", "Values", "All") && !m.sorted[n] && !m.marked(n) && !m.inUnordered {
			m.report(n, "maps."+n.Sel.Name+" without slices.Sorted or the mark "+orderFree)
		}
		if obj := m.info.Uses[n.Sel]; obj != nil && obj.Pkg() != nil && forbidden(obj.Pkg().Path(), obj.Name()) {
			m.report(n, "uses "+obj.Pkg().Path()+"."+obj.Name())
		}
	}
	return true
}

func (m *impure) noteSorted(call *ast.CallExpr) {
	if !m.isOneOf(call.Fun, "slices", "Sorted", "SortedFunc") {
		return
	}
	if source, is := call.Args[0].(*ast.CallExpr); is {
		m.sorted[source.Fun] = true
	}
}

func (m *impure) isOneOf(e ast.Expr, pkg string, names ...string) bool {
	selector, is := e.(*ast.SelectorExpr)
	if !is {
		return false
	}
	obj := m.info.Uses[selector.Sel]
	return obj != nil && obj.Pkg() != nil && obj.Pkg().Path() == pkg && slices.Contains(names, obj.Name())
}

func (m *impure) marked(n ast.Node) bool {
	p := m.fset.Position(n.Pos())
	lines := m.files[p.Filename]
	return lines[p.Line] || lines[p.Line-1]
}

func forbidden(pkg, name string) bool {
	switch pkg {
	case "time":
		switch name {
		case "Now", "Since", "Until", "After", "AfterFunc", "NewTimer", "NewTicker", "Tick", "Sleep":
			return true
		}
	case "math/rand", "math/rand/v2", "crypto/rand", "hash/maphash", "os", module + "/fsm/feed":
		return true
	case module + "/fsm/measure":
		return name == "Now"
	}
	return false
}

// TestDeterminism_DomainAndApply checks every package under registry and fsm but the two
// whose job is to wait and to measure, and those that hold or encode replicated state.
func TestDeterminism_DomainAndApply(t *testing.T) {
	const mode = packages.NeedName | packages.NeedFiles | packages.NeedSyntax | packages.NeedTypes |
		packages.NeedTypesInfo | packages.NeedImports
	loaded, err := packages.Load(&packages.Config{Mode: mode, Dir: "../.."}, "./internal/registry/...", "./fsm/...", "./internal/config", "./internal/webhook/outbox", "./internal/traffic/...",
		"./internal/config/dependents", "./internal/config/draft", "./internal/security/keyring", "./internal/security/rotation",
		"./internal/codec/...",
		"./internal/limits/usage", "./internal/protocol/apiv1", "./internal/protocol/dubbo", "./internal/protocol/tag", "./internal/security/wildcard", "./internal/text/ipaddr")
	if err != nil || len(loaded) == 0 || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("load: %v %v", err, loaded)
	}
	for _, p := range loaded {
		if p.PkgPath == module+"/fsm/feed" || p.PkgPath == module+"/fsm/measure" {
			continue
		}
		m := newImpure(p.Fset, p.TypesInfo, p.Syntax)
		for _, f := range p.Syntax {
			ast.Inspect(f, m.inspect)
		}
		for _, line := range m.found {
			// The package fsm measures an Apply and announces its result, outside of the rules.
			if p.PkgPath != module+"/fsm" || !strings.Contains(line, "uses "+module+"/fsm/") {
				t.Error(line)
			}
		}
		for _, imp := range importsOutside(slices.Collect(maps.Keys(p.Imports)), loaded) {
			t.Errorf("%s imports %s, which this test does not check: add it above if it is pure", p.PkgPath, imp)
		}
	}
}

// importsOutside returns the imports of this module that are not among the checked packages, and so could hide a clock.
func importsOutside(imports []string, checked []*packages.Package) []string {
	return slices.DeleteFunc(imports, func(imp string) bool {
		isChecked := slices.ContainsFunc(checked, func(p *packages.Package) bool { return p.PkgPath == imp })
		return isChecked || !strings.HasPrefix(imp, module+"/")
	})
}

func TestDeterminism_PlantedImportIsFound(t *testing.T) {
	const clock = module + "/internal/system/clock"
	checked := []*packages.Package{{PkgPath: module + "/registry"}}
	found := importsOutside([]string{"slices", module + "/registry", clock}, checked)
	if !slices.Equal(found, []string{clock}) {
		t.Errorf("found %v, want only the clock", found)
	}
	if !forbidden(module+"/fsm/measure", "Now") {
		t.Error("the clock of fsm/measure is allowed")
	}
}

func TestDeterminism_PlantedEffectsAreFound(t *testing.T) {
	for name, src := range map[string]string{
		"clock":     "import \"time\"\nfunc f() { _ = time.Now() }",
		"timer":     "import \"time\"\nfunc f() { <-time.After(1) }",
		"random":    "import \"math/rand\"\nfunc f() { _ = rand.Int() }",
		"goroutine": "func f() { go func() {}() }",
		"select":    "func f() { select {} }",
		"map order": "func f() { for k := range map[string]int{} { _ = k } }",
	} {
		if found := inspectSource(t, "package x\n"+src+"\n"); len(found) != 1 {
			t.Errorf("%s: found %v", name, found)
		}
	}
	marked := "package x\nfunc f() {\n// order-free: nothing happens\nfor range map[string]int{} {\n}\n}\n"
	if found := inspectSource(t, marked); len(found) != 0 {
		t.Errorf("a marked range was reported: %v", found)
	}
}

func TestDeterminism_PlantedMapIteratorsAreFound(t *testing.T) {
	const src = `package x
import ("maps"; "slices")
var m map[int]int
func keys() { for range maps.Keys(m) {} } // found
func values() []int { return slices.Collect(maps.Values(m)) } // found
func all() { for range maps.All(m) {} } // found
func sorted() []int { return slices.Sorted(maps.Keys(m)) }
// list is in no order.
func list() []int { return slices.Collect(maps.Values(m)) }
var later = maps.Keys[map[int]int] // found
func marked() { for range maps.All(m) {} } // order-free: nothing happens
`
	found := strings.Join(inspectSource(t, src), "\n")
	for i, line := range strings.Split(src, "\n") {
		reported := strings.Contains(found, fmt.Sprintf("x.go:%d:", i+1))
		if reported != strings.HasSuffix(line, "// found") {
			t.Errorf("reported is %t for: %s", reported, line)
		}
	}
}

func inspectSource(t *testing.T, src string) []string {
	t.Helper()
	fset := token.NewFileSet()
	f, err := parser.ParseFile(fset, "x.go", src, parser.ParseComments)
	if err != nil {
		t.Fatal(err)
	}
	info := &types.Info{Uses: map[*ast.Ident]types.Object{}, Types: map[ast.Expr]types.TypeAndValue{}}
	conf := types.Config{Importer: standard(t, "time", "math/rand", "maps", "slices")}
	if _, err := conf.Check("x", fset, []*ast.File{f}, info); err != nil {
		t.Fatal(err)
	}
	m := newImpure(fset, info, []*ast.File{f})
	ast.Inspect(f, m.inspect)
	return m.found
}

// imported are packages that are loaded, by their path.
type imported map[string]*types.Package

// Import is one of them.
func (m imported) Import(path string) (*types.Package, error) {
	if p := m[path]; p != nil {
		return p, nil
	}
	return nil, fmt.Errorf("%s is not loaded", path)
}

// standard loads packages by way of the go command, which finds them also where a test
// binary does not know its GOROOT (-trimpath).
func standard(t *testing.T, paths ...string) types.Importer {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{Mode: packages.LoadTypes}, paths...)
	if err != nil || len(loaded) != len(paths) {
		t.Fatalf("load %v: %v %v", paths, err, loaded)
	}
	all := imported{}
	for _, p := range loaded {
		all[p.PkgPath] = p.Types
	}
	return all
}
