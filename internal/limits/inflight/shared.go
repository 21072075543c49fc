package inflight

import "sync"

// minShared is the size below which a buffer is counted for each loan, which is cheaper than sharing it.
const minShared = 4 << 10

// Port is the Connections of one port. A buffer that several of their responses refer to counts once,
// whether or not a cache still has it. It is safe for concurrent use.
type Port struct {
	pool *Pool

	// mu guards buffers and their fields. The pool's lock may be taken under it.
	mu      sync.Mutex
	buffers map[*byte]*shared
}

// shared is a buffer with the number of loans that each client has on it. One of those clients pays.
type shared struct {
	start *byte
	bytes int64
	payer Client
	loans map[Client]int
}

// NewPort makes a Port that draws on a pool, which may be nil.
func NewPort(p *Pool) *Port { return &Port{pool: p, buffers: make(map[*byte]*shared)} }

// Share reserves a buffer that other loans may hold too, until Release; a loan has one at most. paid is
// what the loan holds for making the buffer, which now goes to the buffer or back to the pool, also after
// an error. It fails at once like Pool.Take.
func (l *Loan) Share(buffer []byte, paid int64) error {
	bytes, port := int64(cap(buffer)), l.conn.port
	if bytes < minShared {
		return l.Resize(l.bytes - paid + bytes)
	}
	if !l.counted {
		if l.Give(paid); l.takeFree(bytes) {
			return nil
		}
		if paid = 0; l.bytes > 0 { // a large response may stay unsent for long, and must not keep a place
			l.client = l.conn.Client()
			if err := l.count(0, l.ask(l.client, l.bytes)); err != nil {
				return err
			}
		}
	}
	client, moved := l.conn.Client(), min(paid, bytes)
	if client != l.client {
		moved = 0
	}
	s, first, err := port.join(l, &buffer[:1][0], bytes, moved, client)
	if first {
		l.bytes, paid = l.bytes-moved, paid-moved
		l.counted = l.counted && l.bytes > 0
	}
	l.Give(paid)
	l.shared, l.sharer = s, client
	return err
}

// Shares reports whether the loan counts a buffer apart from its Bytes.
func (l *Loan) Shares() bool { return l.shared != nil }

// join adds a loan to a buffer. If it is the first, the client pays what it does not hold already.
func (p *Port) join(l *Loan, start *byte, bytes, held int64, c Client) (s *shared, first bool, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s = p.buffers[start]; s == nil {
		if err := l.ask(c, bytes-held); err != nil {
			return nil, false, err
		}
		s, first = &shared{start: start, bytes: bytes, payer: c, loans: make(map[Client]int)}, true
		p.buffers[start] = s
	}
	s.loans[c]++
	return s, first, nil
}

// leave removes a loan. A payer who is done hands the bill on, so that a client that does not read
// cannot use up the share of one that does.
func (p *Port) leave(s *shared, c Client) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if s.loans[c]--; s.loans[c] > 0 {
		return
	}
	if delete(s.loans, c); c != s.payer {
		return
	}
	for next := range s.loans {
		if s.payer = next; p.pool != nil {
			p.pool.move(c, next, s.bytes)
		}
		return
	}
	delete(p.buffers, s.start)
	p.pool.Give(c, s.bytes)
}
