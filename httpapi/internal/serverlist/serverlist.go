// Package serverlist is Nacos' address server, from which an SDK with the property `endpoint` learns
// the addresses of the nodes. It starts no goroutines.
package serverlist

import (
	"net"
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/node"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

var (
	// typePlain is sent whatever the client accepts: Java's HttpURLConnection prefers HTML.
	typePlain = []string{"text/plain;charset=UTF-8"}

	// errNoAddress leaves an SDK with the list that it has.
	errNoAddress = &request.Error{Status: http.StatusServiceUnavailable, Bare: true,
		Text: "this node knows no ready node that the client can reach; see its /readyz, and each node's --http-addr and --advertise"}
)

// Routes is the address server's route. SDKs call it without credentials, and cannot start without
// it, so it needs neither a login nor a majority.
func Routes(cluster node.Cluster, condition func() roster.Condition) []request.Route {
	names := &fullNames{resolver: net.DefaultResolver}
	return []request.Route{request.Get("/nacos/serverlist", request.Probe, func(r *request.Context) error {
		v := view{self: cluster.NodeID(), serves: condition().Serves(), members: names.complete(r.Context(), cluster.Members(), r.Start)}
		list := v.addresses(client{peer: r.PeerHost(), host: r.Gin.Request.Host, port: r.LocalPort()})
		if len(list) == 0 {
			return errNoAddress
		}
		r.Gin.Header("Cache-Control", "no-store")
		return r.Write(http.StatusOK, typePlain, []byte(strings.Join(list, "\n")+"\n"))
	})}
}
