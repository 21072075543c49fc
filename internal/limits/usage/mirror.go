package usage

import "github.com/rollcall-io/rollcall/internal/registry"

// MirrorRoom is what a mirror holds, and what it may still gain.
type MirrorRoom struct {
	Held, Free registry.Amount
	// Reserved is the part of the free bytes that only services without a serving local instance may take.
	Reserved int64
	// Limit names what bounds it.
	Limit string
}
