package conn

// maxAnswered bounds the registrations that a connection remembers.
const maxAnswered = 1024

// Answer remembers a number for a kind of request that has succeeded, as far as there is room.
func (c *Conn) Answer(request, content uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.succeeded == nil {
		c.succeeded = map[uint64]uint64{}
	}
	if _, known := c.succeeded[request]; known || len(c.succeeded) < maxAnswered {
		c.succeeded[request] = content
	}
}

// Answered is what Answer was last given for a request, or 0.
func (c *Conn) Answered(request uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.succeeded[request]
}
