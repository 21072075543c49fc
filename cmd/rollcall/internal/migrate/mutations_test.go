package migrate

import (
	"cmp"
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// mutation is a change in the source after an import, and the finding that it must cause. In all its
// texts # stands for a random one of the copies of fixture.
type mutation struct {
	request            string // below /nacos/v1
	kind, name, detail string
	blocks             bool
}

const (
	aService     = "/ns/service?serviceName=s#"
	aCluster     = "/ns/cluster?serviceName=s#&clusterName=A&checkPort=1&useInstancePort4Check="
	otherCluster = "/ns/cluster?serviceName=s#&checkPort=1&useInstancePort4Check=true&clusterName="
	aHost        = "/ns/instance?serviceName=s#&clusterName=B&ip=127.0.0.1&port=1&ephemeral=false"
	aConfig      = "/cs/configs?group=G&dataId=c#"
	httpCheck    = `&healthChecker={"type":"HTTP","path":"/up"}`

	serviceName = "public/DEFAULT_GROUP@@s#"
	hostName    = serviceName + " 127.0.0.1:1 B"
)

var fixture = []string{
	"POST /console/namespaces?customNamespaceId=n#&namespaceName=N&namespaceDesc=D",
	"POST " + aService + "&protectThreshold=0.2&metadata=a=1",
	"POST " + aService + "-idle&protectThreshold=0.2",
	"PUT " + aCluster + "true" + httpCheck,
	"PUT " + otherCluster + "C" + httpCheck,
	"PUT " + otherCluster + `B&healthChecker={"type":"NONE"}`,
	"POST " + aHost + "&weight=3&metadata=a=1",
	"POST " + aConfig + "&content=1&desc=D",
	"POST " + aConfig + "&content=blue&tag=blue",
	"POST " + aConfig + "&content=beta&betaIps=127.0.0.9",
	"POST " + aConfig + "-old&content=1",
}

// mutations must each be a change, whichever others came before.
var mutations = []mutation{
	{"POST /console/namespaces?customNamespaceId=new#&namespaceName=N", "namespace", "new#", "not in rollcall", true},
	{"PUT /console/namespaces?namespace=n#&namespaceShowName=M&namespaceDesc=D", "namespace", "n#", "name is M", true},
	{"PUT /console/namespaces?namespace=n#&namespaceShowName=N&namespaceDesc=E", "namespace", "n#", "description is E", true},
	{"PUT " + aService + "&protectThreshold=0.9&metadata=a=1", "service", serviceName, "protectThreshold is 0.9", true},
	{"PUT " + aService + "&protectThreshold=0.2&metadata=a=2", "service", serviceName, "metadata.a is 2", true},
	{"PUT " + aService + "&protectThreshold=0", "service", serviceName, "protectThreshold is 0 in Nacos", true},
	{"PUT " + aService + `&protectThreshold=0.2&selector={"type":"label","expression":"CONSUMER.label.a=PROVIDER.label.a"}`, "service", serviceName, "selector", true},
	{"DELETE " + aService + "-idle", "service", serviceName + "-idle", "not listed in Nacos", false},
	{"PUT " + aCluster + "false" + httpCheck, "cluster", serviceName + " A", "checker.port is 1", true},
	{"PUT " + aCluster + "true&metadata=a=1" + httpCheck, "cluster", serviceName + " A", "metadata.a is 1", true},
	{"PUT " + aCluster + `true&healthChecker={"type":"HTTP","path":"/other"}`, "cluster", serviceName + " A", "checker.path is /other", true},
	{"PUT " + aCluster + `true&healthChecker={"type":"HTTP","path":"/up","headers":"k:secret"}`, "cluster", serviceName + " A", "checker.secrets", true},
	{"PUT " + otherCluster + `C&healthChecker={"type":"TCP"}`, "cluster", serviceName + " C", "checker.type is TCP", true},
	{"PUT " + otherCluster + "D" + httpCheck, "cluster", serviceName + " D", "its settings are not in rollcall", true},
	{"PUT " + aHost + "&enabled=false&weight=3", "instance", hostName, "enabled is false", true},
	{"PUT " + aHost + "&weight=0", "instance", hostName, "weight is 0", true},
	{"PUT " + aHost + "&weight=1", "instance", hostName, "weight is 1", true},
	{"PUT " + aHost + "&weight=3&metadata=a=2", "instance", hostName, "metadata.a is 2", true},
	{"POST " + aConfig + "&content=2", "configuration", "public/G/c#", "content", true},
	{"POST " + aConfig + "&content=1&type=yaml", "configuration", "public/G/c#", "type", true},
	{"POST " + aConfig + "&content=1&desc=E", "configuration", "public/G/c#", "description", true},
	{"POST " + aConfig + "&content=1&appName=A&config_tags=t", "configuration", "public/G/c#", "tags", true},
	{"POST " + aConfig + "&content=bluer&tag=blue", "configuration", "public/G/c#", "gray tag_blue", true},
	{"POST " + aConfig + "&content=beta&betaIps=127.0.0.8", "configuration", "public/G/c#", "gray beta", true},
	{"POST " + aConfig + "-new&content=1", "configuration", "public/G/c#-new", "not in rollcall", true},
	{"DELETE " + aConfig + "&beta=true", "configuration", "public/G/c#", "gray beta", true},
	{"DELETE " + aConfig + "-old", "configuration", "public/G/c#-old", "deleted in Nacos", false},
	{"DELETE " + aHost, "instance", hostName, "not in Nacos", true},
	{"DELETE /console/namespaces?namespaceId=n#", "namespace", "n#", "not listed in Nacos", false},
}

// send makes requests of the form METHOD PATH?QUERY, with a number in place of #.
func (s side) send(number int, requests ...string) {
	s.t.Helper()
	for _, request := range requests {
		method, target, _ := strings.Cut(numbered(request, number), " ")
		s.must(method, strings.ReplaceAll(target, `"`, url.QueryEscape(`"`)))
	}
}

func numbered(text string, number int) string {
	return strings.ReplaceAll(text, "#", strconv.Itoa(number))
}

// asIdleNacos2 is a Nacos 2.5 of one member without clients.
func asIdleNacos2(w http.ResponseWriter, r *http.Request) bool {
	return responding("/server/state", http.StatusOK, `{"version":"2.5.1"}`)(w, r) || responding("/loader/current", http.StatusOK, "{}")(w, r) ||
		responding("/configWatchers", http.StatusOK, `{"lisentersGroupkeyStatus":{}}`)(w, r)
}

// idleSource returns the source and flags for commands against s.
func (s side) idleSource() string {
	return sourceURL(s.front(asIdleNacos2)) + " --interval 1ms --rate 100000"
}

func verdictOf(sh *clitest.Shell, source string) (v verdict) {
	sh.T.Helper()
	r := sh.Exec("compare --switch-off -o json " + source)
	if err := json.Unmarshal([]byte(r.Stdout), &v); err != nil || v.Safe != (r.Code == cli.ExitOK) || !v.Safe && r.Code != cli.ExitDiffers {
		sh.T.Fatalf("%+v", r)
	}
	// The node that stands in for Nacos has an admin too, and does not show its hash.
	v.Findings = slices.DeleteFunc(v.Findings, func(f finding) bool { return f.Name == "user/admin" && !f.Blocks })
	return v
}

func seeded() (*rand.Rand, uint64) {
	seed, _ := strconv.ParseUint(os.Getenv("RAPID_SEED"), 10, 64)
	seed = cmp.Or(seed, 1)
	return rand.New(rand.NewPCG(seed, 0)), seed
}

func TestSwitchOff_NamesEveryChangeOfWhatWasCopied(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const copies = 2
		random, seed := seeded()
		theirs, ours := startPair(t)
		for number := range copies {
			theirs.send(number, fixture...)
		}
		sh, source := ours.shell(t), theirs.idleSource()
		sh.Must("import --configs " + source)
		var edits, deletions []mutation
		for _, i := range random.Perm(len(mutations)) {
			if m := mutations[i]; strings.HasPrefix(m.request, "DELETE") {
				deletions = append(deletions, m)
			} else {
				edits = append(edits, m)
			}
		}
		for _, m := range slices.Concat(edits, deletions) {
			number := random.IntN(copies)
			theirs.send(number, m.request)
			v, name := verdictOf(sh, source), numbered(m.name, number)
			if f := v.Findings; len(f) != 1 || f[0].Kind != m.kind || f[0].Name != name || !strings.Contains(f[0].Detail, m.detail) || v.Safe == m.blocks {
				t.Fatalf("seed %d, %s: safe %v with %+v", seed, numbered(m.request, number), v.Safe, f)
			}
			sh.Must(`import --take "` + name + `" ` + source)
		}
		if v := verdictOf(sh, source); !v.Safe || len(v.Findings) > 0 {
			t.Errorf("after the last remedy: %+v", v)
		}
	})
}

func TestImport_WarnsOfALabelSelector(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.send(0, fixture...)
		theirs.send(0, "PUT "+aService+`&protectThreshold=0.2&selector={"type":"label","expression":"CONSUMER.label.a=PROVIDER.label.a"}`)
		if r := ours.shell(t).Exec("import " + theirs.idleSource()); r.Code != cli.ExitOK || strings.Count(r.Stderr, "has the label selector") != 1 {
			t.Errorf("%+v", r)
		}
	})
}
