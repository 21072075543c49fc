// Package mistakes names the clients that are set up wrongly, with the cause and the setting to change. Each node reports
// what it has seen, and pure functions judge the reports. docs/problems.md describes the rules. It starts no goroutines.
package mistakes

import (
	"cmp"
	"strings"
	"time"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/observe/topology"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/protocol/sdk"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Question selects what the members report. It is JSON, as Report is, so that different releases understand each other.
type Question struct {
	// Rehearsal asks for the clients that --auth would refuse.
	Rehearsal bool `json:",omitempty"`
	// Watches, unless nil, asks for those of keys that do not exist.
	Watches *Watches `json:",omitempty"`
	// Reads, unless nil, asks for the Readers of such keys, which may exist.
	Reads *Watches `json:",omitempty"`
	// Claims, unless nil, also asks for the Windows of its service.
	Claims *Claims `json:",omitempty"`
	// PlainServed and PlainRefused ask for the clients without TLS.
	PlainServed  bool `json:",omitempty"`
	PlainRefused bool `json:",omitempty"`
	// Logins asks for them, and Hosts for their Silences.
	Logins bool     `json:",omitempty"`
	Hosts  []string `json:",omitempty"`
}

// Report is what one member, or all, have seen.
type Report struct {
	Refusals []Refusal `json:",omitempty"`
	Absent   []Absent  `json:",omitempty"`
	Readers  []Reader  `json:",omitempty"`
	Claims   []Claim   `json:",omitempty"`
	// Windows are by session.
	Windows map[string]Window `json:",omitempty"`
	Logins  []Login           `json:",omitempty"`
	// Silences are for how long nothing has come from some hosts.
	Silences map[string]time.Duration `json:",omitempty"`
	Plain    []PlainUse               `json:",omitempty"`
	// PlainCut says that a member had no room for some client in plain text.
	PlainCut bool `json:",omitempty"`
	// Cut says that there was more than a member keeps or reports.
	Cut bool `json:",omitempty"`
	// Unheard are the members that have not responded.
	Unheard []string `json:"-"`
}

// Window is what is known of a session that may have lost its connection.
type Window struct {
	// Ended is the word of its node.
	Ended bool `json:",omitempty"`
	// Left, unless 0, is how long the leader still keeps it. SilentNode names its node if the leader does not hear from that.
	Left       time.Duration `json:",omitempty"`
	SilentNode string        `json:",omitempty"`
}

// Add joins the report of another member.
func (r *Report) Add(other Report) {
	r.Refusals = append(r.Refusals, other.Refusals...)
	r.Absent = append(r.Absent, other.Absent...)
	r.Readers = append(r.Readers, other.Readers...)
	r.Claims = append(r.Claims, other.Claims...)
	r.Logins = append(r.Logins, other.Logins...)
	r.Plain = append(r.Plain, other.Plain...)
	r.PlainCut = r.PlainCut || other.PlainCut
	r.Cut = r.Cut || other.Cut
	if r.Windows == nil {
		r.Windows = map[string]Window{}
		r.Silences = map[string]time.Duration{}
	}
	for id, w := range other.Windows {
		known := r.Windows[id]
		r.Windows[id] = Window{known.Ended || w.Ended, max(known.Left, w.Left), cmp.Or(known.SilentNode, w.SilentNode)}
	}
	for host, silence := range other.Silences {
		if known, found := r.Silences[host]; !found || silence < known {
			r.Silences[host] = silence
		}
	}
}

// Port is what a node's gRPC port knows of its connections. No method blocks.
type Port interface {
	Connections(visit func(Connection))
	Readers(visit func(Client, *Reads))
	IsOpen(connection string) bool
	// Claims calls visit, which must not block, for those that a question selects.
	Claims(q Claims, visit func(Claim, registry.Metadata))
}

// Connection is an open one of the gRPC port.
type Connection struct {
	Client
	Rehearsal *Rehearsal
	Secure    bool
}

// Client is who makes a request. Only Host, the other end of the connection, is not the client's own word.
type Client struct{ Host, Reported, App, Agent string }

// Subject is what a request asks for. Name is a service or a dataId.
type Subject struct{ Action, Namespace, Group, Name string }

// Service is the subject of a registration, or else of a request for a list.
func Service(k registry.ServiceKey, write bool) Subject {
	if write {
		return Subject{apiv1.ActionRegister, k.Namespace, k.Group(), k.FullName()}
	}
	return Subject{apiv1.ActionDiscover, k.Namespace, k.Group(), k.FullName()}
}

// Config is the subject of a write, or else of a read or a listen.
func Config(k config.Key, write bool) Subject {
	if write {
		return Subject{apiv1.ActionWriteConfig, k.Namespace, k.Group, k.DataID}
	}
	return Subject{apiv1.ActionReadConfig, k.Namespace, k.Group, k.DataID}
}

// IsConfig reports whether Name is a dataId.
func (s Subject) IsConfig() bool {
	return s.Action == apiv1.ActionReadConfig || s.Action == apiv1.ActionWriteConfig
}

func (s Subject) key() config.Key {
	return config.Key{Namespace: s.Namespace, Group: s.Group, DataID: s.Name}
}

// Writes reports whether the action needs the permission to write.
func (s Subject) Writes() bool {
	return s.Action == apiv1.ActionRegister || s.Action == apiv1.ActionWriteConfig
}

// label spells the name as commands take it.
func (s Subject) label() string {
	if s.Group == registry.DefaultGroup {
		return s.Name
	}
	return s.Group + "@@" + s.Name
}

// The bytes that are kept of a part of a name, and of what a client says of itself.
const maxName, maxText = 256, 64

func (s Subject) kept() Subject {
	return Subject{s.Action, keep(s.Namespace, maxName), keep(s.Group, maxName), keep(s.Name, maxName)}
}

func (c Client) kept() Client {
	return Client{keep(c.Host, maxText), keep(c.Reported, maxText), keep(c.App, maxText), keep(c.Agent, maxText)}
}

// keep makes a stranger's text short and printable, and parts it from the request's buffer.
func keep(text string, limit int) string {
	text = strings.ToValidUTF8(text[:min(len(text), limit)], "?")
	return strings.Clone(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return '?'
	}, text))
}

// hasOtherSDK reports whether advice about Spring Cloud's settings would mislead.
func (c Client) hasOtherSDK() bool { return !sdk.Of(c.Agent).MayBeSpring() }

// describe starts a mistake of the client.
func (c Client) describe(kind string, s Subject) apiv1.Mistake {
	m := apiv1.Mistake{Kind: kind, Address: cmp.Or(c.Reported, c.Host), App: topology.Reported(c.App), Agent: c.Agent,
		Action: s.Action, Namespace: s.Namespace, Group: s.Group, Name: s.Name, Dubbo: s.isDubbos(), OtherSDK: c.hasOtherSDK()}
	if m.Address != c.Host {
		m.Via = c.Host
	}
	return m
}
