// Package bulk keeps long transfers and scans from delaying short requests. Go lets a busy goroutine run for 10 ms, so
// behind a hundred large bodies each step of a heartbeat or of a commit would wait for half a second.
package bulk

import (
	"io"
	"runtime"
)

// slice is how many bytes a transfer moves before other goroutines get their turn.
const slice = 32 << 10

// Pace counts the bytes that a loop has worked on.
type Pace int

// Did yields the processor after each slice of work.
func (c *Pace) Did(n int) {
	if *c += Pace(n); *c >= slice {
		*c = 0
		runtime.Gosched()
	}
}

// Reader yields the processor at short intervals.
type Reader struct {
	From  io.Reader
	since Pace
}

func (r *Reader) Read(b []byte) (int, error) {
	n, err := r.From.Read(b)
	r.since.Did(n)
	return n, err
}

// Writer yields the processor at short intervals.
type Writer struct {
	To    io.Writer
	since Pace
}

func (w *Writer) Write(b []byte) (int, error) {
	n, err := w.To.Write(b)
	w.since.Did(n)
	return n, err
}
