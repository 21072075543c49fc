package sockets

import (
	"context"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"testing"
)

func TestEndedInOrder_TellsACloseFromAReset(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("other systems may take an empty write after a reset")
	}
	for name, linger := range map[string]int{"close": -1, "reset": 0} {
		t.Run(name, func(t *testing.T) {
			began, inOrder := make(chan struct{}), make(chan bool)
			server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
				close(began)
				<-r.Context().Done()
				inOrder <- EndedInOrder(r.Context())
			}))
			server.Config.ConnContext = WithConn
			server.Start()
			defer server.Close()
			conn, err := net.Dial("tcp", server.Listener.Addr().String())
			if err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Write([]byte("GET / HTTP/1.1\r\nHost: node\r\n\r\n")); err != nil {
				t.Fatal(err)
			}
			<-began
			_ = conn.(*net.TCPConn).SetLinger(linger)
			conn.Close()
			if got := <-inOrder; got != (name == "close") {
				t.Errorf("in order: %t", got)
			}
		})
	}
	if EndedInOrder(context.Background()) {
		t.Error("an unknown connection has ended in order")
	}
}
