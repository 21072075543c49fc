package fake

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// hold holds a free port and the port 1000 above it. Clients look for gRPC there, and must not find
// the registry of another test.
func hold() (address string, release func() error, err error) {
	for range 100 {
		port, releaseHTTP, err := holdPort(0)
		if err != nil {
			return "", nil, err
		}
		if _, releaseGRPC, err := holdPort(port + 1000); err == nil {
			release = func() error { return errors.Join(releaseHTTP(), releaseGRPC()) }
			return fmt.Sprintf("127.0.0.1:%d", port), release, nil
		}
		if err := releaseHTTP(); err != nil {
			return "", nil, err
		}
	}
	return "", nil, errors.New("no two free ports 1000 apart on 127.0.0.1")
}

// holdPort takes a port of 127.0.0.1, any for 0, and keeps it until release, so that it is there when
// the server listens again after Pause: nobody else is given it, and calls are refused
// while nobody listens. It binds a socket that never listens, and lets those share its
// address who allow the same, as listeners of Go do.
func holdPort(want int) (port int, release func() error, err error) {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		return 0, nil, os.NewSyscallError("socket", err)
	}
	release = func() error { return os.NewSyscallError("close", syscall.Close(fd)) }
	port, err = bind(fd, want)
	if err != nil {
		return 0, nil, errors.Join(err, release())
	}
	return port, release, nil
}

// bind binds a socket to a port and tells which.
func bind(fd, want int) (port int, err error) {
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Port: want, Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return 0, os.NewSyscallError("bind", err)
	}
	name, err := syscall.Getsockname(fd)
	if err != nil {
		return 0, os.NewSyscallError("getsockname", err)
	}
	bound, ok := name.(*syscall.SockaddrInet4)
	if !ok {
		return 0, fmt.Errorf("a socket of IPv4 is bound to %T", name)
	}
	return bound.Port, os.NewSyscallError("setsockopt", syscall.SetsockoptInt(fd, syscall.SOL_SOCKET, syscall.SO_REUSEADDR, 1))
}
