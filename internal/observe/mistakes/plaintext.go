package mistakes

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// Channel is what a client has used without TLS.
type Channel string

// The channels. An SDK that speaks gRPC logs in over HTTP, and only once in the lifetime of a token.
const (
	OverGRPC  Channel = "grpc"
	OverHTTP  Channel = "http"
	OverLogin Channel = "login"
)

// PlainUse is the use of one channel by one client, without TLS.
type PlainUse struct {
	Client
	Channel Channel
	Refused bool `json:",omitempty"`
	// Age is the time since it was last seen, and 0 for an open connection.
	Age time.Duration `json:",omitempty"`
}

// plainText is one node's memory of plain text. A gRPC connection is recorded when it opens, and also counts while it lasts.
type plainText struct {
	log                     hclog.Logger
	served, logins, refused *table
}

// WatchPlainText makes l remember the clients without TLS, and log those that are refused. It must precede any other use.
func (l *Log) WatchPlainText(log hclog.Logger, tokenTTL time.Duration) {
	l.plain = &plainText{log: log, served: newTable(keepRefused), logins: newTable(max(tokenTTL, keepRefused)), refused: newTable(keepRefused)}
}

// ServePlain records a request over plain HTTP, or a new gRPC connection without TLS. For all but a sample it takes no lock and allocates nothing.
func (l *Log) ServePlain(c Client, over Channel) {
	if l == nil || l.plain == nil || !l.Samples(c, string(over), "", time.Now()) {
		return
	}
	t := l.plain.served
	if over == OverLogin {
		t = l.plain.logins
	}
	t.add(record{Client: c.kept(), channel: over})
}

// SecureLogin forgets a client's login in plain text, which would otherwise be named for the lifetime of its token.
func (l *Log) SecureLogin(c Client) {
	if l != nil && l.plain != nil {
		l.plain.logins.remove(record{Client: c.kept(), channel: OverLogin})
	}
}

// RefusePlain records a client that is refused for plain text, and logs it unless it is remembered already.
func (l *Log) RefusePlain(c Client, over Channel) {
	if l == nil || l.plain == nil {
		return
	}
	use := PlainUse{Client: c.kept(), Channel: over, Refused: true}
	if isNew := l.plain.refused.add(record{Client: use.Client, channel: over}); isNew {
		l.plain.log.Warn("refused a client for plain text, because this port requires TLS",
			"channel", over, "client", use.Host, "app", use.App, "agent", use.Agent, "remedy", use.advice())
	}
}

func (l *Log) addPlainUses(q Question, out *Report) {
	if l.plain == nil {
		return
	}
	var tables []*table
	if q.PlainRefused {
		tables = append(tables, l.plain.refused)
	}
	if q.PlainServed {
		tables = append(tables, l.plain.served, l.plain.logins)
	}
	for _, t := range tables {
		cut := t.each(func(r record, seen span) {
			out.Plain = append(out.Plain, PlainUse{r.Client, r.channel, t == l.plain.refused, time.Since(seen.last)})
		})
		out.PlainCut = out.PlainCut || cut
	}
	if !q.PlainServed || l.port == nil {
		return
	}
	listed := map[Client]bool{}
	l.port.Connections(func(c Connection) {
		switch {
		case c.Secure || listed[c.Client]:
		case len(listed) >= maxRecords:
			out.PlainCut = true
		default:
			listed[c.Client] = true
			out.Plain = append(out.Plain, PlainUse{Client: c.kept(), Channel: OverGRPC})
		}
	})
}

// isOld is true only of a login, which is kept until its SDK would have repeated it.
func (u PlainUse) isOld() bool { return u.Channel == OverLogin && !u.Refused && u.Age > keepRefused }

// plainText makes one mistake for each client and channel. It leaves them to administrators, since they belong to no
// namespace. For the same reason, a search within a namespace finds them too.
func (s *Search) plainText(r Report) (found []apiv1.Mistake) {
	newest := map[PlainUse]PlainUse{}
	for _, use := range r.Plain {
		// An SDK reconnects without a new login, so any connection of the host may still rest on this one.
		gone := use.isOld() && r.Silences[use.Host] > keepRefused
		if gone || !use.isAt(s.Address) {
			continue
		}
		id := use
		id.Age = 0
		if known, seen := newest[id]; !seen || use.Age < known.Age {
			newest[id] = use
		}
	}
	for _, use := range newest {
		found = append(found, use.mistake())
	}
	return found
}

// seesPlainText reports whether the search may find clients without TLS.
func (s *Search) seesPlainText() bool { return s.Admin && s.Service == "" && s.DataID == "" }

var channelTexts = map[Channel]string{
	OverGRPC:  "speaks gRPC in plain text",
	OverHTTP:  "sends plain HTTP",
	OverLogin: "logs in over plain HTTP",
}

func (u PlainUse) mistake() apiv1.Mistake {
	m := u.describe(apiv1.MistakePlainText, Subject{Action: apiv1.ActionConnect})
	m.Cause = apiv1.CausePlainText
	m.Last = time.Now().Add(-u.Age).UTC()
	m.Advice = u.advice()
	m.Summary = channelTexts[u.Channel]
	if u.Agent != "" { // many callers give no application's name
		m.Summary += " (" + u.Agent + ")"
	}
	switch {
	case u.Refused:
		m.Kind = apiv1.MistakeRefused
		m.Summary = "is refused, because TLS is required: it " + m.Summary
	case u.Age > 0 || u.Channel != OverGRPC:
		m.Summary += fmt.Sprintf(", last seen %s ago", u.Age.Truncate(time.Second))
	}
	if u.isOld() {
		m.Advice = "unless it has been restarted with TLS since, " + m.Advice
	}
	return m
}

// agentAdvice is for the callers that are no SDK, by the name in their User-Agent.
var agentAdvice = map[string]string{
	"rollcall-cli":  "give the command line --ca-file or ROLLCALL_CA_FILE, and no http:// address",
	"rollcall-link": "give the link in the other cluster https:// servers and a ca-file",
	"Prometheus":    "give Prometheus scheme: https and a tls_config with the CA, and https:// in http_sd_configs",
}

func (u PlainUse) advice() string {
	if u.Channel == OverGRPC {
		return "turn on TLS for gRPC in its SDK, and give it the CA; see docs/tls-clients.md"
	}
	name, _, _ := strings.Cut(u.Agent, "/")
	return cmp.Or(agentAdvice[name], "give it https:// addresses and the CA; for an SDK, see docs/tls-clients.md. A health check can use /readyz instead")
}
