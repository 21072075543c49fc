package configservice

import (
	"context"
	"iter"
	"runtime"
	"slices"

	"github.com/rollcall-io/rollcall/internal/config"
)

// View is the configurations at one moment, as far as one caller may see them.
type View struct {
	access Access
	state  *config.View
}

// Local is this node's state, which may be stale. It proves that something exists, but not that it is
// absent. The error is Unavailable.
func (a Access) Local(ctx context.Context) (View, error) {
	if err := a.admit(ctx); err != nil {
		return View{}, err
	}
	state, err := a.gate.service.local(ctx)
	return View{a, state}, err
}

// Confirmed is a state that holds every write acknowledged before the call. The error is Unavailable.
func (a Access) Confirmed(ctx context.Context) (View, error) {
	if err := a.admit(ctx); err != nil {
		return View{}, err
	}
	state, err := a.gate.service.confirmed(ctx)
	return View{a, state}, err
}

// Get is what is stored under a key, nil for nothing. It may be only a history.
func (v View) Get(e Entry) *config.Config { return v.state.Get(e.key) }

// Present is Get for planning a write. The caller may lack the permission to read it.
func (v View) Present(t Target) *config.Config { return v.state.Get(t.key) }

// Inhabited reports whether a namespace has configurations, whoever may read them.
func (v View) Inhabited(namespace string) bool { return v.state.Inhabited(namespace) }

// Namespaces are the ids of those that have configurations, whoever may read them.
func (v View) Namespaces() []string { return v.state.Namespaces() }

// Search yields what a query selects and the caller may read. It ignores q.Allowed.
func (v View) Search(q config.Query) iter.Seq[*config.Config] {
	q.Allowed = v.access.Readable
	if q.Content != "" { // it reads each allowed content, and short requests should not wait for all of that
		q.Allowed = func(k config.Key) bool {
			runtime.Gosched()
			return v.access.Readable(k)
		}
	}
	return v.state.Search(q)
}

// Stored yields all that the caller may read in a namespace, or for "" in all, in the order of keys.
// That includes the histories of deleted configurations.
func (v View) Stored(namespace string) iter.Seq[*config.Config] {
	all := v.state.Stored()
	if namespace != "" {
		all = v.state.StoredIn(namespace)
	}
	return func(yield func(*config.Config) bool) {
		for c := range all {
			if v.access.Readable(c.Key) && !yield(c) {
				return
			}
		}
	}
}

// InGroup yields the formal contents of a group that the caller may read, in the order of keys.
func (v View) InGroup(namespace, group string) iter.Seq[*config.Config] {
	return func(yield func(*config.Config) bool) {
		for c := range v.state.InGroup(namespace, group) {
			if v.access.Readable(c.Key) && !yield(c) {
				return
			}
		}
	}
}

// Moment is that of the view.
func (v View) Moment() config.Moment { return v.state.Moment() }

// ChangedSince is config.View.ChangedSince for the keys of a group that the caller may read.
func (v View) ChangedSince(m config.Moment, namespace, group string) (keys []config.Key, known bool) {
	all, known := v.state.ChangedSince(m)
	for _, k := range all {
		if k.Namespace == namespace && k.Group == group && v.access.Readable(k) {
			keys = append(keys, k)
		}
	}
	return keys, known
}

// VersionID is one of the numbers that identify a version.
type VersionID uint8

// The revision of a version, and the id of the configuration that it belongs to.
const (
	ByRevision VersionID = iota
	ByConfigID
)

// Of is that number of a version.
func (by VersionID) Of(v *config.Version) uint64 {
	if by == ByRevision {
		return v.Revision
	}
	return v.ID
}

// Elsewhere reports whether a version of another key has a number, but not which key that is.
func (v View) Elsewhere(e Entry, by VersionID, id uint64) bool {
	for other := range v.state.Stored() {
		if other.Key != e.key && slices.ContainsFunc(other.Versions, func(v *config.Version) bool { return by.Of(v) == id }) {
			return true
		}
	}
	return false
}

// Lookup is the configurations that have some ids.
type Lookup struct {
	access Access
	found  map[uint64]*config.Config
}

// ByID looks up the ids of formal contents, in any namespace. It reads every key.
func (v View) ByID(ids []uint64) Lookup { return Lookup{v.access, v.state.ByID(ids)} }

// Get is nil for an unknown id. The error is a *Denied.
func (l Lookup) Get(id uint64) (*config.Config, error) {
	c := l.found[id]
	if c == nil {
		return nil, nil
	}
	if err := l.access.permit(c.Key, false); err != nil {
		return nil, err
	}
	return c, nil
}

// Target is Writer.Target for the key that has an id.
func (l Lookup) Target(action config.Action, id uint64) (t Target, found bool, err error) {
	c := l.found[id]
	if c == nil {
		return t, false, nil
	}
	t, err = l.access.Writer().Target(action, c.Key)
	return t, true, err
}
