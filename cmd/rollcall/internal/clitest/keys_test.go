package clitest_test

import (
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/security/keyring"
	"github.com/rollcall-io/rollcall/internal/security/rotation"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/server"
)

func TestRotateKey_NoClientNotices(t *testing.T) {
	longest := func(o *server.Options) {
		if o.NodeID == "n3" {
			o.AuthTokenTTL = 3 * time.Minute
		}
	}
	inKeySite(t, longest, func(t *testing.T, s keySite) {
		n1, n3 := s.nodes.Members()[0], s.nodes.Members()[2]
		s.neverSays("doctor", "signing key")
		secret := s.Must("tokens create shop public rw --access-key --configs r --ttl 30d")
		apiToken := strings.TrimSpace(s.Must("tokens create link public r"))
		s.Must("backup save old.rcbak")
		old, copied := s.login(n3, adminSecret), s.tokenFrom("old.rcbak")
		provider := s.dial(n3, bearer(old))
		provider.Register("orders", "127.1.0.1")

		s.says("accounts rotate-key", 1, `(?s)stays accepted for 4m.*1 access key, which you must then replace: shop.*nothing was changed`)
		s.says("accounts rotate-key --yes", 0, `Access key shop derives from a replaced signing key`)
		s.nodes.Leader().Kill()
		s.Must("accounts rotate-key --yes")
		n1.Start()
		s.nodes.WaitReady()
		time.Sleep(2 * time.Minute)
		s.everywhere("a token of the first key", bearer(old), true)

		time.Sleep(2 * time.Minute)
		s.everywhere("a token from the backup", bearer(copied), false)
		s.everywhere("an API token", bearer(apiToken), true)
		s.everywhere("an access key", signed("shop", secret), true)
		s.everywhere("a new login", bearer(s.login(n1, adminSecret)), true)
		if provider.Gone() || !strings.Contains(s.Must("instances orders"), "127.1.0.1") {
			t.Error("the provider has lost its connection or its instance")
		}

		s.says("doctor", 0, `warn +access key shop derives`)
		advice := regexp.MustCompile("`rollcall ([^`]*)`").FindAllStringSubmatch(s.Exec("tokens").Stderr, -1)
		if len(advice) != 2 || !strings.HasSuffix(advice[0][1], " public rw --access-key --ttl 30d --configs r") {
			t.Fatalf("the list of tokens advises %q", advice)
		}
		s.everywhere("the new access key", signed(strings.Fields(advice[0][1])[2], s.Must(advice[0][1])), true)
		s.Must(advice[1][1] + " --yes")
		s.neverSays("doctor", "signing key")
	})
}

func TestRotateKey_ANodeThatLagsWaitsForTheNewKey(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		n1, n3 := s.nodes.Members()[0], s.nodes.Members()[2]
		client := s.dial(n3, nil)
		for port, call := range map[string]func(shown) int{
			"HTTP": func(c shown) int { return s.overHTTP(n3, c) },
			"gRPC": func(c shown) int {
				client.Headers = c
				return overGRPC(client)
			},
		} {
			before := n1.Node.State().Accounts().Key
			s.nodes.Link(n1, n3, cluster.Fault{Delay: 200 * time.Millisecond})
			job := s.Start("accounts rotate-key --yes")
			for n1.Node.State().Accounts().Key == before {
				time.Sleep(time.Millisecond)
			}
			token := s.login(n1, adminSecret)
			if n3.Node.State().Accounts().Key != before {
				t.Fatal("n3 does not lag")
			}
			if got := call(bearer(token)); got != http.StatusOK {
				t.Errorf("%s: %d", port, got)
			}
			job.Wait()
			s.nodes.Heal()
		}
	})
}

func TestRotateKey_NowNamesAMemberThatStillAcceptsOldTokens(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		n1, n3 := s.nodes.Members()[0], s.nodes.Members()[2]
		old := s.login(n1, adminSecret)
		s.nodes.Isolate(n3, cluster.Fault{Drop: true})
		s.says("accounts rotate-key --now --yes", cli.ExitDiffers, `(?s)no response from n3.*the key was replaced, but there is no confirmation from n3`)
		if got := s.overHTTP(n3, bearer(s.login(n1, adminSecret))); got != http.StatusServiceUnavailable {
			t.Errorf("the member that is cut off responds %d to a new token", got)
		}
		s.nodes.Heal()
		s.Until("verify", clitest.Succeeds)
		s.everywhere("an old token", bearer(old), false)
	})
}

func TestRotateKey_NowEndsTheAdministratorsOwnLogin(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		s.Must("login")
		t.Setenv(cli.EnvName("user"), "")
		t.Setenv(cli.EnvName("addr"), "")
		s.says("accounts rotate-key --now --yes", 0, `(?s)Java 1.4 .* 1m57s.*Go 2.3.6 .* 1m35s.*Go up to 2.3.5 .* 1m48s.*Python .* 1m50s.*Your own login has ended.*all earlier keys have ended`)
		s.says("accounts", cli.ExitDenied, `login`)
		s.Must("login")
		s.Must("accounts")
	})
}

func TestRotateKey_TwoPlansReplaceOneKeyAndShowNone(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		n1 := s.nodes.Members()[0]
		keys := []string{n1.Node.State().Accounts().Key}
		s.nodes.Link(n1, s.nodes.Members()[2], cluster.Fault{Delay: 50 * time.Millisecond}) // so that both have planned before either acts
		jobs := []func() clitest.Result{s.Start("accounts rotate-key --yes -o json").Wait, s.Start("accounts rotate-key --yes -o json").Wait}
		a, b := jobs[0](), jobs[1]()
		printed := a.Stdout + a.Stderr + b.Stdout + b.Stderr
		if a.Code+b.Code != 1 || !strings.Contains(printed, "replaced in the meantime") {
			t.Errorf("%+v and %+v", a, b)
		}
		keys = append(keys, n1.Node.State().Accounts().Key)
		audit := s.Must("audit --action key -o json")
		if !strings.Contains(audit, `"key.rotate"`) || !strings.Contains(audit, "oldKeyUntil") {
			t.Errorf("the audit log has %s", audit)
		}
		printed += audit + s.Must("doctor -o json")
		for _, key := range keys {
			if strings.Contains(printed, key) {
				t.Errorf("a key is shown: %s", printed)
			}
		}
	})
}

func TestDoctor_WarnsUntilAKeyThatStrangersCouldReadIsReplaced(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		leader := s.nodes.Leader().Node
		asByAnOpenNode := rotation.Change{Of: keyring.PrintOf(leader.State().Accounts().Key)}
		if _, err := leader.Raft().Propose(t.Context(), asByAnOpenNode); err != nil {
			t.Fatal(err)
		}
		s.says("doctor", 0, `signing key +- +warn +strangers could read it`)
		s.Must("accounts rotate-key --yes")
		s.says("doctor", 0, `ok +replaced key \w+, which strangers could read, is accepted until`)
		s.neverSays("doctor", "can sign logins with it")
	})
}

func TestRotateKey_IsCompleteWithoutAuth(t *testing.T) {
	without := func(o *server.Options) { o.Auth = false }
	inKeySite(t, without, func(_ *testing.T, s keySite) {
		s.neverSays("doctor", "signing key")
		s.says("accounts rotate-key --yes", 0, `Replaced the signing key`)
	})
}

// The steps are those of the runbook "A backup or disk has leaked".
func TestLeakedBackup_IsWorthlessAfterTheRunbook(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		const newPassword = "another-secret"
		n3 := s.nodes.Members()[2]
		secret := s.Must("tokens create shop public r --access-key")
		apiToken := strings.TrimSpace(s.Must("tokens create ci public r"))
		s.Must("backup save leaked.rcbak")
		twin := s.nodes.StartNeighbour(1, shortLogins).Members()[0]
		time.Sleep(time.Second)
		atTwin := " --yes --addr " + twin.HTTP
		s.Must("accounts rotate-key" + atTwin)
		s.says("backup restore leaked.rcbak --exact"+atTwin, 0, "(?s)replaces the signing key, which ends every login.*now shares its signing key with cluster .*`rollcall accounts rotate-key --now --addr=")
		s.Must("backup verify leaked.rcbak --live --exact --addr " + twin.HTTP)
		tokens := map[string]shown{"a token from the file": bearer(s.tokenFrom("leaked.rcbak")), "a login at the copy": bearer(s.login(twin, adminSecret))}
		open := map[string]func() bool{}
		for what, c := range tokens {
			s.everywhere(what, c, true)
			subscriber := s.dial(n3, c)
			subscriber.Subscribe("orders", "")
			open["the subscription of "+what], open["the watch of "+what] = subscriber.Gone, s.watch(n3, c)
		}
		refused := func() {
			t.Helper()
			for what, c := range tokens {
				s.everywhere(what, c, false)
			}
		}

		s.Must("accounts rotate-key --now --yes")
		refused()
		s.Must("register orders 127.1.0.1:80")
		time.Sleep(2 * time.Second)
		for what, ended := range open {
			if !ended() {
				t.Errorf("%s goes on", what)
			}
		}
		s.Must("backup save between.rcbak") // as somebody who has guessed the password from its hash
		tokens["a token from a backup of the meantime"] = bearer(s.tokenFrom("between.rcbak"))
		s.Stdin = adminSecret + "\n" + newPassword + "\n"
		s.Must("accounts password admin")
		t.Setenv(cli.EnvPassword, newPassword)
		s.Must("tokens revoke ci --yes") // as one that nobody can account for
		s.Must("accounts rotate-key --now --yes")
		s.Must("tokens revoke shop --yes")
		s.restart()
		refused()
		s.everywhere("the access key", signed("shop", secret), false)
		s.everywhere("the API token", bearer(apiToken), false)

		s.Must("backup restore leaked.rcbak --yes --undo-file undo")
		refused()
		s.everywhere("the API token after a restore", bearer(apiToken), false)

		s.says("backup restore leaked.rcbak --keep-accounts=false", 1, `(?s)bring back +the backup's password of admin\nbring back +API token ci\nbring back +API token shop.*also for an undo.*nothing was changed`)
		s.says("backup restore leaked.rcbak --keep-accounts=false --yes", 0, `(?s)kept its present one.*undoing a restore.*access keys derive from a replaced signing key.*: shop`)
		t.Setenv(cli.EnvPassword, adminSecret)
		time.Sleep(time.Second)
		refused()
		s.everywhere("the restored access key", signed("shop", secret), true)
		s.says("doctor", 0, `warn +access key shop derives`)
		s.Must("backup verify leaked.rcbak --live")
		s.says("backup verify leaked.rcbak --live --exact", cli.ExitDiffers, `signing key has been replaced.*leave out --exact`)
	})
}

func TestPurge_SaysWhereTheTextRemains(t *testing.T) {
	inKeySite(t, nil, func(_ *testing.T, s keySite) {
		s.Must("configs set db.txt -f password")
		s.neverSays("configs delete db.txt", "older backups")
		s.says("configs delete db.txt --purge --yes", 0, `logs and snapshots still hold the text.*older backups`)
	})
}

// The Go SDK registers once after a reconnect, and its next login does not make it try again.
func TestRotateKey_AGoClientIsAskedToRepeatUntilItHasLoggedInAgain(t *testing.T) {
	inKeySite(t, nil, func(t *testing.T, s keySite) {
		n1 := s.nodes.Members()[0]
		old, reader := s.login(n1, adminSecret), strings.TrimSpace(s.Must("tokens create reader public r"))
		s.Must("accounts rotate-key --now --yes")
		time.Sleep(2 * time.Second)
		outdated, forbidden := s.dial(n1, bearer(old)), s.dial(n1, bearer(reader))
		registration := grpcclient.InstanceBody("orders", "registerInstance", "127.1.0.1", 80)
		asked := func(c *grpcclient.Client) (resets int) {
			for len(c.Pushes) > 0 {
				if push := <-c.Pushes; push.Type == "ConnectResetRequest" {
					resets++
				}
			}
			return resets
		}
		forbidden.Call("InstanceRequest", registration)
		for i, want := range []int{1, 1, 0} {
			if want == 0 {
				outdated.Headers = bearer(s.login(n1, adminSecret))
			}
			outdated.Call("InstanceRequest", registration)
			time.Sleep(35 * time.Second)
			if got := asked(outdated); got != want {
				t.Errorf("after registration %d it was asked %d times, want %d", i+1, got, want)
			}
		}
		if asked(forbidden) > 0 {
			t.Error("a client was asked to repeat what no login allows")
		}
	})
}
