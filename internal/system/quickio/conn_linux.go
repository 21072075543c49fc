package quickio

import (
	"errors"
	"io"
	"net"
	"os"
	"sync"
	"syscall"
	"unsafe"
)

// most bounds the bytes of one raw call, and so the time for which it holds up a garbage collection.
const most = 64 << 10

func wrap(c net.Conn) net.Conn {
	tcp, ok := c.(*net.TCPConn)
	if !ok {
		return c
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return c
	}
	q := &conn{TCPConn: tcp, raw: raw}
	q.in.try = func(fd uintptr) bool { return q.in.call(syscall.SYS_READ, fd) }
	q.out.try = func(fd uintptr) bool { return q.out.call(syscall.SYS_WRITE, fd) }
	return q
}

type conn struct {
	*net.TCPConn
	raw     syscall.RawConn
	in, out transfer
}

// transfer holds the argument and the results of one call, so that the call allocates nothing.
type transfer struct {
	mu    sync.Mutex
	try   func(fd uintptr) (done bool)
	buf   []byte
	n     int
	errno syscall.Errno
}

// call reads or writes once. It reports false if the socket is not ready.
func (t *transfer) call(trap, fd uintptr) bool {
	for {
		n, _, errno := syscall.RawSyscall(trap, fd, uintptr(unsafe.Pointer(&t.buf[0])), uintptr(min(len(t.buf), most)))
		if errno != syscall.EINTR {
			t.n, t.errno = int(n), errno
			return errno != syscall.EAGAIN
		}
	}
}

func (c *conn) Read(b []byte) (int, error) {
	if len(b) == 0 {
		return c.TCPConn.Read(b)
	}
	t := &c.in
	t.mu.Lock()
	defer t.mu.Unlock()
	t.buf = b
	err := c.raw.Read(t.try)
	if t.buf = nil; err != nil || t.errno != 0 {
		return 0, c.failure("read", err, t.errno)
	}
	if t.n == 0 {
		return 0, io.EOF
	}
	return t.n, nil
}

func (c *conn) Write(b []byte) (n int, _ error) {
	t := &c.out
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(b) == 0 || len(b) > most {
		return c.TCPConn.Write(b)
	}
	for n < len(b) {
		t.buf = b[n:]
		err := c.raw.Write(t.try)
		if t.buf = nil; err != nil || t.errno != 0 {
			return n, c.failure("write", err, t.errno)
		}
		n += t.n
	}
	return n, nil
}

// failure is the error that package net would have returned.
func (c *conn) failure(op string, err error, errno syscall.Errno) error {
	if err == nil {
		err = os.NewSyscallError(op, errno)
	} else if wrapped, ok := errors.AsType[*net.OpError](err); ok {
		err = wrapped.Err
	}
	return &net.OpError{Op: op, Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: err}
}
