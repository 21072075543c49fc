package v3

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/rollcall-io/rollcall/httpapi/envelope"
	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	v2 "github.com/rollcall-io/rollcall/httpapi/v2"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// maxMetadata bounds the characters of all metadata keys and values (Nacos 3.0.3's default).
const maxMetadata = 1024

// check is one part of the format check that Nacos 3 runs before a handler. It passes a
// parameter that is absent.
type check func(*request.Context) error

var (
	namespaceFormat = text("namespaceId", "namespaceId/tenant", 64, only("_-"))
	groupFormat     = text("groupName", "group", registry.MaxGroup, only("-_:."))
	checkCluster    = text("clusterName", "cluster", registry.MaxCluster, only("-_"))
	ipFormat        = text("ip", "ip", 128, word)
	nameFormat      = text("serviceName", "serviceName", registry.MaxName, func(v string) bool {
		return word(v) && v[0] != '@' && strings.Count(v, "@@") <= 1
	})
)

func checkNamespace(r *request.Context) error {
	return form.UnlessNamespaceExists(r, namespaceFormat(r))
}

func checkGroup(r *request.Context) error { return form.UnlessGroupExists(r, groupFormat(r)) }

func checkName(r *request.Context) error {
	if refusal := nameFormat(r); refusal != nil {
		return form.UnlessServiceExists(r, form.Service(r), refusal)
	}
	return nil
}

// checkIP waives Nacos 3's rule for an ip that the service has: the other APIs accept more.
func checkIP(r *request.Context) error {
	refusal := ipFormat(r)
	if refusal == nil {
		return nil
	}
	ip := r.Optional("ip", "")
	return form.UnlessAddressExists(r, form.Service(r), ip, refusal)
}

// text checks length and characters of a parameter, which errors call by another name.
func text(param, name string, limit int, valid func(string) bool) check {
	return func(r *request.Context) error {
		switch v := r.Optional(param, ""); {
		case v == "":
		case utf8.RuneCountInString(v) > limit:
			return tooLong(name, limit)
		case !valid(v):
			return envelope.BadParam("Param '" + name + "' is illegal, illegal characters should not appear in the param.")
		}
		return nil
	}
}

func tooLong(name string, limit int) error {
	return envelope.BadParam(fmt.Sprintf("Param '%s' is illegal, the param length should not exceed %d.", name, limit))
}

// only accepts ASCII letters, digits and the bytes of also.
func only(also string) func(string) bool {
	return func(v string) bool { return form.AllBytes(v, also) }
}

// word accepts printable ASCII without spaces.
func word(v string) bool {
	return !strings.ContainsFunc(v, func(c rune) bool { return c <= ' ' || c > '~' })
}

func port(param string) check {
	return func(r *request.Context) error { return v2.CheckPort(r, param) }
}

func checkMetadata(r *request.Context) error {
	metadata, err := v2.ReadMetadata(r)
	size := 0
	for _, p := range metadata {
		size += utf8.RuneCountInString(p.Key) + utf8.RuneCountInString(p.Value)
	}
	if size > maxMetadata {
		return tooLong("Metadata", maxMetadata)
	}
	return err
}

// checkTypes refuses values of the wrong type in an instance form, even where the handler
// ignores them.
func checkTypes(r *request.Context) error {
	for _, name := range []string{"healthy", "enabled", "ephemeral"} {
		if _, err := r.BoundFlag(name); err != nil {
			return err
		}
	}
	_, err := v2.ReadWeight(r)
	return err
}

// ofService checks the names of the request's service and runs more checks, then the handler.
func ofService(h v2.ServiceHandler, more ...check) func(*request.Context) error {
	checks := append([]check{checkNamespace, checkName, checkGroup}, more...)
	return func(r *request.Context) error {
		for _, c := range checks {
			if err := c(r); err != nil {
				return err
			}
		}
		if err := require(r, "String", "serviceName"); err != nil {
			return err
		}
		key := form.Service(r) // the key that the permission check saw
		if err := registry.ValidateServiceKey(key); err != nil {
			return err
		}
		return h(r, key)
	}
}

// ofInstance is ofService for a route that takes an instance form.
func ofInstance(h v2.ServiceHandler) func(*request.Context) error {
	return ofService(h, checkCluster, checkIP, port("port"), checkMetadata, checkTypes)
}

// require refuses a form that lacks a parameter of that Java type.
func require(r *request.Context, kind, name string) error {
	if !given(r, name) {
		return envelope.Missing(name, kind)
	}
	return nil
}

// bound refuses a request that lacks one of the parameters, which may be empty.
func bound(r *request.Context, names ...string) error {
	for _, name := range names {
		if _, found := r.Get(name); !found {
			return envelope.Unbound(name)
		}
	}
	return nil
}

func given(r *request.Context, name string) bool { return r.Optional(name, "") != "" }
