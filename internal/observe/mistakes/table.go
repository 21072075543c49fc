package mistakes

import (
	"sync"
	"time"
)

// Anybody can cause records. So a full table takes no new ones instead of dropping old ones, and one host gets only a share of it.
const maxRecords, maxOfHost = 1000, 100

// record is what the requests that count as one have in common.
type record struct {
	Client
	Subject
	Cause, User string
	// token is the hash of a login token that an SDK may yet renew, or else 0.
	token uint64
	// found says that a read has got a content.
	found bool
	// channel is set for a client without TLS.
	channel Channel
}

type span struct{ first, last time.Time }

// table remembers records for a while after they were last seen. It is safe for concurrent use.
type table struct {
	keep time.Duration

	mu            sync.Mutex
	records       map[record]span
	ofHost        map[string]int
	swept, lacked time.Time
}

func newTable(keep time.Duration) *table {
	return &table{keep: keep, records: map[record]span{}, ofHost: map[string]int{}}
}

// add reports whether the record is kept and was not before.
func (t *table) add(r record) (isNew bool) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sweep(now)
	seen, known := t.records[r]
	if !known {
		if len(t.records) >= maxRecords || t.ofHost[r.Host] >= maxOfHost {
			t.lacked = now
			return false
		}
		t.ofHost[r.Host]++
		seen.first = now
	}
	seen.last = now
	t.records[r] = seen
	return !known
}

// sweep drops old records, at most once a second. It needs mu.
func (t *table) sweep(now time.Time) {
	if now.Sub(t.swept) < time.Second {
		return
	}
	t.swept = now
	for r, seen := range t.records {
		if now.Sub(seen.last) > t.keep {
			t.drop(r)
		}
	}
}

// remove forgets a record, if it is there.
func (t *table) remove(r record) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if _, known := t.records[r]; known {
		t.drop(r)
	}
}

// drop needs mu, and a record that is there.
func (t *table) drop(r record) {
	delete(t.records, r)
	t.ofHost[r.Host]--
	if t.ofHost[r.Host] == 0 {
		delete(t.ofHost, r.Host)
	}
}

// each visits the records, and reports whether any was lately left out.
func (t *table) each(visit func(record, span)) (cut bool) {
	now := time.Now()
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sweep(now)
	for r, seen := range t.records {
		visit(r, seen)
	}
	return now.Sub(t.lacked) < t.keep
}
