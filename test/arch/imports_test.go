package arch

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/rollcall-io/rollcall"

// allowed lists, for each package of the module, the packages of the module that it may
// import in code that is not a test. "raft" among them stands for hashicorp/raft, "registry"
// for the whole domain.
var allowed = map[string][]string{
	"registry":                      {"registry", "registry/..."},
	"internal/codec":                {"internal/outbox", "internal/config", "registry", "internal/codec/..."},
	"internal/codec/body":           {"internal/outbox", "internal/config", "registry", "internal/codec/value", "internal/codec/wire"},
	"internal/codec/peermsg":        {"registry", "internal/peerpb"},
	"internal/codec/value":          {"internal/outbox", "internal/config", "registry", "internal/codec/wire"},
	"internal/codec/wire":           {"registry"},
	"internal/peerpb":               {},
	"internal/apiv1":                {},
	"internal/listcache":            {"registry"},
	"internal/listsize":             {"registry"},
	"internal/coalesce":             {},
	"internal/sdkmodel":             {"internal/clock", "internal/sdkmodel/light"},
	"internal/sdkmodel/light":       {"internal/sockets"},
	"internal/busy":                 {},
	"internal/fairshare":            {"internal/coalesce"},
	"internal/usage":                {"internal/config", "registry"},
	"internal/admission":            {"internal/config", "registry", "internal/usage"},
	"internal/inflight":             {"registry"},
	"internal/quotaedit":            {"registry"},
	"internal/memlimit":             {},
	"server/internal/budgets":       {"registry", "internal/admission"},
	"internal/note":                 {"registry"},
	"internal/tracing":              {"registry"},
	"internal/jsonwrite":            {},
	"internal/jsonscan":             {},
	"internal/contextpath":          {},
	"internal/proxyhint":            {},
	"internal/pause":                {},
	"internal/sockets":              {},
	"internal/lineage":              {},
	"internal/quickio":              {"internal/sockets"},
	"internal/readyonce":            {"registry"},
	"internal/clock":                {},
	"fsm":                           {"internal/outbox", "internal/config", "internal/usage", "registry", "internal/codec", "raft", "fsm/apply", "fsm/feed", "fsm/intern", "fsm/measure", "fsm/snapshot", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/apply":                     {"internal/outbox", "internal/config", "internal/usage", "registry", "internal/codec", "fsm/apply/instances", "fsm/intern", "fsm/measure", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/apply/instances":           {"registry", "internal/codec", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/txn":                       {"internal/outbox", "internal/usage", "registry", "internal/codec", "fsm/intern", "fsm/state", "fsm/table"},
	"server/overrides":              {"registry"},
	"fsm/feed":                      {"internal/coalesce", "registry"},
	"fsm/measure":                   {"registry", "internal/codec"},
	"fsm/intern":                    {"registry"},
	"fsm/snapshot":                  {"registry", "internal/codec"},
	"fsm/state":                     {"internal/outbox", "internal/config", "internal/usage", "registry", "internal/codec", "fsm/intern", "fsm/snapshot", "fsm/table"},
	"fsm/table":                     {"registry"},
	"raftnode":                      {"internal/lineage", "internal/clock", "internal/admission", "internal/tracing", "internal/atomicfile", "internal/note", "registry", "internal/codec", "internal/codec/peermsg", "internal/peerpb", "raft", "raftnode/..."},
	"health":                        {"internal/note", "registry", "internal/clock", "health/..."},
	"health/checkpoint":             {"registry"},
	"health/forward":                {"registry", "health/checkpoint"},
	"health/lease":                  {"registry", "health/checkpoint"},
	"health/propose":                {"registry", "internal/clock"},
	"health/session":                {"registry", "internal/clock", "health/lease", "health/propose"},
	"health/probe":                  {"internal/sockets", "registry"},
	"internal/tlsconf":              {"internal/input"},
	"internal/agefile":              {"internal/input"},
	"internal/atomicfile":           {},
	"internal/pki":                  {"internal/input", "internal/atomicfile"},
	"server/peerauth":               {"internal/input", "internal/tlsconf", "raftnode/mux"},
	"test/integration/tls":          {},
	"backup":                        {"registry", "backup/archive", "fsm/state", "internal/apiv1", "internal/clock"},
	"backup/archive":                {"internal/config", "internal/usage", "registry", "fsm/snapshot", "fsm/state", "internal/apiv1", "internal/codec"},
	"backup/schedule":               {"internal/agefile", "backup/archive", "backup/target", "internal/atomicfile", "internal/clock"},
	"backup/target":                 {"internal/atomicfile"},
	"test/integration/backup":       {},
	"console":                       {"internal/contextpath"},
	"dnsapi":                        {"internal/sockets", "internal/readyonce", "registry"},
	"auth":                          {"internal/signin/outside", "internal/wildcard", "registry"},
	"httpapi":                       {"internal/permcheck", "internal/signin", "internal/signin/outside", "internal/pwhash", "internal/quotaedit", "internal/inflight", "internal/jsonwrite", "internal/printable", "internal/contextpath", "internal/config", "internal/configplan", "internal/configservice", "internal/configsyntax", "internal/configzip", "internal/secrets", "internal/wildcard", "internal/jsonscan", "internal/usage", "internal/readyonce", "internal/tracing", "internal/listcache", "internal/note", "registry", "auth", "internal/apiv1", "httpapi/..."},
	"server/internal/checks":        {"registry", "internal/apiv1", "health/probe"},
	"server/internal/cleanup":       {"registry"},
	"push":                          {"internal/sockets", "internal/listsize", "registry", "push/..."},
	"grpcapi":                       {"internal/sockets", "internal/busy", "internal/inflight", "internal/clock", "internal/proxyhint", "internal/config", "internal/configservice", "internal/jsonscan", "internal/jsonwrite", "internal/usage", "internal/coalesce", "internal/fairshare", "internal/listsize", "internal/readyonce", "internal/pause", "internal/listcache", "internal/note", "internal/tlsconf", "registry", "grpcapi/..."},
	"server/internal/rebalance":     {"registry", "internal/apiv1"},
	"server/internal/catchup":       {"internal/clock", "internal/pause"},
	"server":                        {"internal/sockets", "internal/webhook", "internal/webhook/dispatch", "internal/signin", "internal/signin/directory", "internal/signin/openid", "internal/signin/outside", "internal/usage", "internal/quotaedit", "internal/inflight", "internal/contextpath", "internal/proxyhint", "internal/config", "internal/configservice", "internal/quickio", "internal/admission", "internal/memlimit", "grpcapi/conn", "grpcapi/publish", "server/internal/catchup", "internal/tracing", "backup", "backup/schedule", "internal/tlsconf", "registry", "fsm", "raftnode", "raftnode/store", "raftnode/transport", "health", "health/session", "httpapi", "httpapi/...", "internal/apiv1", "console", "dnsapi", "grpcapi", "grpcapi/transport", "auth", "push", "server/..."},
	"server/internal/certwatch":     {"internal/apiv1", "internal/tlsconf"},
	"server/peers":                  {"registry", "internal/codec/peermsg", "internal/peerpb"},
	"server/offline":                {"fsm", "raftnode/recovery"},
	"server/diagnostics":            {"server/gather", "internal/config", "registry", "internal/apiv1"},
	"test/cluster":                  {"internal/memnet", "internal/sockets", "internal/longform", "registry", "raftnode", "server", "test/freeport", "test/internal/retry", "test/wait", "raft"},
	"test/grpcclient":               {"internal/sdkmodel/light", "internal/sockets", "grpcapi/simclient", "test/wait", "grpcapi/payload"},
	"test/twogroups":                {"auth", "internal/config", "registry", "server", "test/cluster", "test/grpcclient"},
	"test/arch":                     {},
	"client":                        {"client/internal/...", "internal/sockets"},
	"client/internal/backoff":       {},
	"client/internal/configs":       clientParts("backoff", "nacosapi", "naming"),
	"client/internal/disk":          {"internal/atomicfile", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/nacosapi":      {"internal/sockets", "client/internal/backoff", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/naming":        {},
	"client/internal/registrations": {"client/internal/backoff", "client/internal/nacosapi", "client/internal/naming"},
	"client/internal/router":        clientParts("nacosapi", "naming", "rpc", "session", "snapshot"),
	"client/internal/rpc":           append(clientParts("backoff", "nacosapi", "naming", "snapshot"), "internal/sockets"),
	"client/internal/session":       clientParts("backoff", "nacosapi", "naming", "rpc"),
	"client/internal/snapshot":      {"client/internal/naming"},
	"client/internal/subscription":  {"client/internal/backoff", "client/internal/nacosapi", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/udp":           {"internal/sockets", "client/internal/backoff", "client/internal/naming"},
	"client/fake":                   {"internal/sockets"},
	"client/httprr":                 {"client"},
	"client/grpcresolver":           {"client"},
	"examples/provider":             {"client"},
	"examples/consumer":             {"client", "client/httprr"},
	"examples/proxy":                {"client", "client/httprr"},
	"test/e2e":                      {"test/e2e/nodes", "test/e2e/netns"},
	"test/e2e/netns":                {"test/internal/need"},
	"test/internal/need":            {},
	"test/internal/harness":         {},
	"test/internal/ports":           {},
	"test/internal/typecheck":       {},
	"test/e2e/nodes":                {"test/freeport", "test/internal/harness", "test/internal/need", "test/internal/retry", "test/wait"},
	"test/internal/retry":           {"test/wait"},
	"test/freeport":                 {"internal/memnet", "test/internal/ports"},
	"test/powercut":                 {},
	"test/perf":                     {},
	"internal/longform":             {},
	"internal/memnet":               {"internal/sockets"},
	"test/wait":                     {},
	"test/integration":              {},
	"test/integration/api":          {},
	"test/integration/consensus":    {},
	"test/integration/grpc":         {},
	"test/integration/configs":      {},
	"test/integration/configsgrpc":  {},
	"test/integration/leases":       {},
	"test/integration/push":         {},
	"test/integration/members":      {},
	"test/integration/requests":     {},
	"test/integration/traces":       {},
	"test/integration/restart":      {},
	"test/faults":                   {"test/faults/figures", "test/internal/need"},
	"test/faults/figures":           {},
	"cmd/rollcall/internal/loadgen": {"registry", "internal/clock", "grpcapi/simclient", "server/connlimit"},
	"cmd/rollcall":                  {"internal/webhook", "internal/signin", "internal/signin/outside", "internal/agefile", "console", "internal/input", "internal/input/yamldoc", "internal/memlimit", "internal/tlsconf", "raftnode/identity", "server", "server/peerauth", "cmd/rollcall/internal/..."},
	"cmd/rollcall/internal/systemd": {},

	"internal/input":         {},
	"internal/input/yamldoc": {"internal/input"},

	"internal/signin":            {"registry", "internal/apiv1", "internal/signin/directory", "internal/signin/openid", "internal/signin/outside"},
	"internal/signin/outside":    {"registry", "internal/apiv1", "internal/input"},
	"internal/signin/directory":  {"registry", "internal/signin/outside"},
	"internal/signin/openid":     {"internal/signin/outside"},
	"internal/signin/signintest": {"internal/pki", "internal/signin/directory", "internal/signin/openid", "internal/signin/outside", "test/freeport", "test/wait"},
	"test/integration/signin":    {},

	"internal/outbox":           {"registry"},
	"internal/webhook":          {"internal/sockets", "registry", "internal/input", "internal/input/yamldoc", "internal/outbox", "internal/webhook/render"},
	"internal/webhook/render":   {"registry", "internal/outbox"},
	"internal/webhook/dispatch": {"registry", "internal/apiv1", "internal/clock", "internal/outbox", "internal/webhook", "internal/webhook/render"},

	"internal/printable":     {},
	"internal/secrets":       {},
	"internal/wildcard":      {},
	"internal/permcheck":     {"registry", "internal/apiv1", "internal/config", "internal/input", "internal/wildcard"},
	"internal/config":        {"internal/wildcard", "registry"},
	"internal/configsyntax":  {"internal/config", "internal/configsyntax/snakeyaml"},
	"internal/configplan":    {"registry", "internal/apiv1", "internal/config", "internal/configsyntax"},
	"internal/pwhash":        {},
	"internal/nacosdump":     {"internal/pwhash", "internal/config", "registry"},
	"internal/configzip":     {"internal/configsyntax", "internal/config"},
	"internal/configservice": {"internal/inflight", "registry", "internal/config", "internal/clock"},

	"internal/configsyntax/snakeyaml": {},
	"test/syntax":                     {"internal/configsyntax"},

	"test/internal/flood":            {},
	"test/internal/linear":           {},
	"test/internal/schedules":        {},
	"test/internal/robustness":       {"internal/apiv1", "internal/pki", "test/e2e/netns", "test/e2e/nodes", "test/internal/linear", "test/internal/robustness/...", "test/wait"},
	"test/internal/robustness/judge": {"test/internal/linear"},
	"test/internal/robustness/plan":  {},

	cliTree + "admin":    commandsMay("registry", "internal/signin/outside", "internal/input", cliTree+"contexts"),
	cliTree + "webhooks": commandsMay(),
	cliTree + "catalog":  commandsMay("registry"),
	cliTree + "configs":  commandsMay("registry", "internal/atomicfile", "internal/config", "internal/configplan", "internal/configsyntax", "internal/configzip", "internal/input", "internal/nacosdump", "internal/secrets", cliTree+"backups"),
	cliTree + "diagnose": commandsMay("internal/lineage", "internal/sockets", "internal/permcheck", "registry"),
	cliTree + "manifest": commandsMay("registry", "internal/permcheck", "internal/input", "internal/input/yamldoc"),
	cliTree + "api":      {"internal/sockets", "internal/input", "internal/apiv1"},
	cliTree + "logstore": commandsMay("raftnode/store"),
	cliTree + "backups":  commandsMay("internal/agefile", "registry", "backup/archive", "fsm/state", "internal/atomicfile", "internal/config", cliTree+"backups/outline"),

	cliTree + "backups/outline": {"registry", "fsm/intern", "fsm/snapshot", "fsm/state", "internal/codec", "internal/config"},

	cliTree + "devnode":  {"fsm", "raftnode", "server", "server/grpcport"},
	cliTree + "nacosenv": {"internal/atomicfile", "internal/input"},
	cliTree + "certs":    commandsMay("internal/pki"),
	cliTree + "contexts": {"internal/atomicfile", "internal/input"},
	cliTree + "members":  commandsMay("server/offline"),
	cliTree + "output":   {"internal/printable"},
	cliTree + "cli":      {"internal/input", "internal/apiv1", cliTree + "api", cliTree + "contexts", cliTree + "output"},
	cliTree + "clitest":  {"internal/memnet", cliTree + "cli", cliTree + "contexts", "server", "test/cluster", "test/wait"},

	cliTree + "migrate":        commandsMay("registry", "internal/config", "internal/nacosdump", "internal/wildcard", cliTree+"manifest", cliTree+"migrate/..."),
	cliTree + "migrate/plan":   {"registry", "internal/apiv1"},
	cliTree + "migrate/nacos":  {"internal/sockets", "internal/pwhash", "registry", "internal/apiv1", "internal/config", cliTree + "api", cliTree + "migrate/plan"},
	cliTree + "migrate/bridge": {"internal/apiv1", cliTree + "api", cliTree + "migrate/plan"},

	cliTree + "migrate/accountsync": {"registry", "internal/permcheck", "internal/apiv1", "internal/pwhash", "internal/wildcard", cliTree + "api"},
	cliTree + "migrate/configsync":  {"internal/apiv1", "internal/config", "internal/configplan", cliTree + "api", cliTree + "migrate/plan", cliTree + "migrate/nacos"},
}

// cliTree holds the packages of the command line.
const cliTree = "cmd/rollcall/internal/"

// commandsMay is what a package of commands may import: the shared parts and more.
func commandsMay(more ...string) []string {
	return append(more, "internal/apiv1", cliTree+"api", cliTree+"cli", cliTree+"output")
}

// clientParts are the paths of packages in client/internal.
func clientParts(names ...string) (paths []string) {
	for _, name := range names {
		paths = append(paths, "client/internal/"+name)
	}
	return paths
}

// pureStd is all that the domain may use of the standard library.
var pureStd = []string{"cmp", "errors", "fmt", "maps", "math", "net/netip", "slices", "strconv", "strings", "time", "unicode/utf8"}

// pkg is a package with its imports, both without the module's prefix.
type pkg struct {
	path    string
	imports []string
}

// violations returns a line for each import that the table does not allow.
func violations(pkgs []pkg) []string {
	var bad []string
	for _, p := range pkgs {
		may, known := rules(p.path)
		if !known {
			bad = append(bad, p.path+": unknown package: give it a row in the table")
			continue
		}
		for _, imp := range p.imports {
			if why := judge(p.path, may, imp); why != "" {
				bad = append(bad, fmt.Sprintf("%s imports %s: %s", p.path, imp, why))
			}
		}
	}
	return bad
}

func rules(path string) (may []string, known bool) {
	if may, known = allowed[path]; known {
		return may, true
	}
	// A sub-package that names a thing follows its parent, as long as that allows it.
	parent, _, _ := strings.Cut(path, "/")
	if may, known = allowed[parent]; known && slices.Contains(may, parent+"/...") {
		return may, true
	}
	return nil, false
}

func judge(path string, may []string, imp string) string {
	inside, ours := strings.CutPrefix(imp, module+"/")
	switch {
	case ours && !permits(may, inside):
		return "not among its arrows"
	case strings.HasPrefix(imp, "github.com/hashicorp/raft") && !slices.Contains(may, "raft"):
		return "only fsm, raftnode and test/cluster touch the Raft library"
	case inDomain(path) && !ours && !slices.Contains(pureStd, imp):
		return "the domain uses a few pure packages of the standard library only"
	}
	return ""
}

// inDomain tells whether a package is registry or one of its sub-packages.
func inDomain(path string) bool { return path == "registry" || strings.HasPrefix(path, "registry/") }

func permits(may []string, inside string) bool {
	return slices.ContainsFunc(may, func(m string) bool {
		tree, isTree := strings.CutSuffix(m, "/...")
		return m == inside || m == "registry" && inDomain(inside) || isTree && strings.HasPrefix(inside, tree+"/")
	})
}

// loadAll lists the packages of the module with the imports of their code, tests apart.
func loadAll(t *testing.T) []pkg {
	t.Helper()
	loaded, err := packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedImports, Dir: "../.."}, "./...")
	if err != nil {
		t.Fatal(err)
	}
	var pkgs []pkg
	for _, l := range loaded {
		p := pkg{path: strings.TrimPrefix(l.PkgPath, module+"/")}
		for imp := range l.Imports {
			p.imports = append(p.imports, imp)
		}
		slices.Sort(p.imports)
		pkgs = append(pkgs, p)
	}
	if len(pkgs) < 3 {
		t.Fatalf("only %d packages found", len(pkgs))
	}
	return pkgs
}

func TestImports_FollowTheTable(t *testing.T) {
	for _, line := range violations(loadAll(t)) {
		t.Error(line)
	}
}

func TestImports_PlantedOnesAreFound(t *testing.T) {
	for _, planted := range []pkg{
		{"registry", []string{"sync"}},
		{"registry", []string{module + "/fsm"}},
		{"health", []string{module + "/fsm"}},
		{"health", []string{"github.com/hashicorp/raft"}},
		{"httpapi", []string{module + "/raftnode"}},
		{"httpapi", []string{module + "/internal/codec"}},
		{"fsm", []string{module + "/raftnode/mux"}},
		{"cmd/rollcall", []string{module + "/fsm"}},
		{"util", nil},
		{"fsm/common", nil},
	} {
		if len(violations([]pkg{planted})) != 1 {
			t.Errorf("%s importing %v was not refused", planted.path, planted.imports)
		}
	}
	if bad := violations([]pkg{{"raftnode/mux", []string{"net", module + "/registry"}}}); bad != nil {
		t.Errorf("a sub-package that follows its parent was refused: %v", bad)
	}
}
