package tlsconf

import (
	"errors"
	"io"
	"net"
	"syscall"
	"testing"
	"time"

	"go.uber.org/goleak"
)

func listen(t *testing.T, timeout time.Duration) (l net.Listener, dial func() net.Conn) {
	t.Helper()
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l = NewListener(inner, nil, timeout)
	t.Cleanup(func() { l.Close(); goleak.VerifyNone(t) })
	return l, func() net.Conn {
		c, err := net.Dial("tcp", l.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { c.Close() })
		return c
	}
}

func TestListener_SilentClientHoldsUpNeitherOthersNorClose(t *testing.T) {
	l, dial := listen(t, time.Hour)
	dial()
	talker := dial()
	io.WriteString(talker, "GET")
	talker.Close()
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if got, err := io.ReadAll(c); string(got) != "GET" {
		t.Errorf("read %q, %v", got, err)
	}
}

func TestListener_ClosesASilentClient(t *testing.T) {
	_, dial := listen(t, time.Millisecond)
	c := dial()
	c.SetDeadline(time.Now().Add(time.Minute))
	if _, err := c.Read(make([]byte, 1)); !errors.Is(err, io.EOF) {
		t.Errorf("read: %v, want EOF", err)
	}
}

// Without its socket, the fast path learns too late that the client of a write has left.
func TestListener_PlainConnectionKeepsItsSocket(t *testing.T) {
	inner, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	l := NewListener(inner, nil, time.Minute)
	defer l.Close()
	client, err := net.Dial("tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	io.WriteString(client, "POST")
	c, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if socket, ok := c.(syscall.Conn); !ok {
		t.Errorf("%T hides the socket", c)
	} else if _, err := socket.SyscallConn(); err != nil {
		t.Error(err)
	}
}
