package manifest

import (
	"context"
	"net/http"
	"slices"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// mostExplained bounds the new services, and the new overrides, that are looked up. Each look searches all services.
const mostExplained = 200

// noteAbsent warns of new entries that are about something which is not there. That is no error, since it may be started later.
func noteAbsent(ctx context.Context, s *cli.Session, changes []change) {
	created := map[apiv1.InstanceKey]bool{}
	var overrides []apiv1.InstanceKey
	var services []apiv1.ServiceKey
	for _, c := range changes {
		key := keyIn(c.request.Query)
		switch {
		case c.Kind == "minimum" && c.request.Method != http.MethodDelete:
			services = append(services, key.ServiceKey)
		case c.Action != create:
		case c.Kind == "instance":
			created[key] = true
			created[apiv1.InstanceKey{ServiceKey: key.ServiceKey}] = true
		case c.Kind == "override":
			overrides = append(overrides, key)
		case c.Kind == "service":
			services = append(services, key.ServiceKey)
		}
	}
	for _, key := range services[:min(len(services), mostExplained)] {
		if own := (apiv1.InstanceKey{ServiceKey: key}); !created[own] {
			created[own] = true
			s.NoteNearMiss(ctx, key)
		}
	}
	noteIdleOverrides(ctx, s, slices.DeleteFunc(overrides, func(key apiv1.InstanceKey) bool { return created[key] }))
}

func noteIdleOverrides(ctx context.Context, s *cli.Session, keys []apiv1.InstanceKey) {
	absent := 0
	for _, key := range keys[:min(len(keys), mostExplained)] {
		var e apiv1.Explanation
		err := s.API.Get(ctx, api.Path("explain"), api.InstanceQuery(key), &e)
		if err != nil || e.Instance != nil || e.Verdict == "forbidden" { // without an explanation, only the advice is lost
			continue
		}
		absent++
		if absent <= cli.MaxNamed {
			s.Note("Warning: the override of %s has no instance now. %s", instanceName(key), e.Summary)
		}
	}
	if absent > cli.MaxNamed {
		s.Note("Warning: %d of the first %d new overrides have no instance now.", absent, min(len(keys), mostExplained))
	}
	if len(keys) > mostExplained {
		s.Note("Only the first %d of %d new overrides were checked for an instance.", mostExplained, len(keys))
	}
}
