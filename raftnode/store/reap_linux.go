package store

import (
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// heldFiles are large snapshots that are kept open while the library removes the oldest. Freeing all
// blocks of such a file at once holds up the log's syncs, above all on a disk that discards them.
type heldFiles []*os.File

// holdSnapshots opens the large snapshots in dir. One that cannot be opened is freed at once as usual.
func holdSnapshots(dir string) (held heldFiles) {
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		path := filepath.Join(dir, e.Name(), stateFile)
		if info, err := os.Stat(path); err != nil || info.Size() <= syncEvery || isTemporary(e.Name()) {
			continue
		}
		if file, err := os.OpenFile(path, os.O_WRONLY, 0); err == nil {
			held = append(held, file)
		}
	}
	return held
}

// release closes the files, and first frees those that were removed piece by piece.
func (h heldFiles) release() {
	for _, file := range h {
		for size := abandonedSize(file) - syncEvery; size > 0; size -= syncEvery {
			if file.Truncate(size) != nil || file.Sync() != nil {
				break // closing frees the rest
			}
		}
		file.Close()
	}
}

// abandonedSize is the size of a file that has no name and is open nowhere else, and 0 for any other:
// a follower may still be sent that snapshot, or an operator may have linked it or be copying it.
func abandonedSize(file *os.File) int64 {
	var stat unix.Stat_t
	if unix.Fstat(int(file.Fd()), &stat) != nil || stat.Nlink > 0 {
		return 0
	}
	// The kernel grants a write lease only to the sole opener.
	if _, err := unix.FcntlInt(file.Fd(), unix.F_SETLEASE, unix.F_WRLCK); err != nil {
		return 0
	}
	return stat.Size
}
