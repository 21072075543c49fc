package apply

import (
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/rollcall-io/rollcall/fsm/apply/instances"
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
)

func serviceCreate(t *txn.Tx, c command.ServiceCreate) command.Result {
	if err := registry.ValidateServiceKey(c.Key); err != nil {
		return t.Refuse(err)
	}
	spec, err := normalService(t, c.Spec)
	if err != nil {
		return t.Refuse(err)
	}
	if svc := t.Services.Get(c.Key); svc != nil && !svc.OnlyBorrows() {
		return t.Refuse(registry.ErrServiceExists)
	}
	e := t.Services.Edit(c.Key)
	e.Draft.SetSpec(spec)
	e.Draft.SetManual()
	e.Draft.Service().Ephemeral = c.Ephemeral
	t.Services.SettingsChanged(e)
	t.Timeline.Service(e.Key, timeline.ServiceCreated, "")
	return t.Done(true)
}

// serviceUpdate makes the service one that was made by hand: its clean-up would lose
// what an operator set.
func serviceUpdate(t *txn.Tx, c command.ServiceUpdate) command.Result {
	svc := t.Services.Get(c.Key)
	if svc == nil {
		return t.Refuse(registry.ErrServiceNotFound)
	}
	spec, err := normalService(t, c.Spec)
	if err != nil {
		return t.Refuse(err)
	}
	visible := svc.ProtectThreshold != spec.ProtectThreshold || svc.Selector != spec.Selector ||
		!svc.Metadata.Equal(spec.Metadata)
	if !visible && svc.Manual {
		return t.Done(false)
	}
	visible = visible || t.State.Rules().AnnouncesManual()
	e := t.Services.Edit(c.Key)
	e.Draft.SetManual()
	if visible {
		t.Timeline.Service(e.Key, timeline.ServiceEdited, timeline.ServiceDetail(&svc.ServiceSpec, &spec))
		e.Draft.SetSpec(spec)
		t.Services.SettingsChanged(e)
	}
	return t.Done(visible)
}

// normalService checks a service's settings and copies their texts.
func normalService(t *txn.Tx, s registry.ServiceSpec) (registry.ServiceSpec, error) {
	if s.Selector.Type == "" {
		s.Selector.Type = registry.SelectorNone
	}
	if err := registry.ValidateServiceSpec(s); err != nil {
		return s, err
	}
	s.Metadata = t.Texts.Metadata(s.Metadata)
	s.Selector.Type = t.Texts.Get(s.Selector.Type)
	s.Selector.Expression = t.Texts.Get(s.Selector.Expression)
	return s, nil
}

func serviceDelete(t *txn.Tx, c command.ServiceDelete) command.Result {
	svc := t.Services.Get(c.Key)
	// Programs that do not know minimums delete empty services, which is just when the alarm is needed.
	if c.IfRevision == 0 && svc != nil && svc.Len() == 0 && svc.MinInstances != nil {
		return t.Refuse(registry.ErrInvalid.Because("service has a minimum of instances: unset it first, with rollcall services set NAME --min-instances none").Caused(registry.CauseHasMinimum))
	}
	if _, borrows := svc.Source(); borrows && svc.Len() == 0 {
		return deleteBorrower(t, svc, c.IfRevision != 0)
	}
	// An outage outlasts the cleanup of its empty service, so an operator can delete that afterwards too.
	dismissed := c.IfRevision == 0 && (svc == nil || svc.Len() == 0) && t.State.Rules().RecordsOutages() &&
		t.State.DismissOutage(c.Key, t.Now)
	switch {
	case svc == nil && dismissed:
		t.Timeline.Service(registry.ServiceKey{Namespace: strings.Clone(c.Key.Namespace), Grouped: strings.Clone(c.Key.Grouped)}, timeline.ServiceDeleted, "")
		return t.Done(true)
	case svc == nil:
		return t.Refuse(registry.ErrServiceNotFound)
	case c.IfRevision != 0 && (svc.Revision != c.IfRevision || svc.Manual || svc.MinInstances != nil || svc.Len() > 0):
		return t.Refuse(registry.ErrGuardFailed)
	case svc.Len() > 0:
		return t.Refuse(registry.ErrServiceNotEmpty.Because("service has "+english.Plural(svc.Len(), "instance", "")).Caused(registry.CauseHasInstances, svc.Len()))
	}
	kind := timeline.ServiceDeleted
	if c.IfRevision != 0 {
		kind, t.Timeline.Cause = timeline.CleanedUp, timeline.ByExpiry
	}
	t.Timeline.Service(svc.Key, kind, "")
	t.Services.Delete(c.Key)
	return t.Done(true)
}

// clusterUpdate, like serviceUpdate, makes the service one that was made by hand.
func clusterUpdate(t *txn.Tx, c command.ClusterUpdate) command.Result {
	svc := t.Services.Get(c.Key)
	if svc == nil {
		return t.Refuse(registry.ErrServiceNotFound)
	}
	if err := registry.ValidateClusterSettings(c.Cluster); err != nil {
		return t.Refuse(err)
	}
	if err := instances.RoomForCluster(svc, c.Cluster.Name); err != nil {
		return t.Refuse(err)
	}
	before, known := svc.Cluster(c.Cluster.Name)
	visible := !known || !sameCluster(before, c.Cluster)
	if !visible && svc.Manual {
		return t.Done(false)
	}
	visible = visible || t.State.Rules().AnnouncesManual()
	e := t.Services.Edit(c.Key)
	e.Draft.SetManual()
	if visible {
		t.Timeline.Service(e.Key, timeline.ServiceEdited, "cluster "+c.Cluster.Name)
		e.Draft.PutCluster(t.Texts.Cluster(c.Cluster))
		t.Services.SettingsChanged(e)
	}
	if before.Checker.Type != registry.CheckNone && c.Cluster.Checker.Type == registry.CheckNone {
		instances.EndProbes(t, c.Key, c.Cluster.Name)
	}
	return t.Done(visible)
}

func sameCluster(a, b registry.Cluster) bool {
	return a.Name == b.Name && a.Checker == b.Checker && a.CheckPort == b.CheckPort &&
		a.UseInstancePort == b.UseInstancePort && a.Metadata.Equal(b.Metadata)
}

// checkNameLevel keeps service names that older members would refuse out of the state until
// all members accept them. Otherwise the replicas would diverge.
func checkNameLevel(t *txn.Tx, c command.Command) error {
	if t.State.Rules().AcceptsWiderNames() {
		return nil
	}
	switch c := c.(type) {
	case command.Register:
		return registry.ValidateClassicKey(c.Service)
	case command.SessionPublish:
		return registry.ValidateClassicKey(c.Service)
	case command.ServiceCreate:
		return registry.ValidateClassicKey(c.Key)
	}
	return nil
}

// checkAddressLevel does the same for IPv6 addresses in brackets.
func checkAddressLevel(t *txn.Tx, c command.Command) error {
	if t.State.Rules().AcceptsBrackets() {
		return nil
	}
	switch c := c.(type) {
	case command.Register:
		return withoutBrackets(c.Spec.IP)
	case command.OverrideSet:
		return withoutBrackets(c.Override.Key.IP)
	case command.SessionPublish:
		for i := range c.Specs {
			if err := withoutBrackets(c.Specs[i].IP); err != nil {
				return err
			}
		}
	}
	return nil
}

func withoutBrackets(ip string) error {
	if registry.BareIP(ip) == ip {
		return nil
	}
	return registry.Invalid("ip", ip, "must be without brackets until the cluster has feature level 5")
}
