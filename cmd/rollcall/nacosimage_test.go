//go:build unix

package main

import (
	"net"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/nacosenv"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

var nacosVariables = []string{"NACOS_AUTH_ENABLE=true", "SPRING_DATASOURCE_PLATFORM=mysql"}

func inImage(t *testing.T, address, dir string, env ...string) (*process, *lines) {
	return launch(t, address, append([]string{"ROLLCALL_DATA_DIR=" + dir}, env...), "--grpc-addr", "off", "--push-addr", "127.0.0.1:0", "--election-timeout", "50ms")
}

// wantResponses starts a node, checks what a caller without an account gets, kills the node and returns its log.
func wantResponses(t *testing.T, dir string, listStatus int, configText string, env ...string) string {
	t.Helper()
	p, log := inImage(t, freeport.FreeAddress(t), dir, env...)
	defer p.end(syscall.SIGKILL)
	var text string
	p.until(t, "is ready", func() bool {
		status, _ := p.ask(http.MethodGet, "/readyz")
		_, text = p.ask(http.MethodGet, readConfig+"absent")
		return status == http.StatusOK && !strings.Contains(text, "feature level")
	})
	if status, _ := p.ask(http.MethodGet, "/nacos/v1/ns/instance/list?serviceName=a"); status != listStatus || !strings.Contains(text, configText) {
		t.Errorf("a list gives %d and a configuration %q, want %d and %q", status, text, listStatus, configText)
	}
	return log.String()
}

// failFirstStart ends a start after the node has written its identity.
func failFirstStart(t *testing.T, env ...string) (dir string) {
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	dir = t.TempDir()
	p, _ := inImage(t, taken.Addr().String(), dir, env...)
	if <-p.ended; !holdsNode(dir) {
		t.Fatal("the start has left no identity")
	}
	return dir
}

func TestNacosImage_TheFirstStartDecidesEvenIfItFails(t *testing.T) {
	dir := failFirstStart(t, nacosVariables...)
	wantResponses(t, dir, 403, "not been imported")
	wantResponses(t, dir, 200, "not been imported", "ROLLCALL_AUTH=false")
	wantResponses(t, dir, 403, "not been imported")
	checkCase{args: []string{"--data-dir", dir}, says: []string{"auth true nacos-env.json", "first started with Nacos' database"}}.run(t)
}

func TestNacosImage_ANodeThatNeverRanIsEmpty(t *testing.T) {
	wantResponses(t, failFirstStart(t), 403, "not been imported", nacosVariables...)
}

func TestNacosImage_AnExistingNodeRunsAsItDid(t *testing.T) {
	dir := t.TempDir()
	wantResponses(t, dir, 200, "not exist")
	log := wantResponses(t, dir, 200, "not exist", append(nacosVariables, "NACOS_SERVERS=a b c")...)
	if strings.Count(log, " is ignored") != 3 {
		t.Error("want a warning for each variable")
	}
}

func TestNacosImage_CheckShowsEverythingAndWritesNothing(t *testing.T) {
	checkCase{env: map[string]string{"NACOS_AUTH_ENABLE": "yes", "NACOS_SERVERS": "a:8848 b:8848", "MYSQL_SERVICE_HOST": "db"}, code: 2,
		says: []string{"auth true NACOS_AUTH_ENABLE", "ROLLCALL_JOIN=a:7848,b:7848", "configurations are unavailable"}}.run(t)
	checkCase{file: "auth: false", args: []string{"--check=false"}, code: 2, says: []string{"--join is not set"}}.run(t)
	if _, err := os.Stat("rollcall-data"); err == nil {
		t.Error("a refused start has made the data directory")
	}
	empty := t.TempDir()
	checkCase{file: "auth: false", env: map[string]string{"NACOS_SERVERS": ""}, args: []string{"--data-dir", empty}, says: []string{"auth false rc.yaml", "wins"}}.run(t)
	wantEntries(t, empty, 0)
	checkCase{args: []string{"--data-dir", folderOf(t, "nacos-env.json", "{")}, code: 1, says: []string{"nacos-env.json is damaged"}}.run(t)
}

func TestNacosImage_DoctorFailsUntilASettingDecides(t *testing.T) {
	open := []string{"MODE=cluster"}
	doctor := func(dir string, code int, result string, env ...string) {
		t.Helper()
		address := freeport.FreeAddress(t)
		p, log := inImage(t, address, dir, env...)
		defer p.end(syscall.SIGKILL)
		p.until(t, "is ready", func() bool { status, _ := p.ask(http.MethodGet, "/readyz"); return status == http.StatusOK })
		var out strings.Builder
		got := run(t.Context(), []string{"doctor", "--addr", address}, &out, &out)
		rows := regexp.MustCompile(`Nacos' variables +\S+ +`+result).FindAllString(out.String(), -1)
		asked := strings.Count(log.String(), "may mean several servers")
		if want := min(len(result), 1); got != code || len(rows) != want || asked != want {
			t.Errorf("%v: %d warnings in the log, and exit code %d after\n%s", env, asked, got, &out)
		}
	}
	older := t.TempDir()
	doctor(older, 0, "")
	doctor(older, 1, "FAIL", open...)
	doctor(older, 0, "", "MODE=standalone")
	if err := os.Remove(filepath.Join(older, nacosenv.MarkName)); err != nil { // as 1.0.0 leaves it
		t.Fatal(err)
	}
	doctor(older, 0, "warn", open...)
	if nacosenv.Marked(older) {
		t.Error("a start has marked an older directory")
	}
}

func TestNacosImage_AnEmbeddedDatabaseBeginsUnderTheProtection(t *testing.T) {
	dir := t.TempDir()
	if log := wantResponses(t, dir, 200, "protection is on", "MODE=standalone"); !strings.Contains(log, "ROLLCALL_AWAIT_IMPORT") {
		t.Errorf("no warning in\n%s", log)
	}
	wantResponses(t, dir, 200, "protection is on")
	wantResponses(t, dir, 200, "not been imported", "MODE=standalone", "ROLLCALL_AWAIT_IMPORT=true")

	dir = t.TempDir()
	wantResponses(t, dir, 200, "not exist", "MODE=standalone", "ROLLCALL_AWAIT_IMPORT=false")
	wantResponses(t, dir, 200, "not exist", "MODE=standalone") // the node is no longer new
}

func TestNacosImage_AnEmptyNodeOfAClusterNeedsJoin(t *testing.T) {
	cluster := map[string]string{"NACOS_AUTH_TOKEN": "x", "MODE": "cluster", "EMBEDDED_STORAGE": "embedded"}
	checkCase{env: cluster, code: 2, says: []string{"--join is not set", "MODE=standalone"}}.run(t)
	checkCase{env: cluster, args: []string{"--check=false"}, code: 2, says: []string{"--join is not set"}}.run(t)
}

func TestServe_LetsOtherMachinesInOnlyByADecision(t *testing.T) {
	for name, c := range map[string]struct {
		env         []string
		list, admin int
	}{
		"nothing set":             {nil, http.StatusForbidden, http.StatusForbidden},
		"Nacos 3.3's variables":   {[]string{"NACOS_AUTH_TOKEN=x"}, http.StatusForbidden, http.StatusForbidden},
		"ROLLCALL_AUTH=false":     {[]string{"ROLLCALL_AUTH=false"}, http.StatusOK, http.StatusOK},
		"NACOS_AUTH_ENABLE=false": {[]string{"NACOS_AUTH_ENABLE=false"}, http.StatusOK, http.StatusOK},
		"a guarded admin API":     {[]string{"NACOS_AUTH_ENABLE=false", "NACOS_AUTH_ADMIN_ENABLE=true"}, http.StatusOK, http.StatusForbidden},
	} {
		t.Run(name, func(t *testing.T) {
			// A trusted proxy never counts as the node's own machine.
			p, _ := inImage(t, freeport.FreeAddress(t), t.TempDir(), append(c.env, "ROLLCALL_TRUSTED_PROXIES=127.0.0.1")...)
			p.until(t, "is ready", func() bool { status, _ := p.ask(http.MethodGet, "/readyz"); return status == http.StatusOK })
			for target, want := range map[string]int{"/nacos/v1/ns/service/list?pageNo=1&pageSize=1": c.list,
				"/nacos/v3/admin/ns/service/list?pageNo=1&pageSize=1": c.admin, "/api/v1/backup": http.StatusUnauthorized} {
				if status, body := p.ask(http.MethodGet, target); status != want {
					t.Errorf("%s: %d %.200s, want %d", target, status, body, want)
				}
			}
		})
	}
}
