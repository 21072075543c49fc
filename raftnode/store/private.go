package store

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path"
	"runtime"
	"slices"

	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
)

const snapshotPattern = "snapshots/[0-9]*-[0-9]*-[0-9]*"

// ownPaths match what any package writes into a data directory, which may also hold its user's files.
var ownPaths = []string{
	fileName, walDir, walDir + "/*.wal",
	"snapshots", snapshotPattern, snapshotPattern + "/" + metaFile, snapshotPattern + "/" + stateFile,
	"node.json", "second-cluster", "applied", "replaced", "recovered", "recovery.log",
	"audit", "audit/audit*.log*", "consumers", "restore.tmp", "restore.tmp/*",
	"auth-mode", "nacos-env.json", "created-after-1.0.0",
}

func isOwn(name string) bool {
	return slices.ContainsFunc(ownPaths, func(pattern string) bool {
		whole, _ := path.Match(pattern, name)
		unfinished, _ := path.Match(pattern+".*"+atomicfile.Partial, name)
		return whole || unfinished
	})
}

// makePrivate takes the permissions of group and others from the node's own files in dir, and from each folder that holds
// nothing else. It follows no link below dir, goes on after an error, and returns the first.
func makePrivate(dir string) error {
	if runtime.GOOS == "windows" { // files inherit their folder's access list
		return nil
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	onlyOwn, err := restrictEntries(root, ".")
	if onlyOwn {
		_ = restrict(root, ".") // a volume's top often belongs to root, and its content is private anyway
	}
	return err
}

// restrictEntries also reports whether the folder holds nothing of somebody else.
func restrictEntries(root *os.Root, folder string) (onlyOwn bool, first error) {
	entries, err := fs.ReadDir(root.FS(), folder)
	if err != nil {
		return false, err
	}
	onlyOwn = true
	for _, entry := range entries {
		name := path.Join(folder, entry.Name())
		own := true
		var err error
		switch {
		case name == "lost+found": // comes with a volume
		case !isOwn(name):
			own = false
		case entry.Type().IsRegular():
			err = restrict(root, name)
		case entry.IsDir():
			own, err = restrictEntries(root, name)
			if own {
				err = cmp.Or(err, restrict(root, name))
			}
		}
		onlyOwn = onlyOwn && own
		first = cmp.Or(first, err)
	}
	return onlyOwn, first
}

// restrict leaves a sticky folder alone, which is meant for all, like /tmp.
func restrict(root *os.Root, name string) error {
	info, err := root.Lstat(name)
	if err != nil {
		return err
	}
	if info.Mode()&0o077 == 0 || info.Mode()&fs.ModeSticky != 0 {
		return nil
	}
	mode := info.Mode() & 0o600
	if info.IsDir() {
		mode = info.Mode() & 0o700
	}
	f, err := root.Open(name) // root.Chmod calls fchmodat2, which older seccomp filters refuse
	if err != nil {
		return err
	}
	return errors.Join(f.Chmod(mode), f.Close())
}
