package archive

import (
	"bytes"
	"testing"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

func countKinds(snapshot []byte) map[codec.RecordKind]int {
	counts := make(map[codec.RecordKind]int)
	must(eachRecord(bytes.NewReader(snapshot), func(r record) error {
		counts[r.kind]++
		return nil
	}))
	return counts
}

// The newest snapshot fixture must hold every kind, so a new kind fails here until a state stores
// it, writes it again and restores it from a backup.
func TestEveryRecordKind_PassesThroughSnapshotBackupAndRestore(t *testing.T) {
	source := newest()
	written := countKinds(bytesOf(source.Capture().Write))
	live := state.New()
	live.Globals = codec.Globals{ClusterID: "own", Level: codec.Level}
	file := must(open(bytesOf(backupOf(source).Write)))
	restored := countKinds(bytesOf(restore(file, live).Capture().Write))

	for _, kind := range codec.RecordKinds() {
		info, want := kind.Info(), 0
		if info.InBackup {
			want = written[kind]
		}
		if written[kind] == 0 || restored[kind] != want {
			t.Errorf("%s: %d records in the snapshot, %d after a restore, want %d", info.Name, written[kind], restored[kind], want)
		}
	}
}

var exact = apiv1.RestoreOptions{Exact: true}
