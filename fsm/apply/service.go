package apply

import (
	"strconv"

	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

func (t *Tx) serviceCreate(c command.ServiceCreate) command.Result {
	if err := registry.ValidateServiceKey(c.Key); err != nil {
		return t.refuse(err)
	}
	spec, err := t.normalService(c.Spec)
	if err != nil {
		return t.refuse(err)
	}
	if t.service(c.Key) != nil {
		return t.refuse(registry.ErrServiceExists)
	}
	e := t.edit(c.Key)
	e.draft.SetSpec(spec)
	e.draft.SetManual()
	e.edited = true
	t.show(e)
	return t.done(true)
}

// serviceUpdate makes the service one that was made by hand: its clean-up would lose
// what an operator set.
func (t *Tx) serviceUpdate(c command.ServiceUpdate) command.Result {
	svc := t.service(c.Key)
	if svc == nil {
		return t.refuse(registry.ErrServiceNotFound)
	}
	spec, err := t.normalService(c.Spec)
	if err != nil {
		return t.refuse(err)
	}
	visible := svc.ProtectThreshold != spec.ProtectThreshold || svc.Selector != spec.Selector ||
		!svc.Metadata.Equal(spec.Metadata)
	if !visible && svc.Manual {
		return t.done(false)
	}
	e := t.edit(c.Key)
	e.draft.SetManual()
	if visible {
		e.draft.SetSpec(spec)
		e.edited = true
		t.show(e)
	}
	return t.done(visible)
}

// normalService checks a service's settings and copies their texts.
func (t *Tx) normalService(s registry.ServiceSpec) (registry.ServiceSpec, error) {
	if s.Selector.Type == "" {
		s.Selector.Type = registry.SelectorNone
	}
	if err := registry.ValidateServiceSpec(s); err != nil {
		return s, err
	}
	s.Metadata = t.texts.Metadata(s.Metadata)
	s.Selector.Type = t.texts.Get(s.Selector.Type)
	s.Selector.Expression = t.texts.Get(s.Selector.Expression)
	return s, nil
}

func (t *Tx) serviceDelete(c command.ServiceDelete) command.Result {
	svc := t.service(c.Key)
	switch {
	case svc == nil:
		return t.refuse(registry.ErrServiceNotFound)
	case c.IfRevision != 0 && (svc.Revision != c.IfRevision || svc.Manual || svc.Len() > 0):
		return t.refuse(registry.ErrGuardFailed)
	case svc.Len() > 0:
		return t.refuse(registry.ErrServiceNotEmpty.Because("service has " + strconv.Itoa(svc.Len()) + " instances"))
	}
	// A service made anew under the name goes on above this stamp.
	t.state.Globals.DeletedStamp = max(t.state.Globals.DeletedStamp, svc.Stamp)
	e := t.edit(c.Key)
	e.draft = nil
	e.edited = true
	e.visible, e.changed = true, t.index
	t.bereft = append(t.bereft, e.key.Namespace)
	return t.done(true)
}

// clusterUpdate, like serviceUpdate, makes the service one that was made by hand.
func (t *Tx) clusterUpdate(c command.ClusterUpdate) command.Result {
	svc := t.service(c.Key)
	if svc == nil {
		return t.refuse(registry.ErrServiceNotFound)
	}
	if err := registry.ValidateClusterSettings(c.Cluster); err != nil {
		return t.refuse(err)
	}
	if err := roomForCluster(svc, c.Cluster.Name); err != nil {
		return t.refuse(err)
	}
	before, known := svc.Cluster(c.Cluster.Name)
	visible := !known || !sameCluster(before, c.Cluster)
	if !visible && svc.Manual {
		return t.done(false)
	}
	e := t.edit(c.Key)
	e.draft.SetManual()
	if visible {
		e.draft.PutCluster(t.texts.Cluster(c.Cluster))
		e.edited = true
		t.show(e)
	}
	return t.done(visible)
}

func sameCluster(a, b registry.Cluster) bool {
	return a.Name == b.Name && a.Checker == b.Checker && a.CheckPort == b.CheckPort &&
		a.UseInstancePort == b.UseInstancePort && a.Metadata.Equal(b.Metadata)
}

// room tells whether a service may take one more instance in a cluster.
func room(svc *registry.Service, cluster string) error {
	if svc == nil {
		return nil
	}
	if svc.Len() >= registry.MaxInstances {
		return registry.ErrTooManyInstances.Because("service holds " + strconv.Itoa(svc.Len()) +
			" instances, the limit is " + strconv.Itoa(registry.MaxInstances))
	}
	return roomForCluster(svc, cluster)
}

func roomForCluster(svc *registry.Service, cluster string) error {
	if len(svc.Clusters) < registry.MaxClusters {
		return nil
	}
	if _, known := svc.Cluster(cluster); known {
		return nil
	}
	return registry.Invalid("clusterName", cluster,
		"service has "+strconv.Itoa(len(svc.Clusters))+" clusters, the limit is "+strconv.Itoa(registry.MaxClusters))
}
