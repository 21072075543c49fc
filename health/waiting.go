package health

import (
	"context"

	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// WaitingClaims is what a State may offer besides: with it, heartbeats keep a claim alive that
// waits behind a session's.
type WaitingClaims interface {
	// HeartbeatRenewalDue reports whether the key has such a claim and a heartbeat at now, in
	// milliseconds since 1970, should renew it.
	HeartbeatRenewalDue(key registry.InstanceKey, now int64) bool
}

// renewWaiting follows a heartbeat for an instance that a session owns. A waiting claim has no
// lease, so it is renewed through the log, three times in its delete timeout.
func (m *Monitor) renewWaiting(ctx context.Context, key registry.InstanceKey) {
	if claims, ok := m.opts.State.(WaitingClaims); !ok || !claims.HeartbeatRenewalDue(key, m.opts.WallMs()) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, forward.Patience)
	defer cancel()
	if _, err := m.cluster.Propose(ctx, command.HeartbeatRenew{Key: key}); err != nil {
		m.log.Debug("standby registration is renewed with the next heartbeat", "instance", key.String(), "err", err)
	}
}
