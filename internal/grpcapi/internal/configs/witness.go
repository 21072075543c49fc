package configs

import (
	"errors"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/observe/mistakes"
)

// Witness remembers what the client of one request is refused, or if it needs no login, what it asks for.
type Witness interface {
	Refused(mistakes.Subject, error)
	NeedsLogin() bool
	Rehearse(mistakes.Subject)
}

// subjects are the first keys that the request needs a permission for.
func (c *call) subjects() (subjects []mistakes.Subject) {
	if c.in.Type != configmsg.TypeListen && c.DataID != "" {
		return []mistakes.Subject{mistakes.Config(c.Key(), c.in.Type != configmsg.TypeQuery)}
	}
	if c.Stop {
		return nil
	}
	for _, w := range c.Watches[:min(len(c.Watches), mistakes.MaxSubjects)] {
		subjects = append(subjects, mistakes.Config(w.Key(), false))
	}
	return subjects
}

// noteRefusal ignores any other error.
func (c *call) noteRefusal(err error) {
	denied, is := errors.AsType[*configservice.Denied](err)
	if !is {
		return
	}
	if denied.Key.DataID != "" {
		c.witness.Refused(mistakes.Config(denied.Key, denied.Write), err)
		return
	}
	for _, s := range c.subjects() {
		c.witness.Refused(s, err)
	}
}
