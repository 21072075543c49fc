package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/nacos"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// replay serves recorded answers. They describe the cluster DEFAULT of public/orders.
func replay(t *testing.T, name string) string {
	var answers map[string]struct {
		Status int
		Body   any
	}
	raw, err := os.ReadFile(filepath.Join("testdata", "answers", name+".json"))
	if err := cmp.Or(err, json.Unmarshal(raw, &answers)); err != nil {
		t.Fatal(err)
	}
	player := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		path := strings.TrimPrefix(r.URL.Path, "/nacos")
		answer := answers[path]
		if !strings.HasSuffix(cmp.Or(r.FormValue("serviceName"), "orders"), "orders") ||
			cmp.Or(r.FormValue("clusterName"), "DEFAULT") != "DEFAULT" || r.FormValue("namespaceId") == "dev" {
			if answer = answers[path+" unknown"]; answer.Status == 0 {
				answer.Status, answer.Body = http.StatusOK, `{"count":0}`
			}
		}
		if r.Method != http.MethodGet {
			t.Errorf("%s %s in a dry run", r.Method, r.URL)
		}
		w.WriteHeader(cmp.Or(answer.Status, http.StatusNotFound))
		if text, plain := answer.Body.(string); plain {
			fmt.Fprint(w, text)
		} else if err := json.NewEncoder(w).Encode(answer.Body); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(player.Close)
	return sourceURL(player.URL)
}

func TestImport_UnderstandsRealServers(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ours, _ := startNode(t)
		sh := ours.shell(t)
		for _, name := range []string{"nacos-1.4.7", "nacos-2.5.1", "nacos-3.0.3", "r-nacos-0.8.8"} {
			source := replay(t, name)
			for _, line := range []string{"import %s --follow --dry-run", "compare %s"} {
				sh.Record(fmt.Sprintf(line, name), sh.Exec(fmt.Sprintf(line, source)+fast))
			}
		}
		source := replay(t, "r-nacos-0.8.8")
		for _, line := range []string{"import %s --follow --dry-run -o json", "compare %s -o json"} {
			sh.Record(fmt.Sprintf(line, "r-nacos-0.8.8"), sh.Exec(fmt.Sprintf(line, source)+fast))
		}
		sh.Golden("recorded")
	})
}

func TestImport_CopiesAndResumes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.must("POST", "/console/namespaces?customNamespaceId=prod&namespaceName=Production")
		theirs.must("POST", "/ns/service?serviceName=db&protectThreshold=0.25&metadata=team%3Dshop")
		theirs.must("PUT", "/ns/cluster?serviceName=db&clusterName=DEFAULT&checkPort=80&useInstancePort4Check=true"+
			"&healthChecker="+url.QueryEscape(`{"type":"NONE"}`))
		theirs.instance("POST", "db", "a", "&ephemeral=false&weight=3")
		theirs.instance("POST", "db", "b", "&ephemeral=false&healthy=false")
		theirs.instance("POST", "db", "c", "&ephemeral=false&enabled=false")
		theirs.instance("POST", "db", "taken", "&ephemeral=false")
		theirs.instance("POST", "web", "d", lasting)
		theirs.must("POST", "/ns/service?serviceName=G@@idle&namespaceId=undeclared")
		ours.instance("POST", "db", "taken", lasting)
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			users := r.URL.Path == "/nacos/v1/auth/users"
			if users {
				fmt.Fprint(w, `{"totalCount":1,"pageItems":[{"username":"ann","password":"$2a$10$hash"}]}`)
			}
			return users
		}))
		expiring := ours.front(func(w http.ResponseWriter, r *http.Request) bool {
			expired := r.URL.Query().Get("ip") == "b"
			if expired {
				http.Error(w, `{"error":{"code":"unauthenticated","message":"token expired"}}`, http.StatusUnauthorized)
			}
			return expired
		})
		sh := ours.shell(t)
		run := func(flags string) { sh.Record("import SOURCE"+flags, sh.Exec("import "+source+flags)) }
		run(" --dry-run")
		run(" --dry-run -n prod -o json")
		sh.Fails("import "+source+" --addr "+expiring, cli.ExitDenied, "Imported 4 items so far")
		run("")
		theirs.instance("DELETE", "db", "taken", "&ephemeral=false")
		ours.instance("POST", "db", "a", "&ephemeral=false&weight=7")
		run("")
		ours.await("db", "a*7 b*1! taken*1")
		run(" --overwrite")
		run("")
		ours.await("db", "a*3 b*1! taken*1")
		sh.Golden("import")
	})
}

func TestImport_CopiesSecretsOfChecksWithoutPrintingThem(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ours, node := startNode(t)
		if out := ours.shell(t).Must("import -o json " + replay(t, "nacos-1.4.7")); strings.Contains(out, "a:b") {
			t.Errorf("printed the headers: %s", out)
		}
		clusters := node.Node.State().Service(registry.NewServiceKey("", "", "orders")).Clusters
		if len(clusters) != 2 || clusters[1].Checker.Headers != "a:b" {
			t.Errorf("clusters: %+v", clusters)
		}
	})
}

func TestImport_RefusesBadInput(t *testing.T) {
	sh := side{base: freeport.FreeAddress(t)}.shell(t)
	for flags, text := range map[string]string{
		"http://n1":                           "must be nacos://",
		"nacos://ann@n1":                      nacos.EnvPassword,
		"nacos://n1 --rate 0":                 "--rate 0",
		"nacos://n1 --interval 0s":            "--interval 0s",
		"nacos://n1 -n a,":                    "empty id",
		"nacos://n1 --one-way":                "needs --follow",
		"nacos://n1 --follow --ttl 5s":        "--ttl 5s",
		"nacos://n1 --follow --hold -1s":      "--hold -1s",
		"nacos://n1 --follow --name rollcall": "--name",
	} {
		sh.Fails("import "+flags, cli.ExitUsage, text)
	}
	sh.Fails("import nacos://"+freeport.FreeAddress(t), cli.ExitUnavailable, "the source is unavailable")
	other := memnet.NewServer(http.NotFoundHandler())
	defer other.Close()
	sh.Fails("import "+sourceURL(other.URL), cli.ExitFailure, "neither Nacos nor r-nacos")
	t.Setenv(nacos.EnvPassword, "right")
	sh.Fails("import nacos://ann@"+other.Listener.Addr().String(), cli.ExitFailure, "neither Nacos nor r-nacos")
}

func TestMigration_SameClusterOrMistypedNamespaceIsNoSuccess(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.instance("POST", "web", "a", lasting)
		sh, alias := ours.shell(t), sourceURL(ours.front(asNacos1))
		for _, command := range []string{"import ", "compare "} {
			sh.Fails(command+alias, cli.ExitUsage, "the same rollcall cluster")
			sh.Fails(command+sourceURL(theirs.base)+" -n public,typo"+fast, cli.ExitNotFound, "--namespace typo:")
		}
	})
}
