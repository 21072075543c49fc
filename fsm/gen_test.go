package fsm

import (
	"fmt"

	"pgregory.net/rapid"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The generators draw from few keys, so that commands meet one another.

func genServiceKey(t *rapid.T) registry.ServiceKey {
	return registry.ServiceKey{
		Namespace: rapid.SampledFrom([]string{"public", "public", "dev"}).Draw(t, "namespace"),
		Grouped:   rapid.SampledFrom([]string{"G@@a", "G@@a", "G@@a", "G@@b", "not a key"}).Draw(t, "service"),
	}
}

func genAddress(t *rapid.T) registry.Address {
	return registry.Address{
		Cluster: rapid.SampledFrom([]string{"DEFAULT", "DEFAULT", "c1"}).Draw(t, "cluster"),
		IP:      rapid.SampledFrom([]string{"10.0.0.1", "10.0.0.1", "10.0.0.1", "10.0.0.2", ""}).Draw(t, "ip"),
		Port:    rapid.SampledFrom([]uint16{80, 80, 0}).Draw(t, "port"),
	}
}

func genMetadata(t *rapid.T) registry.Metadata {
	var pairs []registry.Pair
	for _, k := range []string{"a", registry.KeyBeatInterval, registry.KeyIDGenerator} {
		if rapid.IntRange(0, 3).Draw(t, "has "+k) == 0 {
			v := rapid.SampledFrom([]string{"1", "2000", "20000", "snowflake"}).Draw(t, k)
			pairs = append(pairs, registry.Pair{Key: k, Value: v})
		}
	}
	return registry.NewMetadata(pairs)
}

func genSpec(t *rapid.T) registry.Spec {
	return registry.Spec{
		Address:   genAddress(t),
		Ephemeral: rapid.IntRange(0, 3).Draw(t, "kind") > 0,
		Enabled:   rapid.Bool().Draw(t, "enabled"), Healthy: rapid.Bool().Draw(t, "healthy"),
		Weight:   rapid.SampledFrom([]float64{0, 0.001, 1, 1, 1, 20_000, -1}).Draw(t, "weight"),
		App:      rapid.SampledFrom([]string{"", "shop"}).Draw(t, "app"),
		Metadata: genMetadata(t),
	}
}

func genTerm(t *rapid.T, s *script) uint64 {
	return s.term - uint64(rapid.IntRange(0, 7).Draw(t, "older term")/7)
}

func genRef(t *rapid.T, f *FSM) registry.LeaseRef {
	number := uint32(rapid.IntRange(0, 6).Draw(t, "lease"))
	l, found := f.Lease(number)
	if !found || rapid.IntRange(0, 2).Draw(t, "other grant") == 0 {
		return registry.LeaseRef{Number: number, Grant: registry.Position{Index: 11}}
	}
	return l.LeaseRef
}

func genKind(t *rapid.T) registry.Kind {
	return registry.Kind(rapid.IntRange(0, 2).Draw(t, "kind asked for"))
}

func genPatch(t *rapid.T) command.Patch {
	s := genSpec(t)
	p := command.Patch{Key: genAddress(t).In(genServiceKey(t))}
	bits := rapid.IntRange(0, 63).Draw(t, "given")
	p.Merge = bits&32 > 0
	if bits&1 > 0 {
		p.Weight = &s.Weight
	}
	if bits&2 > 0 {
		p.Enabled = &s.Enabled
	}
	if bits&4 > 0 {
		p.Healthy = &s.Healthy
	}
	if bits&8 > 0 {
		p.App = &s.App
	}
	if bits&16 > 0 {
		p.Metadata = &s.Metadata
	}
	return p
}

func genMetadataBatch(t *rapid.T) command.MetadataBatch {
	c := command.MetadataBatch{
		Service: genServiceKey(t), Delete: rapid.Bool().Draw(t, "delete"), Kind: genKind(t), Metadata: genMetadata(t),
	}
	for range rapid.IntRange(0, 2).Draw(t, "targets") {
		c.Targets = append(c.Targets, registry.Target{Address: genAddress(t), Ephemeral: rapid.Bool().Draw(t, "ephemeral")})
	}
	return c
}

func genServiceSpec(t *rapid.T) registry.ServiceSpec {
	return registry.ServiceSpec{
		ProtectThreshold: rapid.SampledFrom([]float64{0, 0.5, 2}).Draw(t, "threshold"),
		Metadata:         genMetadata(t),
		Selector:         registry.Selector{Type: rapid.SampledFrom([]string{"", "none", "label"}).Draw(t, "selector")},
	}
}

func genNamespace(t *rapid.T) registry.Namespace {
	return registry.Namespace{
		ID:   rapid.SampledFrom([]string{"dev", "prod", ""}).Draw(t, "id"),
		Name: rapid.SampledFrom([]string{"x", "y"}).Draw(t, "name"),
	}
}

// genInstanceCommand draws what clients and operators do to instances.
func genInstanceCommand(t *rapid.T) command.Command {
	switch rapid.IntRange(0, 9).Draw(t, "command") {
	case 0, 1:
		return command.Deregister{Key: genAddress(t).In(genServiceKey(t)), Kind: genKind(t)}
	case 2:
		return command.Update{Service: genServiceKey(t), Spec: genSpec(t)}
	case 3:
		return genPatch(t)
	case 4:
		return genMetadataBatch(t)
	}
	return command.Register{Service: genServiceKey(t), Spec: genSpec(t), FromBeat: rapid.IntRange(0, 3).Draw(t, "beat") == 0}
}

// genLeaderCommand draws what the leader proposes.
func genLeaderCommand(t *rapid.T, f *FSM, s *script) command.Command {
	term := genTerm(t, s)
	switch rapid.IntRange(0, 4).Draw(t, "leader's command") {
	case 0:
		return command.EvictBatch{Term: term, Items: []registry.LeaseRef{genRef(t, f), genRef(t, f)}}
	case 1:
		ref := genRef(t, f)
		return command.HealthBatch{Term: term, Items: []command.HealthItem{
			{Lease: ref.Number, Grant: ref.Grant, Healthy: rapid.Bool().Draw(t, "health")},
		}}
	case 2:
		k := genAddress(t).In(genServiceKey(t))
		item := command.ProbeItem{Key: k, Healthy: rapid.Bool().Draw(t, "health")}
		if in := f.Instance(k); in != nil {
			item.Generation = in.Generation
		}
		return command.ProbeBatch{Term: term, Items: []command.ProbeItem{item}}
	case 3:
		return command.TermStart{Term: term, Node: "n1", Level: 1}
	}
	c := command.ServiceDelete{Key: genServiceKey(t)}
	if svc := f.Service(c.Key); svc != nil && rapid.Bool().Draw(t, "guarded") {
		c.IfRevision = svc.Revision
	}
	return c
}

// genSettingsCommand draws what operators set.
func genSettingsCommand(t *rapid.T) command.Command {
	switch rapid.IntRange(0, 13).Draw(t, "settings") {
	case 0:
		return command.ServiceCreate{Key: genServiceKey(t), Spec: genServiceSpec(t)}
	case 1:
		return command.ServiceUpdate{Key: genServiceKey(t), Spec: genServiceSpec(t)}
	case 2:
		c := registry.NewCluster(rapid.SampledFrom([]string{"DEFAULT", "c2", "a b"}).Draw(t, "cluster"))
		c.CheckPort = uint16(rapid.IntRange(80, 81).Draw(t, "check port"))
		return command.ClusterUpdate{Key: genServiceKey(t), Cluster: c}
	case 3:
		entry := rapid.SampledFrom([]string{"check", "pushEnabled", "nonsense"}).Draw(t, "entry")
		return command.SwitchSet{Entry: entry, Value: fmt.Sprint(rapid.Bool().Draw(t, "value"))}
	case 4:
		return command.NamespaceCreate{Namespace: genNamespace(t)}
	case 5:
		return command.NamespaceUpdate{Namespace: genNamespace(t)}
	case 6:
		return command.NamespaceDelete{ID: rapid.SampledFrom([]string{"dev", "prod", "public"}).Draw(t, "id")}
	case 7:
		return command.ClusterInit{ClusterID: rapid.SampledFrom([]string{"one", "two", ""}).Draw(t, "cluster id")}
	case 8:
		return command.ServiceMinimum{Key: genServiceKey(t), MinInstances: rapid.Ptr(rapid.IntRange(-1, 2), true).Draw(t, "minimum")}
	}
	if rapid.IntRange(0, 4).Draw(t, "accounts") > 0 {
		return genAccountsCommand(t)
	}
	return command.FeatureLevel{Level: uint32(rapid.IntRange(0, Level).Draw(t, "level"))}
}

// genSession draws a connection: a few ids, nodes and epochs, mostly of the same node.
func genSession(t *rapid.T) registry.SessionInfo {
	id := rapid.SampledFrom([]string{"c1", "c1", "c2", "c3", "d1"}).Draw(t, "session")
	i := registry.SessionInfo{ID: id, Node: "n1", Epoch: 7, ClientIP: "10.0.0.9", App: "shop", Agent: "test"}
	if id == "d1" {
		i.Node = "n2"
	}
	if id == "c3" {
		i.Epoch = 8
	}
	if rapid.IntRange(0, 29).Draw(t, "other epoch") == 0 {
		i.Epoch++
	}
	return i
}

// genSessionCommand draws what nodes propose for their connections, and the leader for
// those of others.
func genSessionCommand(t *rapid.T, f *FSM, s *script) command.Command {
	switch rapid.IntRange(0, 9).Draw(t, "session command") {
	case 0, 1:
		c := command.SessionClose{Lost: rapid.Bool().Draw(t, "lost")}
		if rapid.Bool().Draw(t, "leader's") {
			c.Term = genTerm(t, s)
		}
		for range rapid.IntRange(0, 2).Draw(t, "closes") {
			ref := registry.SessionRef{ID: genSession(t).ID, Published: s.index}
			if rapid.IntRange(0, 3).Draw(t, "late") == 0 {
				ref.Published = 3
			}
			c.Items = append(c.Items, ref)
		}
		return c
	case 2:
		return command.SessionCloseEpochs{
			Node:  rapid.SampledFrom([]string{"n1", "n2"}).Draw(t, "node"),
			Epoch: rapid.SampledFrom([]uint64{7, 8, 8, 9}).Draw(t, "epoch"),
		}
	}
	c := command.SessionPublish{Session: genSession(t), Service: genServiceKey(t)}
	for range rapid.IntRange(0, 3).Draw(t, "instances") {
		spec := genSpec(t)
		spec.Ephemeral = rapid.IntRange(0, 19).Draw(t, "persistent") > 0
		c.Specs = append(c.Specs, spec)
	}
	return c
}

func genCommand(t *rapid.T, f *FSM, s *script) command.Command {
	switch n := rapid.IntRange(0, 20).Draw(t, "family"); {
	case n > 15:
		return genClaimsCommand(t, f, s)
	case n > 12:
		return genOverrideCommand(t, s)
	case n > 9:
		return genSessionCommand(t, f, s)
	case n < 6:
		return genInstanceCommand(t)
	case n < 8:
		return genLeaderCommand(t, f, s)
	}
	return genSettingsCommand(t)
}
