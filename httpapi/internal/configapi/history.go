package configapi

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/internal/config"
)

// maxHistoryPage is where Nacos caps pageSize.
const maxHistoryPage = 500

var errOtherKey = envelope.Failure(http.StatusForbidden, envelope.CodeDenied, "Please check dataId, group or namespaceId.")

func listHistory(c call) error {
	k, err := c.key(auth.Read)
	if err != nil {
		return err
	}
	p, err := c.paging()
	if err != nil {
		return err
	}
	s, err := c.state()
	if err != nil {
		return err
	}
	changes := s.Get(k).History()
	if len(changes) == 0 && s.unconfirmed != nil {
		return s.unconfirmed
	}
	p.size = min(p.size, maxHistoryPage)
	rows, err := pageOf(p, slices.Values(changes), func(change config.Change) any {
		if c.V3 {
			return entry{k, change}.basic()
		}
		return entry{k, change}.row()
	})
	if err != nil {
		return err
	}
	return c.respond(rows)
}

// selector finds a history entry by a parameter that holds an id of the version that the entry made.
type selector struct {
	param string
	id    func(*config.Version) uint64
}

var (
	byEntry  = selector{"nid", func(v *config.Version) uint64 { return v.Revision }}
	byConfig = selector{"id", func(v *config.Version) uint64 { return v.ID }}
)

// historyEntry serves the newest entry of the request's key that a selector finds.
func historyEntry(by selector, row func(call, entry) any) handler {
	return func(c call) error {
		k, err := c.key(auth.Read)
		if err != nil {
			return err
		}
		id, err := c.id(by.param)
		if err != nil {
			return err
		}
		s, err := c.state()
		if err != nil {
			return err
		}
		wanted := func(v *config.Version) bool { return by.id(v) == id }
		for _, change := range s.Get(k).History() {
			if wanted(change.After) {
				size := cmp.Or(change.Before, change.After).Size() + change.After.Size()
				return c.Building(size, func() error { return c.respond(row(c, entry{k, change})) })
			}
		}
		for other := range s.Stored() {
			if other.Key != k && slices.ContainsFunc(other.Versions, wanted) {
				return errOtherKey
			}
		}
		if s.unconfirmed != nil {
			return s.unconfirmed
		}
		return c.respondNull()
	}
}
