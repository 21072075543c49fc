package form

import (
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry"
	"github.com/rollcall-io/rollcall/registry/command"
)

// fieldParameters are the parameters that name a field of an instance.
var fieldParameters = map[string]command.Fields{
	"weight": command.FieldWeight, "enabled": command.FieldEnabled, "healthy": command.FieldHealthy,
	"app": command.FieldApp, "metadata": command.FieldMetadata,
}

// Named is the set of an instance's fields that the request gives a value for.
func Named(r *request.Context) command.Fields {
	named := command.FieldAddress
	for parameter, field := range fieldParameters {
		if r.Optional(parameter, "") != "" {
			named |= field
		}
	}
	if !r.V2 && r.Optional("enable", "") != "" { // the spelling of the oldest clients
		named |= command.FieldEnabled
	}
	return named
}

// Nacos2Update is a PUT as Nacos 2 understands it: weight and enabled are set, to their defaults
// when they are left out, and metadata is merged into what is there.
func Nacos2Update(r *request.Context, key registry.ServiceKey, spec registry.Spec) command.Patch {
	p := command.Patch{Key: spec.In(key), Weight: &spec.Weight, Enabled: &spec.Enabled, Merge: true, Named: Named(r)}
	if p.Named&command.FieldMetadata != 0 {
		p.Metadata = &spec.Metadata
	}
	return p
}

// Deregistration is the command for a DELETE. A client withdraws only its own claim on the
// instance; anybody else is an operator, who removes every owner.
func Deregistration(r *request.Context, key registry.InstanceKey, kind registry.Kind, byClient bool) command.Deregister {
	if byClient {
		return command.Deregister{Key: key, Kind: kind, ByClient: true, ClientIP: r.Origin.Clean().Addr}
	}
	return command.Deregister{Key: AsRegistered(r, key.Service, key.Address()).In(key.Service), Kind: kind}
}
