package admin

import (
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestPipedPassword_IsRefusedWithEndsThatNobodyWouldType(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, nil)
		s.Stdin = "Winter-77\n"
		s.Must("accounts create ann")
		s.Stdin = "Winter-77\n"
		s.Must("login --user ann")
		for line, cause := range map[string]string{
			"Summer-77 \r\n":    "ends with a space",
			" Summer-77\n":      "begins with a space",
			"Summer-77\t\n":     "ends with a tab",
			"Summer-77\u00a0\n": "ends with a no-break space",
			"Summer-77\u200b":   "ends with the invisible character U+200B",
			"\"Summer-77\"\r\n": "is enclosed in quotes",
			"'Summer-77'":       "is enclosed in quotes",
		} {
			for command, before := range map[string]string{"create bob": "", "password ann": "", "password": "Winter-77\n"} {
				s.Stdin = before + line
				r := s.Exec("accounts " + command)
				if r.Code != cli.ExitUsage || !strings.Contains(r.Stderr, cause) || strings.Contains(r.Stderr, "Summer") {
					t.Errorf("%s with %q: %+v", command, line, r)
				}
			}
		}
	})
}

func TestPipedPassword_IsTheSameInEverySavedForm(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const password = `it's "a b"`
		s, _ := clitest.Live(t, Commands, nil)
		s.Stdin = password
		s.Must("accounts create ann")
		utf16 := "\xff\xfe" + strings.Join(strings.Split(password+"\r\n", ""), "\x00") + "\x00"
		for _, line := range []string{password + "\r\n", "\ufeff" + password + "\n", utf16} {
			s.Stdin = line
			if r := s.Exec("accounts password ann"); !strings.Contains(r.Stdout+r.Stderr, "no change") {
				t.Errorf("%q: %+v", line, r)
			}
		}
	})
}

func TestPresentPassword_MayHaveSpacesAtItsEnds(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("the-first"), 0o600); err != nil {
		t.Fatal(err)
	}
	memnet.Test(t, func(t *testing.T) {
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			o.Auth = true
			o.AuthAdminPasswordFile = file
		})
		leader := c.Leader()
		c.Until("the accounts", func() bool { return leader.Node.State().Accounts().Key != "" })
		leader.Must(t, http.MethodPut, "/nacos/v1/auth/users", "username=admin&password=the-first&newPassword=Winter-77%20")
		c.Sync()
		s.Stdin = "Winter-77 \n"
		s.Must("login here --user admin")
		s.Stdin = "Winter-77 \nSummer-77\n"
		s.Must("accounts password")
	})
}
