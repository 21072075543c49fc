package instances

import (
	"strconv"

	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// normal checks a spec and gives it the form in which it is stored. Weights that the
// edge should have refused for their size are clamped, what is no weight at all is not.
func normal(t *txn.Tx, s *registry.Spec) (registry.Timeouts, error) {
	if s.Weight > 0 {
		s.Weight = registry.ClampWeight(s.Weight)
	}
	if _, err := registry.ValidateLoggedSpec(*s); err != nil {
		return registry.Timeouts{}, err
	}
	timeouts, _, err := registry.ParseTimeouts(s.Metadata)
	if err != nil {
		return timeouts, err
	}
	return timeouts, atLevel(t, timeouts, s.Metadata).Validate()
}

// atLevel is an instance's timeouts as Apply counts them.
func atLevel(t *txn.Tx, timeouts registry.Timeouts, m registry.Metadata) registry.Timeouts {
	if !t.State.Rules().EvictsLate() && !registry.SetsDeleteTimeout(m) {
		timeouts.Delete = registry.DefaultDeleteTimeout
	}
	return timeouts
}

func mismatch(in *registry.Instance) *registry.Error {
	if in.Ephemeral {
		return registry.ErrKindMismatch.Because("instance is registered as ephemeral")
	}
	return registry.ErrKindMismatch.Because("instance is registered as persistent")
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
	return RoomForCluster(svc, cluster)
}

// RoomForCluster refuses a new cluster in a service that has registry.MaxClusters already.
func RoomForCluster(svc *registry.Service, cluster string) error {
	if len(svc.Clusters) < registry.MaxClusters {
		return nil
	}
	if _, known := svc.Cluster(cluster); known {
		return nil
	}
	return registry.Invalid("clusterName", cluster,
		"service has "+strconv.Itoa(len(svc.Clusters))+" clusters, the limit is "+strconv.Itoa(registry.MaxClusters))
}
