package form

import (
	"errors"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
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

// identifying are the parameters that say which instance a request means, who sends it, and in which charset.
var identifying = []string{
	"serviceName", "dom", "groupName", "namespaceId", "tenant", "clusterName", "cluster", "ip", "port", "ephemeral",
	"accessToken", "username", "password", "ak", "data", "signature", "encoding",
}

// OnlyIdentifies reports whether a v1 request has nothing but an instance's identity. An empty or misspelled field is
// more than that, and so is a body that is no form, which v1 ignores: their sender has meant to change something.
func OnlyIdentifies(r *request.Context) bool { return r.Params.HasOnly(identifying) }

// Update is the command for a PUT on v1 or v2. It has only the fields that the request names, with the values of spec.
func Update(r *request.Context, key registry.ServiceKey, spec registry.Spec) command.Patch {
	p := command.Patch{Key: spec.In(key), Merge: r.V2 || r.V1Compat2, Named: Named(r)}
	if p.Named&command.FieldWeight != 0 {
		p.Weight = &spec.Weight
	}
	if p.Named&command.FieldEnabled != 0 {
		p.Enabled = &spec.Enabled
	}
	if len(spec.Metadata) > 0 { // SDKs cannot omit metadata, and send {} instead
		p.Metadata = &spec.Metadata
	}
	if r.V2 { // which sets neither health nor application
		return p
	}
	if p.Named&command.FieldHealthy != 0 {
		p.Healthy = &spec.Healthy
	}
	if p.Named&command.FieldApp != 0 {
		p.App = &spec.App
	}
	return p
}

// IsAbsent reports whether an update has failed because its instance, or the whole service, does not exist.
func IsAbsent(err error) bool {
	return errors.Is(err, registry.ErrServiceNotFound) || errors.Is(err, registry.ErrInstanceNotFound)
}

// Deregistration is the command for a DELETE. A client withdraws only its own claim on the
// instance; anybody else is an operator, who removes every owner.
func Deregistration(r *request.Context, key registry.InstanceKey, kind registry.Kind, byClient bool) command.Deregister {
	if byClient {
		return command.Deregister{Key: key, Kind: kind, ByClient: true, ClientIP: r.Origin.Clean().Addr}
	}
	return command.Deregister{Key: AsRegistered(r, key.Service, key.Address()).In(key.Service), Kind: kind}
}
