package server

import (
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/httpapi"
	"github.com/rollcall-io/rollcall/httpapi/native"
	"github.com/rollcall-io/rollcall/httpapi/native/members"
	"github.com/rollcall-io/rollcall/httpapi/native/rest"
)

// newAPI builds the HTTP face.
func newAPI(n *Node, metrics *prometheus.Registry) (api *httpapi.Server, err error) {
	apiOpts := httpapi.DefaultOptions()
	apiOpts.Reader, apiOpts.Writer, apiOpts.Beater, apiOpts.Cluster = n.state, n.raft, n.monitor, cluster{n.raft}
	apiOpts.Pusher, apiOpts.Watcher = clientRoster(n), watcher{n.watches}
	apiOpts.Connections = clientRoster(n).Connections
	apiOpts.LastBeats, apiOpts.ProbeTimes = lastBeats(n).Of, probes(n).Times
	apiOpts.Logger, apiOpts.Metrics = n.log.Named("http"), metrics
	apiOpts.Status = n.status
	apiOpts.Auth, apiOpts.Enforce = n.authority, n.opts.Auth
	if apiOpts.Proxies, err = auth.ParseProxies(n.opts.TrustedProxies); err != nil {
		return nil, err
	}
	apiOpts.Native = nativeEndpoints(n)
	return httpapi.New(apiOpts)
}

// nativeEndpoints are all endpoints of /api/v1.
func nativeEndpoints(n *Node) []rest.Endpoint {
	return slices.Concat(
		registryEndpoints(n),
		members.Endpoints(n.raft.Membership()),
	)
}

// registryEndpoints serve what the registry stores.
func registryEndpoints(*Node) []rest.Endpoint {
	return new(native.API).Endpoints()
}
