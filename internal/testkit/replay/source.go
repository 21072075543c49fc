package replay

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
)

// apply returns the edited text of a file. Every line keeps its number, so stack traces fit the installed source.
func (e edit) apply(text []byte) ([]byte, error) {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, e.file, text, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	offset := files.File(file.Pos()).Offset
	node, inside := find(file, e.declaration)
	if node == nil {
		return nil, fmt.Errorf("%s no longer declares %s", e.file, e.declaration)
	}
	sum := checksum(text[offset(node.Pos()):offset(node.End())])
	if e.checksum != "" && sum != e.checksum {
		return nil, fmt.Errorf("%s in %s has changed: its checksum is %s, not %s", e.declaration, e.file, sum, e.checksum)
	}
	if e.insert != "" {
		at := offset(inside)
		return slices.Concat(text[:at], []byte(e.insert+";"), text[at:]), nil
	}
	calls := callsOf(node, e.call)
	if len(calls) == 0 {
		return nil, fmt.Errorf("%s in %s no longer calls %s", e.declaration, e.file, e.call)
	}
	for _, name := range slices.Backward(calls) {
		text = slices.Concat(text[:offset(name.Pos())], []byte(e.instead), text[offset(name.End()):])
	}
	return text, nil
}

func checksum(declaration []byte) string {
	sum := sha256.Sum256(declaration)
	return fmt.Sprintf("%x", sum[:6])
}

// find returns a declaration, and the place for a first statement or a last field. It returns nil if there is none.
func find(file *ast.File, name string) (found ast.Node, inside token.Pos) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			if node.Body != nil && qualifiedName(node) == name {
				found = node
				inside = node.Body.Lbrace + 1
			}
			return false
		case *ast.TypeSpec:
			if structure, isStruct := node.Type.(*ast.StructType); isStruct && node.Name.Name == name {
				found = node
				inside = structure.Fields.Closing
			}
			return false
		}
		return true
	})
	return found, inside
}

// qualifiedName is "name" for a function, and "Type.name" for a method.
func qualifiedName(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver := f.Recv.List[0].Type
	if pointer, isPointer := receiver.(*ast.StarExpr); isPointer {
		receiver = pointer.X
	}
	return fmt.Sprint(receiver, ".", f.Name.Name)
}

// callsOf returns the name in each call of a function.
func callsOf(within ast.Node, function string) (names []*ast.Ident) {
	for node := range ast.Preorder(within) {
		call, isCall := node.(*ast.CallExpr)
		if !isCall {
			continue
		}
		if name, isName := call.Fun.(*ast.Ident); isName && name.Name == function {
			names = append(names, name)
		}
	}
	return names
}
