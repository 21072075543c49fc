package releases

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/security/agefile"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// downtime passes between the end of a run and its test, in whichever year that runs. It is shorter than the life of
// the recorded login tokens, drains and instances.
const downtime = time.Hour

// afterDowntime runs a test in virtual time, with the clock set from the fixture.
func afterDowntime(t *testing.T, f *fixture, test func(*testing.T, *fixture)) {
	memnet.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(f.Ended.Add(downtime)))
		test(t, f)
	})
}

// eachRun runs a test on both runs of each release from a feature level on.
func eachRun(t *testing.T, fromLevel uint32, test func(*testing.T, *fixture)) {
	for _, r := range allReleases(t) {
		if r.level < fromLevel {
			continue
		}
		for _, s := range sizes {
			t.Run(r.version+"/"+s.String(), func(t *testing.T) {
				afterDowntime(t, load(t, r.version, s), test)
			})
		}
	}
}

func TestKilledNodes_ReplayTheirLogsAndOpenWhole(t *testing.T) {
	eachRun(t, 1, func(t *testing.T, f *fixture) {
		s := stored(t, f, killed)
		s.start(s.Members()...)
		s.checkReplay()
		s.awaitHighestLevel()
		s.checkWhole(ofTheProcess)
	})
}

func TestStoppedNodes_OpenWhole(t *testing.T) {
	eachRun(t, 1, func(t *testing.T, f *fixture) {
		s := stored(t, f, stopped)
		s.start(s.Members()...)
		s.awaitHighestLevel()
		s.checkWhole(ofTheProcess)
	})
}

// Each backup goes into a cluster of the other size.
func TestBackups_RestoreWholeIntoANewCluster(t *testing.T) {
	eachRun(t, nativeLevel, func(t *testing.T, f *fixture) {
		s := empty(t, f, f.size.other())
		s.start(s.Members()...)
		s.awaitHighestLevel()
		s.restore(plainBackup(t, f))
		s.checkWhole(afterARestore)
	})
}

// A dead member keeps the level from rising all the way, but must not keep the others from serving.
func TestTwoOfThree_ServeAllAndTheThirdFollows(t *testing.T) {
	afterDowntime(t, load(t, "0.2.0", three), func(t *testing.T, f *fixture) {
		s := stored(t, f, killed)
		s.start(s.Members()[:2]...)
		s.checkWhole(ofTheProcess)

		s.start(s.Members()[2])
		s.checkReplay()
		s.awaitHighestLevel()
		s.checkWhole(ofTheProcess)
	})
}

func TestOneSurvivor_ServesAllAfterARecovery(t *testing.T) {
	afterDowntime(t, load(t, "0.2.0", three), func(t *testing.T, f *fixture) {
		s := stored(t, f, killed)
		survivor := s.Members()[0]
		report, err := server.Recover(survivor.Dir, false)
		must(t, err)
		if !slices.Equal(report.Dropped, []string{"n2", "n3"}) {
			t.Errorf("the recovery has dropped %v", report.Dropped)
		}
		s.start(survivor)
		s.awaitHighestLevel()
		s.checkWhole(afterARecovery)
	})
}

func plainBackup(t *testing.T, f *fixture) io.Reader {
	saved := bytes.NewReader(f.read(t, backupFile))
	if !isEncrypted(f.Level, f.size) {
		return saved
	}
	keyFile := filepath.Join(t.TempDir(), backupKeyFile)
	must(t, os.WriteFile(keyFile, f.read(t, backupKeyFile), 0o600))
	keys, err := agefile.ReadIdentities(keyFile)
	must(t, err)
	plain, _, err := keys.Decrypt(io.NewSectionReader(saved, 0, saved.Size()))
	must(t, err)
	return plain
}
