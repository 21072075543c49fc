package judge

import (
	"cmp"
	"maps"
	"reflect"
	"slices"
	"time"
)

// state is what the registry may know of an instance.
type state struct {
	claim    *Values // nil when not registered
	edit     Values
	disabled bool
	drained  bool              // by an override
	held     bool              // by a standing drain
	spared   map[string]string // the metadata entries that the standing drain does not match
	lostBy   Reason            // why an edit was lost, if one was
}

func (s state) apply(c Change, heartbeats bool) state {
	if c.Op == Hold || c.Op == Release {
		s.held = c.Op == Hold
		s.spared = c.Metadata
		return s
	}
	next := s.applyOwn(c, heartbeats)
	next.held = s.held
	next.spared = s.spared
	return next
}

// applyOwn takes a call that names the instance.
func (s state) applyOwn(c Change, heartbeats bool) state {
	switch {
	case c.Op == Register && heartbeats:
		return state{claim: &Values{c.Weight, c.Metadata}, drained: s.drained}
	case c.Op == Drain || c.Op == Undrain:
		s.drained = c.Op == Drain
	case c.Op == Register:
		s.claim = &Values{c.Weight, c.Metadata}
	case c.Op == expire:
		return state{claim: s.claim, drained: s.drained, lostBy: Expired}
	case c.Op == lateDeregister: // its excuse covers the absence until the claim is back
		return state{claim: s.claim, lostBy: LateRedo}
	case c.Op == lapse:
		s.claim = nil
	case c.Op == Die:
		return state{drained: s.drained}
	case c.Op != Edit:
		return state{}
	case heartbeats:
		return state{claim: &Values{cmp.Or(c.Weight, 1), c.Metadata}, disabled: c.Enabled != nil && !*c.Enabled, drained: s.drained}
	default:
		s.edit = overlay(s.edit, Values{c.Weight, c.Metadata})
		if s.claim != nil && c.Weight == s.claim.Weight { // no edit, and an earlier one ends
			s.edit.Weight = 0
		}
		if c.Enabled != nil {
			s.disabled = !*c.Enabled
		}
	}
	return s
}

// listed returns what consumers should see, or nil for an instance that should not be listed.
func (s state) listed() *Values {
	if s.claim == nil || s.disabled || s.drained {
		return nil
	}
	v := overlay(*s.claim, s.edit)
	if s.held && !s.spares(v) {
		return nil
	}
	return &v
}

// spares reports whether some values keep the instance out of its standing drain.
func (s state) spares(v Values) bool {
	for key, value := range s.spared {
		if v.Metadata[key] == value {
			return true
		}
	}
	return false
}

func overlay(base, top Values) Values {
	merged := map[string]string{}
	maps.Copy(merged, base.Metadata)
	maps.Copy(merged, top.Metadata)
	return Values{cmp.Or(top.Weight, base.Weight), merged}
}

// option is a state with the span in which it may have been the true one.
type option struct {
	state
	Span
	shown *Values
	// madeBy and endedBy number the calls from 1. endedBy is 0 while no call has ended the option.
	madeBy, endedBy int
	// due is, in a trail, when its consumer must know of the end.
	due time.Time
}

// rule is the one that says whether a list has the instance in this state.
func (o option) rule() Rule {
	switch {
	case o.claim == nil:
		return Leaves
	case o.shown == nil:
		return Drained
	}
	return Stays
}

// options lists the states of an instance in the order of the calls. A state is possible from the
// start of its call until the next acknowledgement, so an unknown outcome leaves two states open.
func (in Instance) options() []option {
	all := []option{{Span: Span{To: Never}}}
	for n, c := range in.Calls {
		for i := range len(all) {
			if all[i].endedBy != 0 {
				continue
			}
			if c.Acked {
				all[i].endedBy, all[i].To = n+1, c.To
				if c.Op == Die {
					all[i].To = cmp.Or(c.GoneBy, c.To.Add(DeadHostLimit))
				}
			}
			next := all[i].apply(c.Change, in.Heartbeats)
			known := slices.ContainsFunc(all, func(o option) bool {
				return o.endedBy == 0 && (!c.Acked || o.madeBy == n+1) && reflect.DeepEqual(o.state, next)
			})
			if !known {
				all = append(all, option{state: next, Span: Span{c.From, Never}, shown: next.listed(), madeBy: n + 1})
			}
		}
		if c.Acked && c.Op == Deregister && !in.Heartbeats {
			all = append(all, in.uncovered(all, c, n+1)...)
		}
	}
	return all
}

// uncovered returns what may show while a deregistration takes effect: values that the provider replaced
// only just before, and that its claim on a lost node still holds.
func (in Instance) uncovered(all []option, deregistration Call, number int) (options []option) {
	// The claim that it ends may be one that the SDK made by itself.
	redone := slices.ContainsFunc(in.Excuses, func(e Excuse) bool {
		return e.Reason == LateRedo && e.Version != "" && e.Contains(deregistration.From)
	})
	for _, last := range all {
		for _, old := range all {
			recent := old.claim != nil && old.endedBy != 0 && old.To.Add(OldClaimLimit).After(deregistration.From)
			if last.endedBy == number && (last.claim != nil || redone) && recent && old.claim != last.claim {
				s := last.state
				s.claim = old.claim
				options = append(options, option{state: s, Span: deregistration.Span, shown: s.listed(), madeBy: number - 1, endedBy: number})
			}
		}
	}
	return options
}

// withLostEdits adds a call of unknown outcome to each excused gap that can end an edit: a long one, and one
// that began with a deregistration.
func (in Instance) withLostEdits() Instance {
	in.Calls = in.withUnseenOmissions()
	for _, e := range in.Excuses {
		if at := e.From.Add(EditRetention); e.Version == "" && !e.KeepsEdits && e.Contains(at) {
			in.Calls = append(in.Calls, Call{Change: Change{Op: expire}, Span: Span{at, at}})
		}
		if e.Version == "" && e.Reason == LateRedo {
			in.Calls = append(in.Calls, Call{Change: Change{Op: lateDeregister}, Span: Span{e.From, e.From}})
		}
	}
	slices.SortStableFunc(in.Calls, func(a, b Call) int { return a.From.Compare(b.From) })
	return in
}

// withUnseenOmissions has the calls, where a batch may have left out an instance that a cut had removed already. No request
// names that instance, so no node can see a deregistration: the claim is gone, but an edit or a drain may stay.
func (in Instance) withUnseenOmissions() (calls []Call) {
	unseen := false
	for _, c := range in.Calls {
		absent := slices.ContainsFunc(in.Excuses, func(e Excuse) bool {
			return e.Reason == Cut && e.Version == "" && !e.From.After(c.To) && !c.From.After(e.To)
		})
		unseen = c.Omitted && (unseen || absent)
		if unseen && c.Acked {
			calls = append(calls, Call{Change: Change{Op: lapse}, Span: c.Span, Acked: true})
			c.Acked = false
			c.Error = string(Cut)
		}
		calls = append(calls, c)
	}
	return calls
}
