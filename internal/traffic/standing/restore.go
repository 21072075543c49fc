package standing

// Restore is what decides the rules after a backup is restored.
type Restore struct {
	Live, Saved Rules
	// Exact says that the restore does not keep running clients.
	Exact bool
	// SameOrigin says that this cluster has had the saved rules. One that it lacks now was ended on purpose.
	SameOrigin bool
	// Now is in milliseconds since 1970.
	Now int64
}

// Rules are those in force afterwards. An expired one never returns: it would empty lists until the leader ends it.
func (r Restore) Rules() (next Rules) {
	if !r.Exact {
		next = r.Live
	}
	for _, saved := range r.Saved {
		if (r.Exact || !r.SameOrigin) && !saved.Expired(r.Now) && next.Get(&saved.Selector) == nil && next.Room(&saved.Selector) == nil {
			next = next.With(saved)
		}
	}
	return next
}
