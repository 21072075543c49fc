package cluster

import (
	"context"
	"net/netip"
	"os"
	"testing/synctest"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// Kill ends the node without a handover or a last snapshot, and keeps only its files. It needs virtual time.
//
// Goroutines cannot be killed. So the node loses its sockets and is stopped unseen, and Dir becomes a
// copy of its files as they are now.
func (m *Member) Kill() {
	t := m.c.t
	t.Helper()
	if !virtual() {
		t.Fatal("Kill needs memnet.Test; test/e2e kills real processes")
	}
	node := m.Node
	if node == nil {
		return
	}
	synctest.Wait() // nothing writes to the files now
	image, err := os.MkdirTemp(m.c.dir, m.ID+"-")
	if err == nil {
		err = os.CopyFS(image, os.DirFS(m.Dir))
	}
	if err != nil {
		t.Fatal(err)
	}
	m.Dir, m.Node = image, nil
	m.c.faults.Add(1)
	m.unplug()
	var grpcAddr string
	if grpc := node.GRPC(); grpc != nil {
		grpcAddr = grpc.Addr().String()
	}
	memnet.Current().CloseAll(func(local netip.AddrPort) bool {
		return local.Addr() == hostOf(m.index) || local.String() == node.HTTPAddr() || local.String() == grpcAddr
	})
	m.c.killed.Go(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
		defer cancel()
		_ = node.Stop(ctx) // it complains of its sockets
	})
}
