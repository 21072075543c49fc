package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// unchecked are the names, by package, through which configurations are reached without a caller's permissions.
var unchecked = map[string][]string{
	module + "/internal/config/configservice": {"Service", "New", "Gate", "Principal"},
	module + "/internal/config/airegistry":    {"Registry", "New", "Caller"},
	module + "/internal/config":               {"View"},
}

// mayGoUnchecked are the files of the protocols that may use them, and why.
var mayGoUnchecked = map[string]string{
	"httpapi/configs.go":                           "binds the service to the caller",
	"internal/grpcapi/internal/configgate/gate.go": "binds the service to the caller",
	"httpapi/ai.go":                                "binds the AI registry to the caller",
	"internal/grpcapi/ai.go":                       "binds the AI registry to the caller",
	"internal/grpcapi/server.go":                   "keeps the AI registry",
	"internal/grpcapi/options.go":                  "passes the service to the gate",
	"internal/grpcapi/fuzzy/configs.go":            "follows all keys, and filters them for each watch",
	"httpapi/audit/configs.go":                     "describes a write for the audit log",
	"httpapi/audit/drafts.go":                      "describes a draft for the audit log",
	"httpapi/audit/recorder.go":                    "declares the state's method",
	"httpapi/native/native.go":                     "declares the state's method",
	"httpapi/native/namespaces.go":                 "counts the keys that the caller may read",
	"httpapi/native/accounts/permissions.go":       "reads only the ids of namespaces, for an administrator",
}

// uncheckedIn returns the unchecked names that a source file uses.
func uncheckedIn(t *testing.T, source []byte) (used []string) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", source, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	names := map[string][]string{}
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		local := path.Base(imported)
		if spec.Name != nil {
			local = spec.Name.Name
		}
		names[local] = unchecked[imported]
	}
	for node := range ast.Preorder(file) {
		if call, is := node.(*ast.CallExpr); is && len(call.Args) == 0 {
			// A state's method returns all configurations, and its caller need not name their type.
			if s, is := call.Fun.(*ast.SelectorExpr); is && s.Sel.Name == "Configs" {
				used = append(used, "Configs()")
			}
		}
		if s, is := node.(*ast.SelectorExpr); is {
			if from, is := s.X.(*ast.Ident); is && slices.Contains(names[from.Name], s.Sel.Name) {
				used = append(used, from.Name+"."+s.Sel.Name)
			}
		}
	}
	return used
}

func TestHandlers_ReachConfigurationsOnlyThroughTheCaller(t *testing.T) {
	tree := os.DirFS("../..")
	for _, root := range []string{"httpapi", "internal/grpcapi"} {
		err := fs.WalkDir(tree, root, func(name string, _ fs.DirEntry, err error) error {
			if err != nil || !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
				return err
			}
			source, err := fs.ReadFile(tree, name)
			if err != nil {
				return err
			}
			switch used, why := uncheckedIn(t, source), mayGoUnchecked[name]; {
			case len(used) > 0 && why == "":
				t.Errorf("%s uses %v: a handler gets a configservice.Access and nothing else", name, used)
			case len(used) == 0 && why != "":
				t.Errorf("%s no longer needs its exception", name)
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

func TestHandlers_ARenamedImportIsFound(t *testing.T) {
	source := `package h; import c "` + module + `/internal/config"; var all *c.View; var one c.Key; var more = state.Configs()`
	if used := uncheckedIn(t, []byte(source)); !slices.Equal(used, []string{"c.View", "Configs()"}) {
		t.Errorf("found %v", used)
	}
}
