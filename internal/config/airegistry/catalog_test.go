package airegistry

import (
	"context"
	"fmt"
	"testing"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// replica applies each write at once.
type replica struct {
	store    *config.Store
	revision uint64
}

func (r *replica) Configs() *config.View       { return r.store.Freeze() }
func (*replica) CatchUp(context.Context) error { return nil }
func (*replica) AwaitCurrent(context.Context)  {}

// The replica has no instances, and drains none.
func (*replica) Service(registry.ServiceKey) *registry.Service    { return nil }
func (*replica) Override(registry.InstanceKey) *registry.Override { return nil }
func (*replica) StandingDrains() standing.Rules                   { return nil }

func (r *replica) Propose(_ context.Context, c command.Command) (command.Result, error) {
	plan, revision, err := r.store.Plan(command.MinServingLevel, c.(config.Write), 1, r.revision)
	for _, step := range plan {
		r.store.Replace(step)
	}
	r.revision = revision
	return command.Result{}, err
}

func TestCatalogs_LeaveWithTheServersOfTheirNamespace(t *testing.T) {
	const id, content = "00000000-0000-4000-8000-000000000001", `{"name":"imported","versionDetails":[{"version":"1"}]}`
	state := &replica{store: config.NewStore()}
	r := New(configservice.New(configservice.Options{Replica: state}), state, state)
	change := func(namespace, content string) {
		err := Access{registry: r, namespace: namespace}.change(t.Context(), func(_ context.Context, s snapshot) ([]config.Op, error) {
			return []config.Op{s.op(s.indexKey(servers, id), content, "", "")}, nil
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	use := func(namespace string) {
		change(namespace, content)
		a, _ := r.For(Caller{Reserve: func(int) error { return nil }}, namespace)
		x, err := read(t.Context(), a, func(s snapshot) (*index, error) { return s.serverNamed("imported") })
		if x == nil {
			t.Fatalf("no server in %s: %v", namespace, err)
		}
	}
	use("lasting")
	for i := range 100 {
		use(fmt.Sprint("passing", i))
		change(fmt.Sprint("passing", i), "")
	}
	if kept := r.catalogs.of; len(kept) > 2 || kept["lasting"] == nil {
		t.Errorf("%d catalogs are kept; that of the namespace with a server: %t", len(kept), kept["lasting"] != nil)
	}
}

func TestCatalog_FollowsAnyNumberOfWrites(t *testing.T) {
	state := &replica{store: config.NewStore()}
	r := New(configservice.New(configservice.Options{Replica: state}), state, state)
	a, _ := r.For(Caller{Reserve: func(int) error { return nil }}, "")
	put := func(key config.Key, name any) {
		content := fmt.Sprintf(`{"name":"%v","versionDetails":[{"version":"1"}]}`, name)
		_, err := state.Propose(t.Context(), config.Write{Ops: []config.Op{{Action: config.Put, Key: key, Value: config.Value{Content: content}}}})
		if err != nil {
			t.Fatal(err)
		}
	}
	for step, others := range []int{0, 1, 255, 256, 511, 512, 600, 0} {
		if step == 7 {
			state.store = config.NewStore() // as after a restore
		}
		put(snapshot{Access: a}.indexKey(servers, "00000000-0000-4000-8000-000000000001"), step)
		for i := range others {
			put(config.NewKey("", "other", fmt.Sprint(i)), step)
		}
		x, err := read(t.Context(), a, func(s snapshot) (*index, error) { return s.serverNamed(fmt.Sprint(step)) })
		if x == nil || len(r.catalogs.get(a.namespace).ids) != 1 {
			t.Errorf("after %d other writes the renamed server is %v: %v", others, x, err)
		}
	}
}
