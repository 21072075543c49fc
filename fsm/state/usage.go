package state

import (
	"github.com/rollcall-io/rollcall/fsm/table"
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Ledger is the counts of what the state holds. Whoever changes the state keeps them.
func (s *State) Ledger() *usage.Ledger { return s.ledger }

// SettleUsage completes the ledger after a batch of changes, with what is cheaper to count anew.
func (s *State) SettleUsage() usage.Summary {
	l := s.ledger
	l.Totals[usage.Bookkeeping] = l.Tombstones + l.Borrowing + int64(s.Sessions.Len())*usage.SessionBytes +
		int64(s.Closed.Len()+len(s.Challenges))*usage.MarkBytes
	if s.counted != s.Accounts {
		s.counted, l.Totals[usage.Access] = s.Accounts, usage.Accounts(s.Accounts)
	}
	s.countConfigs() // the level may have risen
	l.Departures.Expire(s.Globals.LastTime)
	return usage.Summary{Bytes: l.Totals.Sum(), Quotas: s.Quotas, Level: s.Globals.Level, Configs: s.Configs.Weight(""), Hold: s.Globals.ConfigHold, Fallbacks: s.Fallbacks}
}

// CountClaims counts claims that wait: sign is 1 when they come and -1 when they go.
func (s *State) CountClaims(list []table.Claim, sign int64) {
	for i := range list {
		s.ledger.Totals[usage.Waiting] += sign * usage.Instance(&list[i].Spec)
	}
}

// Held is the size of what a client owns: over its session, or else in one service.
func (s *State) Held(c usage.Client, k registry.ServiceKey) (bytes int64) {
	if c.Session != "" {
		return s.ledger.Session(c.Session)
	}
	if svc := s.Reg.Service(k); svc != nil {
		for _, in := range svc.Instances() {
			if usage.ClientOf(in) == c {
				bytes += usage.Instance(&in.Registered().Spec)
			}
		}
	}
	return bytes
}
