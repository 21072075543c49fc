package arch

import (
	"fmt"
	"strings"
	"testing"
)

// floors are the layers of docs/architecture.md, from the top. An import leads to a lower floor or stays in its own
// tree. Trees on one floor do not import each other.
var floors = [][]string{
	{"cmd", "examples", "test"},
	{"internal/testkit"},
	{"server"},
	{"internal/backup"}, // built on the snapshot format of fsm
	{"fsm", "raftnode", "health", "httpapi", "internal/grpcapi", "internal/console", "internal/dnsapi", "internal/push", "client"},
	{"internal/security/auth"},
	{"internal"},
	{"internal/registry"},
}

// floorOf returns a package's floor, counted from the top, and the most specific tree there that holds it.
func floorOf(path string) (floor int, tree string) {
	if inDomain(path) {
		path = "internal/registry"
	}
	floor = -1
	for number, trees := range floors {
		for _, candidate := range trees {
			if within(path, candidate) && len(candidate) > len(tree) {
				floor, tree = number, candidate
			}
		}
	}
	return floor, tree
}

// upward returns a line for each import that does not lead down, and for each package that
// is on no floor.
func upward(pkgs []pkg) []string {
	var bad []string
	for _, p := range pkgs {
		from, room := floorOf(p.path)
		if from < 0 {
			bad = append(bad, p.path+" is on no floor: give it one in floors")
			continue
		}
		for _, imp := range p.imports {
			inside, ours := strings.CutPrefix(imp, module+"/")
			if !ours {
				continue
			}
			if to, other := floorOf(inside); other != room && to <= from {
				bad = append(bad, fmt.Sprintf("%s imports %s: from floor %d to %d is not down", p.path, inside, from, to))
			}
		}
	}
	return bad
}

func TestFloors_NoImportRunsUp(t *testing.T) {
	for _, line := range upward(loadAll(t)) {
		t.Error(line)
	}
}

func TestFloors_PlantedOnesAreFound(t *testing.T) {
	for _, planted := range []pkg{
		{"internal/registry", []string{module + "/internal/security/auth"}},
		{"internal/config", []string{module + "/internal/push"}},
		{"httpapi", []string{module + "/internal/grpcapi"}},
		{"internal/codec", []string{module + "/fsm"}},
		{"fsm/feed", []string{module + "/raftnode"}},
		{"httpapi/v1", []string{module + "/server"}},
		{"server", []string{module + "/internal/testkit/cluster"}},
		{"internal/testkit/cluster", []string{module + "/cmd/rollcall/internal/loadgen"}},
		{"util", nil},
	} {
		if len(upward([]pkg{planted})) != 1 {
			t.Errorf("%s importing %v was not refused", planted.path, planted.imports)
		}
	}
	good := pkg{"raftnode/proposer", []string{"net", module + "/raftnode/mux", module + "/internal/codec", module + "/internal/registry"}}
	if bad := upward([]pkg{good}); bad != nil {
		t.Errorf("what leads down was refused: %v", bad)
	}
}
