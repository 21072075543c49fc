package breadth

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// leftOut has the reason for each command and route without an operation. A key is a pattern of path.Match.
var leftOut = map[string]string{
	"serve":             "it is the node; make bench-start measures its start",
	"demo":              "it runs a node of its own",
	"bench*":            "it is a benchmark",
	"backup":            "it prints help",
	"help":              "it asks no node",
	"version":           "it asks no node, and gives the cost of a command's start",
	"completion*":       "it asks no node",
	"contexts*":         "it asks no node",
	"secret":            "it asks no node",
	"tls*":              "it asks no node",
	"store*":            "it needs a stopped node",
	"members *":         "it needs several nodes, or a stopped one",
	"clients rebalance": "it needs several nodes",
	"compare":           "it needs a Nacos",
	"webhooks *":        "it needs a receiver, and sends or skips one event",
	"watch":             "it does not end",
	"configs watch":     "it does not end",
	"configs edit":      "it is configs get and configs set around an editor",
	"applications":      "it is another name of apps",
	"consumers":         "it is another name of subscribers",
	"configs rollout":   "it is another name of configs listeners",
	"namespaces create": "it is another name of namespaces set",

	"/watch":          "it does not end",
	"/backup":         "the console reads it once, as backup save does",
	"/configs/export": "the console reads it once, as configs export does",
	"/ai/entry":       "it reads one configuration, and the nodes have no AI entry",
	"/*/wait":         "the commands with --wait ask it",
	"/*/*/wait":       "the commands with --wait ask it",
}

// commands has the name of each command. A test of cmd/rollcall keeps the file equal to the command tree.
func commands(t *testing.T) (names []string) {
	text, err := os.ReadFile("../../../cmd/rollcall/testdata/commands.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range regexp.MustCompile(`(?m)^[a-z-]+( [a-z-]+)*`).FindAll(text, -1) {
		names = append(names, string(name))
	}
	return names
}

// consoleRoutes has the routes that the console reads with useApi, which polls, or through its client.
func consoleRoutes(t *testing.T) (routes []string) {
	read := regexp.MustCompile(`(?:useApi|api\.GET)\(\s*'(/[^']*)'`)
	source := os.DirFS("../../../internal/console/web/src")
	err := fs.WalkDir(source, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		text, err := fs.ReadFile(source, name)
		for _, match := range read.FindAllSubmatch(text, -1) {
			routes = append(routes, string(match[1]))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(routes)
	return slices.Compact(routes)
}

// subject is the route of a line, or the longest of the names that it begins with.
func subject(line string, names []string) (longest string) {
	if isRoute(line) {
		route, _, _ := strings.Cut(line, "?")
		return route
	}
	for _, name := range names {
		if strings.HasPrefix(line+" ", name+" ") && len(name) > len(longest) {
			longest = name
		}
	}
	return longest
}

func TestOperations_CoverEveryCommandAndPolledRoute(t *testing.T) {
	names := slices.Concat(commands(t), consoleRoutes(t))
	covered := map[string]bool{}
	for _, op := range operations() {
		covered[subject(op.line, names)] = true
	}
	if covered[""] {
		t.Error("an operation has a command that does not exist")
	}
	for pattern := range leftOut {
		found := false
		for _, name := range names {
			if matches, _ := path.Match(pattern, name); matches {
				covered[name] = true
				found = true
			}
		}
		if !found {
			t.Errorf("leftOut has %q, which is no command and no route of the console", pattern)
		}
	}
	for _, name := range names {
		if !covered[name] {
			t.Errorf("%s needs an operation in operations_test.go, or a reason in leftOut", name)
		}
	}
}
