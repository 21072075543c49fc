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
	"sync"
	"testing"
)

// source is what a tree holds and its Go files declare. It comes from the parser alone, so it covers all modules and
// build tags, and knows no promoted method.
type source struct {
	paths    []string            // files and folders
	declared map[string][]string // the files that declare Name or Type.Member, also by package.Name and package.Type.Member
	packages map[string]bool     // by name
	imported map[string]bool     // the names of packages from other modules
	literals map[string]bool     // strings with a dot, such as the names of events
}

var parsedTree = sync.OnceValues(func() (*source, error) { return parseSource(os.DirFS("../..")) })

// thisTree is the source of the repository.
func thisTree(t *testing.T) *source {
	t.Helper()
	s, err := parsedTree()
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// madeByTools reports whether git, a build, a package manager or a node fills a folder.
func madeByTools(folder string) bool {
	return slices.Contains([]string{".git", ".cluster", "bin", "rollcall-data"}, folder) ||
		slices.Contains([]string{".venv", "node_modules"}, path.Base(folder))
}

func parseSource(tree fs.FS) (*source, error) {
	s := &source{declared: map[string][]string{}, packages: map[string]bool{}, imported: map[string]bool{}, literals: map[string]bool{}}
	return s, fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() && madeByTools(name) {
			return fs.SkipDir
		}
		s.paths = append(s.paths, name)
		if path.Ext(name) != ".go" || strings.Contains(name, "/testdata/") {
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err == nil {
			s.add(name, file)
		}
		return err
	})
}

func (s *source) add(name string, file *ast.File) {
	pkg := strings.TrimSuffix(file.Name.Name, "_test")
	s.packages[pkg] = true
	for _, decl := range file.Decls {
		for _, declared := range namesOf(decl) {
			s.declared[declared] = append(s.declared[declared], name)
			s.declared[pkg+"."+declared] = append(s.declared[pkg+"."+declared], name)
		}
	}
	for _, spec := range file.Imports {
		if imported := strings.Trim(spec.Path.Value, `"`); !strings.HasPrefix(imported, module) {
			s.imported[path.Base(imported)] = true
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if literal, is := n.(*ast.BasicLit); is && literal.Kind == token.STRING && strings.Contains(literal.Value, ".") {
			text, _ := strconv.Unquote(literal.Value) // the parser has accepted it
			s.literals[text] = true
		}
		return true
	})
}

// namesOf returns what a declaration adds to its package, with methods and fields as Type.Member.
func namesOf(decl ast.Decl) (names []string) {
	switch decl := decl.(type) {
	case *ast.FuncDecl:
		if decl.Recv != nil {
			return []string{typeName(decl.Recv.List[0].Type) + "." + decl.Name.Name}
		}
		return []string{decl.Name.Name}
	case *ast.GenDecl:
		for _, spec := range decl.Specs {
			switch spec := spec.(type) {
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					names = append(names, name.Name)
				}
			case *ast.TypeSpec:
				names = append(names, spec.Name.Name)
				for _, member := range membersOf(spec.Type) {
					names = append(names, spec.Name.Name+"."+member)
				}
			}
		}
	}
	return names
}

func membersOf(typ ast.Expr) (names []string) {
	var fields []*ast.Field
	switch typ := typ.(type) {
	case *ast.StructType:
		fields = typ.Fields.List
	case *ast.InterfaceType:
		fields = typ.Methods.List
	}
	for _, field := range fields {
		if field.Names == nil {
			names = append(names, typeName(field.Type))
		}
		for _, name := range field.Names {
			names = append(names, name.Name)
		}
	}
	return names
}

// typeName is the name of a receiver's type or an embedded one.
func typeName(typ ast.Expr) string {
	switch typ := typ.(type) {
	case *ast.Ident:
		return typ.Name
	case *ast.SelectorExpr:
		return typ.Sel.Name
	case *ast.StarExpr:
		return typeName(typ.X)
	case *ast.IndexExpr:
		return typeName(typ.X)
	case *ast.IndexListExpr:
		return typeName(typ.X)
	}
	return ""
}

// matches reports whether a pattern of path.Match names a file or folder, from the root or from any folder.
func (s *source) matches(pattern string) bool {
	if slices.Contains(s.paths, pattern) {
		return true
	}
	slashes := strings.Count(pattern, "/")
	return slices.ContainsFunc(s.paths, func(name string) bool {
		for strings.Count(name, "/") > slashes {
			_, name, _ = strings.Cut(name, "/")
		}
		matched, _ := path.Match(pattern, name) // a bad pattern names nothing
		return matched
	})
}
