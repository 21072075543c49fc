package clitest_test

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const (
	day          = 24 * time.Hour
	expiryMetric = "\nrollcall_api_token_expiry_timestamp_seconds "
)

// withAccounts runs two sites whose links have new tokens for a year, called link. Each site's token is in the file of its name.
func withAccounts(t *testing.T, tweak func(*server.Options), test func(*testing.T, twoSites)) {
	t.Chdir(t.TempDir())
	memnet.Test(t, func(t *testing.T) {
		s := twoSites{Shell: &clitest.Shell{T: t}}
		for _, file := range []string{"password", "east", "west"} {
			s.write(file, "a-secret-for-tests")
		}
		s.Shell, s.east, s.west = clitest.Sites(t, commands, func(o *server.Options) {
			o.Auth = true
			o.AuthAdminPasswordFile = "password"
			o.Links.Links[0].TokenFile = o.Links.Links[0].Mirror[0].To
		}, tweak)
		t.Setenv(cli.EnvName("user"), "admin")
		t.Setenv(cli.EnvPassword, "a-secret-for-tests")
		time.Sleep(time.Second)
		s.write("east", s.token(s.east, "link", 0, 365*day))
		s.write("west", s.token(s.west, "link", 0, 365*day))
		time.Sleep(5 * time.Second)
		test(t, s)
	})
}

// token stores an API token that has an age and some time left, and returns its secret.
func (s twoSites) token(m *cluster.Member, name string, age, left time.Duration) string {
	s.T.Helper()
	secret := "rct_" + name + "_secret"
	_, err := m.Node.Raft().Propose(s.T.Context(), command.TokenCreate{Token: account.APIToken{
		Name: name, Verifier: fmt.Sprintf("%x", sha256.Sum256([]byte(secret))), Namespaces: []string{"*"}, Action: "r",
		Created: time.Now().Add(-age).UnixMilli(), Expires: time.Now().Add(left).UnixMilli(),
	}})
	if err != nil {
		s.T.Fatal(err)
	}
	return secret
}

// scrape reads the metrics with a token, which is a use of it.
func (s twoSites) scrape(m *cluster.Member, secret string) string {
	s.T.Helper()
	a, err := m.Call(http.MethodGet, "/metrics", "", "Authorization: Bearer "+secret)
	if err != nil {
		s.T.Fatal(err)
	}
	return a.Body
}

func (s twoSites) neverSays(line, text string) {
	s.T.Helper()
	r := s.Exec(line)
	if strings.Contains(r.Stderr+r.Stdout, text) {
		s.T.Errorf("%s: want no %q, got %+v", line, text, r)
	}
}

func TestTokens_BothSitesWarnWeeksBeforeALinksTokenExpires(t *testing.T) {
	withAccounts(t, func(*server.Options) {}, func(t *testing.T, s twoSites) {
		s.neverSays("doctor", "expires")
		s.neverSays("doctor --context west", "expires")

		end := time.Now().Add(20 * day)
		s.write("west", s.token(s.west, "old", 345*day, 20*day))
		s.token(s.west, "unused", 360*day, 5*day)
		brief := s.token(s.west, "pipeline", time.Minute, time.Hour)
		time.Sleep(5 * time.Second)
		metrics := s.scrape(s.west, brief)
		if !strings.Contains(metrics, fmt.Sprintf("%s%g\n", expiryMetric, float64(end.Unix()))) {
			t.Errorf("the metrics lack the end of the link's token, %v", end)
		}
		date := end.UTC().Format(time.DateOnly)
		s.says("doctor", 0, "warn +link l: its token expires at "+date)
		s.says("doctor --context west", 0, "warn +API token old is in use and expires at "+date)
		s.neverSays("doctor --context west", "token unused")
		s.neverSays("doctor --context west", "token pipeline")

		s.write("west", s.token(s.west, "new", 0, 365*day))
		s.neverSays("doctor", "expires")
	})
}

// Such a link needs its token only for waits, which may be months apart.
func TestTokens_ALinkThatOnlyLendsKeepsItsTokenInUse(t *testing.T) {
	oneWay := func(o *server.Options) {
		l := &o.Links.Links[0]
		if l.TokenFile == "west" {
			l.Mirror = nil
		} else {
			l.Lend = nil
		}
	}
	withAccounts(t, oneWay, func(t *testing.T, s twoSites) {
		s.write("west", s.token(s.west, "old", 345*day, 20*day))
		time.Sleep(11 * time.Minute)
		s.says("doctor --context west", 0, "API token old is in use")
	})
}

func TestRestore_NamesTheTokensThatItDeletesBeforeItAsks(t *testing.T) {
	withAccounts(t, func(*server.Options) {}, func(t *testing.T, s twoSites) {
		s.Must("backup save a --context west")
		s.write("west", s.token(s.west, "renewed", 0, 365*day))
		s.token(s.west, "spare", 0, day)
		s.token(s.west, "over", day, time.Second)
		time.Sleep(5 * time.Second)

		const restore = "backup restore a --context west --keep-accounts=false"
		s.says(restore, 1, "(?s)delete +API token renewed\n.*delete +API token spare\n.*in use: renewed\\..*link l.*--keep-accounts.*not confirmed")
		s.neverSays(restore, "token over")
		s.neverSays(restore, "token link")
		s.neverSays("backup restore a --context west", "renewed")
	})
}

func TestLinks_ATokenThatLacksANamespaceNamesIt(t *testing.T) {
	mistyped := func(o *server.Options) {
		l := &o.Links.Links[0]
		l.Lend = append(l.Lend, "prod")
		if l.TokenFile == "west" {
			l.Mirror = append(l.Mirror, link.Mirror{From: "prdo", To: "west-prod"})
		}
	}
	withAccounts(t, mistyped, func(t *testing.T, s twoSites) {
		s.write("west", s.Must("tokens create narrow public,east r --ttl 365d --context west"))
		time.Sleep(time.Minute)
		s.says("doctor", 1, "exports no namespace prdo that the token may read")
		s.says("status", 0, "west-prod .* the token may not read namespace prdo")
	})
}
