package diagnose

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/api"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// says fails unless a report has each text. Runs of spaces count as one.
func says(t *testing.T, report string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(strings.Join(strings.Fields(report), " "), text) {
			t.Errorf("no %q in:\n%s", text, report)
		}
	}
}

func TestDoctor_NamesTheMemberThatLacksASetting(t *testing.T) {
	key, err := age.GenerateHybridIdentity()
	if err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		set  func(o *server.Options, lacks bool)
		exit int
		want string
	}{
		"context path": {func(o *server.Options, lacks bool) {
			if !lacks {
				o.ContextPath = "/registry"
			}
		}, cli.ExitFailure, "settings n1 FAIL --context-path is /nacos, but /registry on n2,n3"},
		"v1 API": {func(o *server.Options, lacks bool) {
			if lacks {
				o.V1Compat = "1.4"
			}
		}, cli.ExitOK, "settings n1 warn --v1-compat is 1.4, but 2 on n2,n3"},
		"backups": {func(o *server.Options, lacks bool) {
			if !lacks {
				o.Backup.Dir = o.DataDir + "-backups"
			}
		}, cli.ExitOK, "settings n1 warn --backup-dir is not set, but set on n2,n3"},
		"encryption of backups": {func(o *server.Options, lacks bool) {
			o.Backup.Dir = o.DataDir + "-backups"
			if !lacks {
				o.BackupRecipients = []age.Recipient{key.Recipient()}
			}
		}, cli.ExitOK, "settings n1 warn --backup-recipient is not set, but set on n2,n3"},
		"configurations": {func(o *server.Options, lacks bool) {
			o.NoConfigService = !lacks
		}, cli.ExitOK, "configurations n3 warn --config-service is false, but true on n1"},
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				s, _ := clitest.Live(t, Commands, func(o *server.Options) { c.set(o, o.NodeID == "n1") })
				s.Until("status", clitest.Succeeds)
				r := s.Exec("doctor")
				says(t, r.Stdout, c.want)
				if r.Code != c.exit {
					t.Errorf("exit %d, want %d:\n%s", r.Code, c.exit, r.Stdout)
				}
			})
		})
	}
}

// The first restart that turns accounts on leaves the open members in the majority.
func TestDoctor_FailsForOpenMembersWhicheverIsAsked(t *testing.T) {
	const password = "the first password"
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte(password), 0o600); err != nil {
		t.Fatal(err)
	}
	memnet.Test(t, func(t *testing.T) {
		restarted := false
		s, c := clitest.Live(t, Commands, func(o *server.Options) {
			o.Stdout = io.Discard
			o.AuthAdminPasswordFile = file
			o.Auth = restarted
		})
		restarted = true
		c.Members()[1].Stop()
		c.Members()[1].Start()
		c.WaitReady()
		t.Setenv(cli.EnvPassword, password)
		for _, m := range c.Members() {
			asAdmin := " --user admin --addr " + m.HTTP
			s.Until("status"+asAdmin, clitest.Succeeds)
			r := s.Exec("doctor" + asAdmin)
			says(t, r.Stdout, "passwords n1 FAIL only other machines need a login, but on n2 everybody needs a login", "passwords n3 FAIL", "restart n1,n3 with --auth as on n2")
			says(t, r.Stderr, "2 checks failed")
			if r.Code != cli.ExitFailure || strings.Contains(r.Stdout, password) {
				t.Errorf("through %s: %+v", m.ID, r)
			}
		}
		s.Fails("doctor --addr "+c.Members()[0].HTTP, cli.ExitFailure, "2 checks failed") // without a login
	})
}

func TestDoctor_TakesOtherSpellingsAndOwnPathsForEqual(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s, _ := clitest.Live(t, Commands, func(o *server.Options) {
			o.Backup.Dir = o.DataDir + "-backups"
			o.ContextPath = "/registry/"
			o.ExternalURL = "https://rollcall.example.com"
			o.TrustedProxies = []string{"10.0.0.0/8", "192.0.2.1"}
			if o.NodeID != "n3" {
				return
			}
			o.ContextPath = "registry"
			o.ExternalURL = "https://Rollcall.example.com/"
			o.TrustedProxies = []string{"192.0.2.1/32", "10.1.2.3/8", "::ffff:192.0.2.1"}
			o.V1Compat = ""
			o.ClientPauseLimit = 0
			o.GRPCMaxListMiB = 0
			o.Audit.Path = filepath.Join(o.DataDir, "elsewhere.log")
			o.DNS.TTL = time.Minute // without DNS, it has no effect
		})
		says(t, s.Until("doctor", clitest.Succeeds).Stdout, "settings - ok the members agree")
	})
}

// A key that no node reports would pass for one that an earlier release lacks, and never be compared.
func TestEqualSettings_AreAllReported(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, c := clitest.Live(t, Commands, nil)
		client, err := api.New(api.Config{Addrs: []string{c.Members()[0].HTTP}, Timeout: time.Second})
		if err != nil {
			t.Fatal(err)
		}
		defer client.Close()
		var d apiv1.Diagnostics
		if err := client.Do(t.Context(), survey("diagnostics", "details", "true"), &d); err != nil {
			t.Fatal(err)
		}
		for _, s := range equalSettings {
			if _, known := reported(d.Nodes[0])[s.needs]; s.needs != "" && !known {
				t.Errorf("--%s needs %q, which no node reports", s.flag, s.needs)
			}
			s.needs = ""
			if holders, complete := s.holders(d.Nodes); !complete || len(holders) != 1 {
				t.Errorf("--%s: complete %v, values %v", s.flag, complete, holders)
			}
		}
	})
}

func TestCompareSettings_Verdicts(t *testing.T) {
	type settings = map[string]string
	for name, c := range map[string]struct {
		members []settings
		want    string
	}{
		"an earlier release": {[]settings{{}, {"context_path": "/a"}, {"context_path": "/a"}}, ""},
		"two later ones":     {[]settings{{}, {"context_path": "/b"}, {"context_path": "/a"}}, "n3 FAIL --context-path is /a, but /b on n2"},
		"a tie":              {[]settings{{"backup_dir": ""}, {"backup_dir": "/b"}}, "n1 warn --backup-dir is not set, but set on n2"},
		"implied by a CA": {[]settings{
			{"http_tls_client_ca_file": "a", "http_tls_required": "false"},
			{"http_tls_client_ca_file": "b", "http_tls_required": "true"},
		}, ""},
		"DNS on two of three": {[]settings{
			{"dns_addr": "", "dns_namespaces": "public"},
			{"dns_addr": ":53", "dns_namespaces": "public,prod"},
			{"dns_addr": ":5353", "dns_namespaces": "prod,public"},
		}, ""},
		"credentials in a URL": {[]settings{{"ldap_url": "ldap://ann:secret@a"}, {"ldap_url": ""}}, "n2 warn --ldap-url is not set, but set on n1"},
	} {
		var nodes []apiv1.NodeDiagnostics
		for i, own := range c.members {
			nodes = append(nodes, apiv1.NodeDiagnostics{ID: fmt.Sprint("n", i+1), Details: &apiv1.NodeDetails{Settings: own}})
		}
		var got string
		for _, f := range compareSettings(nodes) {
			if f.Result != passed {
				difference, _, _ := strings.Cut(f.Detail, ": ")
				got += f.Node + " " + f.Result + " " + difference
			}
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
