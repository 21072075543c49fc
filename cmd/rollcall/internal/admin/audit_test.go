package admin

import (
	"strings"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
)

func searchingTheAuditLog(s *clitest.Shell) {
	s.Must("namespaces set 7f3c --name Fairground --reason opening")
	s.Must("namespaces set 7f3c --name Fairground --description x --reason repainting")
	defer s.Must("namespaces delete 7f3c")
	for args, want := range map[string]int{
		"-n 7f3c": 2, "-q fairGROUND --since 7d": 2, "-n 7f3 --since 2020-01-01T00:00:00Z": 0, "-n 7f3c --until 1h": 0,
		"-n 7f3c --until 9999-01-01T00:00:00Z --since 1900-01-01T00:00:00Z": 2, "-n 7f3c --limit 1": 1,
	} {
		s.Until("audit "+args, func(r clitest.Result) bool { return r.Code == 0 && strings.Count(r.Stdout, "namespace.") == want })
	}
	s.Until("audit -q nothing-has-this", func(r clitest.Result) bool {
		return strings.Contains(r.Stderr, "No audit records found") && strings.Contains(r.Stderr, "Searched back to")
	})
	for _, args := range []string{"--since yesterday", "--since 1h --until 2h"} {
		if r := s.Exec("audit " + args); r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, "--since") {
			s.T.Errorf("%s: %+v", args, r)
		}
	}
}
