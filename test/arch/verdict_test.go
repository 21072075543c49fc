package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

// configVerdict gives the parts of a configuration's wait.
const configVerdict = "internal/config/configplan/verdict.go"

// mayGrant says which files or folders may use each means of making a wait succeed.
var mayGrant = map[string][]string{
	"Done":          {"internal/observe/waits/verdict.go", configVerdict, "cmd/rollcall/internal/loadgen"}, // the last counts requests
	"waits.Decide":  {"httpapi/internal/waiting/wait.go", configVerdict},
	"waits.Proved":  {"httpapi/internal/waiting", "server/internal/reach/look.go", configVerdict},
	"waits.Excused": {"httpapi/internal/waiting", configVerdict},
	"waits.Lost":    {"server/internal/reach/look.go", configVerdict},
}

// grantsIn returns the keys of mayGrant that a source file uses. "Done" stands for writing any field of that name.
func grantsIn(t *testing.T, source []byte) (used []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	waits := "waits"
	for _, spec := range file.Imports {
		if spec.Name != nil && strings.HasSuffix(spec.Path.Value, `/observe/waits"`) {
			waits = spec.Name.Name
		}
	}
	isDone := func(e ast.Expr) bool { return typeName(e) == "Done" }
	for node := range ast.Preorder(file) {
		var written []ast.Expr
		switch node := node.(type) {
		case *ast.AssignStmt:
			written = node.Lhs
		case *ast.KeyValueExpr:
			written = []ast.Expr{node.Key}
		case *ast.UnaryExpr:
			if node.Op == token.AND {
				written = []ast.Expr{node.X}
			}
		case *ast.SelectorExpr:
			name := "waits." + node.Sel.Name
			if typeName(node.X) == waits && mayGrant[name] != nil {
				used = append(used, name)
			}
		}
		if slices.ContainsFunc(written, isDone) {
			used = append(used, "Done")
		}
	}
	return used
}

func TestVerdict_HasOneOwner(t *testing.T) {
	for _, name := range thisTree(t).paths {
		if path.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "test/") {
			continue
		}
		source, err := os.ReadFile("../../" + name)
		if err != nil {
			t.Fatal(err)
		}
		for _, used := range grantsIn(t, source) {
			if !slices.Contains(mayGrant[used], name) && !slices.Contains(mayGrant[used], path.Dir(name)) {
				t.Errorf("%s could make a wait succeed with %s: add a part in package waiting, or take a success back with waits.Require", name, used)
			}
		}
	}
}

func TestVerdict_PlantedSuccessesAreFound(t *testing.T) {
	for statement, want := range map[string]int{
		`r.Total, r.Wait.Done = 0, true`:     1,
		`_ = []apiv1.Rollout{{Done: true}}`:  1,
		`set(&r.Done)`:                       1,
		`r = w.Decide(proof(w.Proved()), r)`: 2,
		`if !r.Done { <-ctx.Done() }`:        0,
		`w.Require(&r, w.Refuted("why"))`:    0,
	} {
		source := `package h; import w "` + module + `/internal/observe/waits"; func f() { ` + statement + ` }`
		if used := grantsIn(t, []byte(source)); len(used) != want {
			t.Errorf("%s: found %v", statement, used)
		}
	}
}
