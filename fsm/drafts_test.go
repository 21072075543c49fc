package fsm

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// draftOf creates the keys of some operations.
func draftOf(author string, ops ...config.Op) draft.Change {
	for i := range ops {
		ops[i].IfRevision = new(uint64)
	}
	return draft.Change{Draft: config.Draft{Owner: "user " + author, Author: registry.Origin{User: author}, Reason: "why", Ops: ops}}
}

func approvalOf(d *config.Draft) config.Write {
	return draft.Approval(d, registry.Origin{User: "lead"}, "")
}

func reviewers(action string) account.Permission {
	return account.Permission{Role: "leads", Resource: "dev:*:config/*", Action: action}
}

func richDrafts(t testing.TB) *node {
	n := richKeys(t)
	n.time -= second
	n.Apply(n.entry(command.PermissionAhead{Permission: reviewers("rda")}, outbox.Subscribe{Name: "reviews", Filter: outbox.Filter{Kinds: outbox.AllKinds | 1<<outbox.ConfigDrafted}},
		draftOf("ann", putConfig("approved", "1")), draftOf("ann", putConfig("drafted", "1"), deleteConfig("absent"))))
	n.time -= second
	n.ok(approvalOf(n.Configs().Drafts[0]))
	return n
}

// richDiscards has a repeat under a draft, and the event of a discarded one.
func richDiscards(t testing.TB) *node {
	n := richDrafts(t)
	n.time -= second
	n.Apply(n.entry(command.FeatureLevel{Level: command.LevelDiscards}, outbox.Subscribe{Name: "reviews", Filter: outbox.Filter{Kinds: outbox.NamedKinds}},
		discardOf(n.Configs().Drafts[0]), n.draftNow(putConfig("approved", "2")), writeOf(putConfig("approved", "1"))))
	return n
}

func discardOf(d *config.Draft) draft.Change {
	return draft.Change{Discard: d.ID, Draft: config.Draft{Author: registry.Origin{User: "lead", Addr: "10.0.0.2"}, Reason: "too large"}}
}

// draftNow binds operations to the present state, as a proposer does.
func (n *node) draftNow(ops ...config.Op) draft.Change { return draftOn(n.Configs(), ops...) }

func draftOn(view *config.View, ops ...config.Op) draft.Change {
	c := draftOf("ann", ops...)
	for _, op := range c.Draft.Ops {
		stored := view.Get(op.Key)
		c.Draft.AsOf = max(c.Draft.AsOf, stored.LastChange())
		if present := stored.Content(op.Gray.Name); present != nil {
			*op.IfRevision = present.Revision
		}
	}
	return c
}

func genDraftCommands(t *rapid.T, f *FSM) []command.Command {
	var all config.Drafts
	if view := f.Configs(); view != nil {
		all = view.Drafts
	}
	name := rapid.SampledFrom([]string{"a", "b", "no name"})
	switch choice := rapid.IntRange(0, 9).Draw(t, "draft command"); {
	case choice == 9:
		return []command.Command{draftOf("ann", putConfig(name.Draw(t, "first"), "1")), draftOf("bob", putConfig(name.Draw(t, "second"), "2"))}
	case choice == 6 && f.Configs() != nil:
		held := putConfig(name.Draw(t, "repeated"), "1")
		return []command.Command{draftOn(f.Configs(), putConfig(held.Key.DataID, "2")), writeOf(held)}
	case choice > 6 && len(all) > 0:
		d := rapid.SampledFrom(all).Draw(t, "draft")
		return rapid.Permutation([]command.Command{approvalOf(d), discardOf(d), correctionOf(d)}).Draw(t, "decisions")
	}
	return nil
}

func (n *node) store(c draft.Change) *config.Draft {
	n.tb.Helper()
	n.ok(c)
	return draft.Find(n.Configs().Drafts, &c.Draft)
}

// wantDrafts compares the first dataId of each draft, and checks that the state can be loaded again.
func (n *node) wantDrafts(want ...string) {
	n.tb.Helper()
	again := newFSM(n.tb, Options{})
	load(n.tb, again, save(n.tb, n.FSM))
	for _, f := range []*FSM{n.FSM, again} {
		var got []string
		for _, d := range f.Configs().Drafts {
			got = append(got, d.Ops[0].Key.DataID)
		}
		if !slices.Equal(got, want) {
			n.tb.Errorf("the drafts are of %q, want %q", got, want)
		}
	}
	if got, want := again.Meter().Summary().Bytes, n.Meter().Summary().Bytes; got != want {
		n.tb.Errorf("the state has %d bytes, and %d when it is loaded again", want, got)
	}
}

func TestLevels_Drafts(t *testing.T) {
	for rule, c := range map[string]command.Command{
		"a draft is stored":          draftOf("ann", putConfig("a", "1")),
		"a role gets rd":             command.PermissionAdd{Permission: reviewers("rd")},
		"a role gets rda":            command.PermissionAdd{Permission: reviewers("rda")},
		"a group's role gets rda":    command.PermissionAhead{Permission: reviewers("rda")},
		"a webhook takes only these": outbox.Subscribe{Name: "reviews", Filter: outbox.Filter{Kinds: outbox.KindsNamed("config.drafted")}},
	} {
		fromLevel(t, command.LevelDrafts, rule, func(n *node) bool {
			n.all(command.UserCreate{User: testUser("lead")}, command.RoleAdd{Binding: account.RoleBinding{Role: "leads", User: "lead"}})
			return n.do(c).Err == nil
		})
	}
	fromLevel(t, command.LevelDrafts, "an approval is judged by its draft", func(n *node) bool {
		w := writeOf(putConfig("a", "1"))
		w.Draft = 7
		err := n.do(w).Err
		wantConfigs(t, n)
		return err.Reason == draft.ErrGone.Reason
	})
	for level := range uint32(Level + 1) {
		if w := command.AtLevel(config.Write{Reason: "why", Draft: 7}, level); w.(config.Write).Draft != 7 {
			t.Errorf("at level %d an approval becomes a publish", level)
		}
	}
}

func TestLevels_Discards(t *testing.T) {
	named := outbox.Subscribe{Name: "reviews", Filter: outbox.Filter{Kinds: outbox.KindsNamed("config.discarded")}}
	fromLevel(t, command.LevelDiscards, "a webhook takes only these", func(n *node) bool { return n.do(named).Err == nil })
	fromLevel(t, command.LevelDiscards, "a discarding makes an event", func(n *node) bool {
		n.ok(subscribeAll)
		discard := discardOf(n.store(draftOf("ann", putConfig("a", "1"))))
		n.ok(discard)
		n.refused(discard, registry.ErrGuardFailed)
		n.wantDrafts()
		return len(backlog(n.FSM, subscribeAll.Name).Events) == 2
	})
}

func TestDraftActions_AreOnlyForRoles(t *testing.T) {
	n := clusterNamed(t, "own")
	for _, action := range []string{"d", "a", "ra", "rwd", "dr"} {
		n.refused(command.PermissionAhead{Permission: reviewers(action)}, registry.ErrInvalid)
	}
	token := configToken()
	token.Token.ConfigAction = "rda"
	n.refused(token, registry.ErrInvalid)
}

func TestDraft_TheFirstDecisionWins(t *testing.T) {
	n := clusterNamed(t, "own")
	for i, name := range []string{"twice", "approved", "discarded"} {
		d := n.store(draftOf("ann", putConfig(name, "1")))
		approve, discard := command.Command(approvalOf(d)), command.Command(draft.Change{Discard: d.ID})
		results := n.Apply(n.entry([][]command.Command{{approve, approve}, {approve, discard}, {discard, approve}}[i]...)).([]command.Result)
		if results[0].Err != nil || results[1].Err == nil || results[1].Err.Reason != draft.ErrGone.Reason {
			t.Errorf("%s: %v, then %v", name, results[0].Err, results[1].Err)
		}
		if published := n.Configs().Get(configKey(name)) != nil; published != (name != "discarded") {
			t.Errorf("%s: published is %t", name, published)
		}
	}
	n.wantDrafts()
}

func TestDraft_StaysWhenItsWriteIsRefused(t *testing.T) {
	n := clusterNamed(t, "own")
	d := n.store(draftOf("ann", putConfig("a", "1"), putConfig("b", "1")))
	n.ok(writeOf(putConfig("b", "2")))
	n.refused(approvalOf(d), registry.ErrGuardFailed)
	n.wantDrafts("a")
	if n.Configs().Get(configKey("a")) != nil {
		t.Error("a part of a stale draft was published")
	}
}

// The operation's own condition, that the key has no formal content, holds again in the first case and all the time in the second.
func TestDraft_IsStaleAfterAnyChangeOfItsKey(t *testing.T) {
	beta := putConfig("a", "gray")
	beta.Gray = config.Beta("10.0.0.1")
	for name, changes := range map[string][]config.Op{
		"created and deleted": {putConfig("a", "theirs"), deleteConfig("a")},
		"a gray content":      {beta},
	} {
		t.Run(name, func(t *testing.T) {
			n := clusterNamed(t, "own")
			d := n.store(draftOf("ann", putConfig("a", "1")))
			for _, op := range changes {
				n.ok(writeOf(op))
			}
			n.refused(approvalOf(d), registry.ErrGuardFailed)

			again := draftOf("ann", putConfig("a", "1"))
			again.Draft.AsOf = n.Applied()
			n.ok(approvalOf(n.store(again)))
			n.wantDrafts("a")
		})
	}
}

func TestDraft_IDsAreNeverGivenOutAgain(t *testing.T) {
	n := clusterNamed(t, "own")
	n.Apply(n.entry(draftOf("ann", putConfig("a", "1")), draftOf("ann", putConfig("b", "1")), draftOf("ann", putConfig("c", "1"))))
	last, file := n.Configs().Drafts[2].ID, save(t, n.FSM)
	n.ok(draft.Change{Discard: last})
	next := n.store(draftOf("ann", putConfig("d", "1"))).ID
	n.all(restoreSteps("r", file, false)...)
	n.wantDrafts("a", "b", "d")
	if restored := n.store(draftOf("ann", putConfig("e", "1"))).ID; next <= last || restored <= next {
		t.Errorf("the ids are %d, %d and %d", last, next, restored)
	}
}

func TestDraft_IsNoConfiguration(t *testing.T) {
	n, heard := clusterNamed(t, "own"), new(configLog)
	n.ObserveConfigs(heard)
	n.ok(draft.Change{Discard: n.store(draftOf("ann", putConfig("a", "1"))).ID})
	if len(*heard) > 0 || !n.Configs().Unused {
		t.Errorf("listeners heard %q, and unused is %t", *heard, n.Configs().Unused)
	}
}

func TestDraft_LimitsOfTheCluster(t *testing.T) {
	for limit, size := range map[string]int{"the cluster has 500 drafts": 1, "32 MiB": 1000 << 10} {
		n := clusterNamed(t, "own")
		empty := n.Meter().Summary().Bytes
		for i := 0; ; i++ {
			c, before := draftOf(fmt.Sprint("user", i), putConfig("a", strings.Repeat("x", size))), n.Meter().Summary().Bytes
			var demand usage.Demand
			n.Meter().Inspect(func(v usage.View) { demand = v.Demand(c) })
			err := n.do(c).Err
			grown := n.Meter().Summary().Bytes - before
			if err == nil && grown == demand.Bytes() && i < draft.MaxInAll {
				continue
			}
			if err == nil || !strings.Contains(err.Error(), limit) || grown != 0 {
				t.Fatalf("draft %d: %v; the state grew by %d bytes, and the demand was %d", i, err, grown, demand.Bytes())
			}
			break
		}
		n.ok(command.NamespaceDelete{ID: "dev", Confirmed: true})
		n.wantDrafts()
		if left := n.Meter().Summary().Bytes - empty; left != 0 {
			t.Errorf("%d bytes are left", left)
		}
	}
}

func TestDraft_OfTheLargestWeightCanBeEncoded(t *testing.T) {
	n := clusterNamed(t, "own")
	c := draftOf("ann", putConfig("a", ""))
	long := strings.Repeat("x", registry.MaxOriginText)
	c.Draft.Author = registry.Origin{User: long, Addr: long, Agent: long}
	c.Draft.Reason, c.Draft.Owner = strings.Repeat("x", config.MaxReason), strings.Repeat("x", 600)
	c.Draft.Ops[0].Content = strings.Repeat("x", int(draft.MaxBytes-draft.Weight(&c.Draft)))
	n.ok(c)
	c.Draft.Ops[0].Content += "x"
	n.refused(c, registry.ErrInvalid)
}

func TestDraft_NeedsPinnedPublishesOrDeletions(t *testing.T) {
	n := clusterNamed(t, "own")
	unpinned := draftOf("ann", putConfig("a", "1"))
	unpinned.Draft.Ops[0].IfRevision = nil
	for _, c := range []draft.Change{{}, unpinned, draftOf("ann", config.Op{Action: config.Purge, Key: configKey("a")})} {
		n.refused(c, registry.ErrInvalid)
	}
	n.wantDrafts()
}
