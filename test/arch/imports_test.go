package arch

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"golang.org/x/tools/go/packages"
)

const module = "github.com/rollcall-io/rollcall"

// allowed lists, for each package of the module, the packages of the module that it may
// import in code that is not a test. "raft" among them stands for hashicorp/raft, "registry"
// for the whole domain.
var allowed = map[string][]string{
	"registry":                        {"registry", "registry/..."},
	"internal/codec":                  {"internal/traffic/...", "internal/webhook/outbox", "internal/config", "registry", "internal/codec/..."},
	"internal/codec/body":             {"internal/traffic/standing", "internal/webhook/outbox", "internal/config", "registry", "internal/codec/value", "internal/codec/wire"},
	"internal/codec/peermsg":          {"registry", "internal/codec/peerpb"},
	"internal/codec/value":            {"internal/config/draft", "internal/security/rotation", "internal/traffic/...", "internal/webhook/outbox", "internal/config", "registry", "internal/codec/wire"},
	"internal/codec/wire":             {"registry"},
	"internal/codec/peerpb":           {},
	"internal/protocol/apiv1":         {},
	"internal/protocol/listcache":     {"registry"},
	"internal/protocol/sdk":           {},
	"internal/protocol/listsize":      {"registry"},
	"internal/system/coalesce":        {},
	"internal/testkit/sdkmodel":       {"internal/system/clock", "internal/system/sockets", "internal/testkit/sdkmodel/light"},
	"internal/testkit/sdkmodel/light": {"internal/system/sockets"},
	"grpcapi/internal/busy":           {},
	"grpcapi/internal/fairshare":      {"internal/system/coalesce"},
	"internal/limits/usage":           {"internal/config/draft", "internal/traffic/fallback", "internal/config", "registry"},
	"internal/limits/admission":       {"internal/security/rotation", "internal/traffic/mirror", "internal/config", "registry", "internal/limits/usage"},
	"internal/limits/inflight":        {"registry"},
	"internal/limits/quotaedit":       {"registry"},
	"internal/limits/memlimit":        {},
	"server/internal/budgets":         {"registry", "internal/limits/admission", "internal/limits/memlimit"},
	"server/internal/handover":        {"registry"},
	"internal/observe/consumers":      {"internal/protocol/sdk", "registry"},
	"internal/observe/waits":          {"internal/text/ipaddr", "internal/protocol/apiv1", "internal/protocol/sdk", "internal/traffic/standing", "registry", "internal/observe/consumers", "internal/security/wildcard"},
	"internal/observe/topology":       {"registry", "internal/observe/consumers", "internal/protocol/apiv1", "internal/webhook/outbox"},
	"internal/observe/problems":       {"internal/traffic/...", "registry", "internal/config", "internal/observe/consumers", "internal/observe/topology", "internal/protocol/apiv1", "internal/webhook/outbox", "internal/text/servicename"},
	"internal/observe/history":        {"internal/traffic/fallback", "registry", "internal/config", "internal/observe/topology", "internal/protocol/apiv1", "internal/webhook/outbox"},
	"server/internal/reach":           {"internal/observe/mistakes", "internal/traffic/...", "internal/protocol/sdk", "registry", "internal/observe/problems", "internal/observe/topology", "internal/protocol/apiv1", "internal/webhook/outbox", "internal/observe/consumers", "internal/system/clock", "server/gather", "internal/observe/waits"},
	"fsm/internal/displaced":          {"registry"},
	"internal/protocol/anycluster":    {"registry", "internal/text/ipaddr"},
	"internal/observe/mistakes":       {"internal/observe/topology", "registry", "internal/config", "internal/protocol/apiv1", "internal/protocol/sdk", "internal/text/ipaddr"},
	"internal/observe/note":           {"registry"},
	"internal/observe/tracing":        {"registry"},
	"internal/protocol/jsonwrite":     {},
	"internal/protocol/jsonscan":      {},
	"internal/protocol/contextpath":   {},
	"internal/protocol/proxyhint":     {},
	"internal/system/hostdial":        {},
	"internal/system/pause":           {},
	"internal/system/sockets":         {},
	"internal/codec/lineage":          {},
	"server/internal/stopfile":        {"internal/system/atomicfile"},
	"server/internal/quickio":         {"internal/system/sockets"},
	"internal/protocol/readyonce":     {"registry"},
	"internal/system/clock":           {},
	"fsm":                             {"fsm/internal/displaced", "internal/traffic/...", "internal/webhook/outbox", "internal/config", "internal/limits/usage", "registry", "internal/codec", "raft", "fsm/apply", "fsm/feed", "fsm/intern", "fsm/measure", "fsm/snapshot", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/apply":                       {"internal/config/draft", "internal/security/rotation", "internal/traffic/...", "internal/webhook/outbox", "internal/config", "internal/limits/usage", "registry", "internal/codec", "fsm/apply/instances", "fsm/intern", "fsm/measure", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/apply/instances":             {"fsm/internal/displaced", "internal/traffic/mirror", "registry", "internal/codec", "fsm/state", "fsm/table", "fsm/txn"},
	"fsm/txn":                         {"internal/traffic/...", "internal/webhook/outbox", "internal/limits/usage", "registry", "internal/codec", "fsm/intern", "fsm/state", "fsm/table"},
	"server/overrides":                {"registry"},
	"fsm/feed":                        {"internal/system/coalesce", "registry"},
	"fsm/measure":                     {"registry", "internal/codec"},
	"fsm/intern":                      {"registry"},
	"fsm/snapshot":                    {"registry", "internal/codec"},
	"fsm/state":                       {"internal/config/draft", "internal/security/rotation", "internal/traffic/...", "internal/webhook/outbox", "internal/config", "internal/limits/usage", "registry", "internal/codec", "internal/codec/lineage", "fsm/intern", "fsm/snapshot", "fsm/table"},
	"fsm/table":                       {"registry"},
	"raftnode":                        {"internal/system/hostdial", "internal/limits/memlimit", "internal/codec/lineage", "internal/system/clock", "internal/limits/admission", "internal/observe/tracing", "internal/system/atomicfile", "internal/observe/note", "registry", "internal/codec", "internal/codec/peermsg", "internal/codec/peerpb", "raft", "raftnode/..."},
	"health":                          {"internal/observe/note", "registry", "internal/system/clock", "health/..."},
	"health/checkpoint":               {"registry"},
	"health/forward":                  {"registry", "health/checkpoint"},
	"health/lease":                    {"registry", "health/checkpoint"},
	"health/propose":                  {"registry", "internal/system/clock"},
	"health/session":                  {"internal/protocol/sdk", "registry", "internal/system/clock", "health/lease", "health/propose"},
	"health/probe":                    {"internal/system/sockets", "registry"},
	"internal/security/tlsconf":       {"internal/text/input"},
	"internal/security/agefile":       {"internal/text/input"},
	"internal/system/atomicfile":      {},
	"internal/security/pki":           {"internal/text/input", "internal/system/atomicfile"},
	"server/peerauth":                 {"internal/text/input", "internal/security/tlsconf", "raftnode/mux"},
	"test/integration/tls":            {},
	"backup":                          {"internal/config", "registry", "backup/archive", "backup/internal/standby", "fsm/state", "internal/protocol/apiv1", "internal/system/clock"},
	"backup/internal/standby":         {"registry", "fsm/state", "internal/codec", "internal/codec/lineage", "internal/traffic/...", "internal/webhook/outbox"},
	"backup/archive":                  {"internal/config", "internal/limits/usage", "registry", "fsm/snapshot", "fsm/state", "internal/protocol/apiv1", "internal/codec"},
	"backup/schedule":                 {"internal/security/agefile", "backup/archive", "backup/target", "internal/system/atomicfile", "internal/system/clock"},
	"backup/target":                   {"internal/system/atomicfile"},
	"test/integration/backup":         {},
	"console":                         {"internal/protocol/contextpath"},
	"dnsapi":                          {"internal/system/sockets", "internal/protocol/readyonce", "registry"},
	"auth":                            {"internal/security/signin/outside", "internal/security/wildcard", "registry"},
	"httpapi":                         {"internal/system/sockets", "internal/config/draft", "internal/security/rotation", "internal/observe/mistakes", "internal/protocol/anycluster", "internal/link", "internal/traffic/...", "internal/protocol/sdk", "internal/observe/waits", "internal/observe/history", "internal/observe/problems", "internal/observe/topology", "internal/observe/consumers", "internal/security/permcheck", "internal/security/signin", "internal/security/signin/outside", "internal/security/pwhash", "internal/limits/quotaedit", "internal/limits/inflight", "internal/protocol/jsonwrite", "internal/text/printable", "internal/protocol/contextpath", "internal/config", "internal/config/airegistry", "internal/config/configplan", "internal/config/configservice", "internal/config/configsyntax", "internal/config/configzip", "internal/config/secrets", "internal/security/wildcard", "internal/protocol/jsonscan", "internal/limits/usage", "internal/protocol/readyonce", "internal/observe/tracing", "internal/protocol/listcache", "internal/observe/note", "registry", "auth", "internal/protocol/apiv1", "httpapi/...", "internal/webhook/outbox"},
	"server/internal/checks":          {"registry", "internal/protocol/apiv1", "health/probe"},
	"server/internal/cleanup":         {"registry"},
	"push":                            {"internal/observe/consumers", "internal/system/sockets", "internal/protocol/listsize", "registry", "push/..."},
	"grpcapi":                         {"internal/text/ipaddr", "internal/observe/mistakes", "internal/protocol/anycluster", "internal/protocol/sdk", "internal/observe/consumers", "internal/system/sockets", "grpcapi/internal/busy", "internal/limits/inflight", "internal/system/clock", "internal/protocol/proxyhint", "internal/config", "internal/config/airegistry", "internal/config/configservice", "internal/protocol/jsonscan", "internal/protocol/jsonwrite", "internal/limits/usage", "internal/system/coalesce", "grpcapi/internal/fairshare", "internal/protocol/listsize", "internal/protocol/readyonce", "internal/system/pause", "internal/protocol/listcache", "internal/observe/note", "internal/security/tlsconf", "registry", "grpcapi/..."},
	"server/internal/rebalance":       {"registry", "internal/protocol/apiv1"},
	"server/internal/hangup":          {},
	"server/internal/catchup":         {"internal/system/clock", "internal/system/pause"},
	"server":                          {"internal/system/clock", "internal/observe/mistakes", "internal/observe/problems", "internal/observe/topology", "internal/protocol/anycluster", "internal/text/input", "internal/link", "internal/traffic/...", "internal/observe/consumers", "internal/system/sockets", "internal/webhook", "internal/webhook/dispatch", "internal/security/signin", "internal/security/signin/directory", "internal/security/signin/openid", "internal/security/signin/outside", "internal/limits/usage", "internal/limits/quotaedit", "internal/limits/inflight", "internal/protocol/contextpath", "internal/protocol/proxyhint", "internal/config", "internal/config/configservice", "server/internal/quickio", "internal/limits/admission", "internal/limits/memlimit", "grpcapi/conn", "grpcapi/publish", "server/internal/catchup", "server/internal/hangup", "internal/observe/tracing", "backup", "backup/schedule", "internal/security/tlsconf", "registry", "fsm", "raftnode", "raftnode/store", "raftnode/transport", "health", "health/session", "httpapi", "httpapi/...", "internal/protocol/apiv1", "console", "dnsapi", "grpcapi", "grpcapi/transport", "auth", "push", "server/..."},
	"server/internal/signingkey":      {"auth", "httpapi/native/rest", "httpapi/native/view", "httpapi/request", "internal/protocol/apiv1", "internal/security/rotation", "internal/system/clock", "registry", "server/gather"},
	"server/internal/tokenwatch":      {"internal/protocol/apiv1", "registry"},
	"server/internal/certwatch":       {"internal/protocol/apiv1", "internal/security/tlsconf"},
	"server/peers":                    {"registry", "internal/codec/peermsg", "internal/codec/peerpb"},
	"server/offline":                  {"fsm", "raftnode/recovery"},
	"server/diagnostics":              {"server/gather", "internal/config", "registry", "internal/protocol/apiv1"},
	"test/cluster":                    {"internal/testkit/memnet", "internal/system/sockets", "internal/testkit/longform", "registry", "raftnode", "raftnode/maintenance", "server", "test/freeport", "test/internal/retry", "test/wait", "raft"},
	"test/grpcclient":                 {"internal/testkit/sdkmodel/light", "internal/system/sockets", "grpcapi/simclient", "test/wait", "grpcapi/payload"},
	"test/twogroups":                  {"internal/config/draft", "internal/link", "internal/traffic/...", "auth", "internal/config", "registry", "server", "test/cluster", "test/grpcclient"},
	"test/arch":                       {},
	"client":                          {"client/internal/...", "internal/system/sockets"},
	"client/internal/backoff":         {},
	"client/internal/configs":         clientParts("backoff", "nacosapi", "naming"),
	"client/internal/disk":            {"internal/system/atomicfile", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/nacosapi":        {"internal/system/sockets", "client/internal/backoff", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/naming":          {},
	"client/internal/registrations":   {"client/internal/backoff", "client/internal/nacosapi", "client/internal/naming"},
	"client/internal/router":          clientParts("nacosapi", "naming", "rpc", "session", "snapshot"),
	"client/internal/rpc":             append(clientParts("backoff", "nacosapi", "naming", "snapshot"), "internal/system/sockets"),
	"client/internal/session":         clientParts("backoff", "nacosapi", "naming", "rpc"),
	"client/internal/snapshot":        {"client/internal/naming"},
	"client/internal/subscription":    {"client/internal/backoff", "client/internal/nacosapi", "client/internal/naming", "client/internal/snapshot"},
	"client/internal/udp":             {"internal/system/sockets", "client/internal/backoff", "client/internal/naming"},
	"client/fake":                     {"internal/system/sockets"},
	"client/httprr":                   {"client"},
	"client/grpcresolver":             {"client"},
	"examples/provider":               {"client"},
	"examples/consumer":               {"client", "client/httprr"},
	"examples/proxy":                  {"client", "client/httprr"},
	"test/e2e":                        {"test/e2e/nodes", "test/e2e/netns"},
	"test/e2e/netns":                  {"test/internal/need"},
	"test/internal/need":              {},
	"test/internal/harness":           {},
	"test/internal/ports":             {},
	"test/internal/typecheck":         {},
	"test/e2e/nodes":                  {"test/freeport", "test/internal/harness", "test/internal/need", "test/internal/retry", "test/wait"},
	"test/internal/retry":             {"test/wait"},
	"test/freeport":                   {"internal/testkit/memnet", "test/internal/ports"},
	"test/powercut":                   {},
	"test/perf":                       {},
	"internal/testkit/fixedseed":      {"internal/testkit/longform"},
	"internal/testkit/longform":       {},
	"internal/testkit/memnet":         {"internal/system/sockets"},
	"internal/testkit/replay":         {"internal/testkit/memnet"},
	"internal/testkit/replay/overlay": {"internal/testkit/replay"},
	"internal/testkit/turns":          {},
	"test/wait":                       {},
	"test/integration":                {},
	"test/integration/api":            {},
	"test/integration/consensus":      {},
	"test/integration/grpc":           {},
	"test/integration/ai":             {},
	"test/integration/configs":        {},
	"test/integration/configsgrpc":    {},
	"test/integration/leases":         {},
	"test/integration/push":           {},
	"test/integration/members":        {},
	"test/integration/requests":       {},
	"test/integration/traces":         {},
	"test/integration/restart":        {},
	"test/internal/smoke":             {},
	"test/faults":                     {"test/faults/figures", "test/internal/need", "internal/testkit/replay"},
	"test/faults/figures":             {},
	"cmd/rollcall/internal/loadgen":   {"registry", "internal/system/clock", "grpcapi/simclient", "server/connlimit"},
	"cmd/rollcall":                    {"internal/link", "internal/webhook", "internal/security/signin", "internal/security/signin/outside", "internal/security/agefile", "console", "internal/text/input", "internal/text/input/yamldoc", "internal/limits/memlimit", "internal/security/tlsconf", "raftnode/identity", "raftnode/transport", "server", "server/grpcport", "server/peerauth", "cmd/rollcall/internal/..."},
	"cmd/rollcall/internal/systemd":   {},

	"internal/text/input":         {},
	"internal/text/ipaddr":        {},
	"internal/text/input/yamldoc": {"internal/text/input"},

	"internal/security/signin":            {"registry", "internal/protocol/apiv1", "internal/security/signin/directory", "internal/security/signin/openid", "internal/security/signin/outside"},
	"internal/security/signin/outside":    {"registry", "internal/protocol/apiv1", "internal/text/input"},
	"internal/security/signin/directory":  {"registry", "internal/security/signin/outside"},
	"internal/security/signin/openid":     {"internal/security/signin/outside"},
	"internal/security/signin/signintest": {"internal/security/pki", "internal/security/signin/directory", "internal/security/signin/openid", "internal/security/signin/outside", "test/freeport", "test/wait"},
	"test/integration/signin":             {},

	"internal/traffic/standing": {"registry"},
	"internal/traffic/fallback": {"registry", "internal/webhook/outbox"},
	"internal/traffic/mirror":   {"registry"},
	"internal/traffic/planner":  {"registry", "internal/traffic/fallback", "internal/traffic/mirror", "internal/traffic/standing", "internal/webhook/outbox"},
	"internal/protocol/dubbo":   {},
	"internal/link":             {"internal/system/hostdial", "registry", "internal/protocol/apiv1", "internal/system/sockets", "internal/text/input", "internal/text/input/yamldoc", "internal/traffic/mirror"},
	"server/internal/linker":    {"internal/system/hostdial", "registry", "internal/link", "internal/limits/usage", "internal/protocol/apiv1", "internal/system/clock", "internal/traffic/...", "internal/webhook/outbox", "server/gather"},
	"internal/webhook/outbox":   {"registry"},
	"internal/webhook":          {"internal/system/sockets", "registry", "internal/text/input", "internal/text/input/yamldoc", "internal/webhook/outbox", "internal/webhook/render"},
	"internal/webhook/render":   {"registry", "internal/webhook/outbox"},
	"internal/webhook/dispatch": {"registry", "internal/protocol/apiv1", "internal/system/clock", "internal/webhook/outbox", "internal/webhook", "internal/webhook/render"},

	"internal/text/printable":       {},
	"internal/config/secrets":       {"internal/protocol/jsonscan"},
	"internal/security/wildcard":    {},
	"internal/security/keyring":     {},
	"internal/security/rotation":    {"registry"},
	"internal/security/permcheck":   {"registry", "internal/protocol/apiv1", "internal/config", "internal/text/input", "internal/security/wildcard"},
	"internal/config":               {"internal/security/wildcard", "registry"},
	"internal/config/configsyntax":  {"internal/config", "internal/config/configsyntax/snakeyaml"},
	"internal/config/configplan":    {"registry", "internal/protocol/apiv1", "internal/config", "internal/config/configsyntax"},
	"internal/security/pwhash":      {},
	cliTree + "nacosdump":           {"internal/security/pwhash", "internal/config", "registry"},
	"internal/config/configzip":     {"internal/config/configsyntax", "internal/config"},
	"internal/config/draft":         {"internal/config", "registry"},
	"internal/config/parsecache":    {"internal/config"},
	"internal/config/airegistry":    {"internal/traffic/standing", "internal/config/parsecache", "registry", "internal/config", "internal/config/configservice", "internal/protocol/jsonscan", "internal/protocol/jsonwrite"},
	"internal/config/configservice": {"internal/config/draft", "internal/config/parsecache", "internal/limits/inflight", "registry", "internal/config", "internal/system/clock"},

	"internal/config/configsyntax/snakeyaml": {},
	"test/syntax":                            {"internal/config/configsyntax"},

	"test/internal/flood":            {},
	"test/internal/linear":           {},
	"test/internal/robustness":       {"internal/protocol/apiv1", "internal/security/pki", "test/e2e/netns", "test/e2e/nodes", "test/internal/linear", "test/internal/robustness/...", "test/wait"},
	"test/internal/robustness/judge": {"test/internal/linear"},
	"test/internal/robustness/plan":  {},

	cliTree + "admin":    commandsMay(cliTree+"plans", "registry", "internal/security/permcheck", "internal/security/signin/outside", "internal/text/input", cliTree+"contexts"),
	cliTree + "webhooks": commandsMay(),
	cliTree + "plans":    commandsMay(cliTree+"spell", "registry"),
	cliTree + "spell":    {"registry", "internal/protocol/apiv1"},
	cliTree + "catalog":  commandsMay("internal/system/sockets", cliTree+"plans", cliTree+"spell", "internal/traffic/...", "internal/observe/waits", "registry", "internal/config/secrets", "internal/text/input"),
	cliTree + "configs":  commandsMay("registry", "registry/explain", "internal/observe/waits", "internal/system/atomicfile", "internal/config", "internal/config/configplan", "internal/config/configsyntax", "internal/config/configzip", "internal/text/input", cliTree+"nacosdump", "internal/config/secrets", cliTree+"backups"),
	cliTree + "diagnose": commandsMay("internal/limits/memlimit", "internal/codec/lineage", "internal/system/sockets", "internal/security/permcheck", "registry"),
	cliTree + "manifest": commandsMay(cliTree+"plans", "internal/traffic/...", "registry", "internal/security/permcheck", "internal/text/input", "internal/text/input/yamldoc"),
	cliTree + "api":      {"internal/system/sockets", "internal/text/input", "internal/protocol/apiv1"},
	cliTree + "logstore": commandsMay("raftnode/store"),
	cliTree + "backups":  commandsMay(cliTree+"plans", "internal/traffic/...", "internal/security/agefile", "registry", "backup/archive", "fsm/state", "internal/system/atomicfile", "internal/config", cliTree+"backups/outline"),

	cliTree + "backups/outline": {"internal/security/keyring", "internal/security/rotation", "internal/traffic/...", "registry", "fsm/intern", "fsm/snapshot", "fsm/state", "internal/codec", "internal/codec/lineage", "internal/config", "internal/webhook/outbox"},

	cliTree + "simulation":            {},
	"internal/testkit/judge":          {},
	"internal/testkit/judge/versions": {},

	cliTree + "demo":     {"internal/system/clock", "internal/testkit/sdkmodel", cliTree + "output"},
	cliTree + "devnode":  {"fsm", "raftnode", "server", "server/grpcport"},
	cliTree + "nacosenv": {"internal/system/atomicfile", "internal/text/input", "internal/protocol/apiv1"},
	cliTree + "certs":    commandsMay("internal/security/pki"),
	cliTree + "contexts": {"internal/system/atomicfile", "internal/text/input"},
	cliTree + "members":  commandsMay("server/offline"),
	cliTree + "output":   {"internal/text/printable"},
	cliTree + "cli":      {"internal/text/input", "internal/protocol/apiv1", cliTree + "api", cliTree + "contexts", cliTree + "output"},
	cliTree + "clitest":  {"internal/link", "internal/testkit/memnet", cliTree + "cli", cliTree + "contexts", "server", "test/cluster", "test/wait"},

	cliTree + "migrate":        commandsMay(cliTree+"plans", "registry", "internal/config", cliTree+"nacosdump", "internal/security/wildcard", cliTree+"manifest", cliTree+"migrate/..."),
	cliTree + "migrate/plan":   {"registry", "internal/protocol/apiv1"},
	cliTree + "migrate/nacos":  {"internal/system/sockets", "internal/security/pwhash", "registry", "internal/protocol/apiv1", "internal/config", cliTree + "api", cliTree + "migrate/plan"},
	cliTree + "migrate/bridge": {"internal/protocol/apiv1", cliTree + "api", cliTree + "migrate/plan"},

	cliTree + "migrate/accountsync": {"registry", "internal/security/permcheck", "internal/protocol/apiv1", "internal/security/pwhash", "internal/security/wildcard", cliTree + "api"},
	cliTree + "migrate/configsync":  {"internal/protocol/apiv1", "internal/config", "internal/config/configplan", cliTree + "api", cliTree + "migrate/plan", cliTree + "migrate/nacos"},
}

// cliTree holds the packages of the command line.
const cliTree = "cmd/rollcall/internal/"

// commandsMay is what a package of commands may import: the shared parts and more.
func commandsMay(more ...string) []string {
	return append(more, "internal/protocol/apiv1", cliTree+"api", cliTree+"cli", cliTree+"output")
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

// hashingStd is what internal/security/keyring may use besides, for fingerprints and secrets. It is pure too.
var hashingStd = []string{"crypto/hmac", "crypto/sha256", "encoding/binary", "encoding/hex", "iter"}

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
	case path == "internal/security/keyring" && slices.Contains(hashingStd, imp):
	case inDomain(path) && !ours && !slices.Contains(pureStd, imp):
		return "the domain uses a few pure packages of the standard library only"
	}
	return ""
}

// inDomain tells whether a package is registry, one of its sub-packages, or one of the two helpers that they import.
func inDomain(path string) bool {
	return path == "registry" || strings.HasPrefix(path, "registry/") || path == "internal/text/ipaddr" || path == "internal/protocol/dubbo" ||
		path == "internal/security/keyring"
}

func permits(may []string, inside string) bool {
	return slices.ContainsFunc(may, func(m string) bool {
		tree, isTree := strings.CutSuffix(m, "/...")
		return m == inside || m == "registry" && inDomain(inside) || isTree && strings.HasPrefix(inside, tree+"/")
	})
}

var listPackages = sync.OnceValues(func() ([]*packages.Package, error) {
	return packages.Load(&packages.Config{Mode: packages.NeedName | packages.NeedImports, Dir: "../.."}, "./...")
})

// loadAll lists the packages of the module with the imports of their code, tests apart.
func loadAll(t *testing.T) []pkg {
	t.Helper()
	loaded, err := listPackages()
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
