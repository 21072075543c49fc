package arch

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// levelPlaces may name a feature level at which every serving node already is. They are files or folders.
var levelPlaces = map[string]string{
	"internal/registry/command": "declares the levels, and what each command needs",
	"internal/codec":            "reads and writes the formats of every level",

	"fsm/state/rules.go":                 "names the old rules of Apply",
	"internal/config/cause.go":           "a rule of Apply",
	"internal/config/draft/draft.go":     "a rule of Apply",
	"internal/config/retention.go":       "a rule of Apply",
	"internal/config/store.go":           "a rule of Apply",
	"internal/config/write.go":           "a rule of Apply",
	"internal/limits/usage/configs.go":   "a rule of Apply",
	"internal/webhook/outbox/command.go": "a rule of Apply",

	cliTree + "backups/outline/compare.go":        "asks for a backup's level",
	cliTree + "backups/outline/fallbacks.go":      "asks for a backup's level",
	cliTree + "backups/restore.go":                "asks for a backup's level",
	"internal/backup/archive/manifest.go":         "asks for a backup's level",
	"internal/backup/internal/standby/standby.go": "asks for a backup's level",

	"fsm/state/builder.go":         "checks a snapshot against its level",
	"fsm/state/builder_session.go": "checks a snapshot against its level",
	"fsm/state/configs.go":         "checks a snapshot against its level",
	"fsm/state/quotas.go":          "checks a snapshot against its level",
}

// oldLevels are the names of the level constants up to command.MinServingLevel.
func oldLevels(t *testing.T) []string {
	t.Helper()
	levels := map[string]int{}
	ast.Inspect(parseFile(t, "internal/registry/command/kind.go", nil), func(n ast.Node) bool {
		if spec, is := n.(*ast.ValueSpec); is && len(spec.Values) == 1 {
			if value, is := spec.Values[0].(*ast.BasicLit); is {
				levels[spec.Names[0].Name], _ = strconv.Atoi(value.Value)
			}
		}
		return true
	})
	var old []string
	for name, level := range levels {
		if strings.HasPrefix(name, "Level") && level <= levels["MinServingLevel"] {
			old = append(old, name)
		}
	}
	return old
}

// parseFile reads a file of the repository, unless code is given.
func parseFile(t *testing.T, path string, code []byte) *ast.File {
	t.Helper()
	var err error
	if code == nil {
		if code, err = os.ReadFile("../../" + path); err != nil {
			t.Fatal(err)
		}
	}
	file, err := parser.ParseFile(token.NewFileSet(), path, code, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// levelsIn returns those of the levels that a file's code names. Comments do not count.
func levelsIn(file *ast.File, levels []string) (named []string) {
	ast.Inspect(file, func(n ast.Node) bool {
		if selector, is := n.(*ast.SelectorExpr); is && slices.Contains(levels, selector.Sel.Name) {
			named = append(named, selector.Sel.Name)
		}
		return true
	})
	return named
}

func isProduct(path string) bool {
	isTest := strings.HasSuffix(path, "_test.go") || within(path, "test") || within(path, "internal/testkit")
	return strings.HasSuffix(path, ".go") && !isTest
}

func TestLevels_OnlyStoredFormatsNameOldOnes(t *testing.T) {
	levels := oldLevels(t)
	used := map[string]bool{"internal/registry/command": true}
	for _, path := range thisTree(t).paths {
		if !isProduct(path) {
			continue
		}
		named := levelsIn(parseFile(t, path, nil), levels)
		if len(named) == 0 {
			continue
		}
		allowed := false
		for place := range levelPlaces {
			if within(path, place) {
				used[place], allowed = true, true
			}
		}
		if !allowed {
			t.Errorf("%s names %v, which every serving node has: delete the check, or make it a method of state.Rules", path, named)
		}
	}
	for place := range levelPlaces {
		if !used[place] {
			t.Errorf("%s names no old level: take it out of levelPlaces", place)
		}
	}
}

func TestLevels_PlantedOnesAreFound(t *testing.T) {
	const planted = `package p
		// command.LevelTokens is only a comment.
		var a, b, c, d = command.LevelSessions, command.LevelDiscards, command.LevelAuthMode, command.MinServingLevel`
	got := levelsIn(parseFile(t, "planted.go", []byte(planted)), oldLevels(t))
	if want := []string{"LevelSessions", "LevelDiscards"}; !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
}
