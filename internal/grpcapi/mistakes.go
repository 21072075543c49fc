package grpcapi

import (
	"net"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/conn"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

func mistaken(c *conn.Conn) mistakes.Client {
	info, _ := c.Info()
	return mistakenAs(c, info)
}

func mistakenAs(c *conn.Conn, info conn.Info) mistakes.Client {
	return mistakes.Client{Host: c.Addr().Addr().Unmap().String(), Reported: info.ClientIP, App: info.App, Agent: info.Version}
}

func (c *call) shown() mistakes.Shown {
	shown := mistakes.Shown{Token: token(c.in), AccessKey: c.in.Headers["ak"]}
	if configmsg.IsRequest(c.in.Type) {
		shown.AccessKey = account.ConfigSignature(configmsg.Headers(c.in.Headers).Get, "", "").AccessKey
	}
	if c.in.Headers["password"] != "" {
		shown.User = c.in.Headers["username"]
	}
	return shown
}

// Refused implements configs.Witness.
func (c *call) Refused(s mistakes.Subject, err error) {
	c.opts.Mistakes.Refuse(mistaken(c.conn), s, c.shown(), err)
}

// NeedsLogin implements configs.Witness.
func (c *call) NeedsLogin() bool { return c.access != nil }

// Rehearse implements configs.Witness. It records what a caller who needs no login has used, so that doctor can name the
// clients that --auth would refuse. It grants nothing, and skips a caller who shows a password or a signature.
func (c *call) Rehearse(s mistakes.Subject) {
	if shown := c.shown(); shown.Token != "" || shown == (mistakes.Shown{}) {
		c.conn.State().Rehearsal.Note(s, shown.Token)
	}
}

// refusedPlain knows no application, since the client is refused before it names one.
func (s *Server) refusedPlain(peer net.Addr, agent string) {
	host, _, _ := net.SplitHostPort(peer.String())
	s.opts.Mistakes.RefusePlain(mistakes.Client{Host: host, Agent: agent}, mistakes.OverGRPC)
}

// evidence is mistakes.Port.
type evidence struct{ *Server }

func (e evidence) IsOpen(connection string) bool { return e.conns.ByID(connection) != nil }

func (e evidence) Claims(q mistakes.Claims, visit func(mistakes.Claim, registry.Metadata)) {
	var found []mistakes.Claim
	var metadata []registry.Metadata
	e.sessions.Claims(func(connection string, service registry.ServiceKey, specs []registry.Spec, since time.Time) {
		if q.Service != (registry.ServiceKey{}) && q.Service != service {
			return
		}
		for i := range specs {
			key := specs[i].Address.In(service)
			if q.IP != "" && ipaddr.Same(q.IP, key.IP) || q.IP == "" && e.opts.State.WaitingClaims(key) > 0 {
				found = append(found, mistakes.Claim{Key: key, Session: connection, Age: time.Since(since)})
				metadata = append(metadata, specs[i].Metadata)
			}
		}
	})
	for i, claim := range found { // outside the locks of the sessions
		if c := e.conns.ByID(claim.Session); c != nil {
			claim.Client = mistaken(c)
			visit(claim, metadata[i])
		}
	}
}

func (e evidence) Connections(visit func(mistakes.Connection)) {
	for _, c := range e.conns.All() {
		visit(mistakes.Connection{Client: mistaken(c), Rehearsal: &c.State().Rehearsal, Secure: c.Secure()})
	}
}

func (e evidence) Readers(visit func(mistakes.Client, *mistakes.Reads)) {
	for _, c := range e.conns.All() {
		visit(mistaken(c), &c.State().Reads)
	}
}
