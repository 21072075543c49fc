package arch

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

var (
	// sdkName matches a string that is an SDK's name, a part of one, or its label in metrics. Sentences do not match.
	sdkName = regexp.MustCompile(`(?i)^\W*((nacos-\S*|\w+-client\S*|grpc-(python|java|go)\S*|rollcall-(go|bench)\S*)|(java|go|python|csharp|rust|cpp)( \d\S*)?)\W*$`)
	// nameCarriers are the functions whose result is still the client's name.
	nameCarriers = []string{"string", "clean", "cmp.Or", "sdk.Label"}
	// nameKeepers are the functions and maps that only look a client's name up in the table, or store, log or count it.
	nameKeepers = regexp.MustCompile(`^(sdk\.\w+|delete|s\.sessions\.Open|t\.versions|st\.Clients|.*\.WithLabelValues|.*Logger\.\w+)$`)
	// otherVersions are the files in which Version is also a field of MCP servers, agents or Go modules.
	otherVersions = regexp.MustCompile(`^internal/grpcapi/(ai\w*|internal/wire/check)\.go$`)
)

// nameFlow follows a client's name and version through one declaration, by syntax alone.
type nameFlow struct {
	file      string
	variables map[string]bool
}

// isName reports whether an expression has a client's name or version.
func (f nameFlow) isName(e ast.Expr) bool {
	switch e := ast.Unparen(e).(type) {
	case *ast.Ident:
		return f.variables[e.Name]
	case *ast.SelectorExpr:
		if e.Sel.Name == "Version" {
			return !otherVersions.MatchString(f.file) || types.ExprString(e.X) == "info"
		}
		return e.Sel.Name == "Agent" || e.Sel.Name == "ClientVersion"
	case *ast.SliceExpr:
		return f.isName(e.X)
	case *ast.IndexExpr:
		return f.isName(e.X) || isAgentHeader(e.Index)
	case *ast.CallExpr:
		called := types.ExprString(e.Fun)
		return strings.HasSuffix(called, ".Kind") || slices.ContainsFunc(e.Args, isAgentHeader) ||
			slices.Contains(nameCarriers, called) && slices.ContainsFunc(e.Args, f.isName)
	}
	return false
}

func isAgentHeader(e ast.Expr) bool {
	return slices.Contains([]string{`"user-agent"`, `"client-version"`}, strings.ToLower(types.ExprString(e)))
}

// follow notes the variables to which a node assigns a name.
func (f nameFlow) follow(n ast.Node) {
	assign := func(to, from ast.Expr) {
		if variable, is := to.(*ast.Ident); is && f.isName(from) {
			f.variables[variable.Name] = true
		}
	}
	switch n := n.(type) {
	case *ast.AssignStmt:
		for i, value := range n.Rhs {
			assign(n.Lhs[i], value)
		}
	case *ast.ValueSpec:
		for i, value := range n.Values {
			assign(n.Names[i], value)
		}
	case *ast.RangeStmt:
		assign(n.Value, n.X)
	}
}

// tests reports whether a node spells an SDK's name, or does more with a client's name than to keep it.
func (f nameFlow) tests(n ast.Node) bool {
	keeps := func(e ast.Expr) bool { return nameKeepers.MatchString(types.ExprString(e)) }
	identifies := func(e ast.Expr) bool { return f.isName(e) || strings.HasSuffix(types.ExprString(e), ".SDK()") }
	switch n := n.(type) {
	case *ast.BasicLit:
		return sdkName.MatchString(n.Value)
	case *ast.BinaryExpr:
		return identifies(n.X) || identifies(n.Y)
	case *ast.SwitchStmt:
		return n.Tag != nil && identifies(n.Tag)
	case *ast.IndexExpr:
		return f.isName(n.Index) && !keeps(n.X)
	case *ast.CallExpr:
		return slices.ContainsFunc(n.Args, f.isName) && !f.isName(n) && !keeps(n.Fun) && !slices.ContainsFunc(n.Args, keeps)
	}
	return false
}

// sdkTests returns the places at which a file recognizes an SDK by itself. If text is nil, the file is read.
func sdkTests(t *testing.T, name string, text any) (places []string) {
	t.Helper()
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, path.Join("../..", name), text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	for _, decl := range file.Decls {
		flow := nameFlow{name, map[string]bool{"agent": !otherVersions.MatchString(name)}}
		ast.Inspect(decl, func(n ast.Node) bool {
			flow.follow(n)
			return true
		})
		ast.Inspect(decl, func(n ast.Node) bool {
			if flow.tests(n) {
				places = append(places, fmt.Sprint(name, ":", files.Position(n.Pos()).Line))
			}
			return true
		})
	}
	return slices.Compact(places)
}

func TestSDKs_AreRecognizedOnlyByTheTable(t *testing.T) {
	product := regexp.MustCompile(`^(internal/grpcapi|health)/.*\.go$`)
	exempt := regexp.MustCompile(`_test\.go$|^internal/grpcapi/simclient/`) // that is a client, which gives its own name
	read := 0
	for _, name := range thisTree(t).paths {
		if !product.MatchString(name) || exempt.MatchString(name) {
			continue
		}
		read++
		for _, place := range sdkTests(t, name, nil) {
			t.Errorf("%s tests an SDK's name or version: ask internal/protocol/sdk for a trait", place)
		}
	}
	if read == 0 {
		t.Error("no file was read")
	}
}

func TestSDKs_PlantedViolationsAreFound(t *testing.T) {
	for code, want := range map[string]bool{
		`const python = "Nacos-Python-Client"`:                      true,
		`_ = isKind(c, "go")`:                                       true,
		`_ = label == "python 3.x"`:                                 true,
		`_ = strings.Contains(text, "grpc-python")`:                 true,
		`_ = strings.HasPrefix(s.Agent, other.Name)`:                true,
		`_ = strings.HasSuffix(info.Version, ":v3.2.0")`:            true,
		`kind, _, _ := strings.Cut(info.Kind(), " ")`:               true,
		`_ = isOld(i.Version)`:                                      true,
		`v := string(setup.ClientVersion); w := v[5:]; _ = w < "3"`: true,
		`switch v := sdk.Label(info.Version); v {}`:                 true,
		`var v = s.Agent; _ = slow[v]`:                              true,
		`_ = old.MatchString(p.Headers["Client-Version"])`:          true,
		`for _, a := range md.Get("user-agent") { _ = a == name }`:  true,
		`_ = c.SDK() == sdk.Unknown`:                                true,

		`_ = sdk.Of(s.Agent).SlowRedo && c.SDK().Redo > 0`:              false,
		`_ = registry.Origin{Agent: info.Version}`:                      false,
		`s.opts.Logger.Warn("the Go SDK stays", "agent", info.Version)`: false,
	} {
		found := sdkTests(t, "internal/grpcapi/planted.go", "package p; func f() {"+code+"}")
		if len(found) > 0 != want {
			t.Errorf("%s: found at %v, want a finding: %t", code, found, want)
		}
	}
}
