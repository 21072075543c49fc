package mistakes

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/auth"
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
	l.Refuse(c, s, Shown{Token: token}, l.permits(s, token))
}

func (l *Log) permits(s Subject, token string) error {
	id, err := l.authority.Authenticate(context.Background(), auth.Credentials{Token: token}) // only a password blocks
	if err != nil {
		return err
	}
	return l.authority.Authorize(id, s.needs(), s.resource())
}

// judge adds what a connection would be refused. An idle client has renewed its token without showing the new one.
func (l *Log) judge(c Client, r *Rehearsal, out *Report) {
	r.mu.Lock()
	shown := Shown{Token: r.token}
	subjects := slices.Clone(r.subjects)
	r.mu.Unlock()
	for _, s := range subjects {
		err := l.permits(s, shown.Token)
		switch {
		case err == nil, errors.Is(err, auth.ErrTokenExpired):
		case len(out.Refusals) >= 3*maxRecords:
			out.Cut = true
		default:
			out.Refusals = append(out.Refusals, Refusal{c.kept(), s, causeOf(shown, err), l.user(shown), time.Now(), true})
		}
	}
}
