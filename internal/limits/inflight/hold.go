package inflight

import "context"

// Hold is the memory of one request or connection, of which the first Free bytes are not counted. Below
// that it takes no lock. It is not safe for concurrent use. The zero value has no limit.
type Hold struct {
	pool   *Pool
	client Client
	bytes  int64
	// exempt is what is free beyond Free.
	exempt int64
}

// Hold starts an empty hold for a client.
func (p *Pool) Hold(c Client) Hold { return Hold{pool: p, client: c} }

// Bytes is how much is held, the free part included.
func (h *Hold) Bytes() int64 { return h.bytes }

// Counts reports whether the hold would draw on its pool with some bytes more.
func (h *Hold) Counts(more int64) bool { return h.counted(h.bytes+more) > 0 }

func (h *Hold) counted(bytes int64) int64 { return max(bytes-Free-h.exempt, 0) }

// Exempt raises the free part to Free and some bytes more, until Release. It is for work that must not be refused.
func (h *Hold) Exempt(bytes int64) {
	before := h.counted(h.bytes)
	h.exempt = max(h.exempt, bytes)
	h.pool.Give(h.client, before-h.counted(h.bytes))
}

// Take reserves more bytes, or fails at once like Pool.Take.
func (h *Hold) Take(bytes int64) error {
	more, err := h.beyond(bytes)
	if more > 0 {
		err = h.pool.Take(h.client, more)
	}
	return h.add(bytes, err)
}

// Wait reserves more bytes like Pool.Wait.
func (h *Hold) Wait(ctx context.Context, bytes int64) error {
	more, err := h.beyond(bytes)
	if more > 0 {
		err = h.pool.Wait(ctx, h.client, more)
	}
	return h.add(bytes, err)
}

// beyond is how much the pool must grant for some bytes more.
func (h *Hold) beyond(bytes int64) (int64, error) {
	total := h.counted(h.bytes + bytes)
	if total > 0 && total > h.pool.Largest() {
		return 0, h.pool.tooLarge(h.client, total)
	}
	return total - h.counted(h.bytes), nil
}

func (h *Hold) add(bytes int64, err error) error {
	if err == nil {
		h.bytes += bytes
	}
	return err
}

// Give returns some of the held bytes.
func (h *Hold) Give(bytes int64) {
	left := max(h.bytes-bytes, 0)
	h.pool.Give(h.client, h.counted(h.bytes)-h.counted(left))
	h.bytes = left
}

// Release returns all that is held. The hold can be used again.
func (h *Hold) Release() {
	h.Give(h.bytes)
	h.exempt = 0
}

// MoveTo makes the hold another client's, for a caller who has been authenticated since. What is held
// moves along, whether or not that client could have taken it.
func (h *Hold) MoveTo(c Client) {
	if n := h.counted(h.bytes); n > 0 && h.pool != nil && c != h.client {
		h.pool.move(h.client, c, n)
	}
	h.client = c
}

func (p *Pool) move(from, to Client, bytes int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held[from] -= bytes; p.held[from] == 0 {
		delete(p.held, from)
	}
	p.held[to] += bytes
}
