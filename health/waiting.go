package health

import (
	"context"

	"github.com/rollcall-io/rollcall/health/forward"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// renewWaiting follows a heartbeat for an instance that a session owns. A waiting claim has no
// lease, so it is renewed through the log, three times in its delete timeout.
func (m *Monitor) renewWaiting(ctx context.Context, key registry.InstanceKey) {
	if !m.opts.State.HeartbeatRenewalDue(key, m.opts.WallMs()) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, forward.VerdictTimeout)
	defer cancel()
	if _, err := m.cluster.Propose(ctx, command.HeartbeatRenew{Key: key}); err != nil {
		m.log.Debug("standby registration is renewed with the next heartbeat", "instance", key.String(), "err", err)
	}
}
