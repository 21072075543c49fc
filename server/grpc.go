package server

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/auth"
	"github.com/rollcall-io/rollcall/dnsapi"
	"github.com/rollcall-io/rollcall/grpcapi"
	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/apiv1"
	"github.com/rollcall-io/rollcall/internal/tlsconf"
	"github.com/rollcall-io/rollcall/push"
	"github.com/rollcall-io/rollcall/server/grpcport"
	"github.com/rollcall-io/rollcall/server/internal/rebalance"
	"github.com/rollcall-io/rollcall/server/roster"
)

// drainTime bounds how long a node that stops lets its gRPC clients move away one after
// another.
const drainTime = 3 * time.Second

// grpcSettings are those of the gRPC port.
func (o Options) grpcSettings() grpcport.Settings {
	return grpcport.Settings{Addr: o.GRPCAddr, HTTPAddr: o.HTTPAddr,
		TLS: tlsconf.Files{Cert: o.GRPCTLSCertFile, Key: o.GRPCTLSKeyFile, ClientCA: o.GRPCTLSClientCAFile}}
}

// pushBudget is in bytes a second.
func (o Options) pushBudget() int64 {
	return cmp.Or(int64(o.PushBudgetMiB)<<20, conn.DefaultPushBudget())
}

// clientPorts is how many ports take clients' connections.
func (o Options) clientPorts() int {
	if o.grpcSettings().Address() == "" {
		return 1
	}
	return 2
}

// newGRPC builds the gRPC face and what tells it of changes; both stay nil when it is off.
func newGRPC(n *Node, metrics prometheus.Registerer) (err error) {
	settings := n.opts.grpcSettings()
	if settings.Address() == "" {
		return nil
	}
	so := push.DefaultStreamsOptions()
	so.State, so.Current = n.state, n.current
	n.streams = push.NewStreams(so)
	o := grpcapi.DefaultOptions()
	o.State, o.Writer, o.Pushes, o.Ready = n.state, grpcWriter(n), n.streams, n.raft.Ready
	o.Condition = n.raft.Condition
	if n.opts.Auth {
		o.Access = auth.Calls{Authority: n.authority, Refused: n.audit.Refused}
	}
	o.Node, o.Epoch, o.AwaitCurrent = n.raft.ID(), n.epoch, n.catchUp.Await
	o.Addr, o.TLS, o.Strict = settings.Address(), n.certs.grpc, settings.Strict()
	o.MaxConnections = n.share.Clients
	o.ListCacheBytes = max(cacheBytes(o.ListCacheBytes, listCacheParts), minListCacheBytes)
	o.TolerateClientPause(cmp.Or(n.opts.ClientPauseLimit, grpcapi.DefaultClientPause))
	o.Conn.PushBudget, o.MaxListBytes = n.opts.pushBudget(), n.opts.GRPCMaxListMiB<<20
	o.Logger, o.Metrics = n.log.Named("grpc"), metrics
	n.grpc, err = grpcapi.New(o)
	return err
}

// startGRPC opens the port and runs the face in the node's group, when there is one.
func startGRPC(n *Node) error {
	if n.grpc == nil {
		return nil
	}
	if err := n.grpc.Listen(); err != nil {
		return err
	}
	n.state.Listen(n.streams)
	n.state.Listen(n.grpc)
	n.endSessions = n.state.ObserveSessions(n.grpc.Sessions())
	n.group.Go(func() error { return n.streams.Run(n.base) })
	n.group.Go(func() error { return n.grpc.Run(n.base) })
	return nil
}

// drainGRPC lets the gRPC clients move to other nodes.
func drainGRPC(ctx context.Context, n *Node) error {
	if n.grpc == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, drainTime)
	defer cancel()
	return n.grpc.Drain(ctx)
}

// clientRoster lists the connections and subscribers of all nodes.
func clientRoster(n *Node) roster.Roster {
	r := roster.Roster{Pusher: n.pusher, Ask: n.raft.QueryPeers}
	if n.grpc != nil {
		r.Port = n.grpc.Roster()
	}
	return r
}

// oversizedLists are the services whose lists this node's gRPC clients cannot be sent.
func (n *Node) oversizedLists() (lists []apiv1.OversizedList) {
	if n.grpc == nil {
		return nil
	}
	for _, o := range n.grpc.OversizedLists() {
		key := apiv1.ServiceKey{Namespace: o.Service.Namespace, Group: o.Service.Group(), Service: o.Service.Name()}
		lists = append(lists, apiv1.OversizedList{ServiceKey: key, Bytes: uint64(o.Size), Limit: uint64(o.Limit)})
	}
	return lists
}

// newBalancer builds what spreads the gRPC connections over the nodes.
func newBalancer(n *Node) *rebalance.Balancer {
	var port rebalance.Port
	if n.grpc != nil {
		port = n.grpc
	}
	return rebalance.New(n.raft, port, n.log.Named("rebalance"))
}

// GRPC is the gRPC face, nil when it is off.
func (n *Node) GRPC() *grpcapi.Server { return n.grpc }

// startDNS opens the DNS port and runs its face in the node's group, when it is asked for.
func startDNS(n *Node) error {
	if n.opts.DNS.Addr == "" {
		return nil
	}
	face, err := dnsapi.Listen(dnsapi.Options{
		Settings: n.opts.DNS, State: n.state, Ready: n.raft.Ready, Condition: n.raft.Condition,
		AwaitCurrent: n.catchUp.Await, Metrics: n.metrics,
	})
	if err != nil {
		return err
	}
	n.state.Listen(face)
	n.group.Go(func() error { return face.Run(n.base) })
	return nil
}
