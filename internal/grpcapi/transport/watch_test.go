package transport

import (
	"context"
	"io"
	"net"
	"strings"
	"testing"

	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/stats"
)

type countingWatcher struct{ begun, ended int }

type tagKey struct{}

func (w *countingWatcher) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context {
	w.begun++
	return context.WithValue(ctx, tagKey{}, w)
}

func (w *countingWatcher) HandleConn(ctx context.Context, _ stats.ConnStats) {
	if ctx.Value(tagKey{}) == w {
		w.ended++
	}
}

type closable struct{ replayed }

func (*closable) Close() error        { return nil }
func (*closable) LocalAddr() net.Addr { return nil }

func TestWatched_TellsOfClientsOnceAndOfProbesNever(t *testing.T) {
	for sent, want := range map[int]int{0: 0, prefaceSize: 0, prefaceSize + 1: 1, 10_000: 1} {
		watcher, socket := new(countingWatcher), new(Socket)
		c := &watched{Conn: &closable{replayed{from: strings.NewReader(strings.Repeat("x", sent))}}, socket: socket, watcher: watcher}
		if _, err := io.ReadAll(c); err != nil {
			t.Fatal(err)
		}
		call := withConnValues(peer.NewContext(t.Context(), &peer.Peer{Addr: &Peer{Socket: socket}}))
		if tagged := call.Value(tagKey{}) != nil; tagged != (want == 1) {
			t.Errorf("after %d bytes a call has its connection's values: %v", sent, tagged)
		}
		_, _ = c.Close(), c.Close()
		if watcher.begun != want || watcher.ended != want {
			t.Errorf("after %d bytes: %+v, want %d of each", sent, *watcher, want)
		}
	}
}
