package probe

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// Result describes the latest probe of an instance.
type Result struct {
	// Type is the checker's type in capitals. Target is host:port, and for HTTP the path without its query.
	Type, Target string
	// At is when the probe ended; zero before the first probe of this leader.
	At time.Time
	// Error says why it failed, and is empty after a success.
	Error string
}

// failure judges a connection that failed: refused counts at once, all else (timeouts, resets, names that are not
// found) only in a row.
func failure(err error) (_ Outcome, cause string) {
	var lookup *net.DNSError
	var errno syscall.Errno
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return Refused, "connection refused"
	case errors.As(err, &lookup):
		return Down, "the host name could not be resolved"
	case errors.Is(err, context.DeadlineExceeded) || os.IsTimeout(err):
		return Down, "timeout"
	case errors.As(err, &errno):
		return Down, errno.Error()
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return Down, "connection closed without a response"
	}
	return Down, "no valid response"
}

// finding is what a target keeps of its latest probe.
type finding struct {
	at    time.Time
	cause string
}

// Last describes the latest probe of an instance; probed is false for one that is not probed. It is safe for
// concurrent use.
func (p *Prober) Last(key registry.InstanceKey) (_ Result, probed bool) {
	p.targetsMu.RLock()
	t := p.targets[key.Service][key.Address()]
	p.targetsMu.RUnlock()
	if t == nil {
		return Result{}, false
	}
	r := Result{Type: strings.ToUpper(t.settings.Type), Target: t.address}
	if r.Type == registry.CheckHTTP {
		path, _, _ := strings.Cut(t.settings.Path, "?")
		r.Target += "/" + strings.TrimPrefix(path, "/")
	}
	if last := t.last.Load(); last != nil {
		r.At, r.Error = last.at, last.cause
	}
	return r, true
}
