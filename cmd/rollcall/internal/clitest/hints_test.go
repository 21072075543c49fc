package clitest_test

import (
	"os"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
)

func TestHints_AccessCommandsNameALikelyTypo(t *testing.T) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		if err := os.WriteFile("password", []byte("a long enough password"), 0o600); err != nil {
			t.Fatal(err)
		}
		var s twoSites
		s.Shell, s.east, s.west = clitest.Sites(t, commands, prepareAccounts)
		s.Until("register pay 127.1.0.1:80"+withoutBeats, clitest.Succeeds)
		s.Until("accounts", clitest.Prints("ROLE_ADMIN"))
		s.Stdin = "a long enough password"
		s.Must("accounts create bob")
		s.says("accounts bind bob ROLE_ADMN", 0, "ordinary role.*If you meant ROLE_ADMIN")
		s.neverSays("accounts bind bob ROLE_ADMIN", "Warning")
		s.Must("accounts bind bob shop")
		s.says("accounts grant shop pubic:*:naming/* rw", 0, `Did you mean public\?`)
		s.says("tokens create t pubic r", 0, `Did you mean public\?`)
		s.Must("namespaces set pubic --fallback west -y") // the same typo, which lists the namespace
		s.says("tokens create u pubic r", 0, `Did you mean public\?`)
		s.Must("register pay 127.1.0.5:80 -n pubic" + withoutBeats)
		s.neverSays("tokens create v pubic r", "Did you mean")
	})
}

func TestHints_ApplyDoesNotAdviseRepeatingARefusal(t *testing.T) {
	inTwoSites(t, func(t *testing.T, s twoSites) {
		s.write("m", manifestHeader+"quotas: [{namespace: lab, instances: 1}]")
		s.Must("apply -f m")
		s.write("m", manifestHeader+"instances: [{namespace: lab, service: a, ip: 127.0.0.8, port: 1}, {namespace: lab, service: a, ip: 127.0.0.9, port: 1}]")
		r := s.Exec("apply -f m")
		if r.Code == 0 || strings.Contains(r.Stderr, "Run apply again") || !strings.Contains(r.Stderr, "Remove the cause") {
			t.Errorf("got %+v", r)
		}
	})
}

func TestHints_KeepForPrintsItsResultFirst(t *testing.T) {
	inTwoSites(t, func(t *testing.T, _ twoSites) {
		var terminal strings.Builder
		cli.Execute(t.Context(), cli.NewRoot(commands()...), strings.Fields(keepWest+"1h"), &terminal, &terminal)
		if got := terminal.String(); !strings.HasPrefix(got, "Keeping mirror west") || !strings.Contains(got, "may go away") {
			t.Errorf("got %q", got)
		}
	})
}

func TestHints_ASecondConfigurationIsNoSlipIfItsGroupIsNamed(t *testing.T) {
	onFirstDay(t, nil, func(d *firstDay) {
		for name, want := range map[string]string{
			"a.yaml": "SHOP/a.yaml is not changed", "DEFAULT_GROUP/b.yaml": "!Warning", "DEFAULT_GROUP@@c.yaml": "!Warning",
		} {
			d.Must("configs set SHOP/" + strings.TrimLeft(strings.TrimPrefix(name, "DEFAULT_GROUP"), "/@") + " -f content")
			d.prints("configs set "+name+" -f content", 0, want)
		}
	})
}
