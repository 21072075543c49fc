package httpapi

import (
	"context"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/httpapi/internal/loader"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/httpapi/watch"
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/limits/inflight"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/jsonscan"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/registry/liveness"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/registry/timeline"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/traffic/standing"
)

// fake is a one-node registry without a log: it applies commands at once. It stands for
// Reader, Writer, Beater and Cluster.
type fake struct {
	mu       sync.RWMutex
	state    *registry.State
	index    uint64
	switches registry.Switches
	settings fakeSettings

	// The functions replace what the fake does when they are set.
	propose   func(context.Context, command.Command) (command.Result, error)
	beat      func(context.Context, liveness.Beat) (liveness.BeatReply, error)
	readIndex func(context.Context) (uint64, error)
	notReady  error
	wasReady  atomic.Bool
	leader    string
	proposed  []command.Command
}

const fakeTime = 1_700_000_000_000

func newFake() *fake {
	f := new(fake)
	f.reset()
	return f
}

// reset makes the fake as new. No request may be under way.
func (f *fake) reset() {
	*f = fake{state: registry.NewState(), index: 7, switches: registry.DefaultSwitches(), leader: "n1",
		settings: fakeSettings{accounts: new(account.Accounts)}}
}

// everybody is the rule that gives all callers one allowance.
func everybody(a anonymous.Allowance) anonymous.Rule {
	return func(netip.Addr, bool) anonymous.Allowance { return a }
}

// newTestServer is a Server over a new fake; change tunes its options.
func newTestServer(t testing.TB, change func(*Options)) (*Server, *fake) {
	t.Helper()
	f := newFake()
	opts := DefaultOptions()
	opts.Reader, opts.Writer, opts.Beater, opts.Cluster = f, f, f, f
	opts.Anonymous = everybody(anonymous.All)
	opts.Condition = f.condition
	opts.Memory = inflight.New(768<<20, 0).Requests
	withoutClients(&opts)
	withConfigs(&opts, config.NewStore().Freeze())
	opts.Logger = hclog.NewNullLogger()
	opts.Metrics = prometheus.NewRegistry()
	if change != nil {
		change(&opts)
	}
	if opts.Auth == nil {
		opts.Auth = auth.New(auth.Options{Accounts: opts.Reader.Accounts, Cost: bcrypt.MinCost})
	}
	s, err := New(opts)
	if err != nil {
		t.Fatalf("New: %v", err)
	}
	return s, f
}

// withoutClients gives a node that keeps up with its cluster the collaborators that would know of clients.
func withoutClients(o *Options) {
	o.Pusher, o.Watcher, o.Balancer = nobody{}, nobody{}, nobody{}
	o.Consumers = consumers.NewMemory(time.Minute, consumers.DefaultBytes)
	o.Mistakes = mistakes.NewLog(nobody{})
	o.Connections = func(context.Context, report.ConnectionQuery) []report.Connection { return nil }
	o.LastBeats = func(_ context.Context, leases []registry.LeaseRef) []int64 { return make([]int64, len(leases)) }
	o.ProbeTimes = func(context.Context, registry.ServiceKey) map[string]report.ProbeTimes { return nil }
	o.Status = func() report.NodeStatus {
		return report.NodeStatus{ID: o.Cluster.NodeID(), Members: o.Cluster.Members()}
	}
	o.Questions = func() []apiv1.Question { return nil }
	o.CutOff = func() bool { return false }
	o.Salvageable = func() bool { return false }
	o.AwaitCurrent = func(context.Context) {}
}

// nobody stands for the collaborators of a node without subscribers and connections.
type nobody struct{ loader.Balancer }

func (nobody) Subscribe(notify.Subscriber, *registry.Service) bool { return false }

func (nobody) Subscribers(context.Context, notify.SubscriberQuery, bool) []notify.Subscriber {
	return nil
}

func (nobody) Counts(context.Context, bool) notify.PushCounts { return notify.PushCounts{} }

func (nobody) Watch(notify.Watch) (watch.Stream, error) { return nil, registry.ErrOverloaded }

func (nobody) Cause(error) string { return "" }

func (nobody) Claimed(mistakes.Shown) string { return "" }

func (nobody) Permits(string, mistakes.Subject) error { return nil }

// registryRoutes leaves out the routes of configurations, the AI registry and the loader, which tests walk on whole nodes.
func registryRoutes(s *Server) []request.Route {
	return slices.DeleteFunc(slices.Clone(s.routes), func(rt request.Route) bool {
		isNative := strings.HasPrefix(rt.Path, apiv1.Prefix+"/") && rt.Path != apiv1.Prefix+"/status" && rt.Path != apiv1.Prefix+"/watch"
		return isNative || isConfigPath(rt.Path) || aiRoute.MatchString(rt.Path) || strings.Contains(rt.Path, "/loader/")
	})
}

func (f *fake) Service(k registry.ServiceKey) *registry.Service {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Service(k)
}

func (f *fake) Instance(k registry.InstanceKey) *registry.Instance {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Instance(k)
}

func (f *fake) Services(namespace string) []*registry.Service {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Services(namespace)
}

func (f *fake) NamespaceIDs() []string {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Namespaces()
}

func (f *fake) Counts() (services, instances int) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.state.Counts()
}

func (f *fake) Switches() registry.Switches {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.switches
}

func (f *fake) Applied() uint64 {
	f.mu.RLock()
	defer f.mu.RUnlock()
	return f.index
}

func (f *fake) WaitApplied(ctx context.Context, index uint64) error {
	if f.Applied() >= index {
		return nil
	}
	<-ctx.Done()
	return registry.ErrTimeout
}

func (f *fake) Leader() (id string, term uint64, self bool) { return f.leader, 1, true }

func (f *fake) NodeID() string { return "n1" }

func (f *fake) Ready() error { return f.notReady }

// condition is Serving once the fake has been ready.
func (f *fake) condition() roster.Condition {
	if f.notReady != nil && !f.wasReady.Load() {
		return roster.Starting
	}
	f.wasReady.Store(true)
	return roster.Serving
}

func (f *fake) ClusterID() string { return "" }

func (f *fake) Session(string) (*registry.Session, bool) { return nil, false }

func (f *fake) Override(registry.InstanceKey) *registry.Override { return nil }

func (f *fake) StandingDrains() standing.Rules { return nil }

func (f *fake) Events(timeline.Query) []*timeline.Event { return nil }

func (f *fake) IsMirror(string) bool { return false }

func (f *fake) LagMs() int64 { return 0 }

func (f *fake) ReadIndex(ctx context.Context) (uint64, error) {
	if f.readIndex != nil {
		return f.readIndex(ctx)
	}
	return f.Applied(), nil
}

func (f *fake) Members() []report.Member {
	return []report.Member{
		{ID: "n1", Address: "10.0.0.1:8848", PeerAddress: "10.0.0.1:7848", State: report.MemberUp, Leader: true, Voter: true},
		{ID: "n2", PeerAddress: "10.0.0.2:7848", State: report.MemberDown, Voter: true},
	}
}

func (f *fake) Beat(ctx context.Context, b liveness.Beat) (liveness.BeatReply, error) {
	if f.beat != nil {
		return f.beat(ctx, b)
	}
	reply := liveness.BeatReply{Known: true, Interval: f.Switches().ClientBeatInterval, LightEnabled: f.Switches().LightBeatEnabled}
	in := f.Instance(b.Key)
	switch {
	case in == nil && b.Full == nil:
		return liveness.BeatReply{Interval: reply.Interval}, nil
	case in == nil:
		_, err := f.Propose(ctx, command.Register{Service: b.Key.Service, Spec: *b.Full, FromBeat: true})
		return reply, err
	case !in.Healthy && in.Ephemeral:
		healthy := true
		_, err := f.Propose(ctx, command.Patch{Key: b.Key, Healthy: &healthy})
		return reply, err
	}
	if v, found := in.Metadata.Get(registry.KeyBeatInterval); found && jsonscan.Digits(v, 0) == len(v) {
		reply.Interval = in.Timeouts.Interval
	}
	return reply, nil
}

func (f *fake) Propose(ctx context.Context, c command.Command) (command.Result, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.proposed = append(f.proposed, c)
	if f.propose != nil {
		return f.propose(ctx, c)
	}
	f.index++
	r := command.Result{Index: f.index, Changed: true}
	r.Err = f.apply(c, &r)
	if r.Err != nil {
		return r, r.Err
	}
	return r, nil
}

// edit changes the service of a key, made when it is missing.
func (f *fake) edit(k registry.ServiceKey, change func(*registry.Draft)) {
	var d *registry.Draft
	if s := f.state.Service(k); s != nil {
		d = registry.Edit(s)
	} else {
		d = registry.NewDraft(k, fakeTime)
	}
	change(d)
	d.Touch(f.index, fakeTime+int64(f.index))
	f.state.Publish(d.Service())
}

func (f *fake) apply(c command.Command, r *command.Result) *registry.Error {
	switch c := c.(type) {
	case command.Register:
		return f.put(c.Service, c.Spec)
	case command.Update:
		return f.update(c)
	case command.Deregister:
		in := f.state.Instance(c.Key)
		if in != nil && c.Kind != registry.AnyKind && (c.Kind == registry.KindEphemeral) != in.Ephemeral {
			return kindMismatch(in)
		}
		if in != nil {
			f.edit(c.Key.Service, func(d *registry.Draft) { d.Remove(in.Address, fakeTime) })
		}
	case command.Envelope:
		key, ofInstance := command.KeyOf(c)
		if ofInstance && c.IfRevision != nil && *c.IfRevision == 0 && f.state.Instance(key) != nil {
			return registry.ErrGuardFailed
		}
		return f.apply(c.Command, r)
	case command.OverrideSet:
		f.override(c.Override.Key, &c.Override)
	case command.OverrideClear:
		f.override(c.Key, nil)
	case command.Patch:
		return f.patch(c)
	case command.MetadataBatch:
		f.merge(c, r)
	case command.SwitchSet:
		next, err := f.switches.With(c.Entry, c.Value)
		if err != nil {
			return registry.ErrInvalid
		}
		f.switches = next
	default:
		return f.applyService(c)
	}
	return nil
}

func (f *fake) applyService(c command.Command) *registry.Error {
	switch c := c.(type) {
	case command.ServiceCreate:
		if f.state.Service(c.Key) != nil {
			return registry.ErrServiceExists
		}
		f.edit(c.Key, func(d *registry.Draft) { d.SetSpec(c.Spec); d.SetManual(); d.Service().Ephemeral = c.Ephemeral })
	case command.ServiceUpdate:
		if f.state.Service(c.Key) == nil {
			return registry.ErrServiceNotFound
		}
		f.edit(c.Key, func(d *registry.Draft) { d.SetSpec(c.Spec) })
	case command.ServiceDelete:
		s := f.state.Service(c.Key)
		if s == nil {
			return registry.ErrServiceNotFound
		}
		if s.Len() > 0 {
			return registry.ErrServiceNotEmpty
		}
		f.state.Delete(c.Key)
	case command.ClusterUpdate:
		if f.state.Service(c.Key) == nil {
			return registry.ErrServiceNotFound
		}
		f.edit(c.Key, func(d *registry.Draft) { d.PutCluster(c.Cluster) })
	default:
		return f.applySettings(c)
	}
	return nil
}

func (f *fake) put(k registry.ServiceKey, spec registry.Spec) *registry.Error {
	spec.Weight = registry.ClampWeight(spec.Weight)
	in := &registry.Instance{Spec: spec, Generation: registry.Position{Index: f.index}}
	in.Timeouts, _, _ = registry.ParseTimeouts(spec.Metadata)
	if old := f.state.Instance(spec.Address.In(k)); old != nil && old.Ephemeral != spec.Ephemeral {
		return kindMismatch(old)
	} else if old != nil {
		in = in.With(old.Override())
	}
	f.edit(k, func(d *registry.Draft) { d.Put(in) })
	return nil
}

func (f *fake) update(c command.Update) *registry.Error {
	s := f.state.Service(c.Service)
	if s == nil {
		return registry.ErrServiceNotFound
	}
	for _, in := range s.Instances() {
		if in.IP == c.Spec.IP && in.Port == c.Spec.Port && in.Ephemeral == c.Spec.Ephemeral {
			return f.put(c.Service, c.Spec)
		}
	}
	return registry.ErrInstanceNotFound
}

func (f *fake) patch(c command.Patch) *registry.Error {
	old := f.state.Instance(c.Key)
	if old == nil {
		return registry.ErrInstanceNotFound
	}
	if c.Lasting {
		f.lastingPatch(c, old)
		return nil
	}
	in := *old
	set(&in.Weight, c.Weight)
	set(&in.Enabled, c.Enabled)
	set(&in.Healthy, c.Healthy)
	set(&in.App, c.App)
	if c.Metadata != nil && c.Merge {
		in.Metadata = in.Metadata.Merge(*c.Metadata)
	} else {
		set(&in.Metadata, c.Metadata)
	}
	f.edit(c.Key.Service, func(d *registry.Draft) { d.Put(&in) })
	return nil
}

// editOf is a copy of the values that outlive an instance's registrations. The fake keeps them as an override.
func editOf(in *registry.Instance) *registry.Override {
	edit := new(registry.Override)
	set(edit, in.Override())
	return edit
}

func (f *fake) lastingPatch(c command.Patch, in *registry.Instance) {
	edit := editOf(in)
	if c.Named&command.FieldWeight != 0 {
		edit.Weight = c.Weight
	}
	if c.Named&command.FieldEnabled != 0 {
		edit.Enabled = c.Enabled
	}
	if c.Named&command.FieldMetadata != 0 {
		edit.Metadata = *c.Metadata
	}
	f.override(c.Key, edit)
}

func set[T any](into *T, value *T) {
	if value != nil {
		*into = *value
	}
}

func (f *fake) merge(c command.MetadataBatch, r *command.Result) {
	s := f.state.Service(c.Service)
	if s == nil {
		return
	}
	wants := func(in *registry.Instance) bool {
		for _, t := range c.Targets {
			if t.Address == in.Address && t.Ephemeral == in.Ephemeral {
				return true
			}
		}
		return len(c.Targets) == 0 && (c.Kind == registry.KindEphemeral) == in.Ephemeral
	}
	combine := registry.Metadata.Merge
	if c.Delete {
		combine = registry.Metadata.Without
	}
	for _, old := range s.Instances() {
		if !wants(old) {
			continue
		}
		r.Touched = append(r.Touched, registry.Target{Address: old.Address, Ephemeral: old.Ephemeral})
		if c.Lasting {
			edit := editOf(old)
			edit.Metadata = combine(edit.Metadata, c.Metadata)
			f.override(old.In(c.Service), edit)
			continue
		}
		in := *old
		in.Metadata = combine(in.Metadata, c.Metadata)
		f.edit(c.Service, func(d *registry.Draft) { d.Put(&in) })
	}
}

func (f *fake) override(key registry.InstanceKey, o *registry.Override) {
	if in := f.state.Instance(key); in != nil {
		f.edit(key.Service, func(d *registry.Draft) { d.Put(in.With(o)) })
	}
}
