package migrate

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
)

func (s side) publish(dataID, content string, more ...string) {
	s.t.Helper()
	s.must("POST", "/cs/configs?group=G&dataId="+dataID+"&content="+url.QueryEscape(content)+strings.Join(more, ""))
}

func (s side) unpublish(dataID string) { s.must("DELETE", "/cs/configs?group=G&dataId="+dataID) }

// contents returns what a client gets of each key, with "-" for an absent one.
func (s side) contents(dataIDs ...string) string {
	var all []string
	for _, id := range dataIDs {
		resp, err := s.client.Get(s.base + "/nacos/v1/cs/configs?group=G&dataId=" + id)
		if err != nil {
			s.t.Fatal(err)
		}
		body, _ := io.ReadAll(resp.Body)
		if resp.Body.Close(); resp.StatusCode == http.StatusNotFound {
			body = []byte("-")
		}
		all = append(all, string(body))
	}
	return strings.Join(all, " ")
}

func (s side) awaitContents(want string, dataIDs ...string) {
	s.t.Helper()
	got := func() string { return s.contents(dataIDs...) }
	wait.Until(s.t, "contents "+want, func() bool { return got() == want }, got)
}

func TestImport_ConfigsTellWhichSideChanged(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		all := []string{"both", "dropped", "gone", "ours", "same", "theirs"}
		for _, id := range all {
			theirs.publish(id, "1")
		}
		theirs.publish("undeclared", "1", "&tenant=ghost")
		ours.publish("own", "1")
		sh := ours.shell(t)
		run := func(line string) { sh.Record(line+" SOURCE", sh.Exec(line+" "+sourceURL(theirs.base)+fast)) }
		run("import -n public --configs=false")
		run("compare")
		run("import -n ghost --configs --dry-run")
		run("import -n public --configs")
		theirs.publish("both", "theirs")
		ours.publish("both", "ours")
		ours.unpublish("dropped")
		theirs.unpublish("gone")
		ours.publish("ours", "2")
		theirs.publish("theirs", "1", "&desc=new&type=yaml")
		run("compare -n public --configs")
		run("import -n public --configs --follow --dry-run")
		run("import -n public --configs -o json")
		ours.awaitContents("ours - 1 2 1 1", all...)
		run("import -n public --configs --overwrite")
		ours.awaitContents("theirs 1 1 1 1 1", all...)
		run("import -n typo --configs")
		run("import --configs --name a/b")
		sh.Golden("configs")
	})
}

func TestFollow_ConfigsCrossOneWayAlsoAfterARestart(t *testing.T) {
	bothEditions(t, func(t *testing.T, theirs, ours side, source string) {
		all := []string{"both", "changed", "gone", "new", "ours"}
		for _, id := range []string{"both", "changed", "gone", "ours"} {
			theirs.publish(id, "1")
		}
		sh, line := ours.shell(t), "import --configs --follow --skip-copy "+source+fast
		first := sh.Start(line)
		ours.awaitContents("1 1 1 - 1", all...)
		theirs.publish("changed", "2")
		ours.awaitContents("1 2 1 - 1", all...)
		first.Interrupt()

		theirs.publish("both", "theirs")
		ours.publish("both", "ours")
		theirs.publish("changed", "3")
		theirs.unpublish("gone")
		theirs.publish("new", "1")
		ours.publish("ours", "2")
		second := sh.Start(line)
		second.Await("differs configuration public/G/both (changed on both sides: content)")
		ours.awaitContents("ours 3 - 1 2", all...)
		theirs.awaitContents("theirs 3 - 1 1", all...)

		theirs.publish("both", "ours")
		second.Await("resolved configuration public/G/both")
		theirs.publish("both", "later")
		ours.awaitContents("later", "both")
		if r := second.Interrupt(); strings.Count(r.Stdout, "differs configuration public/G/both") != 1 {
			t.Errorf("%+v", r)
		}
	})
}

func TestFollow_ASourceThatLostItsConfigsDeletesNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1")
		sh := ours.shell(t)
		sh.Must("import --configs " + sourceURL(theirs.base))
		empty := sourceURL(theirs.front(func(_ http.ResponseWriter, r *http.Request) bool {
			if query := r.URL.Query(); strings.Contains(r.URL.Path, "/cs/") {
				query.Set("tenant", "empty")
				r.URL.RawQuery = query.Encode()
			}
			return false
		}))
		sh.Start("import --configs --follow --skip-copy " + empty + fast).Await("its history shows no deletion")
		ours.awaitContents("1", "a")
	})
}

func TestImport_ConfigEditedDuringTheWriteIsKept(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "theirs")
		theirs.publish("b", "theirs")
		var writes atomic.Int32
		racing := ours.front(func(_ http.ResponseWriter, r *http.Request) bool {
			if strings.HasSuffix(r.URL.Path, "/configs/changes") && writes.Add(1) == 1 {
				ours.publish("a", "ours")
			}
			return false
		})
		out := ours.shell(t).Must("import --configs " + sourceURL(theirs.base) + " --addr " + racing)
		if got := ours.contents("a", "b"); got != "ours theirs" || !strings.Contains(out, "Imported 1 of 2 configurations: 0 equal, 1 kept") {
			t.Errorf("rollcall has %q after %s", got, out)
		}
	})
}

// unsorted is a Nacos 1 with a number of configurations. item picks the one at a position of a page.
func unsorted(count int, item func(position, size int) int) interceptor {
	return func(w http.ResponseWriter, r *http.Request) bool {
		switch {
		case strings.HasSuffix(r.URL.Path, "/history/configs"):
			http.NotFound(w, r)
		case r.FormValue("show") == "all":
			fmt.Fprintf(w, `{"dataId":%q,"content":"x"}`, r.FormValue("dataId"))
		case r.FormValue("search") != "" && strings.HasSuffix(r.URL.Path, "/cs/configs"):
			number, _ := strconv.Atoi(r.FormValue("pageNo"))
			size, _ := strconv.Atoi(r.FormValue("pageSize"))
			size = min(size, 100)
			var items []map[string]string
			for position := (number - 1) * size; position < min(number*size, count); position++ {
				items = append(items, map[string]string{"group": "G", "dataId": fmt.Sprint("k", item(position, size))})
			}
			_ = json.NewEncoder(w).Encode(map[string]any{"totalCount": count, "pageItems": items})
		default:
			return false
		}
		return true
	}
}

func TestImport_CountsDistinctConfigsAgainstTheTotal(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		sh := ours.shell(t)
		hiding := theirs.front(unsorted(150, func(position, _ int) int { return max(position, 1) }))
		sh.Fails("import --configs "+sourceURL(hiding)+fast, cli.ExitFailure, "counts 150 configurations in namespace public, but 4 passes over its pages gave only 149")
		repeating := theirs.front(unsorted(150, func(position, size int) int {
			if position > 0 && position%size == 0 {
				return position - 1 // a page starts with the last item of the one before
			}
			return position
		}))
		if out := sh.Must("import --configs " + sourceURL(repeating) + fast); !strings.Contains(out, "Imported 150 of 150") || ours.contents("k100") != "x" {
			t.Error(out)
		}
	})
}

func TestImport_NamesTheConfigsThatItCannotCopy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		responses := map[string]string{
			"blank":        `{"dataId":"blank","content":" "}`,
			"cipher-aes-a": `{"dataId":"cipher-aes-a","content":"secret","md5":"of the ciphertext","encryptedDataKey":"k"}`,
			"proxy":        `{}`,
		}
		for _, id := range []string{"blank", "cipher-aes-a", "fine", "proxy", "refused", "z"} {
			theirs.publish(id, "1")
		}
		source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			body, odd := responses[r.FormValue("dataId")]
			if odd {
				fmt.Fprint(w, body)
			}
			return odd
		}))
		full := ours.front(func(w http.ResponseWriter, r *http.Request) bool {
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(strings.NewReader(string(body)))
			refused := strings.Contains(string(body), `"refused"`)
			if refused {
				http.Error(w, `{"error":{"code":"forbidden","message":"no permission"}}`, http.StatusForbidden)
			}
			return refused
		})
		sh := ours.shell(t)
		sh.Record("import SOURCE --configs", sh.Exec("import --configs "+source+" --addr "+full))
		sh.Golden("configs-refused")
		ours.awaitContents("- - 1 - - 1", "blank", "cipher-aes-a", "fine", "proxy", "refused", "z")
	})
}

func TestImport_FindsConfigsInNamespacesWithoutARecord(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours := startPair(t)
		theirs.publish("a", "1", "&tenant=ghost")
		sh := ours.shell(t)
		holding := func(tenant string) string { // Nacos searches all namespaces for *
			all := responding("", http.StatusOK, fmt.Sprintf(`{"totalCount":1,"pageItems":[{"tenant":%q,"group":"G","dataId":"a"}]}`, tenant))
			return sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool { return r.FormValue("tenant") == "*" && all(w, r) }))
		}
		sh.Fails("import --configs "+holding("public"), cli.ExitFailure, "public/G/a under the id public")
		sh.Must("import --configs " + holding("ghost"))
		ours.awaitContents("1", "a&tenant=ghost")
	})
}

func TestImport_ConfigsOfRNacosGetTheTypeOfTheirExtension(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		ours, _ := startNode(t)
		search := responding("/cs/configs", http.StatusOK, // as r-nacos 0.8.8 responded
			`{"totalCount":1,"pageItems":[{"tenant":"","group":"G","dataId":"a.json","content":"{}","desc":"d"}]}`)
		health, namespaces := responding("/health", http.StatusOK, "success"), responding("/namespaces", http.StatusOK, "[]")
		services := responding("/catalog/services", http.StatusOK, `{"count":0}`)
		ours.shell(t).Must("import --configs " + recording{}.serve(t, func(w http.ResponseWriter, r *http.Request) bool {
			return search(w, r) || health(w, r) || namespaces(w, r) || services(w, r)
		}))
		if got := string(ours.must("GET", "/cs/configs?show=all&group=G&dataId=a.json")); !strings.Contains(got, `"type":"json"`) || !strings.Contains(got, `"desc":"d"`) {
			t.Error(got)
		}
	})
}
