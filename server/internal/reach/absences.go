package reach

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry/report"
	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// absent is what one node knows of members whose consumers may be on their way to another.
type absent struct {
	// Silent is for how long it has not heard of each other member, also of one that has lately been removed.
	Silent map[string]time.Duration `json:",omitempty"`
	// Restarted is how long ago it started itself, or another member came back with an empty disk.
	Restarted map[string]time.Duration `json:",omitempty"`
	// Serving is how long ago it began to serve, or 0.
	Serving time.Duration `json:",omitempty"`
	// Remembers says that it reports the consumers of its last run, so that its own restart is no cause for doubt.
	// Restarted names that restart all the same.
	Remembers bool `json:",omitempty"`
	// Crashed are the members that have lately lost what they knew of consumers, by a crash, a new disk or their removal.
	Crashed []string `json:",omitempty"`
	// Returning says that the clients of a lost or restarted member are still coming back, however long that takes.
	Returning bool `json:",omitempty"`
	// Clock is its wall clock in nanoseconds since 1970, and 0 while it refuses clients.
	Clock int64 `json:",omitempty"`
	// AfterJump is how much longer a jump of that clock is a cause for doubt.
	AfterJump time.Duration `json:",omitempty"`
}

// forgetful is Restarted without the reporting node itself, if that remembers its consumers.
func (a absent) forgetful(self string) map[string]time.Duration {
	restarted := maps.Clone(a.Restarted)
	if a.Remembers {
		delete(restarted, self)
	}
	return restarted
}

// absences follows the members. It is safe for concurrent use.
type absences struct {
	opts Options
	// earlier is set before the node starts, if its last run was loaded. resumed says that it has been ready since.
	earlier *lastRun
	resumed atomic.Bool

	mu               sync.Mutex
	heard, restarted map[string]time.Time
	crashed          map[string]time.Time
	incarnations     map[string]string
	looked, served   bool
	began            time.Time // to serve; the last look until then
	steps            clock.Steps
	settled          time.Time // when the doubt after a jump of the clock ends
}

func newAbsences(o Options) *absences {
	return &absences{
		opts: o, heard: map[string]time.Time{}, restarted: map[string]time.Time{}, crashed: map[string]time.Time{}, incarnations: map[string]string{},
	}
}

// look brings the times up to date and returns them.
func (a *absences) look() absent {
	a.resumeIfReady()
	remembers := a.resumed.Load()
	node, now := a.opts.Node, time.Now()
	members, records, serves := node.Members(), a.opts.State.Members(), node.Condition().Serves()
	a.mu.Lock()
	defer a.mu.Unlock()
	// Its clients may be on their way from its start on, and those without another node from when it serves.
	if a.opts.Restarted && (!a.looked || serves && !a.served) {
		a.restarted[node.ID()] = now
		a.renewDoubts(now)
	}
	if a.earlier != nil && !a.served && !serves { // its state may still be older than the incarnations that it has loaded
		records = nil
	}
	for _, m := range members {
		if _, known := a.heard[m.ID]; m.ID != node.ID() && (!known || m.State == report.MemberUp || m.State == report.MemberStarting) {
			a.heard[m.ID] = now
		}
	}
	for _, m := range records {
		if was := a.incarnations[m.ID]; (a.served || a.earlier != nil) && was != "" && was != m.Incarnation {
			a.restarted[m.ID] = now
		}
		a.incarnations[m.ID] = m.Incarnation
	}
	if !a.served {
		a.began = now
	}
	a.looked, a.served = true, a.served || serves
	a.noteCrashes(members, now)
	maps.DeleteFunc(a.restarted, func(_ string, at time.Time) bool { return now.Sub(at) >= a.opts.ComeBack })
	maps.DeleteFunc(a.heard, func(id string, at time.Time) bool { return now.Sub(at) >= a.opts.ComeBack && !isMember(members, id) })
	afterJump := a.lookAtClock()
	out := absent{
		Silent: ages(a.heard, now), Restarted: ages(a.restarted, now), Serving: now.Sub(a.began), Remembers: remembers,
		Crashed: slices.Sorted(maps.Keys(a.crashed)), AfterJump: afterJump,
		Returning: a.opts.Returning != nil && a.opts.Returning(),
	}
	if serves {
		out.Clock = a.opts.WallClock().UnixNano()
	}
	return out
}

// noteCrashes keeps the members whose consumers nobody can name, for as long as those would be named. It needs mu.
func (a *absences) noteCrashes(members []report.Member, now time.Time) {
	for id, at := range a.restarted {
		planned := id == a.opts.Node.ID() && a.earlier != nil
		if !planned {
			a.crashed[id] = at
		}
	}
	for id, at := range a.heard {
		if now.Sub(at) >= a.opts.ComeBack && !isMember(members, id) {
			a.crashed[id] = now.Add(-a.opts.ComeBack)
		}
	}
	maps.DeleteFunc(a.crashed, func(_ string, at time.Time) bool { return now.Sub(at) >= a.opts.ComeBack+consumers.NamedFor })
}

func isMember(members []report.Member, id string) bool {
	return slices.ContainsFunc(members, func(m report.Member) bool { return m.ID == id })
}

func ages(times map[string]time.Time, now time.Time) map[string]time.Duration {
	out := make(map[string]time.Duration, len(times))
	for id, at := range times {
		out[id] = now.Sub(at)
	}
	return out
}

// doubts is a census without consumers, which says why the responses may lack some. A member counts as silent only
// while no node hears it: one that still follows the leader keeps its clients.
func doubts(responses map[string]response, members []report.Member, records roster.Roster, comeBack time.Duration) (c consumers.Census) {
	silent, restarted := map[string]time.Duration{}, map[string]time.Duration{}
	returning := false
	for id, r := range responses {
		returning = returning || r.Returning
		keepShortest(silent, r.Silent)
		keepShortest(restarted, r.forgetful(id))
		if known := records.Get(id).Incarnation; known != "" && known != r.Incarnation {
			restarted[id] = 0
		}
	}
	doubt := func(format string, args ...any) { c.Incomplete = append(c.Incomplete, fmt.Sprintf(format, args...)) }
	for id, ago := range restarted {
		// A node that was cut off learns late of a new disk, so the member's own time counts.
		if r := responses[id]; r.Incarnation == records.Get(id).Incarnation && r.Serving > ago {
			ago = r.Serving
		}
		if ago >= comeBack {
			continue
		}
		doubt("%s restarted %v ago, and its consumers may need another %v to come back", id, seconds(ago), seconds(comeBack-ago))
	}
	for _, m := range members {
		silent[m.ID] += 0
	}
	for id, ago := range silent {
		r, responded := responses[id]
		switch {
		case responded && r.Full:
			doubt("%s has had more consumers than it can remember within the last %v", id, comeBack)
		case responded && r.Cut:
			doubt("%s has more of these consumers than it can list", id)
		case responded:
		case ago >= comeBack:
			c.Lost = append(c.Lost, id)
		case !isMember(members, id):
			doubt("%s has left the cluster, and its consumers may need another %v to come back", id, seconds(comeBack-ago))
		default:
			doubt("%s does not respond, and its consumers may need another %v to come back", id, seconds(comeBack-ago))
		}
	}
	if returning {
		doubt("the clients of a lost or restarted node are still reconnecting")
	}
	c.Incomplete = append(c.Incomplete, clockDoubts(responses)...)
	slices.Sort(c.Incomplete)
	slices.Sort(c.Lost)
	return c
}

func keepShortest(into, from map[string]time.Duration) {
	for id, d := range from {
		if known, found := into[id]; !found || d < known {
			into[id] = d
		}
	}
}

// seconds rounds up, so that time which is left never reads as none.
func seconds(d time.Duration) time.Duration { return (d + time.Second - 1).Truncate(time.Second) }
