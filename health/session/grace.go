package session

import (
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
)

// SlowReconnectGrace is added to the TTL for clients that take long to register again after they
// lost their node. The Python SDK does so from a loop that runs every 30 s, and it may miss a turn
// when its next node restarts too.
const SlowReconnectGrace = time.Minute

const (
	// maxPostponement is added to the TTL while a node holds clients back: those of a lost node may be
	// among them. The bound keeps a lasting overload from keeping dead instances listed.
	maxPostponement = time.Minute
	// postponeFor is how long one renewal of such a node counts: it is busy, and the next few may fail.
	postponeFor = 10 * time.Second
	// maxReturn is the most that is added to the TTL while clients keep coming back, so that dead instances leave in the end.
	maxReturn = 10 * time.Minute
)

// extraGrace is how much longer than the TTL a session outlives the loss of its node.
func extraGrace(state State, id string) time.Duration {
	if s, found := state.Session(id); found && sdk.Of(s.Agent).SlowRedo {
		return SlowReconnectGrace
	}
	return 0
}
