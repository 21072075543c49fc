package arch

import (
	"fmt"
	"go/token"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

// foreign is what pages quote that reads like a name or a path of this tree and is none. A name that starts with an
// imported package, such as http.Client, needs no entry.
var foreign = []string{
	"Config.RestoreCommittedLogs", "FileSnapshotSink.Close", // hashicorp/raft
	"internal/transport",           // grpc-go
	"Options.TLS.RootCAs", "t.Run", // members of the standard library's types
	"console/namespaces", "server/status", // ends of Nacos' routes
	"app.version",                           // a key of metadata
	"image.tag",                             // a value of the chart
	"groups.name",                           // a claim of OpenID Connect
	"list_instances", "load_cache_at_start", // the Python SDK
	"./client/internal/snapshot.X", "rollcall.NAMESPACE.svc", // with a placeholder
}

var (
	goName = regexp.MustCompile(`^([A-Za-z]\w*(?:\.[A-Za-z]\w*)*)(\(.*\))?$`)
	// inFile finds "`Name` in `file.go`", also with several names.
	inFile = regexp.MustCompile("((?:`[\\w.]+`(?:,|\\s+and|\\s+or)?\\s+)+)in\\s+`([^`]+\\.go)`")
	// pathLike takes a path without a leading ./, a trailing /... or a name that its package declares.
	pathLike   = regexp.MustCompile(`^(?:\./)?((?:[\w.*-]+/)*?[\w.*-]+?)(?:\.([A-Z][\w.]*)(?:/[\w-]+)?|/\.\.\.|/|:\d+)?$`)
	extensions = []string{".go", ".proto", ".java", ".py", ".sh", ".md", ".txt", ".json", ".yaml", ".yml", ".properties", ".env", ".pem", ".db", ".alt"}
)

// misplaced returns a line for each name that a page places in a file which does not declare it: in a table with the
// columns "file" and "function", or in the words "`Name` in `file.go`".
func (s *source) misplaced(page string) (bad []string) {
	places := tableRows(page, "function", "file")
	for _, m := range inFile.FindAllStringSubmatch(prose(page), -1) {
		places = append(places, []string{m[1], "`" + m[2] + "`"})
	}
	for _, place := range places {
		files := spans(place[1])
		among := func(file string) bool {
			return slices.ContainsFunc(files, func(f string) bool { return strings.HasSuffix("/"+file, "/"+f) })
		}
		for _, name := range spans(place[0]) {
			if !slices.ContainsFunc(s.declared[name], among) && !slices.Contains(foreign, name) {
				bad = append(bad, fmt.Sprintf("`%s` is not declared in %s", name, place[1]))
			}
		}
	}
	return bad
}

// lacksName reports whether a span reads as a name in Go code that the tree does not declare. A single word is too
// often a parameter or a setting, so it counts only with parentheses.
func (s *source) lacksName(span string) bool {
	m := goName.FindStringSubmatch(span)
	if m == nil || s.declared[m[1]] != nil || s.literals[m[1]] || slices.Contains(extensions, path.Ext(m[1])) || slices.Contains(foreign, m[1]) {
		return false
	}
	parts := strings.Split(m[1], ".")
	switch {
	case len(parts) == 1:
		return m[2] != "" && !s.hasMember(m[1])
	case s.imported[parts[0]] && !s.packages[parts[0]]:
		return false
	case slices.ContainsFunc(parts, token.IsExported):
		return true
	}
	// Settings and events have dots too, so a name in lower case counts only after one of the tree's own.
	return len(parts) == 2 && s.declared[parts[0]] != nil && !s.packages[parts[0]]
}

func (s *source) hasMember(name string) bool {
	for declared := range s.declared {
		if strings.HasSuffix(declared, "."+name) {
			return true
		}
	}
	return false
}

// lacksPath reports whether a word names a Go file, or starts with a folder at the root, and the tree has no such path.
// Paths in bin, which builds fill, do not count.
func (s *source) lacksPath(word string) bool {
	m := pathLike.FindStringSubmatch(word)
	if m == nil || slices.Contains(foreign, word) {
		return false
	}
	top, _, nested := strings.Cut(m[1], "/")
	if path.Ext(m[1]) != ".go" && !(nested && slices.Contains(s.paths, top)) {
		return false
	}
	if m[2] != "" {
		return !slices.ContainsFunc(s.declared[m[2]], func(file string) bool { return path.Dir(file) == m[1] }) && !s.matches(m[1]+"."+m[2])
	}
	return !s.matches(m[1])
}

// unknown returns a line for each name and path between backticks that the tree lacks.
func (s *source) unknown(page string) (bad []string) {
	for _, span := range spans(prose(page)) {
		if s.lacksName(span) {
			bad = append(bad, fmt.Sprintf("`%s`: no such name; if it is another project's, add it to foreign in test/arch/quotes_test.go", span))
		}
		for word := range strings.FieldsSeq(span) {
			if s.lacksPath(word) {
				bad = append(bad, fmt.Sprintf("`%s`: not in the tree", word))
			}
		}
	}
	return bad
}

func TestDocs_EveryFunctionAndFileExists(t *testing.T) {
	tree := thisTree(t)
	for path, page := range currentPages(t) {
		for _, line := range append(tree.misplaced(page), tree.unknown(page)...) {
			t.Errorf("%s: %s", path, line)
		}
	}
}

func TestDocs_PlantedFunctionsAndFilesAreFound(t *testing.T) {
	tree, err := parseSource(fstest.MapFS{
		"shop/cart.go": {Data: []byte(`package shop; import "net/http"
			type Cart[T any] struct{ Items int }; func (c *Cart[T]) Add() {}; func Open() {}
			type till struct{}; func (till) ring() {}; const event = "till.closed"`)},
		"shop/internal/pay/pay.go": {Data: []byte("package pay; func Charge() {}")},
		"scripts/run.sh":           {},
	})
	if err != nil {
		t.Fatal(err)
	}
	const table = "| step | file | function |\n|---|---|---|\n| 1 | `shop/cart.go` | `Cart.Add`, `till.ring` |\n" +
		"| 2 | `shop/cart.go` or `pay/pay.go` | `Open` or `Charge` |\n| 3 | `shop/cart.go` | `Open`, `Charge` |\n| 4 | `shop/cart.go` | `Add` |\n\n" +
		"`Cart.Add` in `shop/cart.go` calls `Open` and `Charge` in\n`shop/internal/pay/pay.go`.\n"
	bad := tree.misplaced(table)
	wantReports(t, bad, "`Charge` is not declared in `shop/cart.go`", "`Add`", "`Open` is not declared in `shop/internal/pay/pay.go`")

	const good = "`shop.Open`, `shop.Cart.Items`, `Add()`, `till.ring`, `till.closed`, `http.Client`, `shop.size`, `Chart.yaml`, `cart.go`, `shop/*.go`, " +
		"`go test ./shop/...`, `scripts/run.sh --all`, `shop/internal/pay.Charge`, `text/plain`, `/api/v1`\n"
	planted := []string{"shop.Close", "Cart.Remove", "Basket.Add", "pay.Open", "gone.Open", "till.open", "Remove()", "basket.go", "shop/basket.go",
		"shop/pay", "scripts/walk.sh", "./shop/gone/...", "shop/internal/pay.Refund"}
	wantReports(t, tree.unknown(good+"`"+strings.Join(planted, "`, `")+"`"), planted...)
}
