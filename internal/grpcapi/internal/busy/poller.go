package busy

import (
	"os"
	"time"
)

// measureEvery is the least time for which a measurement is used.
const measureEvery = 10 * time.Millisecond

// Sockets remembers a SocketDelay. Its zero value is ready; it is not safe for concurrent use.
type Sockets struct {
	measured time.Time
	delay    time.Duration
}

// Delay is a recent SocketDelay. Each is used for at least as long as it took, so that a caller on an
// overloaded node spends at most half of its time waiting for the next.
func (s *Sockets) Delay() time.Duration {
	if time.Since(s.measured) >= max(measureEvery, s.delay) {
		s.delay, s.measured = SocketDelay(), time.Now()
	}
	return s.delay
}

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
