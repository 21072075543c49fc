package outbox

import "slices"

// Hooks are copies of the webhooks, by name.
func (o *Outbox) Hooks() []Hook { return slices.Clone(o.hooks) }

// Lost are the members that were reported silent. The caller must not change the slice.
func (o *Outbox) Lost() []string { return o.head.Lost }

// Backlog is a webhook with events that it awaits, the oldest first.
type Backlog struct {
	Hook
	Events []*Event
}

// Backlog returns a webhook with up to limit of its events.
func (o *Outbox) Backlog(name string, limit int) (b Backlog, found bool) {
	i, found := o.find(name)
	if !found {
		return b, false
	}
	b.Hook = o.hooks[i]
	for _, e := range o.events[o.after(b.Position):] {
		if len(b.Events) == limit {
			break
		}
		if b.Awaits(e) {
			b.Events = append(b.Events, e)
		}
	}
	return b, true
}
