package instances

import (
	"github.com/rollcall-io/rollcall/fsm/txn"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// Mirror applies a link's change of one service, and counts the instances that it could not store. They are persistent and
// never probed, so that nothing local can remove them or change their health.
func Mirror(t *txn.Tx, c *mirror.Change, bulk bool) (skipped int) {
	if registry.ValidateServiceKey(c.Key) != nil {
		return len(c.Put)
	}
	t.Timeline.Bulk = bulk
	for _, a := range c.Remove {
		if old := t.Instances.Get(a.In(c.Key)); old != nil {
			t.Instances.Remove(c.Key, old)
		}
	}
	for _, spec := range c.Put {
		spec.Ephemeral = false
		if result := put(t, c.Key, &spec, false, false); result.Err != nil {
			skipped++
			continue
		}
		draft := t.Services.Edit(c.Key).Draft
		if cluster, _ := draft.Service().Cluster(spec.Cluster); cluster.Checker.Type != registry.CheckNone {
			cluster.Checker.Type = registry.CheckNone
			draft.PutCluster(cluster)
		}
	}
	t.Timeline.Bulk = false
	if svc := t.Services.Get(c.Key); bulk && svc != nil {
		t.Timeline.Service(svc.Key, timeline.ServiceEdited, mirror.Copied)
	}
	return skipped
}
