package command

import "github.com/rollcall-io/rollcall/internal/registry"

// Fields is the set of an instance's fields that a request names. Its other fields hold the
// route's defaults, which an edit must not store.
type Fields uint8

// The fields. Every request names the address, so the set of a request is never empty.
const (
	FieldAddress Fields = 1 << iota
	FieldWeight
	FieldEnabled
	FieldHealthy
	FieldApp
	FieldMetadata

	AllFields = FieldMetadata<<1 - 1
)

// ChallengeBatch holds the leader's verdicts on challenged claims. An item whose challenge is
// gone or has another index is skipped; so is the whole batch when Term is not the entry's term.
type ChallengeBatch struct {
	Term  uint64
	Items []ChallengeVerdict
}

// ChallengeVerdict removes a challenge. With Abandoned it also ends the claim.
type ChallengeVerdict struct {
	registry.Claim
	Index     uint64
	Abandoned bool
}

// MaxVerdicts is how many verdicts the leader puts into one ChallengeBatch.
const MaxVerdicts = 500

// CommandKind is KindChallengeBatch.
func (ChallengeBatch) CommandKind() Kind { return KindChallengeBatch }

// HeartbeatRenew extends the claim of heartbeats that waits behind a session's by its delete
// timeout. Past that time the claim does not return when the session's ends. No such claim:
// success without change.
type HeartbeatRenew struct{ Key registry.InstanceKey }

// CommandKind is KindHeartbeatRenew.
func (HeartbeatRenew) CommandKind() Kind { return KindHeartbeatRenew }
