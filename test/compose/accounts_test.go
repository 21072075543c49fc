//go:build compose

package compose

import (
	"net/http"
	"regexp"
	"strings"
)

var passwordLine = regexp.MustCompile(`Its password, shown only this once: (\S+)`)

// printedPassword is that of admin. It must be read before the first containers are replaced.
func (s *scene) printedPassword() string {
	s.t.Helper()
	var found [][]string
	s.until("password in the logs", func() bool {
		found = passwordLine.FindAllStringSubmatch(s.run(s.command("logs", "--no-color")...), -1)
		return found != nil
	})
	if len(found) != 1 {
		s.t.Fatalf("%d nodes printed a password", len(found))
	}
	return found[0][1]
}

// administerFromHost checks that a backup through a published port takes the password of admin.
func (s *scene) administerFromHost(password string) {
	s.t.Helper()
	backup := strings.TrimSuffix(base("n1"), "/nacos/v1/ns") + "/api/v1/backup"
	if _, _, err := call(http.MethodGet, backup); !hasStatus(err, "401") {
		s.t.Errorf("a backup without a login: %v", err)
	}
	withLogin := strings.Replace(backup, "//", "//admin:"+password+"@", 1)
	if _, _, err := call(http.MethodGet, withLogin); err != nil {
		s.t.Errorf("a backup as admin: %v", err)
	}
}

// askForAccounts closes the running cluster as deploy/docker/README.md says.
func (s *scene) askForAccounts() {
	s.t.Helper()
	s.t.Setenv("ROLLCALL_BIND", "192.0.2.1") // which no machine has, so nothing can be published there
	if out, err := s.try(s.command("up", "-d", "--no-build")...); err == nil {
		s.t.Fatalf("up for another address, without a choice about accounts: %v\n%s", err, out)
	}
	if log := s.run(s.command("logs", "--no-color", "check")...); !strings.Contains(log, "ROLLCALL_AUTH=true") {
		s.t.Errorf("the check says: %s", log)
	}
	s.t.Setenv("ROLLCALL_BIND", "")
	s.t.Setenv("ROLLCALL_AUTH", "true")
	s.up()
	for _, n := range names {
		if _, err := list(n, kept); !hasStatus(err, "403") {
			s.t.Errorf("a list from %s without a login: %v", n, err)
		}
	}
}

// hasStatus reports whether an error of call is a response with that status.
func hasStatus(err error, status string) bool {
	return err != nil && strings.Contains(err.Error(), ": "+status+" ")
}
