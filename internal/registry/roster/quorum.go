package roster

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

// Member is a record together with what one node observes of the member now.
type Member struct {
	Record
	// Configured tells whether Raft's configuration has the member, Votes whether as a voter.
	// They differ from State while a change is unfinished.
	Configured, Votes bool
	Leader            bool
	// Reachable tells that the member answered, Healthy that it also keeps up with the log and is
	// ready, or lacks only its vote for that.
	Reachable, Healthy bool
	// Condition is what the member says of itself.
	Condition Condition
	// HTTPAddress is where the member serves clients, empty when unknown.
	HTTPAddress string
	// Applied is the last index that it reported, Lag its distance to the observer's.
	Applied, Lag uint64
	// LastContact is when it last answered the observer, zero if never.
	LastContact time.Time
}

// View is all members, removed ones included, in ascending order of ID.
type View []Member

// Find returns the member with an id.
func (v View) Find(id string) (Member, bool) {
	if i := slices.IndexFunc(v, func(m Member) bool { return m.ID == id }); i >= 0 {
		return v[i], true
	}
	return Member{}, false
}

// Quorum counts the voters and the healthy ones among them.
type Quorum struct{ Voters, Healthy int }

// Needed is the size of a majority.
func (q Quorum) Needed() int { return q.Voters/2 + 1 }

// Tolerance is how many more voters may fail; it is negative without a healthy majority.
func (q Quorum) Tolerance() int { return q.Healthy - q.Needed() }

// Quorum is the present quorum.
func (v View) Quorum() Quorum { return v.QuorumIf("", false) }

// QuorumIf is the quorum after giving the member id a vote, or taking it away.
func (v View) QuorumIf(id string, votes bool) Quorum {
	voter := func(m Member) bool { return m.ID == id && votes || m.ID != id && m.Votes }
	return Quorum{Voters: count(v, voter), Healthy: count(v, func(m Member) bool { return voter(m) && m.Healthy })}
}

// MinVoters is the number of voters that the clean-up of dead members always leaves.
const MinVoters = 3

// MayCleanUp tells whether a member that has long been silent may be dropped without an
// operator. As in Consul's autopilot, most voters must be healthy and MinVoters must remain.
func (v View) MayCleanUp(m Member) bool {
	return !m.Reachable && v.Quorum().Tolerance() >= 0 && (!m.Votes || v.Quorum().Voters > MinVoters)
}

// Successor is the healthy voter, other than the leader, that has applied the most.
func (v View) Successor() (best Member, found bool) {
	for _, m := range v {
		if m.Votes && m.State == Voter && m.Healthy && !m.Leader && (!found || m.Applied > best.Applied) {
			best, found = m, true
		}
	}
	return best, found
}

// cost says in words what a change from the present quorum to after means.
func (v View) cost(after Quorum) string {
	now := max(0, v.Quorum().Tolerance())
	if after.Tolerance() >= 0 {
		return fmt.Sprintf("can lose %d more now, %d after", now, after.Tolerance())
	}
	var down []string
	for _, m := range v {
		if m.Votes && !m.Healthy {
			down = append(down, m.ID)
		}
	}
	return fmt.Sprintf("can lose %d more now, no quorum after: %d of %d voters would be healthy and %d are needed, "+
		"so writes would stop (unhealthy: %s)", now, after.Healthy, after.Voters, after.Needed(), strings.Join(down, ", "))
}
