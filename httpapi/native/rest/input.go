package rest

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// ServiceRef selects one service. An input that embeds it reaches its handler only with a valid
// key for which the caller has permission.
type ServiceRef struct {
	Namespace string `query:"namespace" default:"public"`
	Group     string `query:"group" default:"DEFAULT_GROUP"`
	Service   string `query:"service" required:"true" example:"orders"`
}

// ServiceKey is the key of the service.
func (r ServiceRef) ServiceKey() registry.ServiceKey {
	return registry.NewServiceKey(r.Namespace, r.Group, r.Service)
}

func (r ServiceRef) validate() error { return registry.ValidateServiceKey(r.ServiceKey()) }

// InstanceRef selects one instance, with the guarantees of ServiceRef.
type InstanceRef struct {
	ServiceRef
	Cluster string `query:"cluster" default:"DEFAULT"`
	IP      string `query:"ip" required:"true" example:"10.0.0.1"`
	Port    uint16 `query:"port" required:"true" maximum:"65535" example:"8080"`
}

// Key is the key of the instance.
func (r InstanceRef) Key() registry.InstanceKey {
	return registry.InstanceKey{Service: r.ServiceKey(), Cluster: r.Cluster, IP: r.IP, Port: r.Port}
}

func (r InstanceRef) validate() error {
	return cmp.Or(r.ServiceRef.validate(), registry.ValidateCluster(r.Cluster), registry.ValidateStoredIP(r.IP))
}

// Conditional holds the condition of a change.
type Conditional struct {
	IfMatch string `header:"If-Match" doc:"Change only if the item has this revision or tag; 0 means that it must not exist."`
}

// Revision returns the revision that the change requires, nil without a condition. The error is an
// ErrInvalid.
func (cond Conditional) Revision() (*uint64, error) {
	if cond.IfMatch == "" {
		return nil, nil
	}
	revision, err := strconv.ParseUint(strings.Trim(cond.IfMatch, `"`), 10, 64)
	if err != nil {
		return nil, registry.Invalid("If-Match", cond.IfMatch, `must be one revision, such as "42"`)
	}
	return &revision, nil
}

// Commit commits cmd under the condition, which the state machine checks atomically. Below command.LevelTags, this
// node checks a tag just before.
func (cond Conditional) Commit(c *Call, cmd command.Command) (apiv1.Result, error) {
	revision, err := cond.Revision()
	if err != nil {
		return apiv1.Result{}, err
	}
	if revision == nil {
		return c.Commit(cmd)
	}
	conditional := command.IfRevision(cmd, *revision)
	if !command.Open(conditional).ComparesTag() || c.env.Tags.FeatureLevel() >= command.LevelTags {
		return c.Commit(conditional)
	}
	if err := c.Request.CatchUp(c); err != nil {
		return apiv1.Result{}, err
	}
	if err := c.env.Tags.CheckTag(cmd, *revision); err != nil {
		return apiv1.Result{}, err
	}
	return c.Commit(cmd)
}
