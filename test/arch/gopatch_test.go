package arch

import (
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"
)

// A toolchain line makes an older Go download a compiler, and a patch number in the go line makes it refuse to build.
func TestGoMod_AnyPatchReleaseBuilds(t *testing.T) {
	text, err := os.ReadFile("../../go.mod")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`(?m)^go 1\.\d+\.0$`).Match(text) || regexp.MustCompile(`(?m)^toolchain `).Match(text) {
		t.Error("go.mod must ask for the first release of a version of Go, and name no toolchain")
	}
}

func TestWorkflows_TakeTheNewestPatchOfGo(t *testing.T) {
	files, err := filepath.Glob("../../.github/workflows/*.yml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no workflows: %v", err)
	}
	newest := regexp.MustCompile(`go-version: "1\.\d+".*\n +check-latest: true\n`)
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if strings.Count(string(text), "actions/setup-go") != len(newest.FindAll(text, -1)) {
			t.Errorf("%s: setup-go needs a version without a patch number, and check-latest", filepath.Base(file))
		}
	}
}

func TestGoPatch_WarnsOfAnOlderGo(t *testing.T) {
	var minor, patch int
	if _, err := fmt.Sscanf(runtime.Version(), "go1.%d.%d", &minor, &patch); err != nil {
		t.Skipf("%s has no patch number", runtime.Version())
	}
	release := func(minor, patch int) string { return fmt.Sprintf("1.%d.%d", minor, patch) }
	for name, c := range map[string]struct {
		proxy   string
		warning string
	}{
		"newest":   {proxy: proxyWith(t, release(minor, patch), release(minor+1, patch+1))},
		"older":    {proxy: proxyWith(t, release(minor, patch), release(minor, patch+100)), warning: "lacks the fixes of Go " + release(minor, patch+100)},
		"no proxy": {proxy: "off", warning: "did not say"},
	} {
		t.Run(name, func(t *testing.T) {
			script := exec.Command("../../scripts/gopatch.sh")
			script.Env = append(os.Environ(), "GOPROXY="+c.proxy, "GOMODCACHE="+t.TempDir(), "GOSUMDB=off")
			out, err := script.CombinedOutput()
			if err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			warned := len(out) > 0
			if warned != (c.warning != "") || !strings.Contains(string(out), c.warning) {
				t.Errorf("printed %q, want %q", out, c.warning)
			}
		})
	}
}

// proxyWith returns the URL of a module proxy in a folder, with these releases of Go.
func proxyWith(t *testing.T, releases ...string) string {
	root := t.TempDir()
	dir := filepath.Join(root, "golang.org", "toolchain", "@v")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		t.Fatal(err)
	}
	files := map[string]string{"list": ""}
	for _, release := range releases {
		version := "v0.0.1-go" + release + ".linux-amd64"
		files["list"] += version + "\n"
		files[version+".info"] = fmt.Sprintf(`{"Version":%q}`, version)
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return (&url.URL{Scheme: "file", Path: root}).String()
}
