// Package bulk keeps long transfers and scans from delaying short requests. Go has no priorities and lets a
// busy goroutine run for 10 ms, so behind a hundred of them each step of a commit would wait for half a second.
package bulk

import (
	"io"
	"runtime"
)

// slice is how many bytes are read or made before other goroutines get their turn.
const slice = 32 << 10

// Reader yields the processor at short intervals.
type Reader struct {
	From  io.Reader
	since int
}

func (r *Reader) Read(b []byte) (int, error) {
	n, err := r.From.Read(b)
	if r.since += n; r.since >= slice {
		r.since = 0
		runtime.Gosched()
	}
	return n, err
}

// turns lets long work have half of the processors. Like them, it belongs to the process.
var turns = make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2))

// Work is a loop that only computes. After its first slice it takes turns with other such loops, so short work
// never waits. The caller must call Pause before it blocks, and at the end.
type Work struct {
	since   int
	hasTurn bool
}

// Did counts bytes, and after each slice waits for another turn.
func (w *Work) Did(bytes int) {
	if w.since += bytes; w.since < slice {
		return
	}
	w.Pause()
	runtime.Gosched() // or two loops would hand one time slice back and forth
	turns <- struct{}{}
	w.since, w.hasTurn = 0, true
}

// Pause gives up the turn.
func (w *Work) Pause() {
	if w.hasTurn {
		w.hasTurn = false
		<-turns
	}
}

// Writer is the output of Work. It holds no turn while To blocks.
type Writer struct {
	To io.Writer
	Work
}

func (w *Writer) Write(b []byte) (int, error) {
	w.Pause()
	n, err := w.To.Write(b)
	w.Did(n)
	return n, err
}
