package wal

import (
	"os"
	"syscall"
)

// syncData makes a file's content and size durable, but not its time stamps.
func syncData(f *os.File) error {
	return os.NewSyscallError("fdatasync", syscall.Fdatasync(int(f.Fd())))
}
