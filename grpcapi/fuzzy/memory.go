package fuzzy

// The cost of a watch, and of one key in it without its text, in bytes. A key is in a map, and in a
// message until that is acknowledged.
const watchBytes, keyBytes = 1 << 10, 128

// payer is a Sender whose watches draw on the node's subscription memory; see conn.Conn.
type payer interface {
	Reserve(bytes int64) error
	Unreserve(bytes int64)
}

func keyCost(key string) int64 { return int64(keyBytes + len(key)) }

// reserve has the watch hold enough for the keys that its client knows or is to be told.
func (w *watch) reserve() error {
	p, pays := w.to.(payer)
	if !pays {
		return nil
	}
	bytes := int64(watchBytes)
	for key := range w.known {
		bytes += keyCost(key)
	}
	for key := range w.keys.matched {
		if !w.known[key] {
			bytes += keyCost(key)
		}
	}
	if bytes <= w.reserved {
		return nil
	}
	if err := p.Reserve(bytes - w.reserved); err != nil {
		return err
	}
	w.reserved = bytes
	return nil
}

func (w *watch) release() {
	if p, pays := w.to.(payer); pays {
		p.Unreserve(w.reserved)
		w.reserved = 0
	}
}
