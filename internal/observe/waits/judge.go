package waits

import (
	"cmp"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// State is what the registry says of a consumer's process.
type State interface {
	// Application is its name, as the list of applications has it.
	Application(*consumers.Identity) string
	// Provides reports whether it still has an instance.
	Provides(*consumers.Identity) bool
}

// Judge looks at the consumers of one wait. It is not safe for concurrent use.
type Judge struct {
	Request *Request
	Goals   map[registry.ServiceKey]*Goal
	State   State
	// Began is when the wait began.
	Began time.Time
}

// Look judges what the nodes have reported at one time. It leaves the result's doubts about nodes to the caller.
func (j *Judge) Look(reports []consumers.Consumer, evidence consumers.Evidence, now time.Time) (r Result) {
	for _, key := range j.Request.Services {
		g := j.Goals[key]
		if !j.Request.names(key) {
			continue
		}
		for _, a := range g.served {
			r.Served = append(r.Served, a.In(key))
		}
		r.Known = append(r.Known, g.known...)
		if g.removes && !g.provided {
			r.Unknown = append(r.Unknown, key)
		}
	}
	absences := consumers.NewAbsences(reports, evidence, now)
	for _, c := range consumers.Merge(reports, evidence) {
		if g := j.Goals[c.Service]; g != nil {
			j.add(&r, g, c, absences, now)
		}
	}
	for _, c := range consumers.StillVanished(reports, evidence, now) {
		if g := j.Goals[c.Service]; g != nil {
			j.addVanished(&r, g, c, now)
		}
	}
	return r
}

// addVanished names a consumer that the wait no longer counts on, if it may lack the change.
func (j *Judge) addVanished(r *Result, g *Goal, c consumers.Consumer, now time.Time) {
	why := g.lacks(&c, now)
	if why == "" || j.cameAfterSwitch(&c) {
		return
	}
	r.needsEvidence(c.SuccessorFrom())
	c.Why = why
	r.LeftOut = append(r.LeftOut, LeftOut{c, Vanished})
}

// cameAfterSwitch reports whether a consumer has connected since its service stopped borrowing from the wait's. It does
// not count, so that restarting it ends the failures at its former source.
func (j *Judge) cameAfterSwitch(c *consumers.Consumer) bool {
	switched, former := j.Request.Former[c.Service]
	return former && c.Opened > time.UnixMilli(switched).UnixNano()
}

func (r *Result) needsEvidence(since int64) {
	if since != 0 {
		r.Since = min(since, cmp.Or(r.Since, since))
	}
}

func (j *Judge) add(r *Result, g *Goal, c consumers.Consumer, absences *consumers.Absences, now time.Time) {
	c.Unconfirmed = c.Unconfirmed && !j.isNewcomer(&c, now)
	if j.cameAfterSwitch(&c) {
		return
	}
	why := g.lacks(&c, now)
	if why == "" {
		r.countCurrent(&c)
		return
	}
	r.needsEvidence(c.EvidenceSince(now))
	back := absences.Return(&c)
	if back == consumers.Returning && c.Why != consumers.Denied {
		c.Why, why = consumers.Resubscribing, consumers.Resubscribing
	}
	var as Exclusion
	inTransit := back == consumers.Returning || c.MayReconnect(now)
	if !inTransit {
		as = j.absent(&c, back, absences, now)
	}
	c.Why, as = why, cmp.Or(as, j.Request.Ignore.names(&c, j.State))
	if as != "" {
		r.LeftOut = append(r.LeftOut, LeftOut{c, as})
		return
	}
	r.Consumers = append(r.Consumers, c)
	if why == consumers.OldList && g.stuck(&c) {
		r.Stuck++
		if _, former := j.Request.Former[c.Service]; former {
			r.stuckFormer++
		}
	}
}

func (r *Result) countCurrent(c *consumers.Consumer) {
	if c.Closed || c.Replaced || c.OnlyDenied {
		return
	}
	r.Current++
	if !c.Acknowledges() {
		r.Unacknowledged++
	}
	if c.MayBeShared() {
		r.Shared = append(r.Shared, *c)
	}
}

// isNewcomer reports whether the response to a subscription is enough, since the consumer has only just arrived. While
// clients keep starting, there is always one whose first push is due. A Java client that has reconnected, and so discards
// that response, is still waited for under its old connection.
func (j *Judge) isNewcomer(c *consumers.Consumer, now time.Time) bool {
	const firstPush = 2 * time.Second                     // a shorter wait could not see that of a consumer that came just before it
	thisCall := max(j.Request.Timeout-j.Request.Spent, 0) // each request of a long wait begins anew, and must be able to end it
	from := j.Began.Add(min(j.Request.Timeout-firstPush, thisCall-firstPush/2, 0))
	return c.Connected() && !c.MayHaveDropped && c.Holds.At > from.UnixNano() && c.Current(c.Holds.List, now)
}

// absent is why a consumer that is not on its way back no longer counts, or "".
func (j *Judge) absent(c *consumers.Consumer, back consumers.Return, absences *consumers.Absences, now time.Time) Exclusion {
	switch {
	case c.OnlyDenied:
		return NeverServed
	case back == consumers.Unsubscribed && (c.Closed || c.Replaced) && c.Why != consumers.Denied:
		return Unsubscribed
	case c.Replaced:
		return Replaced
	case c.Closed && c.Why != consumers.Denied:
		return Closed
	case c.SingleRead():
		return SingleRead
	case absences.Deregistered(c) && !j.State.Provides(&c.Identity):
		return Exited
	case j.Request.Ignore.silent && c.Silent(now):
		return Silent
	}
	return ""
}
