package cluster

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// dialed tells whether the other end of an accepted connection belongs to the node's process.
// All nodes dial from the same address, so only /proc knows. It is false when /proc does not say.
func (c *Cluster) dialed(n *Node, in net.Conn) bool {
	p := c.processOf(n)
	if p == nil {
		return false
	}
	socket := "socket:[" + inode(in.RemoteAddr(), in.LocalAddr()) + "]"
	files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", p.PID()))
	return slices.ContainsFunc(files, func(file string) bool {
		target, _ := os.Readlink(file)
		return target == socket
	})
}

// inode finds a socket in the kernel's table, whose columns 2, 3 and 10 are local address,
// remote address and inode.
func inode(local, remote net.Addr) string {
	port := func(a net.Addr) string { return fmt.Sprintf(":%04X", a.(*net.TCPAddr).Port) }
	from, to := port(local), port(remote)
	table, _ := os.ReadFile("/proc/net/tcp")
	for line := range strings.Lines(string(table)) {
		if f := strings.Fields(line); len(f) >= 10 && strings.HasSuffix(f[1], from) && strings.HasSuffix(f[2], to) {
			return f[9]
		}
	}
	return ""
}
