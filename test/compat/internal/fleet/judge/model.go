// Package judge compares the lists that consumers held with the calls that providers and
// operators made. It is pure, and none of its input comes from a server's state or log.
package judge

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"
)

// VersionKey is the metadata entry that tells one registration of an instance from the next.
const VersionKey = "version"

// DeadHostLimit is how long the instances of a dead host may stay listed.
const DeadHostLimit = 30 * time.Second

// Op is what a call does to an instance.
type Op string

// Register and Deregister are calls of the provider's SDK, and Edit is an operator's v1 PUT.
// Die is no call: the provider's host stops responding and closes nothing.
const (
	Register   Op = "register"
	Deregister Op = "deregister"
	Edit       Op = "edit"
	Die        Op = "die"
)

// Values are what a consumer sees of a listed instance.
type Values struct {
	Weight   float64
	Metadata map[string]string
}

func (v Values) String() string { return fmt.Sprintf("weight %g %v", v.Weight, v.Metadata) }

func (v Values) equal(o Values) bool {
	return v.Weight == o.Weight && maps.Equal(v.Metadata, o.Metadata)
}

// Change is the content of a call. An edit does not name its zero fields.
type Change struct {
	Op       Op
	Weight   float64           `json:",omitempty"`
	Metadata map[string]string `json:",omitempty"`
	Enabled  *bool             `json:",omitempty"`
}

// Call is one attempt at a change. Its outcome is unknown unless it was acknowledged.
type Call struct {
	Change
	Span
	Acked bool
	Error string `json:",omitempty"`
}

// Reason is why no server could have kept a list right.
type Reason string

// The reasons. Cut is the test's own doing; the others are the SDK's.
const (
	Cut        Reason = "connection cut by the test"
	SelfClosed Reason = "client closed its own connection"
	LateRedo   Reason = "SDK repeated an outdated registration"
)

// Excuse allows an instance to be absent during a span or, with a Version, to be listed as that
// registration described it.
type Excuse struct {
	Span
	Reason  Reason
	Version string `json:",omitempty"`
}

// Instance is the history of one address in one service.
type Instance struct {
	Service, IP, Provider string
	// Heartbeats is set for an HTTP provider. An edit then replaces the values until the next
	// registration; on a gRPC instance it overlays them until a deregistration.
	Heartbeats bool
	Calls      []Call // in order, never overlapping
	Excuses    []Excuse
}

// state is what the registry may know of an instance.
type state struct {
	claim    *Values // nil when not registered
	edit     Values
	disabled bool
}

func (s state) apply(c Change, heartbeats bool) state {
	switch {
	case c.Op == Register && heartbeats:
		return state{claim: &Values{c.Weight, c.Metadata}}
	case c.Op == Register:
		s.claim = &Values{c.Weight, c.Metadata}
	case c.Op != Edit:
		return state{}
	case heartbeats:
		return state{claim: &Values{cmp.Or(c.Weight, 1), c.Metadata}, disabled: c.Enabled != nil && !*c.Enabled}
	default:
		s.edit = overlay(s.edit, Values{c.Weight, c.Metadata})
		if c.Enabled != nil {
			s.disabled = !*c.Enabled
		}
	}
	return s
}

// listed returns what consumers should see, or nil for an instance that should not be listed.
func (s state) listed() *Values {
	if s.claim == nil || s.disabled {
		return nil
	}
	v := overlay(*s.claim, s.edit)
	return &v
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
					all[i].To = c.To.Add(DeadHostLimit)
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
	}
	return all
}
