package releases

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/tarzst"
)

// size is the number of nodes in a run.
type size int

const (
	one   size = 1
	three size = 3
)

var sizes = []size{one, three}

func (s size) String() string {
	if s == one {
		return "one"
	}
	return "three"
}

func (s size) other() size {
	if s == one {
		return three
	}
	return one
}

// The names below the folder of a run.
const (
	killed        = "killed"
	stopped       = "stopped"
	backupFile    = "backup"
	backupKeyFile = "backup-key"
	factsFile     = "facts.json"
)

// The account with which each run ends. Like all secrets here, its password has protected nothing.
const (
	userName     = "user-log"
	userPassword = "a-password-密码"
)

// facts are what a test needs to know about a run, besides its contents.
type facts struct {
	Level uint32
	// Ended is when the last node stopped.
	Ended time.Time
	// Tokens has the login token of each user and the secret of each API token, by name.
	Tokens map[string]string
	// Digest is that of the state after the entry at Index, shortly before the kill. 0.1.0 reported none.
	Digest string
	Index  uint64
}

// fixture is what a run of a release has left.
type fixture struct {
	facts
	size     size
	files    fs.FS
	contents []answer
}

func archivePath(version string) string {
	return filepath.Join("testdata", version+".tar.zst")
}

func contentsPath(version string, s size) string {
	return filepath.Join("testdata", version+"-"+s.String()+".txt")
}

// release is a line of .ci/releases.
type release struct {
	version string
	level   uint32
}

// allReleases is 0.1.0 and those of .ci/releases, so that a new release cannot go without a fixture.
func allReleases(t *testing.T) []release {
	t.Helper()
	list, err := os.ReadFile(filepath.Join("..", "..", "..", ".ci", "releases"))
	must(t, err)
	all := []release{{"0.1.0", 1}}
	for line := range strings.Lines(string(list)) {
		var r release
		var commit string
		_, err := fmt.Sscan(line, &r.version, &commit, &r.level)
		must(t, err)
		all = append(all, r)
	}
	return all
}

func load(t *testing.T, version string, s size) *fixture {
	t.Helper()
	archive, err := tarzst.Unpack(archivePath(version))
	if err != nil {
		t.Fatalf("%v; if the release is new, record it as docs/releasing.md says", err)
	}
	f := &fixture{size: s}
	f.files, err = fs.Sub(archive, s.String())
	must(t, err)
	must(t, json.Unmarshal(f.read(t, factsFile), &f.facts))
	f.contents, err = readContents(contentsPath(version, s))
	must(t, err)
	return f
}

func (f *fixture) read(t *testing.T, name string) []byte {
	t.Helper()
	data, err := fs.ReadFile(f.files, name)
	must(t, err)
	return data
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
