package migrate

import (
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

type response struct {
	Status int
	Body   string
}

// recording maps request URIs to the responses of a live Nacos; see testdata/answers/README.md.
type recording map[string]response

// recorded returns the two phases of a recording.
func recorded(t *testing.T, release string) (before, after recording) {
	var phases struct{ Before, After recording }
	readRecording(t, release+"-live", &phases)
	after = maps.Clone(phases.Before)
	maps.Copy(after, phases.After)
	return phases.Before, after
}

func readRecording(t *testing.T, name string, into any) {
	file, err := os.Open("testdata/answers/nacos-" + name + ".json.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err == nil {
		err = json.NewDecoder(unpacked).Decode(into)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// serve replays what intercept leaves, and returns the source.
func (r recording) serve(t *testing.T, intercept interceptor) string {
	player := memnet.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		if req.Method != http.MethodGet {
			t.Errorf("%s %s", req.Method, req.URL)
		}
		if !intercept(w, req) {
			found := r[req.RequestURI]
			w.WriteHeader(cmp.Or(found.Status, http.StatusNotFound))
			fmt.Fprint(w, found.Body)
		}
	}))
	t.Cleanup(player.Close)
	return sourceURL(player.URL)
}

// responding gives one response on all paths that end with suffix.
func responding(suffix string, status int, body string) interceptor {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, suffix) {
			w.WriteHeader(status)
			fmt.Fprint(w, body)
		}
		return strings.HasSuffix(r.URL.Path, suffix)
	}
}

func (s side) configRevisions() map[apiv1.ConfigKey]uint64 {
	var page struct{ Items []apiv1.ConfigSummary }
	resp, err := s.client.Get(s.base + "/api/v1/configs?limit=1000")
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&page); err != nil {
		s.t.Fatal(err)
	}
	revisions := map[apiv1.ConfigKey]uint64{}
	for _, c := range page.Items {
		if c.Namespace != configsync.LedgerNamespace {
			revisions[c.ConfigKey] = c.Formal.Revision
		}
	}
	return revisions
}

// requireEqualConfigs sends rollcall the recorded reads of configurations, and returns how many had a content.
func (s side) requireEqualConfigs(nacos recording) (contents int) {
	type values struct{ Content, MD5, Type, AppName, Desc, ConfigTags, Use, Effect, Schema, EncryptedDataKey string }
	for uri, theirs := range nacos {
		target, _ := strings.CutPrefix(uri, "/nacos/v1")
		var want, got struct {
			values
			Data struct{ Content, BetaIps string }
		}
		switch {
		case strings.Contains(uri, "&tag="):
			want.Content, got.Content = theirs.Body, string(s.must("GET", target))
		case strings.Contains(uri, "show=all") || strings.Contains(uri, "beta=true"):
			if err := cmp.Or(json.Unmarshal([]byte(theirs.Body), &want), json.Unmarshal(s.must("GET", target), &got)); err != nil {
				s.t.Fatal(uri, err)
			}
		}
		if got != want {
			s.t.Errorf("%s: %+v, want %+v", uri, got, want)
		}
		if want.Content+want.Data.Content != "" {
			contents++
		}
	}
	return contents
}

// moveProviders registers the ephemeral instances of a recording.
func (s side) moveProviders(nacos recording) {
	for uri, found := range nacos {
		var page struct {
			List []struct {
				IP, ServiceName string
				Port            int
				Ephemeral       bool
			}
		}
		if parsed, _ := url.Parse(uri); strings.HasSuffix(parsed.Path, "/catalog/instances") && json.Unmarshal([]byte(found.Body), &page) == nil {
			for _, in := range page.List {
				if in.Ephemeral {
					s.must("POST", fmt.Sprintf("/ns/instance?namespaceId=%s&serviceName=%s&ip=%s&port=%d%s",
						parsed.Query().Get("namespaceId"), in.ServiceName, in.IP, in.Port, lasting))
				}
			}
		}
	}
}

func TestRecordedNacos_MovesAndCanBeSwitchedOff(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		before, after := recorded(t, "2.5.1")
		ours, node := startNode(t, withoutLogins)
		sh, source := ours.shell(t), before.serve(t, asNacos1)+fast
		prints := func(line string, code int, texts ...string) {
			t.Helper()
			r := sh.Exec(line)
			for _, text := range texts {
				if r.Code != code || !strings.Contains(r.Stdout+r.Stderr, text) {
					t.Fatalf("%s: want exit %d and %q: %+v", line, code, text, r)
				}
			}
		}
		unchecked := before.serve(t, responding("/operator/switches", http.StatusOK, `{"healthCheckEnabled":false}`))
		prints("import --configs=false "+unchecked+fast, cli.ExitOK, "Not copied: 200 configurations", "Health checks are off", "lists no cluster without instances")
		if check := node.Node.State().Service(registry.NewServiceKey("staging", "G0", "svc-2")).Clusters[0].Checker; check.ExpectedCode != http.StatusOK {
			t.Errorf("Nacos stores 204 and accepts 200; rollcall has %+v", check)
		}
		prints("compare --switch-off "+source, cli.ExitDiffers, "200 configurations to copy")

		var writes atomic.Int32
		expiring := ours.front(func(w http.ResponseWriter, r *http.Request) bool {
			return r.Method == http.MethodPost && writes.Add(1) > 1 && responding("/changes", http.StatusUnauthorized, "expired")(w, r)
		})
		prints("import --configs --addr "+expiring+" "+source, cli.ExitDenied, "Imported 67 configurations so far")
		copied := ours.configRevisions()
		prints("import --configs "+source, cli.ExitOK, "Imported 133 of 200 configurations: 67 equal, 0 kept, 0 failed.")
		all := ours.configRevisions()
		for key, revision := range copied {
			if all[key] != revision {
				t.Errorf("%s was written again", key)
			}
		}
		if contents := ours.requireEqualConfigs(before); len(all) != 200 || contents != 202 {
			t.Errorf("%d configurations with %d contents", len(all), contents)
		}
		sh.Record("compare --switch-off BEFORE", sh.Exec("compare --switch-off "+source))

		source = after.serve(t, asNacos1) + fast
		prints("compare --switch-off "+source, cli.ExitDiffers, "marked as a mirror, but not in rollcall")
		ours.moveProviders(before)
		sh.Record("compare --switch-off AFTER", sh.Exec("compare --switch-off "+source))
		sh.Golden("switch-off")
	})
}

func TestRecordedNacos3_ChangesAfterTheImportBlockUntilTaken(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		before, after := recorded(t, "3.0.3")
		ours, _ := startNode(t, withoutLogins)
		ours.publish("own", "1")
		sh := ours.shell(t)
		run := func(line, phase string, nacos recording) {
			sh.Record(line+" "+phase, sh.Exec(line+" "+nacos.serve(t, asNacos1)+fast))
		}
		run("import --configs", "BEFORE", before)
		run("compare --switch-off", "AFTER", after)
		run(`import --take * --take "public/DEFAULT_GROUP@@db 127.0.0.1:2 DEFAULT"`, "AFTER", after)
		run("compare --switch-off", "AFTER", after)
		sh.Golden("nacos3")
	})
}
