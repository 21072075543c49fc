package audit

import (
	"net/http"
	"strings"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// policy is the request's Policy. Programs written against release fa09fd0 set none, and rely on the
// path to keep the registrations of SDKs out of the log.
func (r *Request) policy() request.Audit {
	if r.Policy == request.AuditEverything && r.Method != http.MethodPut &&
		strings.HasSuffix(r.Path, "/ns/instance") && !strings.Contains(r.Path, "/admin/") {
		return request.AuditExceptEphemeral
	}
	return r.Policy
}

// records reports whether a command is recorded under a policy, for both protocols. It lists the
// exceptions, so a new kind of command is recorded without a change here. A fleet registers and
// deregisters thousands of instances a second; the timeline records those.
func (w *Recorder) records(policy request.Audit, c command.Command) bool {
	switch policy {
	case request.AuditNothing:
		return false
	case request.AuditExceptEphemeral:
		switch c := c.(type) {
		case command.Register:
			return !c.Spec.Ephemeral
		case command.Deregister:
			if in := w.State.Instance(c.Key); in != nil {
				return !in.Ephemeral
			}
			return c.Kind == registry.KindPersistent
		}
	case request.AuditExceptRegistrations:
		switch c.(type) {
		case command.Register, command.Deregister, command.SessionPublish, command.PublishBatch, command.SessionClose, command.NoOp:
			return false
		}
	}
	return true
}
