package rpc

import (
	"context"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

const batchType = "batchRegisterInstance"

// Register sends one instance. An ephemeral one replaces all that the connection has published in its service.
func (c *Conn) Register(ctx context.Context, r naming.Registration) error {
	return c.instance(ctx, "register", r)
}

// Publish makes a non-empty set the connection's ephemeral instances of one service.
func (c *Conn) Publish(ctx context.Context, set []naming.Registration) error {
	if len(set) == 1 { // Nacos has batches since 2.1.1 only
		return c.Register(ctx, set[0])
	}
	_, err := c.batch(ctx, "register", set)
	return err
}

// additive tells from the answer to a batch that the server is r-nacos. There a batch only adds, and a
// deregistration removes the named instance. At Nacos and rollcall both replace the whole set.
func (m message) additive() bool { return m.Type == "registerInstance" }

// Reweigh is Publish for a set in which r has a new Weight or Disabled. r-nacos ignores some such changes
// of a known instance, so there the instance is removed and registered again.
func (c *Conn) Reweigh(ctx context.Context, r naming.Registration, set []naming.Registration) error {
	m, err := c.batch(ctx, "register", set)
	if nacosapi.Refused(err) && len(set) == 1 { // the server may have no batches
		return c.Register(ctx, r)
	}
	if err != nil || !m.additive() {
		return err
	}
	if err := c.instance(ctx, "deregister", r); err != nil {
		return err
	}
	return c.Register(ctx, r)
}

// Withdraw removes one instance and keeps the rest of the connection's set.
func (c *Conn) Withdraw(ctx context.Context, r naming.Registration, rest []naming.Registration) error {
	if len(rest) > 0 {
		if m, err := c.batch(ctx, "deregister", rest); err != nil || !m.additive() {
			return err
		}
	}
	return c.instance(ctx, "deregister", r)
}

func (c *Conn) instance(ctx context.Context, op string, r naming.Registration) error {
	kind := "InstanceRequest"
	if r.Persistent {
		kind = "PersistentInstanceRequest"
	}
	body := object{"type": op + "Instance", "instance": host(r)}
	_, err := c.call(ctx, naming.ServiceOf(r.Key()), request{op, kind, body})
	return err
}

func (c *Conn) batch(ctx context.Context, op string, set []naming.Registration) (message, error) {
	hosts := make([]snapshot.Host, len(set))
	for i, r := range set {
		hosts[i] = host(r)
	}
	body := object{"type": batchType, "instances": hosts}
	return c.call(ctx, naming.ServiceOf(set[0].Key()), request{op, "BatchInstanceRequest", body})
}

func host(r naming.Registration) snapshot.Host {
	if r.Metadata == nil {
		r.Metadata = map[string]string{}
	}
	return snapshot.Host{
		IP: r.IP, Port: r.Port, Weight: r.Weight, Healthy: true, Enabled: !r.Disabled, Ephemeral: !r.Persistent,
		ClusterName: r.Cluster, Metadata: r.Metadata,
	}
}

// List returns the instances of a service.
func (c *Conn) List(ctx context.Context, key snapshot.ListKey) (snapshot.List, error) {
	body := object{"cluster": key.Clusters, "healthyOnly": false}
	m, err := c.call(ctx, key.Name, request{"list", "ServiceQueryRequest", body})
	return m.ServiceInfo.List, err
}

// Subscribe switches the pushes of a service on or off. It covers all clusters, because Nacos keeps
// one subscription for each connection and service. stamp is that of the present list, 0 for an empty one.
func (c *Conn) Subscribe(ctx context.Context, name naming.ServiceName, on bool) (stamp int64, err error) {
	m, err := c.call(ctx, name, request{"watch", "SubscribeServiceRequest", object{"subscribe": on, "clusters": ""}})
	if len(m.ServiceInfo.Hosts) == 0 { // the stamp of an unknown service is not its own
		return 0, err
	}
	return m.ServiceInfo.LastRefTime, err
}

// Names returns one page, counted from 1, of a group's service names, and how many there are in all.
func (c *Conn) Names(ctx context.Context, group string, page, size int) (names []string, total int, err error) {
	body := object{"pageNo": page, "pageSize": size}
	m, err := c.call(ctx, naming.ServiceName{Group: group}, request{"names", "ServiceListRequest", body})
	return m.ServiceNames, m.Count, err
}
