package fsm

import "github.com/rollcall-io/rollcall/internal/limits/usage"

// Meter reads how much memory the state takes. It is safe for concurrent use.
type Meter struct{ f *FSM }

// Meter returns the meter of the state.
func (f *FSM) Meter() Meter { return Meter{f} }

// Summary is that of the applied state. It takes no lock.
func (m Meter) Summary() *usage.Summary { return m.f.summary.Load() }

// Inspect calls read with the applied state. Apply waits meanwhile, and read must keep nothing.
func (m Meter) Inspect(read func(usage.View)) {
	m.f.mu.RLock()
	defer m.f.mu.RUnlock()
	read(m.f.state)
}
