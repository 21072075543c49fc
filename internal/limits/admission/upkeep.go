package admission

import (
	"github.com/rollcall-io/rollcall/internal/limits/usage"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// Upkeep reports whether a command only keeps the lists true: it registers instances that are listed
// or have just departed, or it removes some. A leader that is low on disk still takes such commands,
// or it would evict clients that reconnect and go on listing those that have left. A nil Gate knows no
// state, so it counts no registration.
func (g *Gate) Upkeep(c command.Command) (upkeep bool) {
	switch opened := command.Open(c).Command.(type) {
	case command.Deregister, command.SessionClose, command.SessionCloseEpochs, command.HeartbeatRenew:
		return true
	case command.NoOp: // by which a follower learns the outcome of the others
		return true
	case mirror.Lend: // without which no removal crosses a link
		return true
	case mirror.Keep: // without which a mirror is emptied
		return true
	case rotation.Change: // without which a leaked key stays valid
		return true
	case command.AuthInit: // without which a new cluster has no administrator
		return true
	case command.SessionPublish:
		if len(opened.Specs) == 0 {
			return true
		}
	case command.Register:
	default:
		return false
	}
	if g != nil {
		g.state.Inspect(func(v usage.View) { upkeep = v.Demand(c).Returns })
	}
	return upkeep
}
