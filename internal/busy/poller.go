package busy

import (
	"os"
	"time"
)

// SocketDelay measures how long a byte that arrives now waits until a goroutine reads it, and blocks for that
// long. The Gauge cannot see this queue: Go takes only 128 ready sockets from the kernel at a time, so its own
// stays short however many clients wait. It is 0 where it cannot be measured.
func SocketDelay() time.Duration {
	r, w, err := os.Pipe()
	if err != nil {
		return 0
	}
	defer r.Close()
	defer w.Close()
	raw, err := r.SyscallConn()
	if err != nil {
		return 0
	}
	// A plain Read would find the byte without asking the poller.
	var sent time.Time
	var failed error
	err = raw.Read(func(uintptr) (done bool) {
		if !sent.IsZero() {
			return true
		}
		sent = time.Now()
		_, failed = w.Write([]byte{0})
		return failed != nil
	})
	if err != nil || failed != nil {
		return 0
	}
	return time.Since(sent)
}
