package configapi

import (
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
)

// maxHistoryPage is where Nacos caps pageSize.
const maxHistoryPage = 500

var errOtherKey = envelope.Failure(http.StatusForbidden, envelope.CodeDenied, "Please check dataId, group or namespaceId.")

func listHistory(c call) error {
	e, err := c.entry()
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
	changes := s.Get(e).History()
	if len(changes) == 0 && s.unconfirmed != nil {
		return s.unconfirmed
	}
	p.size = min(p.size, maxHistoryPage)
	rows, err := pageOf(p, slices.Values(changes), func(change config.Change) any {
		if c.V3 {
			return entry{e.Key(), change}.basic()
		}
		return entry{e.Key(), change}.row()
	})
	if err != nil {
		return err
	}
	return c.respond(rows)
}

// selector finds a history entry by a parameter that holds an id of the version that the entry made.
type selector struct {
	param string
	id    configservice.VersionID
}

var (
	byEntry  = selector{"nid", configservice.ByRevision}
	byConfig = selector{"id", configservice.ByConfigID}
)

// historyEntry serves the newest entry of the request's key that a selector finds.
func historyEntry(by selector, row func(call, entry) any) handler {
	return func(c call) error {
		e, err := c.entry()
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
		for _, change := range s.Get(e).History() {
			if by.id.Of(change.After) == id {
				return c.respond(row(c, entry{e.Key(), change}))
			}
		}
		if s.Elsewhere(e, by.id, id) {
			return errOtherKey
		}
		if s.unconfirmed != nil {
			return s.unconfirmed
		}
		return c.respondNull()
	}
}
