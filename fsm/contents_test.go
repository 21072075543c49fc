package fsm

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// contents is everything in the state that an entry's index and time alone do not
// change, as text.
func contents(tb testing.TB, f *FSM) string {
	tb.Helper()
	f.mu.RLock()
	defer f.mu.RUnlock()
	var b strings.Builder
	g := f.state.Globals
	fmt.Fprintf(&b, "cluster %q level %d term %d deleted %d\n", g.ClusterID, g.Level, g.TermStart, g.DeletedStamp)
	fmt.Fprintf(&b, "switches %+v\nnamespaces %+v known %q\n", f.state.Switches, f.state.Records(), f.state.Reg.Namespaces())
	fmt.Fprintf(&b, "quotas %+v\n", f.state.Quotas)
	fmt.Fprintf(&b, "fallbacks %s\n", asJSON(tb, f.state.Fallbacks.All()))
	fmt.Fprintf(&b, "links %+v %+v %+v\n", f.state.Mirrors, f.state.Loans, f.state.Keeps)
	for _, r := range f.state.StandingDrains {
		fmt.Fprintf(&b, "standing drain %s\n", asJSON(tb, r))
	}
	fmt.Fprintf(&b, "configurations up to %d, hold %d %s\n", g.ConfigRevision, g.ConfigHold, asJSON(tb, slices.Collect(f.state.Configs.Stored())))
	fmt.Fprintf(&b, "drafts up to %d %s\n", g.LastDraft, asJSON(tb, append(config.Drafts{}, f.state.Configs.Drafts...)))
	fmt.Fprintf(&b, "decisions %s\n", asJSON(tb, f.state.Configs.Decisions))
	fmt.Fprintf(&b, "logins %d\n", g.AuthMode)
	// A list that lost its last account is empty, and nil after a snapshot.
	fmt.Fprintf(&b, "accounts %s\n", strings.ReplaceAll(asJSON(tb, f.state.Accounts), ":[]", ":null"))
	for _, ns := range f.state.Reg.Namespaces() {
		for _, s := range f.state.Reg.Services(ns) {
			settings := *s
			fmt.Fprintf(&b, "service %s %+v manual %t ephemeral %t clusters %+v revision %d stamp %d empty since %d\n", s.Key,
				settings.ServiceSpec, s.Manual, s.Ephemeral, s.Clusters, s.Revision, s.Stamp, s.EmptySince)
			if source, borrows := s.Source(); borrows {
				list := s.Served()
				fmt.Fprintf(&b, "  borrows from %s: %d %d %g %t %+v\n", source, list.Revision, list.Stamp, list.ProtectThreshold, list.Manual, specsOf(list))
			}
			if s.MinInstances != nil {
				fmt.Fprintf(&b, "  minimum %d\n", *s.MinInstances)
			}
			for _, in := range s.Instances() {
				fmt.Fprintf(&b, "  %s registered as %s\n", asJSON(tb, in), asJSON(tb, in.Registered().Spec))
			}
		}
	}
	for _, t := range table.SortMarks(f.state.Tombs.Copies(), registry.InstanceKey.Compare) {
		fmt.Fprintf(&b, "tombstone %s until %d\n", t.Key, t.Until)
	}
	for _, session := range table.SortSessions(f.state.Sessions.List()) {
		fmt.Fprintf(&b, "session %+v\n", *session)
	}
	fmt.Fprintf(&b, "nodes %+v\n", f.state.Sessions.Nodes())
	for _, k := range f.state.Covered.Keys() {
		fmt.Fprintf(&b, "covered %s: %+v\n", k, f.state.Covered[k])
	}
	for _, m := range table.SortMarks(f.state.Closed.Copies(), state.SessionMark.Compare) {
		fmt.Fprintf(&b, "mark %+v until %d value %d\n", m.Key, m.Until, m.Value)
	}
	fmt.Fprintf(&b, "overrides %s\n", asJSON(tb, table.SortOverrides(f.state.Overrides.List())))
	fmt.Fprintf(&b, "edits %s\n", asJSON(tb, table.SortEdits(f.state.Edits.List())))
	fmt.Fprintf(&b, "challenges %+v\n", table.SortChallenges(f.state.Challenges.List()))
	fmt.Fprintf(&b, "offset %d of restore %q, staged %d bytes of %q\n", g.IndexOffset, g.LastRestore, f.state.Staged.Size(), f.state.Staged.ID())
	fmt.Fprintf(&b, "outbox %s\n", asJSON(tb, f.state.Outbox.Records()))
	line := &f.state.Timeline
	fmt.Fprintf(&b, "events %s of %d bytes, %v\n", asJSON(tb, line.Find(timeline.Query{})), line.Bytes(), line.Minutes)
	return b.String()
}

// asJSON spells out what a value's pointers lead to.
func asJSON(tb testing.TB, v any) string {
	tb.Helper()
	text, err := json.Marshal(v)
	if err != nil {
		tb.Fatal(err)
	}
	return string(text)
}
