package mux

import "maps"

// Referee knows more about other clusters than their ids tell. Its methods are safe for concurrent use.
type Referee interface {
	// Refusal is why this node keeps no connection with a peer, in either direction; nil if it has no reason.
	Refusal(peer Identity) error
	// Refused is told the proven response of a peer that refused this node's call to address.
	Refused(address string, peer Identity, reason string)
}

// apart tells why this node and a peer must have no connection; nil when they may.
func (m *Mux) apart(self, peer Identity, old bool) error {
	if m.opts.Referee != nil {
		if err := m.opts.Referee.Refusal(peer); err != nil {
			return err
		}
	}
	if err := foreign(self, peer); err != nil {
		return err
	}
	if old && !m.admitsOld() { // last, because an old member must still hear of a recovery
		return errOldPeer
	}
	return nil
}

// closeApart closes the connections that would be refused now: this node has since joined a cluster or stopped
// admitting old peers, or the Referee has learned something.
func (m *Mux) closeApart() {
	m.mu.Lock()
	conns := maps.Clone(m.conns)
	m.mu.Unlock()
	for c := range conns {
		if m.apart(m.opts.Self(), c.Peer, c.old) != nil {
			c.Close()
		}
	}
}
