package state

import (
	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/config/draft"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

// Demand is what a command would add to the state, if Apply carried it out. Changes of weight, health
// and the enabled flag demand nothing, so an instance can always be taken out of traffic.
func (s *State) Demand(cmd command.Command) usage.Demand {
	opened := command.Open(cmd)
	client := usage.Client{Origin: opened.Note.Origin}
	switch c := opened.Command.(type) {
	case command.Register:
		return s.putDemand(client, c.Service, c.Spec, c.Named)
	case command.Update:
		return s.putDemand(client, c.Service, c.Spec, c.Named)
	case command.SessionPublish:
		return s.publishDemand(&c)
	case command.Patch:
		if c.Metadata != nil {
			return bytesIn(c.Key.Service, s.metadataGrowth(c.Key, *c.Metadata, c.Merge, c.Lasting))
		}
	case command.MetadataBatch:
		return bytesIn(c.Service, s.batchGrowth(&c))
	case command.OverrideSet:
		return bytesIn(c.Override.Key.Service, s.overrideGrowth(&c.Override))
	case fallback.Rule:
		return s.fallbackDemand(&c)
	case config.Write:
		return s.configDemand(c)
	case draft.Change:
		return s.draftDemand(&c)
	case command.UserCreate, command.RoleAdd, command.PermissionAdd, command.PermissionAhead, command.TokenCreate:
		return usage.Demand{Other: usage.AccountBytes}
	case command.PersonSet:
		if s.Accounts.Person(c.Person.User) == nil || c.Role != "" { // a known person can always log in, and lose roles
			return usage.Demand{Other: usage.AccountBytes}
		}
	}
	return s.settingsDemand(opened.Command)
}

func bytesIn(k registry.ServiceKey, bytes int64) usage.Demand {
	return usage.Demand{Service: k, Adds: registry.Amount{Bytes: bytes}}
}

func (s *State) settingsDemand(cmd command.Command) (d usage.Demand) {
	switch c := cmd.(type) {
	case command.ServiceCreate:
		if svc := s.Reg.Service(c.Key); svc == nil || usage.Unowned(svc) {
			d = bytesIn(c.Key, usage.NewService(c.Key)+usage.Settings(&c.Spec))
			d.Adds.Services = 1
		}
	case command.ServiceMinimum:
		if c.MinInstances != nil {
			d = s.settingsDemand(command.ServiceCreate{Key: c.Key})
		}
	case command.ServiceUpdate:
		if svc := s.Reg.Service(c.Key); svc != nil {
			d = bytesIn(c.Key, usage.Settings(&c.Spec)-usage.Settings(&svc.ServiceSpec))
			d.Adds = d.Adds.Plus(usage.Owning(svc))
		}
	case command.ClusterUpdate:
		if svc := s.Reg.Service(c.Key); svc != nil {
			d = bytesIn(c.Key, usage.Cluster(&c.Cluster))
			d.Adds = d.Adds.Plus(usage.Owning(svc))
			if before, found := svc.Cluster(c.Cluster.Name); found {
				d.Adds.Bytes -= usage.Cluster(&before)
			}
		}
	case command.NamespaceCreate:
		if _, found := s.Namespaces[c.Namespace.ID]; !found {
			d = bytesIn(registry.ServiceKey{Namespace: c.Namespace.ID}, usage.Namespace(c.Namespace))
		}
	case command.NamespaceUpdate:
		if before, found := s.Namespaces[c.Namespace.ID]; found {
			d = bytesIn(registry.ServiceKey{Namespace: before.ID}, usage.Namespace(c.Namespace)-usage.Namespace(before))
		}
	}
	return d
}

// putDemand is the demand of a registration or an update without a session.
func (s *State) putDemand(c usage.Client, k registry.ServiceKey, spec registry.Spec, named command.Fields) usage.Demand {
	if key := spec.In(k); named != 0 && s.takesEdits(key) {
		if named&command.FieldMetadata == 0 {
			return usage.Demand{}
		}
		return bytesIn(k, s.metadataGrowth(key, spec.Metadata, true, false))
	}
	return s.instancesDemand(c, k, []registry.Spec{spec})
}

// publishDemand is the demand of a session's new set, less what leaves with its old one.
func (s *State) publishDemand(c *command.SessionPublish) usage.Demand {
	if len(c.Specs) == 0 {
		return usage.Demand{}
	}
	d := s.instancesDemand(usage.Client{Origin: c.Session.Origin().Clean(), Session: c.Session.ID}, c.Service, c.Specs)
	session := s.Sessions.Peek(c.Session.ID)
	if session == nil {
		d.Other += usage.SessionBytes
		return d
	}
	kept := make(map[registry.Address]bool, len(c.Specs))
	for i := range c.Specs {
		kept[c.Specs[i].Address] = true
	}
	for _, a := range session.Publication(c.Service) {
		if key := a.In(c.Service); !kept[a] && len(s.Covered[key]) == 0 {
			d.Adds = d.Adds.Plus(registry.Amount{Instances: -1, Bytes: -usage.Instance(&s.Reg.Instance(key).Registered().Spec)})
		}
	}
	return d
}

// instancesDemand is the demand of a client's instances, with the service and clusters that they create.
func (s *State) instancesDemand(c usage.Client, k registry.ServiceKey, specs []registry.Spec) usage.Demand {
	d := usage.Demand{Service: k, Client: c, Owned: true, Returns: true}
	svc := s.Reg.Service(k)
	if svc == nil || usage.Unowned(svc) {
		svc, d.Adds = new(registry.Service), registry.Amount{Services: 1, Bytes: usage.NewService(k)}
	}
	if svc.Len() == 0 {
		d.Other = s.borrowersDemand(k)
	}
	// Of an address that is named twice the last one counts.
	seen, clusters := make(map[registry.Address]bool), make(map[string]bool)
	for i := len(specs) - 1; i >= 0; i-- {
		spec := &specs[i]
		if seen[spec.Address] {
			continue
		}
		if _, known := svc.Cluster(spec.Cluster); !known && !clusters[spec.Cluster] {
			d.Adds.Bytes += usage.NewCluster(spec.Cluster)
		}
		seen[spec.Address], clusters[spec.Cluster] = true, true
		s.addInstance(&d, spec, svc.Instance(spec.Address).Registered())
	}
	return d
}

// addInstance adds one spec to a demand; old is the instance at its address, if any.
func (s *State) addInstance(d *usage.Demand, spec *registry.Spec, old *registry.Instance) {
	size := usage.Instance(spec)
	d.Largest = max(d.Largest, size)
	if old == nil {
		d.Adds = d.Adds.Plus(registry.Amount{Instances: 1, Bytes: size})
		d.Returns = d.Returns && size <= s.ledger.Departures.Size(spec.In(d.Service))
		return
	}
	before := usage.Instance(&old.Spec)
	d.Adds.Bytes += size - before
	d.Returns = d.Returns && size <= before
	if old.Session != d.Client.Session {
		d.Waiting += before
	}
}

// Returning is the part of a set that a client had before it reconnected: what is still listed under
// a session of its address, as it is listed, and what has just departed and has not grown.
func (s *State) Returning(client *registry.SessionInfo, k registry.ServiceKey, specs []registry.Spec) (had []registry.Spec) {
	for i := range specs {
		key := specs[i].In(k)
		if in := s.Reg.Instance(key).Registered(); in == nil {
			if usage.Instance(&specs[i]) <= s.ledger.Departures.Size(key) {
				had = append(had, specs[i])
			}
		} else if owner := s.Sessions.Peek(in.Session); owner != nil && owner.ClientIP == client.ClientIP {
			had = append(had, in.Spec)
		}
	}
	return had
}

// takesEdits reports whether a change of a key's metadata may go into its edit.
func (s *State) takesEdits(k registry.InstanceKey) bool {
	in := s.Reg.Instance(k)
	return s.Rules().KeepsEdits() &&
		(in != nil && (in.Session != "" || in.OverGRPC) || len(s.Covered[k]) > 0 || s.Edits.Get(k) != nil)
}

// metadataGrowth is what an instance gains when metadata is merged into its own, or replaces it.
func (s *State) metadataGrowth(k registry.InstanceKey, given registry.Metadata, merge, lasting bool) int64 {
	var before registry.Metadata
	switch in, edit := s.Reg.Instance(k), s.Edits.Get(k); {
	case edit != nil:
		before, merge = edit.Metadata, true
	case in == nil:
		return 0
	case lasting || s.takesEdits(k):
		return usage.Metadata(given)
	default:
		before = in.Registered().Metadata
	}
	growth := usage.Metadata(given)
	if !merge {
		return growth - usage.Metadata(before)
	}
	var replaced registry.Metadata
	for _, p := range given {
		if value, found := before.Get(p.Key); found {
			replaced = append(replaced, registry.Pair{Key: p.Key, Value: value})
		}
	}
	return growth - usage.Metadata(replaced)
}

func (s *State) batchGrowth(c *command.MetadataBatch) (bytes int64) {
	svc := s.Reg.Service(c.Service)
	if c.Delete || svc == nil {
		return 0
	}
	// A target may be named twice, so what shrinks makes no room.
	for _, target := range c.Targets {
		bytes += max(0, s.metadataGrowth(target.In(c.Service), c.Metadata, true, c.Lasting))
	}
	if len(c.Targets) > 0 {
		return bytes
	}
	for _, in := range svc.Instances() {
		if c.Kind == registry.AnyKind || (c.Kind == registry.KindEphemeral) == in.Ephemeral {
			bytes += s.metadataGrowth(in.In(c.Service), c.Metadata, true, c.Lasting)
		}
	}
	return bytes
}

func (s *State) overrideGrowth(o *registry.Override) int64 {
	growth := usage.Metadata(o.Metadata)
	if before := s.Overrides.Get(o.Key); before != nil {
		growth -= usage.Metadata(before.Metadata)
	}
	return growth
}
