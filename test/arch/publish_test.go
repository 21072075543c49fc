package arch

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// refusalStep takes the shell of the step that stops a release.
var refusalStep = regexp.MustCompile(`- name: Refuse .*\n +run: \|\n((?: {10}.*\n)+)`)

func TestReleaseWorkflow_NeedsALicenceAndTheTagOfTheVersion(t *testing.T) {
	workflow, err := os.ReadFile("../../.github/workflows/release.yml")
	if err != nil {
		t.Fatal(err)
	}
	step := refusalStep.FindSubmatch(workflow)
	if step == nil {
		t.Fatal("release.yml has no step that refuses")
	}
	for name, c := range map[string]struct{ file, text, tag, refusal string }{
		"ready":                {"LICENSE", "terms", "v1.2.3", ""},
		"another file name":    {"COPYING.md", "terms", "v1.2.3", ""},
		"no licence":           {"README.md", "terms", "v1.2.3", "no licence file"},
		"an empty licence":     {"LICENSE", "", "v1.2.3", "no licence file"},
		"a licence further in": {"cmd/LICENSE", "terms", "v1.2.3", "no licence file"},
		"another version":      {"LICENSE", "terms", "v1.2.3-rc.1", "asks for v1.2.3"},
		"shell in the tag":     {"LICENSE", "terms", "v$(echo${IFS}1.2.3)", "asks for v1.2.3"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			if err := os.MkdirAll(filepath.Join(dir, "cmd/rollcall"), 0o755); err != nil {
				t.Fatal(err)
			}
			for file, text := range map[string]string{"cmd/rollcall/VERSION": "1.2.3\n", c.file: c.text} {
				if err := os.WriteFile(filepath.Join(dir, file), []byte(text), 0o644); err != nil {
					t.Fatal(err)
				}
			}
			shell := exec.Command("bash", "-eo", "pipefail", "-c", string(step[1]))
			shell.Dir = dir
			shell.Env = append(os.Environ(), "TAG="+c.tag)
			out, err := shell.CombinedOutput()
			refused := err != nil
			if refused != (c.refusal != "") || !strings.Contains(string(out), c.refusal) {
				t.Errorf("ended with %v and printed %q, want the refusal %q", err, out, c.refusal)
			}
		})
	}
}
