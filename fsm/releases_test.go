package fsm

import (
	"encoding/gob"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/klauspost/compress/zstd"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// recordedEntry is an entry of a release's log with what it led to there. A stored log is a compressed
// gob of them, so the fields keep their names.
type recordedEntry struct {
	Index, Term uint64
	Type        raft.LogType
	Data        []byte
	Outcome     entryOutcome
}

// entryOutcome is what members of different releases must agree on after an entry.
type entryOutcome struct {
	Digest  string // its first bytes, because digests do not compress
	Results string // without the wording of refusals
}

func (o entryOutcome) String() string {
	return fmt.Sprintf("digest %x, results:%s", o.Digest, o.Results)
}

func (e recordedEntry) applyTo(f *FSM) entryOutcome {
	results, _ := f.Apply(&raft.Log{Index: e.Index, Term: e.Term, Type: e.Type, Data: e.Data}).([]command.Result)
	_, digest := f.Digest()
	outcome := entryOutcome{Digest: string(digest[:4])}
	for _, r := range results {
		if r.Err != nil {
			outcome.Results += fmt.Sprintf(" [code %d]", r.Err.Code)
		} else {
			outcome.Results += fmt.Sprintf(" [changed %t, skipped %d]", r.Changed, r.Skipped)
		}
	}
	return outcome
}

// A failure means that this build diverges from that release in one cluster, or on its data. The logs are
// never rewritten: put the changed rule behind a new feature level.
func TestReleases_LogsLeadToTheSameDigestsAndResults(t *testing.T) {
	for _, version := range releasedVersions(t) {
		t.Run(version, func(t *testing.T) {
			f := newFSM(t, Options{})
			for _, e := range readReleaseLog(t, version) {
				got := e.applyTo(f)
				if got != e.Outcome {
					t.Fatalf("entry %d at feature level %d:%s\nthis build:  %s\nthe release: %s",
						e.Index, f.FeatureLevel(), describeCommands(e.Data), got, e.Outcome)
				}
			}
		})
	}
}

func describeCommands(data []byte) string {
	entry, err := codec.DecodeEntry(data)
	if err != nil {
		return " " + err.Error()
	}
	var text strings.Builder
	for _, c := range entry.Commands {
		fmt.Fprintf(&text, "\n  %T %.400q", c, fmt.Sprintf("%+v", c))
	}
	return text.String()
}

// releasedVersions is 0.1.0 and those of .ci/releases, so that a new release cannot go without a log.
func releasedVersions(t *testing.T) []string {
	t.Helper()
	list, err := os.ReadFile(filepath.Join("..", ".ci", "releases"))
	if err != nil {
		t.Fatal(err)
	}
	versions := []string{"0.1.0"}
	for row := range slices.Chunk(strings.Fields(string(list)), 3) {
		versions = append(versions, row[0])
	}
	return versions
}

func releaseLogPath(version string) string {
	return filepath.Join("testdata", "release-"+version+".gob.zst")
}

func readReleaseLog(t *testing.T, version string) []recordedEntry {
	t.Helper()
	file, err := os.Open(releaseLogPath(version))
	if err != nil {
		t.Fatalf("%v; at the release's commit, run: go test ./fsm -run TestReleases_Record -record-release %s", err, version)
	}
	defer file.Close()
	unzip, err := zstd.NewReader(file, zstd.WithDecoderConcurrency(1))
	if err != nil {
		t.Fatal(err)
	}
	defer unzip.Close()
	var entries []recordedEntry
	err = gob.NewDecoder(unzip).Decode(&entries)
	if err != nil || len(entries) == 0 {
		t.Fatalf("%s has %d entries: %v", file.Name(), len(entries), err)
	}
	return entries
}
