package grpcapi

import (
	"github.com/rollcall-io/rollcall/grpcapi/conn"
	"github.com/rollcall-io/rollcall/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
	"github.com/rollcall-io/rollcall/registry/account"
)

func mistaken(c *conn.Conn) mistakes.Client {
	info, _ := c.Info()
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

// Rehearses implements configs.Witness.
func (c *call) Rehearses() bool { return c.opts.Mistakes.Rehearses() }

// Rehearse implements configs.Witness. It passes a password or a signature unchecked.
func (c *call) Rehearse(s mistakes.Subject) {
	if shown := c.shown(); shown.Token != "" || shown == (mistakes.Shown{}) {
		c.conn.State().Rehearsal.Note(s, shown.Token)
	}
}

// Evidence is what the port knows of its clients' mistakes.
func (s *Server) Evidence() mistakes.Port { return evidence{s} }

type evidence struct{ *Server }

func (e evidence) Rehearsals(visit func(mistakes.Client, *mistakes.Rehearsal)) {
	for _, c := range e.conns.All() {
		visit(mistaken(c), &c.State().Rehearsal)
	}
}
