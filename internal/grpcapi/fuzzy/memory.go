package fuzzy

// The cost of a watch, and of one key in it without its text, in bytes. A key is in a map, and in a
// message until that is acknowledged.
const watchBytes, keyBytes = 1 << 10, 128

func keyCost(key string) int64 { return int64(keyBytes + len(key)) }

// needs is what the watch costs with the keys that its client knows.
func (w *watch) needs() int64 {
	bytes := int64(watchBytes)
	for key := range w.known {
		bytes += keyCost(key)
	}
	return bytes
}

// reserve has the watch hold enough for the keys that its client knows or is to be told.
func (w *watch) reserve() error {
	bytes := w.needs()
	for key := range w.keys.matched {
		if !w.known[key] {
			bytes += keyCost(key)
		}
	}
	return w.grow(bytes)
}

// afford returns the items that can be told now: all removals, and the additions that find memory. The
// watch then holds just enough for those and for what its client knows. No message may be in flight.
func (w *watch) afford(items []item) (told []item) {
	bytes, full := w.needs(), false
	for _, it := range items {
		if it.there {
			if full = full || w.grow(bytes+keyCost(it.key)) != nil; full {
				continue
			}
			bytes += keyCost(it.key)
		}
		told = append(told, it)
	}
	w.shrink(bytes)
	return told
}

func (w *watch) grow(bytes int64) error {
	if bytes <= w.reserved {
		return nil
	}
	if err := w.to.Reserve(bytes - w.reserved); err != nil {
		return err
	}
	w.reserved = bytes
	return nil
}

func (w *watch) shrink(bytes int64) {
	if bytes < w.reserved {
		w.to.Unreserve(w.reserved - bytes)
		w.reserved = bytes
	}
}
