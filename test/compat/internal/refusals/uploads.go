package main

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/test/compat/cluster"
)

const (
	requestMemory = 5 << 20
	uploadBytes   = 96 << 10
	// maxUploads bounds the connections of one case. A node ends each after 30 s.
	maxUploads = 2_000
)

// stalledUploads take the request memory of the applications' nodes, so that the special lists find none.
type stalledUploads struct {
	stop    context.CancelFunc
	holders sync.WaitGroup
}

func (*stalledUploads) prepare(ctx context.Context, w *world) ([]*cluster.Node, error) {
	_, err := w.pad(ctx)
	return w.Nodes[:2], err
}

func (s *stalledUploads) begin(ctx context.Context, w *world) error {
	ctx, s.stop = context.WithCancel(ctx)
	for _, n := range w.reachable(2) {
		s.holders.Go(func() { s.hold(ctx, w, n) })
		if err := cluster.Poll(patience, n.ID+" has request memory left", func() bool { return s.full(ctx, w, n) }); err != nil {
			return err
		}
	}
	return w.loseNode()
}

// full reports whether our address, which may have four fifths, has no room for a special list.
func (*stalledUploads) full(ctx context.Context, w *world, n *cluster.Node) bool {
	return w.metric(ctx, n, `rollcall_inflight_bytes.*"request"`) > requestMemory*4/5-512<<10
}

func (s *stalledUploads) hold(ctx context.Context, w *world, n *cluster.Node) {
	for opened := 0; opened < maxUploads && ctx.Err() == nil; {
		if s.full(ctx, w, n) {
			sleep(ctx, 200*time.Millisecond)
			continue
		}
		opened++
		socket, err := net.Dial("tcp", n.HTTP)
		if err != nil {
			return
		}
		defer socket.Close()
		fmt.Fprintf(socket, "POST /nacos/v1/cs/configs HTTP/1.1\r\nHost: node\r\nContent-Type: application/x-www-form-urlencoded\r\n"+
			"Content-Length: %d\r\n\r\n%*s", uploadBytes, uploadBytes-1, "")
		sleep(ctx, 5*time.Millisecond)
	}
}

func (s *stalledUploads) end(context.Context, *world) error {
	s.stop()
	s.holders.Wait()
	return nil
}
