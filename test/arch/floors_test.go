package arch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

// floors are the top folders of the tree from the top of the house to its ground. An
// import leads to a lower floor or stays in its folder: never up, and never across, for
// what stands on one floor meets only in what is above it.
var floors = [][]string{
	{"cmd", "examples", "test"},
	{"server"},
	{"backup"}, // built on the snapshot format of fsm
	{"fsm", "raftnode", "health", "httpapi", "grpcapi", "console", "dnsapi", "push", "client"},
	{"auth"},
	{"internal"},
	{"registry"},
}

// floorOf is the number of the floor that a package is on, counted from the top.
func floorOf(path string) (floor int, room string) {
	room, _, _ = strings.Cut(path, "/")
	if inDomain(path) {
		room = "registry"
	}
	return slices.IndexFunc(floors, func(rooms []string) bool { return slices.Contains(rooms, room) }), room
}

// upward returns a line for each import that does not lead down, and for each package that
// is on no floor.
func upward(pkgs []pkg) []string {
	var bad []string
	for _, p := range pkgs {
		from, room := floorOf(p.path)
		if from < 0 {
			bad = append(bad, p.path+": "+room+" is on no floor: give it one in floors")
			continue
		}
		for _, imp := range p.imports {
			inside, ours := strings.CutPrefix(imp, module+"/")
			// These kits are test code, but Go's rule on internal keeps them out of test.
			kit := p.path == cliTree+"clitest" || p.path == "internal/security/signin/signintest"
			if !ours || kit && strings.HasPrefix(inside, "test/") {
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
		{"registry", []string{module + "/auth"}},
		{"internal/codec", []string{module + "/fsm"}},
		{"fsm/feed", []string{module + "/raftnode"}},
		{"httpapi/v1", []string{module + "/server"}},
		{"server", []string{module + "/test/cluster"}},
		{"test/cluster", []string{module + "/cmd/rollcall/internal/loadgen"}},
		{"util", nil},
	} {
		if len(upward([]pkg{planted})) != 1 {
			t.Errorf("%s importing %v was not refused", planted.path, planted.imports)
		}
	}
	good := pkg{"raftnode/proposer", []string{"net", module + "/raftnode/mux", module + "/internal/codec", module + "/registry"}}
	if bad := upward([]pkg{good}); bad != nil {
		t.Errorf("what leads down was refused: %v", bad)
	}
}
