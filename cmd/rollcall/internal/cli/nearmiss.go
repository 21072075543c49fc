package cli

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

var lettered = regexp.MustCompile(`[-_.][A-Za-z]$`)

// Resembles reports whether a name is likely a mistyping of another: it differs in case, or in one letter that is added,
// missing, wrong or swapped with the next. Names in a series do not count, such as test1 and test2, or team-a and team-b.
func Resembles(typed, name string) bool {
	a, b := []rune(strings.ToLower(typed)), []rune(strings.ToLower(name))
	if min(len(a), len(b)) < 3 {
		return slices.Equal(a, b)
	}
	if lettered.MatchString(typed) && lettered.MatchString(name) && a[len(a)-1] != b[len(b)-1] {
		return false
	}
	for len(a) > 0 && len(b) > 0 && a[0] == b[0] {
		a, b = a[1:], b[1:]
	}
	for len(a) > 0 && len(b) > 0 && a[len(a)-1] == b[len(b)-1] {
		a, b = a[:len(a)-1], b[:len(b)-1]
	}
	swapped := len(a) == 2 && len(b) == 2 && a[0] == b[1] && a[1] == b[0]
	return swapped || max(len(a), len(b)) <= 1 && !strings.ContainsAny(string(a)+string(b), "0123456789")
}

// NoteNearMiss warns, before a service is created, if one of that name has instances in another namespace or group, or in another case.
func (s *Session) NoteNearMiss(ctx context.Context, key apiv1.ServiceKey) {
	var e apiv1.Explanation
	err := s.API.Get(ctx, api.Path("explain"), api.ServiceQuery(key), &e)
	if err == nil && e.Verdict == "unknown-service" && len(e.NearMisses) > 0 { // without an explanation, only the advice is lost
		s.Note("Warning: %s", e.Summary)
	}
}
