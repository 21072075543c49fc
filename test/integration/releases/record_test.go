package releases

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/tarzst"
)

var (
	recordRelease = flag.String("record-release", "", "the `version` whose fixture TestRecord writes")
	recordBinary  = flag.String("record-binary", "", "the absolute `path` of that release's binary")
)

// TestRecord runs the binary of a release, and writes its fixture. It needs Linux, for the addresses 127.0.1.N.
func TestRecord(t *testing.T) {
	if *recordRelease == "" {
		t.Skip("no -record-release")
	}
	_, err := os.Stat(archivePath(*recordRelease))
	if err == nil {
		t.Fatalf("%s exists, and a fixture is never rewritten", archivePath(*recordRelease))
	}
	tree := t.TempDir()
	contents := map[size][]answer{}
	for _, s := range sizes {
		r := &recorder{processes: newProcesses(t, *recordBinary, s), out: filepath.Join(tree, s.String())}
		r.Level = levelOf(t, *recordRelease)
		contents[s] = r.record()
	}
	if t.Failed() {
		return
	}
	for _, s := range sizes {
		must(t, writeContents(contentsPath(*recordRelease, s), contents[s]))
	}
	must(t, tarzst.Pack(archivePath(*recordRelease), os.DirFS(tree)))
}

func levelOf(t *testing.T, version string) uint32 {
	for _, r := range allReleases(t) {
		if r.version == version {
			return r.level
		}
	}
	t.Fatalf("add %s to .ci/releases first", version)
	return 0
}

// recorder makes one run of a release.
type recorder struct {
	*processes
	facts
	out string // the folder of the run
}

func (r *recorder) record() []answer {
	must(r.t, os.MkdirAll(r.out, 0o700))
	r.start()
	r.becomeAdmin()
	r.awaitLevel()

	r.store(namespaces[0])
	r.logIn("user-"+namespaces[0], userPassword) // before the second rotation of the key
	r.fillUntilSnapshots()
	snapshots := r.snapshots("*")
	r.store(namespaces[1])
	r.logIn(userName, userPassword)
	r.noteDigest()
	contents := r.readStored()
	r.saveBackup()
	r.kill()
	if !slices.Equal(r.snapshots("*"), snapshots) {
		r.t.Fatal("a later snapshot has taken the log's entries: raise snapshotEntries")
	}
	r.copyData(filepath.Join(r.out, killed))

	r.start()
	r.checkUnchanged(contents)
	r.stop()
	r.copyData(filepath.Join(r.out, stopped))

	r.Ended = time.Now().UTC()
	text, err := json.MarshalIndent(r.facts, "", "  ")
	must(r.t, err)
	r.save(factsFile, text)
	return contents
}

func (r *recorder) save(name string, data []byte) {
	must(r.t, os.WriteFile(filepath.Join(r.out, name), data, 0o600))
}

func (r *recorder) awaitLevel() {
	if r.Level == 1 {
		return
	}
	r.until("the release's feature level", func() bool {
		var status struct{ FeatureLevel uint32 }
		r.get("/api/v1/status", &status)
		return status.FeatureLevel == r.Level
	})
}

// fillUntilSnapshots writes until each node has a snapshot. No release can be asked for one.
func (r *recorder) fillUntilSnapshots() {
	written := 0
	for index := range int(r.size) {
		r.until("a snapshot of "+nodeID(index), func() bool {
			written++
			r.nacos("PUT /ns/operator/switches entry=defaultCacheMillis&value=" + strconv.Itoa(5000+written))
			time.Sleep(30 * time.Millisecond) // what is written after the snapshot takes room from the log
			return len(r.snapshots(nodeID(index))) > 0
		})
	}
}

// noteDigest also waits until all nodes have applied the writes.
func (r *recorder) noteDigest() {
	if r.Level < nativeLevel {
		time.Sleep(70 * time.Second) // the leader puts its digest into the log once a minute
		return
	}
	var verification struct {
		Equal bool
		Index uint64
		Nodes []struct{ Digest string }
	}
	r.get("/api/v1/verification", &verification)
	if !verification.Equal {
		r.t.Fatalf("the nodes differ: %+v", verification)
	}
	r.Index = verification.Index
	r.Digest = verification.Nodes[0].Digest
}

// readStored asks each read of storedData once.
func (r *recorder) readStored() (contents []answer) {
	for _, namespace := range namespaces {
		for _, d := range r.dataOf(namespace) {
			if d.read == "" {
				continue
			}
			a := r.read(d.read)
			if !strings.Contains(a.body, d.shows) && strconv.Itoa(a.status) != d.shows {
				r.t.Fatalf("%s lacks %s: %d %s", d.read, d.shows, a.status, a.body)
			}
			isSame := func(other answer) bool { return other.caller == a.caller && other.target == a.target }
			if !slices.ContainsFunc(contents, isSame) {
				contents = append(contents, a)
			}
		}
	}
	return contents
}

// checkUnchanged shows that the release still has the contents after its restart, so that they hold for the stopped nodes too.
func (r *recorder) checkUnchanged(contents []answer) {
	for _, recorded := range contents {
		again := r.read(recorded.caller + " " + recorded.target)
		for _, line := range differences(recorded, again, ofTheProcess) {
			r.t.Errorf("%s, after the release's own restart: %s", recorded.target, line)
		}
	}
}

func (r *recorder) saveBackup() {
	if r.Level < nativeLevel {
		return
	}
	line := "backup save saved"
	if isEncrypted(r.Level, r.size) {
		key, err := age.GenerateHybridIdentity()
		must(r.t, err)
		r.save(backupKeyFile, []byte(key.String()+"\n"))
		line += " --recipient " + key.Recipient().String()
	}
	r.run(line, "")
	data, err := os.ReadFile(filepath.Join(r.dir, "saved"))
	must(r.t, err)
	r.save(backupFile, data)
}

// isEncrypted says which backups are. Encryption came with the release that has configurations.
func isEncrypted(level uint32, s size) bool { return level >= command.LevelConfigs && s == three }
