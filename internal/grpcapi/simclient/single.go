package simclient

import (
	"context"

	"github.com/rollcall-io/rollcall/internal/grpcapi/message"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// about is a request with the fields that SDKs always send; other servers have no defaults for them.
func about(service string, body object) object {
	body["module"], body["serviceName"] = "naming", service
	body["namespace"], body["groupName"] = registry.DefaultNamespace, registry.DefaultGroup
	return body
}

// Register is Publish of one instance, with the request that SDKs use for that.
func (c *Client) Register(ctx context.Context, service string, in Instance) error {
	return c.single(ctx, message.Register, service, in)
}

// Deregister withdraws what Register has published.
func (c *Client) Deregister(ctx context.Context, service string, in Instance) error {
	return c.single(ctx, message.Deregister, service, in)
}

func (c *Client) single(ctx context.Context, kind, service string, in Instance) error {
	instance := struct {
		Instance
		Weight      float64 `json:"weight"`
		Healthy     bool    `json:"healthy"`
		Enabled     bool    `json:"enabled"`
		Ephemeral   bool    `json:"ephemeral"`
		ClusterName string  `json:"clusterName"`
	}{in, 1, true, true, true, registry.DefaultCluster}
	_, err := c.call(ctx, message.TypeInstance, about(service, object{"type": kind, "instance": instance}))
	return err
}

// Query returns the healthy instances of a service.
func (c *Client) Query(ctx context.Context, service string) ([]Instance, error) {
	r, err := c.call(ctx, message.TypeServiceQuery, about(service, object{"cluster": "", "healthyOnly": true}))
	return r.ServiceInfo.Hosts, err
}
