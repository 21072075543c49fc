package mistakes

import (
	"hash/maphash"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Rehearsal is what a connection has asked for while it needed no login. Its client may not call again for days,
// so it lasts as long as the connection, and is judged by the accounts as they are when somebody asks.
// It is safe for concurrent use.
type Rehearsal struct {
	mu       sync.Mutex
	token    string
	subjects []Subject
}

// maxToken is more than any that a node accepts.
const maxToken = 4<<10 + 1

// Note adds a call.
func (r *Rehearsal) Note(s Subject, token string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if token != r.token {
		r.token = strings.Clone(token[:min(len(token), maxToken)])
	}
	if len(r.subjects) < MaxSubjects && !slices.Contains(r.subjects, s) {
		r.subjects = append(r.subjects, s.kept())
	}
}

// An open cluster gets most requests without credentials, so only one for each client and route is rehearsed in each period.
const sampleSlots, samplePeriod = 1 << 14, 10 * time.Second

// Samples reports whether a request without credentials should be rehearsed. It takes no lock and allocates nothing.
func (l *Log) Samples(c Client, method, path string, at time.Time) bool {
	if l == nil {
		return false
	}
	hash := maphash.Comparable(l.seed, [...]string{c.Host, c.App, c.Agent, method, path})
	mark := hash + uint64(at.UnixNano()/int64(samplePeriod))
	slot := &l.sampled[hash%sampleSlots]
	return slot.Load() != mark && slot.Swap(mark) != mark
}

// Rehearse records an HTTP request that needed no login, if --auth would refuse it.
func (l *Log) Rehearse(c Client, s Subject, token string) {
	if l != nil {
		l.rehearse(c, s, Shown{Token: token}, l.accounts.Permits(token, s))
	}
}

// RehearseLogin records a login with wrong credentials that was not needed.
func (l *Log) RehearseLogin(c Client, user string, err error) {
	l.rehearse(c, Subject{Action: apiv1.ActionLogin}, Shown{User: user}, err)
}

func (l *Log) rehearse(c Client, s Subject, shown Shown, err error) {
	if r, refused := l.recordOf(c, s, shown, err); refused {
		l.rehearsed.add(r)
	}
}

// judge adds what a connection would be refused. An idle client has renewed its token without showing the new one.
func (l *Log) judge(c Client, r *Rehearsal, out *Report) {
	r.mu.Lock()
	shown := Shown{Token: r.token}
	subjects := slices.Clone(r.subjects)
	r.mu.Unlock()
	for _, s := range subjects {
		cause, user := l.judgeError(shown, l.accounts.Permits(shown.Token, s))
		switch {
		case cause == "", cause == apiv1.CauseExpired:
		case len(out.Refusals) >= 3*maxRecords:
			out.Cut = true
		default:
			out.Refusals = append(out.Refusals, Refusal{c.kept(), s, cause, user, time.Now(), true})
		}
	}
}
