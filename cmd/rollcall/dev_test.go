//go:build unix

package main

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
)

// launch runs serve as a process, $ROLLCALL_BINARY if that is set, and does not wait for it.
func launch(tb testing.TB, address string, env []string, args ...string) (*process, *lines) {
	tb.Helper()
	self, err := os.Executable()
	if err != nil {
		tb.Fatal(err)
	}
	p, log := &process{http: address, ended: make(chan struct{})}, new(lines)
	p.cmd = exec.Command(cmp.Or(os.Getenv("ROLLCALL_BINARY"), self), append([]string{"serve", "--http-addr", address}, args...)...)
	p.cmd.Env, p.cmd.Stdout, p.cmd.Stderr = append([]string{asProcess + "=1"}, env...), log, log
	if err := p.cmd.Start(); err != nil {
		tb.Fatal(err)
	}
	go func() { defer close(p.ended); _ = p.cmd.Wait() }()
	tb.Cleanup(func() {
		if p.end(syscall.SIGKILL); tb.Failed() {
			tb.Log(log)
		}
	})
	return p, log
}

func (p *process) end(signal syscall.Signal) (exitCode int) {
	_ = p.cmd.Process.Signal(signal)
	<-p.ended
	return p.cmd.ProcessState.ExitCode()
}

// folderOf makes a folder of paths, each followed by its content.
func folderOf(tb testing.TB, files ...string) string {
	dir := tb.TempDir()
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		if err := cmp.Or(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(files[i+1]), 0o600)); err != nil {
			tb.Fatal(err)
		}
	}
	return dir
}

func wantEntries(t *testing.T, dir string, want int) {
	t.Helper()
	if entries, err := os.ReadDir(dir); err != nil || len(entries) != want {
		t.Errorf("the directory holds %v, want %d entries: %v", entries, want, err)
	}
}

const (
	readConfig = "/nacos/v1/cs/configs?group=G&dataId="
	insert     = "INSERT INTO config_info (data_id, group_id, content, tenant_id) VALUES "
)

func TestDev_IsSeededFromItsFirstResponse(t *testing.T) {
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	if err := cmp.Or(archive.AddFS(os.DirFS(folderOf(t, "G/c", "from a zip"))), archive.Close()); err != nil {
		t.Fatal(err)
	}
	dump := folderOf(t, "a=b.sql", insert+"('a', 'G', 'dump', ''), ('b', 'G', 'dump', 'prod');") + "/a=b.sql"
	p, log := launch(t, freeport.FreeAddress(t), []string{"TMPDIR=" + t.TempDir(), "ROLLCALL_NAMESPACE=other", "MYSQL_SERVICE_HOST=db"},
		"--dev", "--grpc-addr", "off", "--seed", dump, "--seed", "zipped="+folderOf(t, "a.zip", packed.String())+"/a.zip",
		"--seed", folderOf(t, "G/a", "folder", "G/web.yaml", "server:\n  port:\u00a08080\n"), "--seed", "internal/nacosdump/testdata/mariadb-empty.sql",
		"--seed", folderOf(t, "beta.sql", "INSERT INTO config_info_beta (data_id, group_id, content, beta_ips) VALUES ('d', 'G', 'x', '127.0.0.9');")+"/beta.sql")
	p.until(t, "is ready", func() bool {
		ready, _ := p.ask(http.MethodGet, "/readyz")
		if status, text := p.ask(http.MethodGet, readConfig+"a"); text != "folder" && (ready == 200 || status != 0 && status != 503) {
			t.Fatalf("/readyz gives %d, and then a read %d %s", ready, status, text)
		}
		return ready == 200
	})
	p.until(t, "has printed the seed's warning", func() bool { return strings.Contains(log.String(), "web.yaml: Warning: ") })
	p.until(t, "has logged its start", func() bool { return strings.Contains(log.String(), "node is ready") })
	if strings.Contains(log.String(), "reaches no listener") {
		t.Error("a seed warns that nobody listens before the start")
	}
	for path, want := range map[string]string{
		"/api/v1/subscribers/wait?service=shop&timeout=0s": `"done":true`,
		"/api/v1/namespaces":         "开发",
		readConfig + "b&tenant=prod": "dump", readConfig + "b": "not exist", readConfig + "c&tenant=zipped": "from a zip",
	} {
		if _, text := p.ask(http.MethodGet, path); !strings.Contains(text, want) {
			t.Errorf("%s: %s", path, text)
		}
	}
}

func TestDev_ChoosesPortsAndKeepsNothing(t *testing.T) {
	volume := t.TempDir()
	start := func() *process {
		// As in the image, which has a data directory and no /tmp.
		p, log := launch(t, ":0", []string{"TMPDIR=" + volume + "/none", "ROLLCALL_DATA_DIR=" + volume}, "--dev")
		ready := regexp.MustCompile(`node is ready: console=http://127\.0\.0\.1:(\d+)/`)
		p.until(t, "is ready", func() bool { return ready.MatchString(log.String()) })
		port, _ := strconv.Atoi(ready.FindStringSubmatch(log.String())[1])
		grpc, err := net.Dial("tcp", fmt.Sprint("127.0.0.1:", port+1000))
		if err != nil {
			t.Fatal(err)
		}
		_ = grpc.Close()
		p.http = fmt.Sprint("127.0.0.1:", port)
		before, _ := p.ask(http.MethodGet, readConfig+"a")
		if _, text := p.ask(http.MethodPost, readConfig+"a&content=1"); before != 404 || text != "true" {
			t.Fatalf("a read gives %d, a publish %s", before, text)
		}
		return p
	}
	first, killed := start(), start()
	killed.end(syscall.SIGKILL)
	wantEntries(t, volume, 2)
	last := start()
	wantEntries(t, volume, 2)
	if a, b := first.end(syscall.SIGTERM), last.end(syscall.SIGINT); a != 0 || b != 0 {
		t.Errorf("exit codes %d and %d", a, b)
	}
	wantEntries(t, volume, 0)
}

func TestDev_FailsOnABadSeed(t *testing.T) {
	files := folderOf(t, "cut.sql", insert+"('a', 'G", "row.sql", insert+"('a', 'G', '1', ''), ('b', 'G', now(), '');", "a.yaml", "a: 1", "cut.zip", "PK\x03\x04")
	seeds := map[string]string{
		"": "neither may be empty", "=" + files: "neither may be empty", files + "/none": "no such file", t.TempDir(): "holds no configuration",
		files + "/cut.sql": "cut off", files + "/row.sql": "public/G/b: line 1", files + "/./row.sql": "start without it",
		files + "/a.yaml": "is not a zip", files + "/cut.zip": "cut.zip: ",
		"prod=" + files + "/row.sql": "its own namespaces", "a b=" + files: "namespace", folderOf(t, "a", "1", "b.json", "{"): "b.json: not valid JSON",
	}
	temporary := t.TempDir()
	t.Setenv("TMPDIR", temporary)
	for seed, want := range seeds {
		var out bytes.Buffer
		if code := run(t.Context(), []string{"serve", "--dev", "--http-addr", ":0", "--seed", seed}, &out, &out); code != 2 || !strings.Contains(out.String(), want) {
			t.Errorf("%q: exit %d, want %q in %s", seed, code, want, &out)
		}
	}
	wantEntries(t, temporary, 0)
}

func TestDev_Settings(t *testing.T) {
	for name, c := range map[string]checkCase{
		"loopback": {args: []string{"--dev", "--dns-addr", ":53"}, says: []string{"http-addr 127.0.0.1:8848 --dev", "dns-addr 127.0.0.1:53", "push-addr 127.0.0.1:0"}},
		"meant":    {args: []string{"--dev", "--http-addr", "0.0.0.0:8848"}, says: []string{"http-addr 0.0.0.0:8848 flag", "auth false --dev"}},
		"leftover": {args: []string{"--dev"}, file: "grpc-addr: 0.0.0.0:9848", code: 2, says: []string{"listens on loopback, but rc.yaml"}},
		"cluster":  {args: []string{"--dev", "--join", "a:1", "--data-dir", "d"}, code: 2, says: []string{"no --join", "no --data-dir"}},
		"seed":     {args: []string{"--seed", "."}, code: 2, says: []string{"--seed needs --dev"}},
		"variable": {env: map[string]string{"ROLLCALL_DEV": "true"}, says: []string{"ROLLCALL_DEV is no setting", "data-dir ./rollcall-data"}},
	} {
		t.Run(name, func(t *testing.T) { c.run(t) })
	}
}

func TestDev_LeavesTheAuditLogOfARealNodeAlone(t *testing.T) {
	logs := t.TempDir()
	p, _ := launch(t, freeport.FreeAddress(t), []string{"TMPDIR=" + t.TempDir(), "ROLLCALL_AUDIT_LOG=" + logs + "/audit.log"}, "--dev", "--grpc-addr", "off")
	p.until(t, "takes a publish", func() bool {
		_, text := p.ask(http.MethodPost, readConfig+"a&content=1")
		return text == "true"
	})
	p.end(syscall.SIGTERM)
	wantEntries(t, logs, 0)
}
