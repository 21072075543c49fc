//go:build compose

package compose

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// The command is typed as it stands, except for the names and the port, which may be in use on this machine.
func TestReadme_ItsContainerServesTheHostWithoutAnAccount(t *testing.T) {
	s := newStack(t)
	command := dockerRunIn(t, "README.md")
	if translated := dockerRunIn(t, "README.zh.md"); translated != command {
		t.Errorf("README.zh.md has %q", translated)
	}
	address := strings.TrimSuffix(strings.TrimPrefix(base("n1"), "http://"), "/nacos/v1/ns")
	own := strings.NewReplacer("--name rollcall", "--name "+s.project, "rollcall-data", s.project, "127.0.0.1:8848", address, "127.0.0.1:9848", "127.0.0.1:")
	t.Cleanup(func() {
		s.docker("rm", "--force", s.project)
		s.docker("volume", "rm", s.project)
	})
	s.run("sh", "-c", own.Replace(command))
	s.until("healthy container", func() bool {
		return s.docker("inspect", "--format", "{{.State.Health.Status}}", s.project) == "healthy"
	})
	if err := register("n1", kept, 1, false); err != nil {
		t.Error(err)
	}
}

func dockerRunIn(t *testing.T, file string) string {
	t.Helper()
	page, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	command := regexp.MustCompile(`(?m)^docker run .*$`).Find(page)
	if command == nil {
		t.Fatalf("%s has no docker run", file)
	}
	return string(command)
}
