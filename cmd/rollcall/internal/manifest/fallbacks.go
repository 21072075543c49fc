package manifest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/text/input"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

const kindFallback, sectionFallbacks = "fallback", "fallbacks"

type fallbackEntry struct {
	Namespace string `json:"namespace"`
	// Group is nil for the whole namespace. An empty one may come from a template's unset variable, and is refused.
	Group   *string  `json:"group,omitempty"`
	Sources []string `json:"sources"`
}

func (f *fallbackEntry) scope() fallback.Scope {
	return fallback.Scope{Namespace: f.Namespace, Group: *cmp.Or(f.Group, new(""))}
}

func (f *fallbackEntry) normalize(scope string) error {
	switch {
	case f.Group != nil && *f.Group == "":
		return errors.New("group is empty: name it, or leave it out for the whole namespace")
	case len(f.Sources) == 0, slices.Contains(f.Sources, "none"):
		return errors.New("sources must name a namespace: to remove a fallback, leave out its entry and use --prune")
	}
	for _, name := range append([]string{f.Namespace, f.scope().Group}, f.Sources...) {
		if input.Trim(name) != name {
			return registry.Invalid("name", name, "must not begin or end with a space")
		}
	}
	f.Namespace = cmp.Or(f.Namespace, scope)
	rule, err := fallback.Parse(f.scope(), f.Sources)
	if err != nil {
		return err
	}
	f.Sources = rule.Names()
	return inScope(f.Namespace, scope)
}

// resource compares the sources as one text, since their order counts.
func (f *fallbackEntry) resource() resource {
	s := f.scope()
	r := newResource(kindFallback, s.String(), api.Query("namespace", s.Namespace, "group", s.Group), apiv1.FallbackSpec{Sources: f.Sources})
	r.spec = map[string]string{"sources": strings.Join(f.Sources, ",")}
	return r
}

// addFallbacks leaves the section nil if there are none, so that earlier releases can read the export.
func (l *live) addFallbacks(n apiv1.Namespace) {
	for _, f := range n.Fallbacks {
		l.Fallbacks = append(l.Fallbacks, fallbackEntry{n.ID, unlessEmpty(f.Group), f.Sources})
	}
}

// checkRoomForFallbacks counts the present rules of all namespaces too, since apply sets the new ones before it prunes.
func (m *manifest) checkRoomForFallbacks(l *live) error {
	if len(m.Fallbacks) == 0 {
		return nil
	}
	var present live
	for _, n := range l.namespaces {
		present.addFallbacks(n)
	}
	var rules fallback.Rules
	for _, f := range slices.Concat(present.Fallbacks, m.Fallbacks) {
		rule, err := fallback.Parse(f.scope(), f.Sources)
		if err == nil {
			rules, err = rules.With(rule)
		}
		if err != nil {
			return fmt.Errorf("no room for the fallback of %s: %w", f.scope(), err)
		}
	}
	return nil
}

// checkFallbacks fails before any change if the cluster would refuse a rule, and notes sources that may be mistyped.
func checkFallbacks(ctx context.Context, s *cli.Session, changes []change) error {
	for _, c := range changes {
		if c.Kind != kindFallback {
			continue
		}
		spec, _ := c.request.Body.(apiv1.FallbackSpec) // a removal has none
		plan, err := s.API.PlanFallback(ctx, api.SourcesQuery(c.request.Query.Get("namespace"), c.request.Query.Get("group"), spec.Sources))
		if err != nil {
			return fmt.Errorf("nothing was applied, because of the fallback of %s: %w", c.Name, err)
		}
		for _, source := range plan.Unknown {
			s.Note("Fallback %s: the source %s has no service of its own now.", c.Name, source)
		}
	}
	return nil
}
