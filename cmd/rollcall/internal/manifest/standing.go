package manifest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/output"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

const kindStandingDrain, sectionStandingDrains = "standing-drain", "standingDrains"

type standingDrain struct {
	Namespace string `json:"namespace"`
	// Group and Service are nil for all. An empty one may come from a template's unset variable, and is refused.
	Group   *string   `json:"group,omitempty"`
	Service *string   `json:"service,omitempty"`
	Select  []string  `json:"select"`
	Reason  string    `json:"reason,omitempty"`
	Until   time.Time `json:"until,omitzero"`
}

func unlessEmpty(name string) *string {
	if name == "" {
		return nil
	}
	return &name
}

func (d *standingDrain) rule() *standing.Rule {
	s := standing.Selector{Namespace: d.Namespace, Group: *cmp.Or(d.Group, new("")), Service: *cmp.Or(d.Service, new("")), Terms: d.Select}
	return &standing.Rule{Selector: s, Reason: d.Reason}
}

func (d *standingDrain) normalize(scope string) error {
	if d.Group != nil && *d.Group == "" || d.Service != nil && *d.Service == "" {
		return errors.New("group or service is empty: name it, or leave it out to cover all")
	}
	d.Namespace, d.Until = cmp.Or(d.Namespace, scope), d.Until.UTC().Truncate(time.Millisecond)
	s, mistyped := standing.ParseTyped(d.rule().Selector)
	_, err := standing.NewRule(*d.rule())
	if err := cmp.Or(mistyped, err); err != nil {
		return err
	}
	d.Namespace, d.Group, d.Service, d.Select = s.Namespace, unlessEmpty(s.Group), unlessEmpty(s.Service), s.Terms
	return inScope(d.Namespace, scope)
}

func (d *standingDrain) resource() resource {
	r := d.rule()
	query := api.SelectorQuery(apiv1.DrainSelector{Namespace: r.Namespace, Group: r.Group, Service: r.Service, Select: r.Terms})
	return newResource(kindStandingDrain, r.Namespace+"/"+r.String(), query, apiv1.DrainSpec{Reason: d.Reason, Until: d.Until})
}

// readStandingDrains leaves the section nil if there are none. Earlier releases can then read the export, and pruning with
// it does not end the drain that somebody sets in an emergency.
func (l *live) readStandingDrains(ctx context.Context, c *api.Client, scope string) error {
	all, err := c.StandingDrains(ctx, apiv1.ServiceKey{Namespace: scope})
	for _, d := range all {
		entry := standingDrain{d.Namespace, unlessEmpty(d.Group), unlessEmpty(d.Service), d.Select, d.Reason, d.Until}
		l.StandingDrains = append(l.StandingDrains, entry)
		l.noteTag(entry.resource(), d.Tag)
	}
	return err
}

func (m *manifest) skipEndedStandingDrains(s *cli.Session) {
	m.StandingDrains = slices.DeleteFunc(m.StandingDrains, func(d standingDrain) bool {
		ended := !d.Until.IsZero() && d.Until.Before(time.Now())
		if ended {
			m.lines.forget(sectionStandingDrains)
			s.Note("Skipping the standing drain %s: it ended at %s.", d.resource().name, output.Cell(d.Until))
		}
		return ended
	})
}

// checkRoomForDrains counts the present rules too: apply sets the new ones before it prunes, so that no instance
// serves in between.
func (m *manifest) checkRoomForDrains(l *live) error {
	var rules standing.Rules
	for _, d := range slices.Concat(l.StandingDrains, m.StandingDrains) {
		r := d.rule()
		if err := rules.Room(&r.Selector); err != nil {
			return fmt.Errorf("no room for the standing drain %s: %w", r, err)
		}
		rules = rules.Without(&r.Selector).With(r)
	}
	return nil
}

// checkStandingDrains fails before any change if the cluster cannot take a new rule, and notes terms that may be mistyped.
func checkStandingDrains(ctx context.Context, s *cli.Session, changes []change) error {
	for _, c := range changes {
		if c.Kind != kindStandingDrain || c.Action != create {
			continue
		}
		var plan apiv1.StandingDrainPlan
		if err := s.API.Do(ctx, api.Request{Path: api.Path(kindStandingDrain, "plan"), Query: c.request.Query}, &plan); err != nil {
			return fmt.Errorf("nothing was applied, because of the standing drain %s: %w", c.Name, err)
		}
		for _, u := range plan.Unmatched {
			s.Note("Standing drain %s: no instance matches %q now.", c.Name, u.Term)
		}
		if plan.Escapes != "" {
			s.Note("Standing drain %s: %s.", c.Name, plan.Escapes)
		}
	}
	return nil
}
