package airegistry

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// directMark is in the metadata of a service that was made for a DIRECT endpoint, and goes with its version.
const directMark = "__nacos.ai.mcp.service__"

// instance is a valid one at an address.
func instance(address string, port int, metadata []registry.Pair) (registry.Spec, error) {
	if port < 1 || port > 65535 {
		return registry.Spec{}, invalid("the port of an endpoint must be a number from 1 to 65535")
	}
	metadata = slices.DeleteFunc(metadata, func(p registry.Pair) bool { return p.Value == "" })
	spec := registry.Spec{
		Address: registry.Address{Cluster: registry.DefaultCluster, IP: address, Port: uint16(port)},
		Enabled: true, Healthy: true, Weight: 1, Metadata: registry.NewMetadata(metadata),
	}
	_, err := registry.ValidateSpec(spec)
	return spec, err
}

func directInstance(data Object) (*registry.Spec, error) {
	port, _ := strconv.Atoi(data.text("port"))
	spec, err := instance(data.text("address"), port, nil)
	return &spec, err
}

// persistent are the addresses of the instances that belong to no client.
func (a Access) persistent(key registry.ServiceKey) (all []registry.Address) {
	if service := a.registry.services.Service(key); service != nil {
		for _, in := range service.Instances() {
			if !in.Ephemeral {
				all = append(all, in.Address)
			}
		}
	}
	return all
}

// hasOtherDirect reports whether the version has a DIRECT endpoint that is not the release's.
func (a Access) hasOtherDirect(r *release) bool {
	present := a.persistent(a.ownService(r.Name, r.Version))
	return r.direct != nil && len(present) > 0 && !slices.Contains(present, r.direct.Address)
}

// addDirect makes what is missing of a DIRECT endpoint. Probes are off before the instance exists.
func (a Access) addDirect(ctx context.Context, r *release) error {
	key, mark := a.ownService(r.Name, r.Version), registry.Metadata{{Key: directMark, Value: "true"}}
	var commands []command.Command
	service := a.registry.services.Service(key)
	if service == nil {
		service = &registry.Service{}
		commands = append(commands, command.ServiceCreate{Key: key, Spec: registry.ServiceSpec{Metadata: mark, Selector: registry.Selector{Type: registry.SelectorNone}}})
	} else if _, marked := service.Metadata.Get(directMark); !marked {
		spec := service.ServiceSpec
		spec.Metadata = spec.Metadata.Merge(mark)
		commands = append(commands, command.ServiceUpdate{Key: key, Spec: spec})
	}
	if _, set := service.Cluster(registry.DefaultCluster); !set || len(commands) > 0 {
		cluster := registry.NewCluster(registry.DefaultCluster)
		cluster.Checker.Type = registry.CheckNone
		commands = append(commands, command.ClusterUpdate{Key: key, Cluster: cluster})
	}
	if !slices.Contains(a.persistent(key), r.direct.Address) {
		commands = append(commands, command.Register{Service: key, Spec: *r.direct})
	}
	for _, c := range commands {
		if _, err := a.registry.via.Propose(ctx, c); err != nil && !errors.Is(err, registry.ErrServiceExists) {
			return err
		}
	}
	return nil
}

// restoreDirect adds the endpoint of a stored version again if none is left: a simultaneous update has replaced it, and
// has lost its own to this one, or a failed release with the same address has undone it.
func (a Access) restoreDirect(ctx context.Context, r *release) error {
	view, err := a.registry.store.Confirmed(ctx)
	if err != nil || len(a.persistent(a.ownService(r.Name, r.Version))) > 0 {
		return err
	}
	x, err := snapshot{a, view}.serverNamed(r.Name)
	if err != nil {
		return err
	}
	if x == nil || x.detail(r.Version) == nil {
		return nil // it was deleted meanwhile
	}
	return a.addDirect(ctx, r)
}

// deregister removes persistent instances.
func (a Access) deregister(ctx context.Context, key registry.ServiceKey, addresses []registry.Address) error {
	for _, address := range addresses {
		if _, err := a.registry.via.Propose(ctx, command.Deregister{Key: address.In(key), Kind: registry.KindPersistent}); err != nil {
			return err
		}
	}
	return nil
}

// servicesOf are those that some versions have or refer to.
func (s snapshot) servicesOf(x *index, versions []string) (map[registry.ServiceKey]bool, error) {
	used := map[registry.ServiceKey]bool{}
	for _, version := range versions {
		server, err := serverForm.of(s, s.key(serverPart, x.id, version)) // a damaged one refers to nothing
		if err != nil {
			return nil, err
		}
		for _, key := range append(s.referenced(server), s.ownService(x.name, version)) {
			used[key] = true
		}
	}
	return used, nil
}

// abandoned are the services of some versions that no other version uses. The MCP router makes new versions that
// refer to the DIRECT endpoint of an old one.
func (s snapshot) abandoned(x *index, versions []string) (keys []registry.ServiceKey, _ error) {
	kept, err := s.servicesOf(x, slices.DeleteFunc(x.selected(""), func(version string) bool { return slices.Contains(versions, version) }))
	if err != nil {
		return nil, err
	}
	used, err := s.servicesOf(x, versions)
	for key := range used {
		if !kept[key] {
			keys = append(keys, key)
		}
	}
	return keys, err
}

// dropDirect deletes a service if it was made for a DIRECT endpoint of the name. It stays while clients have endpoints in it.
func (a Access) dropDirect(ctx context.Context, name string, key registry.ServiceKey) error {
	service := a.registry.services.Service(key)
	if service == nil || !a.ownsService(name, key) {
		return nil
	}
	if _, marked := service.Metadata.Get(directMark); !marked {
		return nil
	}
	if err := a.deregister(ctx, key, a.persistent(key)); err != nil {
		return err
	}
	_, err := a.registry.via.Propose(ctx, command.ServiceDelete{Key: key})
	// ErrInvalid says that it has a minimum of instances.
	if errors.Is(err, registry.ErrServiceNotEmpty) || errors.Is(err, registry.ErrInvalid) || errors.Is(err, registry.ErrServiceNotFound) {
		return nil
	}
	return err
}

// undoDirect removes the endpoint that a failed release has added. It stays if it is the only one of a version that
// exists: a replica with the same address was faster. A failure is not reported, since the caller needs that of the release.
func (a Access) undoDirect(ctx context.Context, r *release) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), changeTimeout) // often the client has given up
	defer cancel()
	view, err := a.registry.store.Confirmed(ctx)
	if err != nil {
		return
	}
	key, s := a.ownService(r.Name, r.Version), snapshot{a, view}
	var used map[registry.ServiceKey]bool
	x, err := s.serverNamed(r.Name)
	if x != nil {
		used, err = s.servicesOf(x, x.selected(""))
	}
	if err != nil {
		return
	}
	if !used[key] {
		_ = a.dropDirect(ctx, r.Name, key)
	} else if len(a.persistent(key)) > 1 {
		_ = a.deregister(ctx, key, []registry.Address{r.direct.Address})
	}
}
