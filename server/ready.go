package server

import (
	"net/http"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
)

// Started is nil once the node has caught up, admin can log in, any password is printed, and a lone node's --auth is in force.
func (n *Node) Started() error {
	if err := n.raft.Ready(); err != nil {
		return err
	}
	if !n.accountsSetUp.Load() {
		return registry.ErrNotReady.Because("node is not ready: the first account is being made")
	}
	if n.authMode.Pending() {
		return registry.ErrNotReady.Because("node is not ready: it is storing who needs a login")
	}
	return nil
}

// ready is what the readiness probes report. A node that fails it only for the reasons added here still votes, and
// serves the requests that reach it.
func (n *Node) ready() error {
	if err := n.Started(); err != nil {
		return err
	}
	if n.departure.Announced() {
		return registry.ErrNotReady.Because("node is about to be removed, and hands its clients over")
	}
	if err := n.budgets.TooSmall(); err != nil {
		return registry.ErrNotReady.Because(err.Error())
	}
	return nil
}

// closeWhileLeaving ends each connection with its response while this node hands its clients over. Behind a load
// balancer, a client reaches another node only with a new connection.
func (n *Node) closeWhileLeaving(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if n.departure.Announced() || n.away.Load() {
			w.Header().Set("Connection", "close")
		}
		next.ServeHTTP(w, r)
	})
}

// followDeparture ends the connections of a node that is being removed or is left behind, and keeps none until it is back.
func (n *Node) followDeparture(condition roster.Condition) {
	if condition == roster.Expelled {
		n.departure.End()
	}
	away := condition == roster.Expelled || condition == roster.LeftBehind || n.departure.SendsAway()
	before := n.away.Swap(away)
	if away == before {
		return
	}
	n.general.SetKeepAlivesEnabled(!away)
	if !away {
		return
	}
	n.server.CloseIdle()
	n.watches.EndAll(registry.ErrNotReady)
	if condition.Serves() && n.grpc != nil {
		n.log.Info("this node is about to be removed, and sends its clients to the others")
		n.grpc.Shed()
	}
}
