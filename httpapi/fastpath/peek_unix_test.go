//go:build unix

package fastpath

import (
	"io"
	"net"
	"net/http"
	"os"
	"syscall"
	"testing"
)

// socketPair returns two sockets of which each sees at once what the other did.
func socketPair(t testing.TB) (ends [2]*net.UnixConn) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		t.Fatal(err)
	}
	for i, fd := range fds {
		file := os.NewFile(uintptr(fd), "")
		c, err := net.FileConn(file)
		if file.Close(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		ends[i] = c.(*net.UnixConn)
	}
	return ends
}

func TestServer_AbandonedWriteBeginsCancelled(t *testing.T) {
	for _, left := range []bool{true, false} {
		ends := socketPair(t)
		io.WriteString(ends[0], plainRequests["close"])
		if left {
			ends[0].CloseWrite()
		}
		cancelled := !left
		New(&http.Server{
			Handler:           http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { cancelled = r.Context().Err() != nil }),
			ReadHeaderTimeout: headerTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
		}, []string{"/fast"}, nil).serve(t.Context(), ends[1])
		if cancelled != left {
			t.Errorf("client left: %v, cancelled: %v", left, cancelled)
		}
	}
}

func BenchmarkEndCheck(b *testing.B) {
	ended := endCheck(socketPair(b)[0])
	for b.Loop() {
		ended()
	}
}
