package cluster

import (
	"fmt"
	"os"
	"os/exec"
	"syscall"
)

// Dir is the node's data directory.
func (n *Node) Dir() string { return n.dir }

// MountDisk gives a node that has not run yet a file system of its own, in memory, with this many free bytes.
// Nothing unmounts it, so the caller must have a mount namespace of its own.
func (n *Node) MountDisk(free uint64) error {
	if err := os.MkdirAll(n.dir, 0o700); err != nil {
		return err
	}
	return n.mount("-t", "tmpfs", "-o", fmt.Sprint("mode=700,size=", free), "tmpfs")
}

// LeaveFree resizes the disk from MountDisk so that it has this many free bytes.
func (n *Node) LeaveFree(free uint64) error {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(n.dir, &fs); err != nil {
		return err
	}
	return n.mount("-o", fmt.Sprint("remount,size=", (fs.Blocks-fs.Bfree)*uint64(fs.Bsize)+free))
}

func (n *Node) mount(args ...string) error {
	if out, err := exec.Command("mount", append(args, n.dir)...).CombinedOutput(); err != nil {
		return fmt.Errorf("mount the disk of %s: %w: %s", n.ID, err, out)
	}
	return nil
}
