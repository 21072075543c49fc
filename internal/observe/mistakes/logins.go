package mistakes

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

const (
	// patience is how long after its login a client has to show up, and how long before it a visit still counts.
	patience = 10 * time.Second
	// heardSlots is the size of Log.heard. Hosts that share a slot can only hide each other's silence.
	heardSlots = 1 << 15
)

// Login is the last successful one of a client. Host is a proxy if Reported is set.
type Login struct {
	Client
	User string
	Age  time.Duration
}

// LoggedIn records a successful login on a route of Nacos, which has come from peer.
func (l *Log) LoggedIn(c Client, peer, user string) {
	if l == nil {
		return
	}
	if peer != c.Host {
		c.Reported = c.Host
		c.Host = peer
	}
	l.logins.add(record{Client: c.kept(), User: user})
}

// Hear notes that a host has opened or closed a gRPC connection, or sent a request. It takes no lock and allocates nothing.
func (l *Log) Hear(host string, at time.Time) {
	if l == nil {
		return
	}
	slot := &l.heard[maphash.String(l.seed, host)%heardSlots]
	if second := uint32(at.Unix()); slot.Load() != second {
		slot.Store(second)
	}
}

func (l *Log) addLogins(q Question, out *Report) {
	if q.Logins {
		l.logins.each(func(r record, seen span) {
			if age := time.Since(seen.last); age >= patience {
				out.Logins = append(out.Logins, Login{r.Client, r.User, age})
			}
		})
	}
	if len(q.Hosts) == 0 {
		return
	}
	connected := map[string]bool{}
	if l.port != nil {
		l.port.Connections(func(c Connection) {
			connected[c.Host] = true
			connected[c.Reported] = true
		})
	}
	out.Silences = map[string]time.Duration{}
	for _, host := range q.Hosts {
		out.Silences[host] = time.Since(time.Unix(int64(l.heard[maphash.String(l.seed, host)%heardSlots].Load()), 0))
		if connected[host] {
			out.Silences[host] = 0
		}
	}
}

// FollowUp is the question whose reports tell which of the Logins nothing has followed, and which old logins
// in plain text are of a client that still runs. Its Hosts are empty if there is none.
func (r *Report) FollowUp() (q Question) {
	for _, login := range r.Logins {
		q.Hosts = append(q.Hosts, login.hosts()...)
	}
	for _, use := range r.Plain {
		if use.isOld() {
			q.Hosts = append(q.Hosts, use.Host)
		}
	}
	return q
}

func (l Login) hosts() []string {
	if l.Reported == "" {
		return []string{l.Host}
	}
	return []string{l.Host, l.Reported}
}

// unconnected finds the hosts that have logged in and then done nothing. A missing member may have them.
func (s *Search) unconnected(r Report) (found []apiv1.Mistake) {
	if len(r.Unheard) > 0 {
		return nil
	}
	slices.SortFunc(r.Logins, func(a, b Login) int { return cmp.Compare(a.Age, b.Age) })
	judged := map[Client]bool{}
	for _, login := range r.Logins {
		heard := slices.ContainsFunc(login.hosts(), func(host string) bool { return r.Silences[host] <= login.Age+patience })
		if !heard && !judged[login.Client] && login.isAt(s.Address) {
			m := login.describe(apiv1.MistakeUnconnected, Subject{Action: apiv1.ActionLogin})
			m.User = login.User
			m.Last = time.Now().Add(-login.Age).UTC()
			m.Summary = "logged in as " + login.User + ", and then neither connected nor sent a request"
			m.Advice = "let it reach the gRPC port, which SDKs expect 1000 above the port that they are given; rollcall doctor --addr with the application's address tries it"
			found = append(found, m)
		}
		judged[login.Client] = true
	}
	return found
}
