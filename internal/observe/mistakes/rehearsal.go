package mistakes

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Rehearsal is what a connection has asked for while accounts are only prepared. Its client may not call again for days,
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

// Rehearse records an HTTP request if it would be refused.
func (l *Log) Rehearse(c Client, s Subject, token string) {
	l.Refuse(c, s, Shown{Token: token}, l.accounts.Permits(token, s))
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
