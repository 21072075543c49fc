package server

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/internal/grpcapi"
	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/grpcport"
	"github.com/rollcall-io/rollcall/internal/grpcapi/publish"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/push"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// drainTime bounds how long a node that stops lets its gRPC clients move away one after
// another.
const drainTime = 3 * time.Second

// grpcSettings are those of the gRPC port.
func (o Options) grpcSettings() grpcport.Settings {
	return grpcport.Settings{Addr: o.GRPCAddr, HTTPAddr: o.HTTPAddr,
		TLS: o.ownGRPCFiles().OrCertificateOf(o.HTTPS.Files), Required: o.TLSRequired}
}

// pushBudget is in bytes a second.
func (o Options) pushBudget() int64 {
	return cmp.Or(int64(o.PushBudgetMiB)<<20, conn.DefaultPushBudget())
}

// neverBusy is the load of a node that postpones no push.
type neverBusy struct{}

func (neverBusy) Busy() bool { return false }

// newGRPC builds the gRPC server and what tells it of changes; both stay nil when it is off.
func (n *Node) newGRPC(metrics prometheus.Registerer) (err error) {
	settings := n.opts.grpcSettings()
	if settings.Address() == "" {
		return nil
	}
	so := push.DefaultStreamsOptions()
	so.State, so.Current = n.state, n.current
	n.streams = push.NewStreams(so)
	o := grpcapi.DefaultOptions()
	o.State, o.Writer, o.Pushes = apiState{n.state}, n.grpcWriter(), n.streams
	o.Condition, o.Configs, o.Memory = n.raft.Condition, n.configs, n.memory
	o.Mistakes = n.mistakes
	o.Anonymous = n.anonymous
	o.Access = auth.Calls{Authority: n.authority, Refused: n.audit.Refused, Advise: n.adviseGRPC}
	o.Node, o.Epoch, o.AwaitCurrent = n.raft.ID(), n.epoch, n.catchUp.Await
	o.CutOff, o.Leaving, o.Conn.Consumers = n.catchUp.Silent, n.departure.SendsAway, n.consumers
	o.Addr, o.TLS, o.Strict = settings.Address(), n.certs.grpc, settings.Strict()
	o.Listen, o.MaxConnections = n.listenForClients, n.share.Clients
	o.ListCacheBytes = max(cacheBytes(o.ListCacheBytes, listCacheParts), minListCacheBytes)
	o.TolerateClientPause(cmp.Or(n.opts.ClientPauseLimit, grpcapi.DefaultClientPause))
	o.Conn.PushBudget, o.MaxListBytes = n.opts.pushBudget(), n.opts.GRPCMaxListMiB<<20
	o.Publish.IndexAt = n.raft.IndexAt
	o.Publish.Lag = n.raft.Lag
	o.NoPythonNegotiation = n.opts.NoPythonNegotiation
	if n.opts.PushAtOnce {
		o.Conn.Load = neverBusy{}
	}
	o.Logger = n.log.Named("grpc")
	o.ProxyHints = n.hints.Log("gRPC", o.Logger)
	o.Metrics = metrics
	n.grpc, err = grpcapi.New(o)
	return err
}

// grpcWriter is what the gRPC port commits its commands with.
func (n *Node) grpcWriter() publish.Writer {
	if n.recorder == nil {
		return n.raft
	}
	return recordedWriter{n.raft, n.recorder}
}

// startGRPC opens the port and runs its server in the node's group, when there is one.
func (n *Node) startGRPC() error {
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
func (n *Node) drainGRPC(ctx context.Context) error {
	if n.grpc == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, drainTime)
	defer cancel()
	return n.grpc.Drain(ctx)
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

// GRPC is the gRPC server, nil when it is off.
func (n *Node) GRPC() *grpcapi.Server { return n.grpc }
