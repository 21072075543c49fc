package plans

import "github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"

// WarnOfLostAccess says what a change of accounts costs running applications. Call it before any question or write.
// whose follows "applications", when follows the loss, and instead follows "To avoid that,".
func WarnOfLostAccess(s *cli.Session, whose, when, instead string) {
	s.Note("Warning: running applications %s lose their instances, lists and configurations %s. To avoid that, %s.", whose, when, instead)
}

// LogInAs is the argument whose for some users.
func LogInAs(users ...string) string { return "that log in as " + cli.SomeOf(users, len(users), ", ") }
