// Package coalesce is a first-in, first-out queue in which a key waits at most once. What
// happens to a key while it waits is merged into its entry, so the queue never outgrows the
// number of keys.
package coalesce

// scanned is the length up to which a queue is searched instead of indexed. Most queues hold one
// key for a moment, and a map would cost more than the rest.
const scanned = 8

// Queue holds keys, each with a value. The zero value is empty, and an empty queue holds no
// memory. It is not safe for concurrent use.
type Queue[K comparable, V any] struct {
	first, last *entry[K, V]
	index       map[K]*entry[K, V] // nil until the queue is longer than scanned
	length      int
}

type entry[K comparable, V any] struct {
	key        K
	value      V
	prev, next *entry[K, V]
}

// Len is the number of keys that wait.
func (q *Queue[K, V]) Len() int { return q.length }

// Put appends a key unless it waits already. It returns the key's value for the caller to set or
// merge into; that of an added key is zero.
func (q *Queue[K, V]) Put(key K) (value *V, added bool) {
	if e := q.find(key); e != nil {
		return &e.value, false
	}
	e := &entry[K, V]{key: key, prev: q.last}
	if q.last == nil {
		q.first = e
	} else {
		q.last.next = e
	}
	q.last = e
	q.length++
	if q.index != nil {
		q.index[key] = e
	} else if q.length > scanned {
		q.index = make(map[K]*entry[K, V])
		for e := q.first; e != nil; e = e.next {
			q.index[e.key] = e
		}
	}
	return &e.value, true
}

// Peek returns the key that has waited longest.
func (q *Queue[K, V]) Peek() (key K, value V, found bool) {
	if q.first == nil {
		return key, value, false
	}
	return q.first.key, q.first.value, true
}

// Pop removes and returns the key that has waited longest.
func (q *Queue[K, V]) Pop() (key K, value V, found bool) {
	if key, value, found = q.Peek(); found {
		q.unlink(q.first)
	}
	return key, value, found
}

// Remove takes a key out, if it waits.
func (q *Queue[K, V]) Remove(key K) {
	if e := q.find(key); e != nil {
		q.unlink(e)
	}
}

// Clear removes all keys.
func (q *Queue[K, V]) Clear() { *q = Queue[K, V]{} }

func (q *Queue[K, V]) find(key K) *entry[K, V] {
	if q.index != nil {
		return q.index[key]
	}
	e := q.first
	for e != nil && e.key != key {
		e = e.next
	}
	return e
}

func (q *Queue[K, V]) unlink(e *entry[K, V]) {
	if e.prev == nil {
		q.first = e.next
	} else {
		e.prev.next = e.next
	}
	if e.next == nil {
		q.last = e.prev
	} else {
		e.next.prev = e.prev
	}
	delete(q.index, e.key)
	if q.length--; q.length == 0 {
		q.index = nil
	}
}
