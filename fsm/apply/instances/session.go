package instances

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

// SessionPublish applies a command.SessionPublish.
// It works everything out before it changes anything.
func SessionPublish(t *txn.Tx, c command.SessionPublish) command.Result {
	if err := c.Validate(); err != nil {
		return t.Refuse(err)
	}
	if err := mayPublish(t, &c); err != nil {
		return t.Refuse(err)
	}
	if overtaken(t, &c) {
		return t.Skipped(1, false)
	}
	if c.Deadline != 0 && t.Now > c.Deadline {
		return t.Refuse(registry.ErrTimeout.Because("the registration reached the leader after its deadline"))
	}
	claims, err := claimsOf(t, &c)
	if err != nil {
		return t.Refuse(err)
	}
	before := t.State.Sessions.Peek(c.Session.ID)
	var had []registry.Address
	if before != nil {
		had = before.Publication(c.Service)
	}
	if err := roomForSet(t, &c, had, claims); err != nil {
		return t.Refuse(err)
	}
	dropped := droppedBy(&c, had, claims)
	if publishUnplaced(t, &c, claims, dropped) {
		return t.Refuse(errCallUnplaced)
	}
	t.Timeline.From(c.Session.Origin())
	changed := false
	called := make([]uint64, len(dropped))
	for i, a := range dropped {
		key := a.In(c.Service)
		called[i] = calledAt(t, key, c.Call)
		changed = withdraw(t, key, c.Session.ID, called[i]) || changed
		if t.State.Rules().CompletesWithdrawals() && isAmong(claims, a) {
			// The node has merged a deregistration with the next registration, which must come second.
			challenge(t, key, &c.Session, called[i])
			if slices.Contains(had, a) {
				completeDeregistration(t, key, called[i])
			}
		}
	}
	session := nextSession(t, &c, before)
	for _, claim := range claims {
		claim.owner = session.ID
		changed = take(t, c.Service, claim) || changed
	}
	setPublication(t, session, c.Service, claims)
	if t.State.Rules().SettlesClaims() {
		challengeRivals(t, &c, claims, dropped, called)
		for _, a := range had {
			if !isAmong(claims, a) {
				i, _ := slices.BinarySearchFunc(dropped, a, registry.Address.Compare)
				completeDeregistration(t, a.In(c.Service), called[i])
			}
		}
	}
	return t.Done(changed)
}

// droppedBy lists the addresses that a publish withdraws, in order: those of the session's
// previous set that it leaves out, and those that it names as withdrawn.
func droppedBy(c *command.SessionPublish, had []registry.Address, claims []claim) []registry.Address {
	dropped := slices.Clone(c.Withdrawn)
	for _, a := range had {
		if !isAmong(claims, a) {
			dropped = append(dropped, a)
		}
	}
	slices.SortFunc(dropped, registry.Address.Compare)
	return slices.Compact(dropped)
}

// withdraw is a session's own deregistration; the session need not claim the key. Unlike the end
// of its connection it clears edit and override, unless another owner keeps the instance.
func withdraw(t *txn.Tx, key registry.InstanceKey, session string, called uint64) (visible bool) {
	if t.Instances.Get(key) != nil {
		visible = letGo(t, key.Service, key.Address(), session)
		dropWithdrawal(t, key, session)
	}
	if t.Instances.Get(key) == nil {
		clearOperatorValues(t, key, called)
	}
	return visible
}

// mayPublish refuses a session that is over, and one that is another than it was.
func mayPublish(t *txn.Tx, c *command.SessionPublish) error {
	s := &c.Session
	if mark := t.State.Closed.Get(state.SessionMark{ID: s.ID}); mark != nil && t.Now < mark.Until {
		return registry.ErrSessionClosed
	}
	mark := t.State.Closed.Get(state.SessionMark{Node: s.Node})
	if mark != nil && t.Now < mark.Until && s.Epoch < mark.Value {
		return registry.ErrSessionClosed.Because("session is of an earlier start of its node")
	}
	before := t.State.Sessions.Peek(s.ID)
	switch {
	case before == nil:
	case before.Node != s.Node:
		return registry.Invalid("node", s.Node, "session is held by node "+before.Node)
	case before.Epoch != s.Epoch:
		return registry.Invalid("epoch", strconv.FormatUint(s.Epoch, 10),
			"session is of epoch "+strconv.FormatUint(before.Epoch, 10))
	case len(c.Specs) > 0 && len(before.Services) >= registry.MaxSessionServices &&
		before.Publication(c.Service) == nil:
		return registry.Invalid("serviceName", c.Service.Grouped, "session publishes in "+
			strconv.Itoa(len(before.Services))+" services, the limit is "+strconv.Itoa(registry.MaxSessionServices))
	}
	return nil
}

// claimsOf are what a publish puts, sorted by address. Of an address that it names twice
// the last one counts.
func claimsOf(t *txn.Tx, c *command.SessionPublish) ([]claim, error) {
	svc := t.Services.Get(c.Service)
	claims := make([]claim, 0, len(c.Specs))
	for i := range c.Specs {
		spec := &c.Specs[i]
		timeouts, err := normal(t, spec)
		if err != nil {
			return nil, err
		}
		if !spec.Ephemeral {
			return nil, registry.Invalid("ephemeral", "false", "a session publishes ephemeral instances only")
		}
		if svc != nil {
			if in := svc.Instance(spec.Address); in != nil && !in.Ephemeral {
				return nil, mismatch(in)
			}
		}
		claims = append(claims, claim{spec: spec, timeouts: timeouts})
	}
	slices.SortStableFunc(claims, func(a, b claim) int { return a.spec.Address.Compare(b.spec.Address) })
	kept := claims[:0]
	for _, next := range claims {
		if n := len(kept); n > 0 && kept[n-1].spec.Address == next.spec.Address {
			kept[n-1] = next
			continue
		}
		kept = append(kept, next)
	}
	return kept, nil
}

func isAmong(claims []claim, a registry.Address) bool {
	_, found := slices.BinarySearchFunc(claims, a,
		func(c claim, a registry.Address) int { return c.spec.Address.Compare(a) })
	return found
}

// roomForSet tells whether the service may take the set in place of the one that the session
// had: more instances than leave, and new clusters.
func roomForSet(t *txn.Tx, c *command.SessionPublish, had []registry.Address, claims []claim) error {
	svc := t.Services.Get(c.Service)
	if svc == nil {
		svc = new(registry.Service)
	}
	size, clusters := svc.Len(), len(svc.Clusters)
	for _, a := range had {
		in := svc.Instance(a)
		if in.Session == c.Session.ID && len(t.State.Covered[a.In(c.Service)]) == 0 && !isAmong(claims, a) {
			size--
		}
	}
	newest := ""
	for _, claim := range claims {
		a := claim.spec.Address
		if svc.Instance(a) == nil {
			size++
		}
		if _, known := svc.Cluster(a.Cluster); !known && a.Cluster != newest {
			clusters++
			newest = a.Cluster
		}
	}
	if size > registry.MaxInstances {
		return registry.ErrTooManyInstances.Because("service would hold " + strconv.Itoa(size) +
			" instances, the limit is " + strconv.Itoa(registry.MaxInstances))
	}
	if newest != "" && clusters > registry.MaxClusters {
		return registry.Invalid("clusterName", newest, "service would have "+strconv.Itoa(clusters)+
			" clusters, the limit is "+strconv.Itoa(registry.MaxClusters))
	}
	return nil
}

// SessionClose applies a command.SessionClose.
func SessionClose(t *txn.Tx, c command.SessionClose) command.Result {
	if err := c.Validate(); err != nil {
		return t.Refuse(err)
	}
	if c.Term != 0 && c.Term != t.Term {
		return t.Skipped(len(c.Items), false)
	}
	t.Timeline.Cause = timeline.ByConnection
	if c.Lost {
		t.Timeline.Cause = timeline.ByNodeLost
	}
	skipped, changed := 0, false
	for _, item := range c.Items {
		s := t.State.Sessions.Get(item.ID)
		switch {
		case s == nil:
			// A publish that is still on its way comes too late.
			setMark(t, state.SessionMark{ID: strings.Clone(item.ID)}, 0)
		case s.Published > item.Published:
			skipped++
		default:
			changed = closeSession(t, s) || changed
			if c.Term != 0 {
				t.Observer.SessionClosed(s.ID)
			}
		}
	}
	return t.Skipped(skipped, changed)
}

// SessionCloseEpochs applies a command.SessionCloseEpochs.
func SessionCloseEpochs(t *txn.Tx, c command.SessionCloseEpochs) command.Result {
	if err := registry.ValidateSession(registry.SessionInfo{ID: "all", Node: c.Node, Epoch: c.Epoch}); err != nil {
		return t.Refuse(err)
	}
	t.Timeline.Cause = timeline.ByNodeLost
	changed := false
	for _, n := range t.State.Sessions.Nodes() {
		if n.Node != c.Node || n.Epoch == c.Epoch {
			continue
		}
		for _, ref := range t.State.Sessions.Of(n.Node, n.Epoch, 0) {
			changed = closeSession(t, t.State.Sessions.Get(ref.ID)) || changed
			t.Observer.SessionClosed(ref.ID)
		}
	}
	setMark(t, state.SessionMark{Node: t.Texts.Get(c.Node)}, c.Epoch)
	return t.Done(changed)
}

// closeSession ends a session with all that it publishes and marks it.
func closeSession(t *txn.Tx, s *registry.Session) (visible bool) {
	t.Timeline.From(s.Origin())
	dropSession(t, s)
	for _, p := range s.Services {
		for _, a := range p.Addresses {
			visible = letGo(t, p.Service, a, s.ID) || visible
			settleWithdrawal(t, a.In(p.Service), s.ID)
		}
	}
	setMark(t, state.SessionMark{ID: s.ID}, 0)
	return visible
}

// setMark sets or renews a mark.
func setMark(t *txn.Tx, key state.SessionMark, epoch uint64) {
	dropMark(t, key)
	closed := &t.State.Closed
	if closed.Len() >= txn.MaxMarks {
		dropMark(t, closed.First().Key)
	}
	until := t.Now + registry.SessionTombstone
	closed.Add(key, until, epoch)
	t.AddRecord(state.AppendMark(nil, key, until, epoch))
}

func dropMark(t *txn.Tx, key state.SessionMark) {
	if m := t.State.Closed.Get(key); m != nil {
		t.DropRecord(state.AppendMark(nil, m.Key, m.Until, m.Value))
		t.State.Closed.Drop(m)
	}
}

// DropPastMarks takes off the marks whose time is over.
func DropPastMarks(t *txn.Tx) {
	for range txn.MaxDropped {
		m := t.State.Closed.First()
		if m == nil || t.Now < m.Until {
			return
		}
		dropMark(t, m.Key)
	}
}
