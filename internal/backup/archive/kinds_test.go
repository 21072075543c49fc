package archive

import (
	"bytes"
	"io"
	"testing"

	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func countKinds(snapshot io.Reader) map[codec.RecordKind]int {
	counts := make(map[codec.RecordKind]int)
	must(eachRecord(snapshot, func(r record) error {
		counts[r.kind]++
		return nil
	}))
	return counts
}

// The newest snapshot fixture must hold every kind, so a new kind fails here until a state stores
// it, writes it again and restores it from a backup.
func TestEveryRecordKind_PassesThroughSnapshotBackupAndRestore(t *testing.T) {
	source := newest()
	written := countKinds(bytes.NewReader(bytesOf(source.Capture().Write)))
	live := withMirrorsOf(source)
	live.Globals = codec.Globals{ClusterID: "own", Level: codec.Level}
	file := must(open(bytesOf(backupOf(source).Write)))
	saved := countKinds(file.Snapshot())
	restored := countKinds(bytes.NewReader(bytesOf(restore(file, live).Capture().Write)))

	for _, kind := range codec.RecordKinds() {
		info, want := kind.Info(), 0
		if info.InBackup {
			want = written[kind]
		}
		if written[kind] == 0 || saved[kind] != want {
			t.Errorf("%s: %d records in the snapshot, %d in the backup, want %d", info.Name, written[kind], saved[kind], want)
		}
		if info.InBackup && restored[kind] != want {
			t.Errorf("%s: %d records after a restore, want %d", info.Name, restored[kind], want)
		}
	}
}

var exact = apiv1.RestoreOptions{Exact: true}
