package probe

import (
	"bufio"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

// net/http goes on reading a closed body, unless the request or the response asks to close the connection.
func TestHTTP_ClosesAtOnceIfTheHostIgnoresConnectionClose(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		listener, err := sockets.Listen("tcp", "127.0.0.1:8080")
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		outcome := make(chan Outcome, 1)
		go func() { outcome <- check(t, NewHTTP(), listener.Addr().String(), patience, registry.Checker{}) }()

		conn, err := listener.Accept()
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if _, err := http.ReadRequest(bufio.NewReader(conn)); err != nil {
			t.Fatal(err)
		}
		if _, err := io.WriteString(conn, "HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n"); err != nil {
			t.Fatal(err)
		}
		responded := time.Now()
		if got := <-outcome; got != Up {
			t.Errorf("the outcome is %v, want %v", got, Up)
		}
		_, _ = io.Copy(io.Discard, conn) // returns when the probe has closed its end
		if open := time.Since(responded); open != 0 {
			t.Errorf("the connection stayed open for %v after the status", open)
		}
	})
}
