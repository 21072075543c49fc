package state

import (
	"github.com/rollcall-io/rollcall/internal/config/dependents"
	"github.com/rollcall-io/rollcall/internal/protocol/tag"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// serviceFinder lets Apply see the services that the earlier commands of its entry have changed.
type serviceFinder = func(registry.ServiceKey) *registry.Service

// CheckTag is the condition of a command for which command.Envelope.ComparesTag holds.
func (s *State) CheckTag(c command.Command, want uint64, service serviceFinder) error {
	if deletion, is := c.(command.NamespaceDelete); is && want == s.deletionTag(deletion.ID) {
		return nil
	}
	if minimum, is := c.(command.ServiceMinimum); is && want == 0 && service(minimum.Key) != nil {
		want = tag.Minimum(nil) // an unset minimum does not exist either
	}
	switch target, have := s.tagOf(c, service); {
	case have == want:
		return nil
	case have == 0:
		return registry.ErrGuardFailed.Because(target + " no longer exists")
	case want == 0:
		return registry.ErrGuardFailed.Because(target + " exists already")
	default:
		return registry.ErrGuardFailed.Because(target + " has changed since it was read: check it and repeat the change")
	}
}

func (s *State) deletionTag(id string) uint64 {
	return tag.Deletion(s.Namespaces[id], dependents.Of(id, &s.Configs.View, s.Accounts, s.Fallbacks))
}

// tagOf names what a command changes, and gives its tag.
func (s *State) tagOf(c command.Command, service serviceFinder) (target string, have uint64) {
	switch c := c.(type) {
	case command.ServiceCreate:
		return "the service", tag.Service(service(c.Key))
	case command.ServiceUpdate:
		return "the service", tag.Service(service(c.Key))
	case command.ServiceDelete:
		return "the service", tag.Service(service(c.Key))
	case command.ServiceMinimum:
		return minimumTag(service(c.Key))
	case command.ClusterUpdate:
		return clusterTag(service(c.Key), c.Cluster.Name)
	case command.NamespaceCreate:
		return "the namespace", tag.Namespace(s.Namespaces[c.Namespace.ID])
	case command.NamespaceUpdate:
		return "the namespace", tag.Namespace(s.Namespaces[c.Namespace.ID])
	case command.NamespaceDelete:
		return s.deletedTag(c.ID)
	case command.QuotaSet:
		return "the quota", tag.Quota(s.Quotas.Get(c.Quota.Namespace))
	case command.SwitchSet:
		return "the switch", tag.Switch(s.Switches, c.Entry)
	case fallback.Rule:
		return "the fallback", tag.Fallback(s.Fallbacks.Get(c.Scope))
	case standing.Change:
		return "the standing drain", tag.StandingDrain(s.StandingDrains.Get(&c.Selector))
	case command.UserUpdate:
		return "the user", tag.User(s.Accounts, c.User.Name)
	case command.UserDelete:
		return "the user", tag.User(s.Accounts, c.Name)
	case command.TokenRevoke:
		return "the API token", tag.Token(s.Accounts.Token(c.Name))
	}
	return "the target", 0
}

// deletedTag keeps a namespace without a record, whose dependents have changed, from being called gone.
func (s *State) deletedTag(id string) (target string, have uint64) {
	const namespace = "the namespace, or what depends on it,"
	if record, found := s.Namespaces[id]; found {
		return namespace, tag.Namespace(record)
	}
	return namespace, s.deletionTag(id)
}

func minimumTag(svc *registry.Service) (target string, have uint64) {
	if svc == nil {
		return "the service", 0
	}
	return "the service's minimum", tag.Minimum(svc.MinInstances)
}

func clusterTag(svc *registry.Service, name string) (target string, have uint64) {
	if svc == nil {
		return "the service", 0
	}
	cluster, found := svc.Cluster(name)
	if !found {
		cluster = registry.NewCluster(name)
	}
	return "the cluster of the service", tag.Cluster(cluster)
}
