// Package bulk keeps long transfers from delaying short requests. Go lets a busy goroutine run for 10 ms, so
// behind a hundred large bodies each step of a heartbeat or of a commit would wait for half a second.
package bulk

import (
	"io"
	"runtime"
)

// slice is how many bytes a transfer moves before other goroutines get their turn.
const slice = 32 << 10

type counter int

func (c *counter) moved(n int) {
	if *c += counter(n); *c >= slice {
		*c = 0
		runtime.Gosched()
	}
}

// Reader yields the processor at short intervals.
type Reader struct {
	From  io.Reader
	since counter
}

func (r *Reader) Read(b []byte) (int, error) {
	n, err := r.From.Read(b)
	r.since.moved(n)
	return n, err
}

// Writer yields the processor at short intervals.
type Writer struct {
	To    io.Writer
	since counter
}

func (w *Writer) Write(b []byte) (int, error) {
	n, err := w.To.Write(b)
	w.since.moved(n)
	return n, err
}
