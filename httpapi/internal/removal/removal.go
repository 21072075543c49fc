// Package removal makes the command for a DELETE of an instance on the v1 and v2 routes.
package removal

import (
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/form"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/protocol/anycluster"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// Command is form.Deregistration for a request that may name no cluster or a wrong one. If this node does not have the
// named instance, it waits until it has applied what was acknowledged before.
func Command(r *request.Context, key registry.InstanceKey, kind registry.Kind, byClient bool) (command.Deregister, error) {
	c := form.Deregistration(r, key, kind, byClient)
	if meansItsCluster(r) || anycluster.Holds(r.Catalog, c.Key) {
		return c, nil
	}
	if err := r.CatchUp(r.Context()); err != nil {
		return c, err
	}
	c.Key = anycluster.Key(r.Catalog, c)
	return c, nil
}

// meansItsCluster is true for v1 as Nacos 1.4, and for rollcall's own client, which names the cluster that it registered in.
func meansItsCluster(r *request.Context) bool {
	return !r.V2 && !r.V1Compat2 || strings.HasPrefix(r.Gin.GetHeader("Client-Version"), "rollcall-go:")
}
