package httpapi

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry/command"
)

// The holder of a token could otherwise try passwords: only the right one would get a 200, and a wrong one would change nothing.
func TestUpdateUser_ACallerWhoHangsUpCannotTakeAGuessBack(t *testing.T) {
	t.Parallel()
	s, f := newGuardedServer(t, nil)
	request, hangUp := context.WithCancel(t.Context())
	defer hangUp()
	committed := false
	f.propose = func(ctx context.Context, _ command.Command) (command.Result, error) {
		hangUp()
		committed = ctx.Err() == nil
		return command.Result{}, ctx.Err()
	}
	target := "/nacos/v1/auth/users?username=alice&newPassword=guess&accessToken=" + tokenOf(t, s, "alice")
	w := httptest.NewRecorder()
	s.Handler().ServeHTTP(w, httptest.NewRequestWithContext(request, http.MethodPut, target, nil))
	if !committed {
		t.Errorf("the guess was not committed: %d %s", w.Code, w.Body)
	}
}
