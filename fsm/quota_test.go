package fsm

import (
	"slices"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

func quota(namespace string, instances, services, bytes int64) command.QuotaSet {
	limit := registry.Amount{Instances: instances, Services: services, Bytes: bytes}
	return command.QuotaSet{Quota: registry.Quota{Namespace: namespace, Limit: limit}}
}

// richQuotas is richRestore with quotas.
func richQuotas(t testing.TB) *node {
	t.Helper()
	n := richRestore(t)
	n.all(command.FeatureLevel{Level: command.LevelQuotas}, quota("public", 100, 10, 1<<20), quota("dev", 0, 5, 0))
	return n
}

func wantQuotas(t *testing.T, n *node, want ...command.QuotaSet) {
	t.Helper()
	if got := n.Quotas(); !slices.EqualFunc(got, want, func(q registry.Quota, c command.QuotaSet) bool { return q == c.Quota }) {
		t.Fatalf("quotas are %+v, want %+v", got, want)
	}
}

func TestQuotaSet_NeedsItsLevelAndValidLimits(t *testing.T) {
	n := newNode(t)
	n.ok(command.FeatureLevel{Level: command.LevelQuotas - 1})
	n.refused(quota("dev", 1, 0, 0), registry.ErrUnsupported)
	n.ok(command.FeatureLevel{Level: command.LevelQuotas})
	for field, bad := range map[string]command.QuotaSet{
		"namespaceId": quota("", 1, 0, 0), "instances": quota("dev", -1, 0, 0),
		"services": quota("dev", 0, -1, 0), "bytes": quota("dev", 0, 0, registry.MaxQuotaLimit+1),
	} {
		if err := n.refused(bad, registry.ErrInvalid); err.Field != field {
			t.Errorf("%+v is refused for %q, want %q", bad, err.Field, field)
		}
	}
}

func TestQuota_IsStoredButNeverEnforcedByApply(t *testing.T) {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelQuotas}, quota("public", 1, 1, 1),
		register("a", "127.0.0.1", 1), register("b", "127.0.0.1", 1))
	if n.ok(quota("public", 1, 1, 1)).Changed {
		t.Error("an equal quota counts as a change")
	}
	n.ok(quota("public", 0, 0, 0))
	wantQuotas(t, n)
}

func TestQuota_EndsWithItsNamespaceButNotWithTheLastService(t *testing.T) {
	n, instance := newNode(t), register("a", "127.0.0.1", 1)
	instance.Service.Namespace = "dev"
	n.all(command.FeatureLevel{Level: command.LevelQuotas}, quota("dev", 5, 0, 0), instance)
	n.refused(command.NamespaceDelete{ID: "dev"}, registry.ErrNamespaceNotEmpty)
	n.all(command.Deregister{Key: instance.Spec.In(instance.Service)}, command.ServiceDelete{Key: instance.Service})
	wantQuotas(t, n, quota("dev", 5, 0, 0))
	n.ok(command.NamespaceDelete{ID: "dev"})
	wantQuotas(t, n)
}

func TestQuotas_AreThoseOfTheBackupAfterARestore(t *testing.T) {
	n := newNode(t)
	n.all(command.FeatureLevel{Level: command.LevelQuotas}, quota("live", 1, 0, 0))
	n.all(restoreSteps("new", fixture(t, command.LevelQuotas), false)...)
	wantQuotas(t, n, quota("dev", 0, 5, 0), quota("public", 100, 10, 1<<20))
	n.all(restoreSteps("old", fixture(t, command.LevelRestore), false)...)
	wantQuotas(t, n)
}
