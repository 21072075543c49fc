package mistakes

import (
	"hash/maphash"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// keepRefused outlasts an application that exits at its first refusal, as Spring does.
	keepRefused = 10 * time.Minute
	// keepRehearsed is the longest poll. An HTTP client that still lacks credentials has been back by then.
	keepRehearsed = 2 * time.Minute
	// renewal is how long an SDK may go on with a refused token. Java logs in again at most once a minute.
	renewal = 90 * time.Second
	// MaxSubjects bounds the names that count of one request, and of one connection in a rehearsal.
	MaxSubjects = 16
)

// Shown is a request's credentials, without a password or a signature.
type Shown struct{ Token, User, AccessKey string }

// Accounts judges credentials. No method blocks.
type Accounts interface {
	// Cause is that of an apiv1.Mistake, or "" for nil and any other error that is no refusal.
	Cause(error) string
	// Claimed is "" for a name that the cluster does not know, which may be a password in the wrong field.
	Claimed(Shown) string
	Permits(token string, s Subject) error
}

// Refusal is the requests of one client for one subject that were refused.
type Refusal struct {
	Client
	Subject
	Cause, User string
	Last        time.Time
	// Rehearsed says that they were served, since they needed no login.
	Rehearsed bool `json:",omitempty"`
}

// Log is one node's memory of refused clients. It is safe for concurrent use. Nil records nothing.
type Log struct {
	accounts Accounts
	seed     maphash.Seed
	port     Port // nil without gRPC
	// Tokens have a table of their own, since a correct fleet has many that are about to be renewed.
	refusals, tokens *table
	logins, reads    *table
	// rehearsed are the requests that needed no login, and that --auth would refuse.
	rehearsed *table
	// plain is nil until WatchPlainText.
	plain *plainText
	// sampled has the last anonymous request that was rehearsed, by its hash.
	sampled [sampleSlots]atomic.Uint64
	// heard is the second in which a host was last heard, by its hash.
	heard [heardSlots]atomic.Uint32
}

// NewLog makes an empty one.
func NewLog(accounts Accounts) *Log {
	return &Log{accounts: accounts, seed: maphash.MakeSeed(), refusals: newTable(keepRefused), tokens: newTable(keepRefused),
		logins: newTable(keepRefused), reads: newTable(keepRefused), rehearsed: newTable(keepRehearsed)}
}

// Attach adds the node's gRPC port. It must precede any other use.
func (l *Log) Attach(port Port) {
	if l != nil {
		l.port = port
	}
}

// IsOpen reports whether this node has a gRPC connection.
func (l *Log) IsOpen(connection string) bool { return l.port != nil && l.port.IsOpen(connection) }

// Refuse records a request. It ignores an error that is no refusal.
func (l *Log) Refuse(c Client, s Subject, shown Shown, err error) {
	r, refused := l.recordOf(c, s, shown, err)
	switch {
	case !refused:
	case r.token != 0:
		l.tokens.add(r)
	default:
		l.refusals.add(r)
	}
}

func (l *Log) recordOf(c Client, s Subject, shown Shown, err error) (r record, refused bool) {
	if l == nil {
		return r, false
	}
	cause, user := l.judgeError(shown, err)
	if cause == "" {
		return r, false
	}
	r = record{Client: c.kept(), Subject: s.kept(), Cause: cause, User: user}
	isLoginToken := strings.Count(shown.Token, ".") == 2
	if isLoginToken && r.Cause != apiv1.CauseForbidden {
		r.token = maphash.String(l.seed, shown.Token)
	}
	return r, true
}

// RefuseLogin is Refuse for a login on a route of Nacos.
func (l *Log) RefuseLogin(c Client, user string, err error) {
	l.Refuse(c, Subject{Action: apiv1.ActionLogin}, Shown{User: user}, err)
}

func (l *Log) judgeError(shown Shown, err error) (cause, user string) {
	cause = l.accounts.Cause(err)
	switch {
	case cause == "":
		return "", ""
	case shown == Shown{}:
		return apiv1.CauseNoCredentials, ""
	}
	return cause, l.accounts.Claimed(shown)
}

// Report is this node's.
func (l *Log) Report(q Question) (out Report) {
	tables := []*table{l.refusals, l.tokens}
	if q.Rehearsal {
		tables = append(tables, l.rehearsed)
	}
	for _, t := range tables {
		cut := t.each(func(r record, seen span) {
			if r.token == 0 || seen.last.Sub(seen.first) >= renewal {
				out.Refusals = append(out.Refusals, Refusal{r.Client, r.Subject, r.Cause, r.User, seen.last, t == l.rehearsed})
			}
		})
		out.Cut = out.Cut || cut && t != l.tokens
	}
	if q.Rehearsal && l.port != nil {
		l.port.Connections(func(c Connection) { l.judge(c.Client, c.Rehearsal, &out) })
	}
	if q.Reads != nil {
		out.Readers = l.readers(*q.Reads)
	}
	l.addLogins(q, &out)
	l.addPlainUses(q, &out)
	return out
}
