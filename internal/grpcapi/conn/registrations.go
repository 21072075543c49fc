package conn

// maxRemembered bounds the registrations that a connection remembers.
const maxRemembered = 1024

// RememberRegistration notes the addresses of a registration that has succeeded, as far as there is room. Both numbers are hashes.
func (c *Conn) RememberRegistration(target, addresses uint64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.succeeded == nil {
		c.succeeded = map[uint64]uint64{}
	}
	if _, known := c.succeeded[target]; known || len(c.succeeded) < maxRemembered {
		c.succeeded[target] = addresses
	}
}

// LastRegistration returns the hash of the addresses that were last remembered for a target, or 0.
func (c *Conn) LastRegistration(target uint64) uint64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.succeeded[target]
}
