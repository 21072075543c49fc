package connlimit

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/http"
	"slices"
	"time"
)

const (
	// looksAtOnce is how many refused connections are looked at for a probe at a time. The
	// rest is refused at once.
	looksAtOnce = 16
	// lookTime is how long one may take to send its request and to take the answer.
	lookTime = time.Second
	// maxProbe bounds a probe's request, in bytes.
	maxProbe = 8 << 10
)

// look answers a connection in a goroutine of its own; false when too many are looked at.
func (l *Listener) look(c net.Conn) bool {
	l.closing.Lock()
	defer l.closing.Unlock()
	if l.closed {
		return false
	}
	select {
	case l.looks <- struct{}{}:
	default:
		return false
	}
	l.looking.Go(func() {
		defer func() { <-l.looks }()
		l.answer(c)
	})
	return true
}

// answer answers a probe, and refuses everything else.
func (l *Listener) answer(c net.Conn) {
	_ = c.SetDeadline(time.Now().Add(lookTime))
	req, err := http.ReadRequest(bufio.NewReader(io.LimitReader(c, maxProbe)))
	if err != nil || req.Method != http.MethodGet && req.Method != http.MethodHead || !slices.Contains(l.opts.ProbePaths, req.URL.Path) {
		_ = c.SetDeadline(time.Now().Add(lookTime)) // the first may be over
		l.turnAway(c)
		return
	}
	defer c.Close()
	req.RemoteAddr = c.RemoteAddr().String()
	a := &answer{header: make(http.Header), status: http.StatusOK}
	l.opts.Probes.ServeHTTP(a, req)
	resp := http.Response{StatusCode: a.status, ProtoMajor: 1, ProtoMinor: 1, Header: a.header, Request: req,
		Body: io.NopCloser(&a.body), ContentLength: int64(a.body.Len()), Close: true}
	_ = resp.Write(c) // a prober that left
}

// answer is a http.ResponseWriter that keeps what is written.
type answer struct {
	header http.Header
	status int
	body   bytes.Buffer
}

// Header is the header of the answer.
func (a *answer) Header() http.Header { return a.header }

// WriteHeader sets the status.
func (a *answer) WriteHeader(status int) { a.status = status }

// Write adds to the body.
func (a *answer) Write(b []byte) (int, error) { return a.body.Write(b) }
