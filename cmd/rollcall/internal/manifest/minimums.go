package manifest

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// minimum is a number of instances, or api.NoMinimum. An entry without it keeps the cluster's, even when pruning:
// a file from before minimums existed must not turn an alarm off.
type minimum string

func (m *minimum) parse() (*int, error) { return api.ParseMinimum(string(*m), registry.MaxInstances) }

func (m *minimum) validate() error {
	if m == nil {
		return nil
	}
	if _, err := m.parse(); err != nil {
		return fmt.Errorf("minInstances %w", err)
	}
	return nil
}

// MarshalJSON writes a number without quotes.
func (m *minimum) MarshalJSON() ([]byte, error) {
	n, err := m.parse()
	if n == nil {
		return strconv.AppendQuote(nil, api.NoMinimum), err
	}
	return []byte(strconv.Itoa(*n)), nil
}

// onlyMinimum marks an entry for which apply creates no settings, so that the service is cleaned up once its minimum is unset.
func (s service) onlyMinimum() bool {
	return s.MinInstances != nil && s.ProtectThreshold == nil && len(s.Metadata) == 0 && s.Selector == "" && len(s.Clusters) == 0
}

// exportMinimums adds the minimums to the services, with an entry for each service that has no other setting.
func (l *live) exportMinimums() {
	entries := map[apiv1.ServiceKey]service{}
	for _, s := range l.Services {
		entries[s.ServiceKey] = s
	}
	l.Services = l.Services[:0]
	for _, s := range l.services {
		entry, listed := entries[s.ServiceKey]
		if s.MinInstances != nil {
			entry.ServiceKey, entry.MinInstances = s.ServiceKey, new(minimum(strconv.Itoa(*s.MinInstances)))
		}
		if listed || s.MinInstances != nil {
			l.Services = append(l.Services, entry)
		}
	}
}

// withMinimums lowers minimums before some other changes, and raises them afterwards, so that no service is below its minimum meanwhile.
func withMinimums(others []change, want manifest, l *live) []change {
	var lowered, raised []change
	present := map[apiv1.ServiceKey]any{}
	conditions := map[apiv1.ServiceKey]*uint64{}
	for _, s := range l.services {
		conditions[s.ServiceKey] = api.Unchanged(true, s.MinimumTag)
		if s.MinInstances != nil {
			present[s.ServiceKey] = *s.MinInstances
		}
	}
	for _, s := range want.Services {
		if s.MinInstances == nil {
			continue
		}
		n, _ := s.MinInstances.parse() // normalize has checked it
		f := field{Path: "minInstances", Old: present[s.ServiceKey]}
		if n != nil {
			f.New = *n
		}
		c := change{update, "minimum", serviceName(s.ServiceKey), []field{f}, api.SetMinimum(s.ServiceKey, n)}
		condition, exists := conditions[s.ServiceKey]
		if !exists {
			condition = api.Unchanged(false, 0)
		}
		c.request.IfTag = condition
		old, _ := f.Old.(int)
		switch {
		case f.Old == f.New:
		case old > 0 && (n == nil || *n < old):
			lowered = append(lowered, c)
		default:
			raised = append(raised, c)
		}
	}
	return slices.Concat(lowered, others, raised)
}
