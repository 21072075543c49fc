package harness

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// MountDisk makes dir a file system of its own, in memory, with this many free bytes.
func MountDisk(dir string, free uint64) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	return mount(dir, "-t", "tmpfs", "-o", fmt.Sprint("mode=700,size=", free), "tmpfs")
}

// LeaveFree resizes a disk from MountDisk so that it has this many free bytes.
func LeaveFree(dir string, free uint64) error {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(dir, &fs); err != nil {
		return err
	}
	return mount(dir, "-o", fmt.Sprint("remount,size=", (fs.Blocks-fs.Bfree)*uint64(fs.Bsize)+free))
}

func mount(dir string, args ...string) error {
	if out, err := exec.Command("mount", append(args, dir)...).CombinedOutput(); err != nil {
		return fmt.Errorf("mount %s: %w: %s", dir, err, out)
	}
	return nil
}
