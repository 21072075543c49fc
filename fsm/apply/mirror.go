package apply

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/rollcall-io/rollcall/fsm/apply/instances"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

var errTooManyLinked = registry.ErrInvalid.Because(fmt.Sprintf("a cluster mirrors at most %d namespaces, and exports as many", mirror.MaxRecords))

// mirrorUpdate counts the instances that no service could hold as skipped, so that they block no other change.
func mirrorUpdate(t *txn.Tx, c mirror.Update) command.Result {
	if c.Term != t.Term {
		return t.Refuse(registry.ErrGuardFailed.Because(fmt.Sprintf("entry belongs to term %d", t.Term)))
	}
	next, err := mirrorsAfter(t, &c)
	if err != nil {
		return t.Refuse(err)
	}
	if t.State.Mirrors.Has(c.Drop) {
		for _, svc := range t.Services.In(c.Drop) {
			t.Services.Delete(svc.Key)
		}
	}
	t.SetMirrors(next)
	t.State.SetKeeps(t.State.Keeps.Within(next))
	skipped := 0
	for i := range c.Services {
		m, _ := next.Get(c.Services[i].Key.Namespace)
		t.Timeline.From(registry.Origin{Agent: "link " + m.Link})
		skipped += instances.Mirror(t, &c.Services[i], c.Bulk)
	}
	return t.Skipped(skipped, len(c.Services) > 0)
}

// mirrorsAfter checks a whole command, and returns the records that it leaves.
func mirrorsAfter(t *txn.Tx, c *mirror.Update) (mirror.Mirrors, error) {
	next := t.State.Mirrors
	for _, given := range c.Mirrors {
		m, err := given.Checked()
		if err != nil {
			return nil, err
		}
		if !next.Has(m.Namespace) && (len(t.Services.In(m.Namespace)) > 0 || t.State.HasFallback(m.Namespace)) {
			return nil, registry.ErrNamespaceNotEmpty.Because("namespace " + m.Namespace + " has services or a fallback of its own")
		}
		if next = mirror.With(next, m); len(next) > mirror.MaxRecords {
			return nil, errTooManyLinked
		}
	}
	if next.Has(c.Drop) {
		if slices.ContainsFunc(t.Services.In(c.Drop), func(svc *registry.Service) bool { return svc.Len() > 0 }) {
			return nil, registry.ErrNamespaceNotEmpty.Because("mirror " + c.Drop + " still has instances")
		}
		next = mirror.Without(next, mirror.Mirror{Namespace: c.Drop})
	}
	for i := range c.Services {
		if namespace := c.Services[i].Key.Namespace; !next.Has(namespace) {
			return nil, registry.ErrGuardFailed.Because("namespace " + namespace + " is no mirror")
		}
	}
	return next, nil
}

func lend(t *txn.Tx, c mirror.Lend) command.Result {
	next := t.State.Loans
	for _, given := range c.Loans {
		l, err := given.Checked()
		switch before, found := next.Get(l.Link, l.Namespace); {
		case err != nil:
			return t.Refuse(err)
		case !l.Expired:
			l.Renewed, l.FirstReader = t.Index, cmp.Or(before.FirstReader, l.FirstReader)
			next = mirror.With(next, l)
		case !found || before.Renewed != l.Renewed:
		case c.Forget:
			next = mirror.Without(next, l)
		default:
			next = mirror.With(next, l)
		}
		if len(next) > mirror.MaxRecords {
			return t.Refuse(errTooManyLinked)
		}
	}
	t.State.SetLoans(next)
	return t.Done(false)
}

// keep refuses a mirror whose Index is 0. A leader commits that before it empties one, so a keep is either in time or refused.
func keep(t *txn.Tx, c mirror.Keep) command.Result {
	k, err := c.Checked()
	if err != nil {
		return t.Refuse(err)
	}
	m, found := t.State.Mirrors.Get(k.Namespace)
	if !found {
		return t.Refuse(registry.ErrInvalid.Because("namespace " + k.Namespace + " is no mirror: rollcall status lists those of this cluster"))
	}
	next := mirror.Without(t.State.Keeps, k)
	if k.Until > 0 {
		if m.Index == 0 || m.Cluster == "" {
			return t.Refuse(registry.ErrInvalid.Because("mirror " + k.Namespace + " has been emptied or has no whole copy yet, " +
				"so it cannot be kept: it fills again when its source can be read"))
		}
		k.Until = min(k.Until, t.Now+mirror.MaxKeep.Milliseconds())
		next = mirror.With(next, k)
	}
	changed := !slices.Equal(next, t.State.Keeps)
	t.State.SetKeeps(next)
	return t.Done(changed)
}

// checkMirror refuses what would make a mirror differ from its source, apart from drains.
func checkMirror(t *txn.Tx, c command.Command) error {
	if len(t.State.Mirrors) == 0 {
		return nil
	}
	if m, found := t.State.Mirrors.Get(writtenNamespace(c)); found {
		return m.Refusal()
	}
	return nil
}

// writtenNamespace is "" for the commands that a mirror takes, and for those that find no lease, session or probe there.
func writtenNamespace(c command.Command) string {
	switch c := c.(type) {
	case command.SessionPublish:
		if len(c.Specs) > 0 {
			return c.Service.Namespace
		}
	case command.ServiceDelete:
		if c.IfRevision == 0 {
			return c.Key.Namespace
		}
	case command.OverrideSet:
		if o := &c.Override; !o.Drained() || o.Weight != nil || len(o.Metadata) > 0 {
			return o.Key.Service.Namespace
		}
	case command.MetadataBatch:
		return c.Service.Namespace
	case command.ServiceCreate:
		return c.Key.Namespace
	case command.ServiceUpdate:
		return c.Key.Namespace
	case command.ServiceMinimum:
		return c.Key.Namespace
	case command.ClusterUpdate:
		return c.Key.Namespace
	case command.NamespaceDelete:
		return c.ID
	case fallback.Rule:
		return c.Namespace
	}
	key, _ := command.KeyOf(c)
	return key.Service.Namespace
}
