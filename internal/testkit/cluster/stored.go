package cluster

import (
	"io/fs"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"testing"

	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/server"
)

// StoredPeer is the peer address of the node with an index in a cluster of FromStored. A data directory
// holds the addresses of all members, so it must have been written under these.
func StoredPeer(index int) netip.AddrPort { return netip.AddrPortFrom(hostOf(index), 17848) }

// FromStored returns a cluster of n stopped nodes, whose data directories are copies of the folders n1, n2, … in dirs.
// The test starts those that it needs. It needs virtual time, where the addresses of StoredPeer are always free.
func FromStored(t testing.TB, dirs fs.FS, n int, tweak func(*server.Options)) *Cluster {
	t.Helper()
	if !virtual() {
		t.Fatal("FromStored needs memnet.Test")
	}
	watchLeaks(t)
	c := &Cluster{
		t:         t,
		dir:       scratch(t),
		size:      n,
		wires:     newWires(n),
		election:  server.DefaultOptions().ElectionTimeout,
		transport: &http.Transport{DialContext: sockets.Dial},
	}
	for index := range n {
		m := c.newMember(tweak)
		m.Peer = StoredPeer(index).String()
	}
	err := os.CopyFS(c.dir, dirs)
	if err != nil {
		t.Fatal(err)
	}
	err = os.WriteFile(filepath.Join(c.dir, "secret"), []byte("a secret for tests only"), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Stop)
	return c
}
