package naming

import (
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// update is PUT /instance: it changes the fields that the request names. For the oldest SDKs it is their registration.
func (h *Instances) update(r *request.Context) error {
	if r.RegistersByPut() {
		return h.register(r)
	}
	key, spec, err := form.Instance(r, h.Reader.Switches().DefaultInstanceEphemeral, h.Timeouts)
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, spec.Address); err != nil {
		return err
	}
	spec.Address = form.AsRegistered(r, key, spec.Address)
	if err := form.UnlessBorrowed(r, spec.In(key)); err != nil {
		return err
	}
	update := form.Update(r, key, spec)
	err = h.updateOrCreate(r, update, h.creation(r, key, spec, update.Named))
	return h.updateError(err, key, spec)
}

// updateOrCreate commits create in place of update if the instance is absent. create may be nil. This node's
// state only says which to try first.
func (h *Instances) updateOrCreate(r *request.Context, update command.Patch, create command.Command) error {
	if create == nil {
		return r.Commit(h.Writer, update)
	}
	if h.Reader.Service(update.Key.Service).Holds(update.Key.Address()) {
		if err := r.Commit(h.Writer, update); !form.IsAbsent(err) {
			return err
		}
	}
	err := r.Commit(h.Writer, command.IfRevision(create, 0))
	if errors.Is(err, registry.ErrGuardFailed) { // it exists
		return r.Commit(h.Writer, update)
	}
	return err
}

// creation is the command by which a PUT registers an instance that is absent, or nil if it must not.
func (h *Instances) creation(r *request.Context, key registry.ServiceKey, spec registry.Spec, named command.Fields) command.Command {
	if !r.V1Compat2 {
		return creationAsNacos14(r, key, spec, named)
	}
	if !form.OnlyIdentifies(r) || omitsItsCluster(r, h.Reader.Service(key), spec.Address) {
		return nil
	}
	return command.Register{Service: key, Spec: spec}
}

func creationAsNacos14(r *request.Context, key registry.ServiceKey, spec registry.Spec, named command.Fields) command.Command {
	java, bare := r.Agent().Grouped(), named == command.FieldAddress
	switch {
	case java && bare: // which needs the address in some cluster
		return command.Update{Service: key, Spec: spec}
	case java:
		return nil
	case bare:
		return command.Register{Service: key, Spec: spec}
	}
	return command.Register{Service: key, Spec: spec, Named: named}
}

// omitsItsCluster reports whether a request names no cluster for an address that its service, which may be nil, has in
// another than the default one. A registration would list it twice.
func omitsItsCluster(r *request.Context, service *registry.Service, a registry.Address) bool {
	if service == nil || r.Either("clusterName", "cluster", "") != "" {
		return false
	}
	return slices.ContainsFunc(service.Instances(), func(in *registry.Instance) bool {
		return in.IP == a.IP && in.Port == a.Port && in.Cluster != a.Cluster
	})
}

// updateError words the error of a PUT for an absent instance, and returns any other as it is.
func (h *Instances) updateError(err error, key registry.ServiceKey, spec registry.Spec) error {
	if !form.IsAbsent(err) {
		return err
	}
	in14 := request.Failed("instance not exist: " + describe(spec))
	if h.Reader.Service(key) == nil {
		in14 = request.Failed(noService(key))
	}
	missing := spec.In(key).String()
	return request.InNacos2(in14, http.StatusNotFound, "instance "+missing+" does not exist: PUT only updates, and POST registers")
}

func noService(key registry.ServiceKey) string {
	return "service not found, namespace: " + key.Namespace + ", service: " + key.Grouped
}

// describe is an instance as Nacos prints it: key_weight_healthy_marked_cluster.
func describe(spec registry.Spec) string {
	b := append([]byte(spec.DatumKey()), '_')
	b = append(encode.AppendDouble(b, spec.Weight), '_')
	b = append(strconv.AppendBool(b, spec.Healthy), "_false_"...)
	return string(append(b, spec.Cluster...))
}

// patch is PATCH /instance: it changes the fields that are given.
func (h *Instances) patch(r *request.Context) error {
	key, err := form.RequiredService(r)
	if err != nil {
		return err
	}
	address, err := form.Address(r, form.Cluster(r))
	if err != nil {
		return err
	}
	if err := form.AwaitSpelling(r, address); err != nil {
		return err
	}
	p := command.Patch{Key: form.AsRegistered(r, key, address).In(key), Merge: r.V1Compat2}
	if err := form.PatchFields(r, &p); err != nil {
		return err
	}
	err = r.Commit(h.Writer, p)
	if form.IsAbsent(err) {
		return request.InNacos2(request.Illegal("instance not found"), http.StatusNotFound, noInstance(h.Reader.Service(key), key, address.Cluster))
	}
	return err
}
