package server

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/server/internal/linker"
)

func (n *Node) newLinks(limits linker.Limits, metrics prometheus.Registerer) error {
	settings, err := n.opts.Links.Load()
	if err != nil {
		return err
	}
	n.links = linker.New(linker.Options{
		Settings: settings, State: n.state, Records: n.state.Inspector(), Node: n.raft, Members: n.raft.Membership(), Events: n.watches, Limits: limits,
		ComeBack: n.opts.comeBack(), Now: n.raft.Now, Log: n.log.Named("links"),
	})
	metrics.MustRegister(n.links)
	return n.opts.Links.CheckFiles()
}
