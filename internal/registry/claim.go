package registry

import (
	"cmp"
	"strings"
)

// Claim names a session's registration of one instance.
type Claim struct {
	Key     InstanceKey
	Session string
}

// Compare orders claims by key, then by session.
func (c Claim) Compare(o Claim) int {
	return cmp.Or(c.Key.Compare(o.Key), strings.Compare(c.Session, o.Session))
}

// Challenge marks a claim that its client has probably left behind: the same client address
// registered or deregistered the instance over another connection. Apply cannot know whether
// the claim's own connection is alive, so the leader decides; see command.ChallengeBatch.
type Challenge struct {
	Claim
	// Index is that of the entry that last challenged the claim.
	Index uint64
	// Withdrawn is set when that entry was a deregistration.
	Withdrawn bool
	// Called is the index up to which that deregistration ends edits and overrides. It is 0 below feature level 21.
	Called uint64
}
