package apply

import (
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// sessionWork carries out the commands about sessions.
type sessionWork struct{ *Tx }

// sessionPublish works everything out before it changes anything.
func sessionPublish(t *Tx, c command.SessionPublish) command.Result {
	w := sessionWork{t}
	if err := c.Validate(); err != nil {
		return t.refuse(err)
	}
	if err := w.mayPublish(&c); err != nil {
		return t.refuse(err)
	}
	claims, err := w.claims(&c)
	if err != nil {
		return t.refuse(err)
	}
	before := t.state.Sessions.Get(c.Session.ID)
	var had []registry.Address
	if before != nil {
		had = before.Publication(c.Service)
	}
	if err := w.room(&c, had, claims); err != nil {
		return t.refuse(err)
	}
	changed := false
	for _, a := range had {
		if !isAmong(claims, a) {
			changed = ownership{t}.letGo(c.Service, a, c.Session.ID) || changed
		}
	}
	session := w.begin(&c, before)
	for _, claim := range claims {
		claim.owner = session.ID
		changed = ownership{t}.take(c.Service, claim) || changed
	}
	w.setPublication(session, c.Service, claims)
	return t.done(changed)
}

// mayPublish refuses a session that is over, and one that is another than it was.
func (w sessionWork) mayPublish(c *command.SessionPublish) error {
	s := &c.Session
	if mark := w.state.Closed.Get(state.SessionMark{ID: s.ID}); mark != nil && w.now < mark.Until {
		return registry.ErrSessionClosed
	}
	if mark := w.state.Closed.Get(state.SessionMark{Node: s.Node}); mark != nil && w.now < mark.Until && s.Epoch < mark.Value {
		return registry.ErrSessionClosed.Because("session is of an earlier start of its node")
	}
	before := w.state.Sessions.Get(s.ID)
	switch {
	case before == nil:
	case before.Node != s.Node:
		return registry.Invalid("node", s.Node, "session is held by node "+before.Node)
	case before.Epoch != s.Epoch:
		return registry.Invalid("epoch", strconv.FormatUint(s.Epoch, 10),
			"session is of epoch "+strconv.FormatUint(before.Epoch, 10))
	case len(c.Specs) > 0 && len(before.Services) >= registry.MaxSessionServices && before.Publication(c.Service) == nil:
		return registry.Invalid("serviceName", c.Service.Grouped, "session publishes in "+
			strconv.Itoa(len(before.Services))+" services, the limit is "+strconv.Itoa(registry.MaxSessionServices))
	}
	return nil
}

// claims are what a publish puts, sorted by address. Of an address that it names twice
// the last one counts.
func (w sessionWork) claims(c *command.SessionPublish) ([]claim, error) {
	svc := w.service(c.Service)
	claims := make([]claim, 0, len(c.Specs))
	for i := range c.Specs {
		spec := &c.Specs[i]
		timeouts, err := normal(spec)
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
	_, found := slices.BinarySearchFunc(claims, a, func(c claim, a registry.Address) int { return c.spec.Address.Compare(a) })
	return found
}

// room tells whether the service may take the set in place of the one that the session
// had: more instances than leave, and new clusters.
func (w sessionWork) room(c *command.SessionPublish, had []registry.Address, claims []claim) error {
	svc := w.service(c.Service)
	if svc == nil {
		svc = new(registry.Service)
	}
	size, clusters := svc.Len(), len(svc.Clusters)
	for _, a := range had {
		in := svc.Instance(a)
		if in.Session == c.Session.ID && len(w.state.Covered[a.In(c.Service)]) == 0 && !isAmong(claims, a) {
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

func sessionClose(t *Tx, c command.SessionClose) command.Result {
	if err := c.Validate(); err != nil {
		return t.refuse(err)
	}
	if c.Term != 0 && c.Term != t.term {
		return t.skipped(len(c.Items), false)
	}
	w := sessionWork{t}
	t.lost = c.Lost
	skipped, changed := 0, false
	for _, item := range c.Items {
		s := t.state.Sessions.Get(item.ID)
		switch {
		case s == nil:
			// A publish that is still on its way comes too late.
			w.mark(state.SessionMark{ID: strings.Clone(item.ID)}, 0)
		case s.Published > item.Published:
			skipped++
		default:
			changed = w.close(s) || changed
			if c.Term != 0 {
				w.told.SessionClosed(s.ID)
			}
		}
	}
	t.lost = false
	return t.skipped(skipped, changed)
}

func sessionCloseEpochs(t *Tx, c command.SessionCloseEpochs) command.Result {
	if err := registry.ValidateSession(registry.SessionInfo{ID: "all", Node: c.Node, Epoch: c.Epoch}); err != nil {
		return t.refuse(err)
	}
	w := sessionWork{t}
	t.lost = true
	changed := false
	for _, n := range t.state.Sessions.Nodes() {
		if n.Node != c.Node || n.Epoch == c.Epoch {
			continue
		}
		for _, ref := range t.state.Sessions.Of(n.Node, n.Epoch, 0) {
			changed = w.close(t.state.Sessions.Get(ref.ID)) || changed
			w.told.SessionClosed(ref.ID)
		}
	}
	t.lost = false
	w.mark(state.SessionMark{Node: t.texts.Get(c.Node)}, c.Epoch)
	return t.done(changed)
}

// close ends a session with all that it publishes and marks it.
func (w sessionWork) close(s *registry.Session) (visible bool) {
	w.drop(s)
	for _, p := range s.Services {
		for _, a := range p.Addresses {
			visible = ownership{w.Tx}.letGo(p.Service, a, s.ID) || visible
		}
	}
	w.mark(state.SessionMark{ID: s.ID}, 0)
	return visible
}

// mark sets or renews a mark.
func (w sessionWork) mark(key state.SessionMark, epoch uint64) {
	w.unmark(key)
	closed := &w.state.Closed
	if closed.Len() >= maxTombstones {
		w.unmark(closed.First().Key)
	}
	until := w.now + registry.SessionTombstone
	closed.Add(key, until, epoch)
	w.sumRecord(state.AppendMark(nil, key, until, epoch), true)
}

func (w sessionWork) unmark(key state.SessionMark) {
	if m := w.state.Closed.Get(key); m != nil {
		w.sumRecord(state.AppendMark(nil, m.Key, m.Until, m.Value), false)
		w.state.Closed.Drop(m)
	}
}

// dropPast takes off the marks whose time is over.
func (w sessionWork) dropPast() {
	for range MaxDropped {
		m := w.state.Closed.First()
		if m == nil || w.now < m.Until {
			return
		}
		w.unmark(m.Key)
	}
}
