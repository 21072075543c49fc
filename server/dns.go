package server

import (
	"net"

	"github.com/rollcall-io/rollcall/internal/dnsapi"
)

// startDNS opens the DNS port and runs its server in the node's group, when it is asked for.
func (n *Node) startDNS() error {
	if n.opts.DNS.Addr == "" {
		return nil
	}
	host, _, _ := net.SplitHostPort(n.opts.clientAddress())
	face, err := dnsapi.Listen(dnsapi.Options{
		Settings: n.opts.DNS, State: n.state, Condition: n.raft.Condition,
		AwaitCurrent: n.catchUp.Await, Metrics: n.metrics, Host: host,
	})
	if err != nil {
		return err
	}
	n.state.Listen(face)
	n.group.Go(func() error { return face.Run(n.base) })
	return nil
}
