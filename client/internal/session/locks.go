package session

import (
	"context"
	"sync"

	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// serviceLocks orders the requests about each service, first come first served. The zero value is ready.
type serviceLocks struct {
	mu    sync.Mutex
	locks map[naming.ServiceName]serviceLock
}

type serviceLock struct {
	held  chan struct{}
	users int
}

// with runs f under the lock of a service, unless ctx ends first.
func (l *serviceLocks) with(ctx context.Context, name naming.ServiceName, f func() error) error {
	held := l.use(name, 1)
	defer l.use(name, -1)
	select {
	case held <- struct{}{}:
		defer func() { <-held }()
		return f()
	case <-ctx.Done():
		return ctx.Err()
	}
}

// use counts the users of a lock, which exists only while it has some.
func (l *serviceLocks) use(name naming.ServiceName, more int) chan struct{} {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.locks == nil {
		l.locks = map[naming.ServiceName]serviceLock{}
	}
	lock, known := l.locks[name]
	if !known {
		lock.held = make(chan struct{}, 1)
	}
	lock.users += more
	l.locks[name] = lock
	if lock.users == 0 {
		delete(l.locks, name)
	}
	return lock.held
}
