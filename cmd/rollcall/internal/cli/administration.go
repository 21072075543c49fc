package cli

import (
	"context"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
)

// RequireAdmin lets a command fail before its first question or write. what follows "only an administrator may".
func (s *Session) RequireAdmin(ctx context.Context, what string) error {
	caller, err := s.API.Whoami(ctx)
	if err != nil || api.Administers(caller) {
		return err
	}
	return Exitf(ExitDenied, "only an administrator may %s, so nothing was changed\nLog in as one: rollcall login --user admin", what)
}
