// Package tlsconf is the TLS that the ports of a node share: credentials that are read again
// when their files change, and ports on which TLS and plain text meet.
package tlsconf

import (
	"crypto/sha256"
	"fmt"
	"os"
	"sync"
	"time"
)

// recheck is how often the files are compared, while connections are made.
const recheck = time.Second

// Reloader holds a value that is read from small files, and reads it again when one of them
// changes. It runs no goroutine and is safe for concurrent use.
type Reloader[T any] struct {
	paths  []string
	read   func() (T, error)
	report func(error)

	mu     sync.Mutex
	now    func() time.Time
	looked time.Time
	sum    [sha256.Size]byte
	value  T
	// refused is the error of the last read.
	refused error
}

// NewReloader calls read and returns its error. A later error goes to report, once for each
// change, and the value before stays in use. Paths need not exist.
func NewReloader[T any](read func() (T, error), report func(error), paths ...string) (*Reloader[T], error) {
	r := &Reloader[T]{paths: paths, read: read, report: report, now: time.Now, looked: time.Now()}
	r.sum = r.fingerprint()
	var err error
	if r.value, err = read(); err != nil {
		return nil, err
	}
	return r, nil
}

// Get returns the present value, which the caller must not modify.
func (r *Reloader[T]) Get() T {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.look()
	return r.value
}

// Refresh reads changed files like Get, and returns why the present ones are not in use, if so.
func (r *Reloader[T]) Refresh() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.look()
	return r.refused
}

// look also tries refused files again: a certificate may have become valid since.
func (r *Reloader[T]) look() {
	now := r.now()
	if now.Sub(r.looked) < recheck {
		return
	}
	r.looked = now
	sum := r.fingerprint()
	changed := sum != r.sum
	if !changed && r.refused == nil {
		return
	}
	fresh, err := r.read()
	r.sum, r.refused = sum, err
	if err == nil {
		r.value = fresh
	} else if changed {
		r.report(fmt.Errorf("read changed files, the ones before stay in use: %w", err))
	}
}

// fingerprint covers the contents: a new key has the size of the old one, and tools that
// deploy files may keep their times.
func (r *Reloader[T]) fingerprint() [sha256.Size]byte {
	var all []byte
	for _, path := range r.paths {
		content, _ := os.ReadFile(path) // read reports what matters
		all = append(append(all, content...), 0)
	}
	return sha256.Sum256(all)
}
