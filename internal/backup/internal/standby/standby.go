// Package standby takes those ephemeral instances out of a backup that would end a working failover. Their providers may
// be dead, and those that live register again. It is pure, and runs before the backup enters the log, so it is no rule of Apply.
package standby

import (
	"slices"

	"github.com/rollcall-io/rollcall/fsm/state"
	"github.com/rollcall-io/rollcall/internal/codec"
	"github.com/rollcall-io/rollcall/internal/codec/lineage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
	"github.com/rollcall-io/rollcall/internal/webhook/outbox"
)

// Live is the state of the cluster.
type Live interface {
	fallback.Finder
	fallback.Reader
	IsMirror(namespace string) bool
}

// Restore is one that keeps the instances of running clients.
type Restore struct {
	Live Live
	// ClusterID is that of Live, and Now its time in milliseconds since 1970.
	ClusterID string
	Now       int64
	Saved     *state.State
}

// LeaveOut changes Saved, which is then only fit to be written. It returns the services, and how many of their instances
// the restore would have added.
func (r Restore) LeaveOut() (services []registry.ServiceKey, instances int) {
	rules := r.Saved.Fallbacks
	if r.Saved.Globals.Level < command.LevelFallbacks {
		rules = r.Live.Fallbacks()
	}
	for _, namespace := range r.Saved.Reg.Namespaces() {
		for _, svc := range r.Saved.Reg.Services(namespace) {
			n := r.added(svc)
			if n > 0 && slices.ContainsFunc(slices.Collect(rules.Sources(svc.Key)), r.goesOnServing) {
				services = append(services, svc.Key)
				instances += n
			}
		}
	}
	for _, k := range services {
		r.dropInstances(k)
	}
	r.dropPublications(services)
	return services, instances
}

// added counts the ephemeral instances of a backup's service that Apply would add, its limits and drains apart.
func (r Restore) added(saved *registry.Service) (n int) {
	present := r.Live.Service(saved.Key)
	if present != nil && slices.ContainsFunc(present.Instances(), func(in *registry.Instance) bool { return in.Healthy }) {
		return 0
	}
	for _, in := range saved.Instances() {
		if in.Ephemeral && (in.Session == "" || r.Saved.Globals.ClusterID != r.ClusterID) {
			n++
		}
	}
	return n
}

// goesOnServing reports whether a source is live, and has an instance that serves both now and after the restore.
func (r Restore) goesOnServing(k registry.ServiceKey) bool {
	source := r.Live.Service(k)
	if source == nil || r.Live.Fallbacks().Stale(k.Namespace) {
		return false
	}
	mirrored := r.Live.IsMirror(k.Namespace)
	addsDrains := lineage.Of(r.Saved.Globals.ClusterID).Origin != lineage.Of(r.ClusterID).Origin
	return slices.ContainsFunc(source.Instances(), func(in *registry.Instance) bool {
		switch {
		case !outbox.Usable(in):
			return false
		case mirrored:
			return !addsDrains || outbox.Usable(r.Saved.Shown(in.In(k), in))
		case in.Ephemeral:
			return !addsDrains || len(r.Saved.StandingDrains.Holding(k, in)) == 0
		}
		saved := r.Saved.Reg.Instance(in.In(k))
		return outbox.Usable(saved) && !saved.Ephemeral
	})
}

func (r Restore) forget(record []byte) { r.Saved.Sum.Sub(state.HashOf(record)) }

func (r Restore) note(record []byte) { r.Saved.Sum.Add(state.HashOf(record)) }

// dropInstances keeps their overrides, and their edits for as long as after any other removal.
func (r Restore) dropInstances(k registry.ServiceKey) {
	svc := r.Saved.Reg.Service(k)
	var persistent []*registry.Instance
	for _, in := range svc.Instances() {
		if !in.Ephemeral {
			persistent = append(persistent, in)
			continue
		}
		key := in.In(k)
		r.forget(codec.AppendInstance(nil, k, in.Registered()))
		if waiting := r.Saved.Covered[key]; waiting != nil {
			r.forget(state.AppendCovered(nil, key, waiting))
			delete(r.Saved.Covered, key)
		}
		if edit := r.Saved.Edits.Get(key); edit != nil {
			retained := *edit
			retained.Until = r.Now + registry.EditRetention
			r.forget(codec.AppendEdit(nil, edit))
			r.note(codec.AppendEdit(nil, &retained))
			r.Saved.Edits.Put(&retained)
		}
	}
	settings := *svc
	if len(persistent) == 0 {
		settings.EmptySince = r.Now
	}
	rest := registry.Assemble(settings, persistent)
	r.forget(codec.AppendService(nil, svc))
	r.note(codec.AppendService(nil, rest))
	r.Saved.Publish(rest)
}

// dropPublications also drops the sessions that have no other.
func (r Restore) dropPublications(services []registry.ServiceKey) {
	dropped := map[registry.ServiceKey]bool{}
	for _, k := range services {
		dropped[k] = true
	}
	for _, s := range r.Saved.Sessions.List() {
		rest := *s
		rest.Services = nil
		for _, p := range s.Services {
			if dropped[p.Service] {
				r.forget(codec.AppendPublication(nil, s.ID, &p))
			} else {
				rest.Services = append(rest.Services, p)
			}
		}
		if len(rest.Services) > 0 {
			r.Saved.Sessions.Put(&rest)
			continue
		}
		r.forget(codec.AppendSession(nil, s))
		r.Saved.Sessions.Drop(s)
	}
}
