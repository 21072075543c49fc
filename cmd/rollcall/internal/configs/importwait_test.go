package configs

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

func TestImport_EndsTheWaitUnlessSomethingIsMissing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, func(o *server.Options) { o.AwaitConfigImport = true }).Leader()
		s := clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })
		t.Setenv("ROLLCALL_ADDR", m.HTTP)
		grpcclient.Dial(t, m.Node.GRPC().Addr().String()).ListenConfigs(grpcclient.Config{Group: "G", DataID: "db"}.Holding("last copy"))
		const dump = "INSERT INTO config_info (data_id, group_id, content, tenant_id) VALUES ('a', 'G', '1', ''), ('a', 'G', '1', 'prod');"
		for _, step := range []struct {
			file, flags, says string
			code, absent      int
		}{
			{pack("G/db", "1"), "--dry-run", "Plan", 0, 503},
			{pack("G/a", "1"), "--keep-hold", "because --keep-hold", 0, 503},
			{dump, "-n prod", "only a part", 0, 503},
			{pack("G/bad.json", "{"), "", "could not be taken", cli.ExitDiffers, 503},
			{dump, "", "such as public/G/db", cli.ExitFailure, 503},
			{pack("G/db", "1"), "", "serves configurations as usual", 0, 404},
		} {
			s.Stdin = step.file
			r := s.Exec(strings.TrimSpace("configs import - --yes " + step.flags))
			got, err := m.Call(http.MethodGet, "/nacos/v1/cs/configs?group=G&dataId=absent", "")
			if r.Code != step.code || !strings.Contains(r.Stderr, step.says) || err != nil || got.Status != step.absent {
				t.Fatalf("%s: %+v, then %+v, %v", step.says, r, got, err)
			}
		}
	})
}

func TestImport_ADumpWithoutConfigurationsIsAnImportOfNone(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := cluster.Start(t, 1, func(o *server.Options) { o.AwaitConfigImport = true }).Leader()
		s := importing(t, m.HTTP)
		shows := func(path string, status int, text string) {
			t.Helper()
			if got, err := m.Call(http.MethodGet, path, ""); err != nil || got.Status != status || !strings.Contains(got.Body, text) {
				t.Fatalf("%s: %+v, %v", path, got, err)
			}
		}
		const absent, dump = "/nacos/v1/cs/configs?group=G&dataId=absent", "configs import ../nacosdump/testdata/mariadb-empty.sql --yes"
		s.Stdin = "INSERT INTO tenant_info VALUES (1,'1','prod','Production','live','nacos',1,1); INSERT INTO ai_resource VALUES (1);"
		s.prints("configs import - --yes -n prod", 0, "holds no configuration", "configs hold --release", "has AI resources")
		shows("/api/v1/namespaces", 200, "Production")
		s.prints(dump+" -n stage", cli.ExitNotFound, "no namespace with the id stage")
		s.prints(dump+" G/a", cli.ExitNotFound, "has no G/a")
		shows(absent, 503, "")
		s.prints(dump, 0, "holds no configuration", "0 created", "configs hold --release")
		shows("/api/v1/namespaces", 200, "开发")
		shows(absent, 503, "") // a dump of the schema alone looks the same
		s.Must("configs hold --release --yes")
		shows(absent, 404, "")
	})
}

// importing is a shell that talks to one node, and has a zip on its standard input.
func importing(t *testing.T, address string) shell {
	s := shell{Shell: clitest.New(t, func() []*cobra.Command { return []*cobra.Command{Command()} })}
	t.Setenv("ROLLCALL_ADDR", address)
	s.Stdin = pack("G/a", "1")
	return s
}

// startWithAccounts starts a node that has the users ann and admin.
func startWithAccounts(t *testing.T, awaitImport bool) *cluster.Member {
	c := cluster.Start(t, 1, func(o *server.Options) { o.AwaitConfigImport, o.Auth, o.Stdout = awaitImport, true, io.Discard })
	m := c.Leader()
	c.Until("accounts and configurations", func() bool { return m.Node.State().Accounts().Key != "" && m.Node.State().Configs() != nil })
	hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	for _, one := range []command.Command{
		command.UserCreate{User: account.User{Name: "ann", Hash: string(hash)}},
		command.UserUpdate{User: account.User{Name: "admin", Hash: string(hash)}},
		command.RoleAdd{Binding: account.RoleBinding{Role: "dev", User: "ann"}},
		command.PermissionAdd{Permission: account.Permission{Role: "dev", Resource: "dev:*:config/*", Action: "rw"}},
	} {
		if _, err := m.Node.Raft().Propose(t.Context(), one); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestImport_LeavesTheWaitWhileListenersAreRefused(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		addresses := map[string]string{"HTTP": "127.0.0.1", "gRPC": "10.1.2.3"} // the one that it claims
		for protocol, listen := range map[string]func(m *cluster.Member, token string){
			"HTTP": func(m *cluster.Member, token string) {
				_, _ = m.Call(http.MethodPost, "/nacos/v1/cs/configs/listener?accessToken="+token, "Listening-Configs=db%02G%02abc%01")
			},
			"gRPC": func(m *cluster.Member, token string) {
				c := grpcclient.Dial(t, m.Node.GRPC().Addr().String())
				c.Headers = map[string]string{"accessToken": token}
				c.Call("ConfigBatchListenRequest", grpcclient.Object{"listen": true,
					"configListenContexts": []grpcclient.Object{grpcclient.Config{Group: "G", DataID: "db"}.Holding("last copy")}})
			},
		} {
			for _, loggedIn := range []bool{false, true} {
				m := startWithAccounts(t, true)
				login := struct{ AccessToken string }{"of-nacos"}
				if loggedIn { // ann may not read the default namespace
					if err := json.Unmarshal([]byte(m.Must(t, http.MethodPost, "/nacos/v1/auth/login", "username=ann&password=password")), &login); err != nil {
						t.Fatal(err)
					}
				}
				s := importing(t, m.HTTP)
				t.Setenv("ROLLCALL_PASSWORD", "password")
				listen(m, login.AccessToken)
				if r := s.Exec("configs import - --yes --user admin"); r.Code != cli.ExitFailure || !strings.Contains(r.Stderr, "a listener at "+addresses[protocol]) {
					t.Errorf("%s, logged in %t: %+v", protocol, loggedIn, r)
				}
			}
		}
	})
}

func TestImport_SaysThatOnlyAnAdministratorEndsTheWait(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := importing(t, startWithAccounts(t, true).HTTP)
		t.Setenv("ROLLCALL_PASSWORD", "password")
		s.write("folder/b", "1")
		for line, code := range map[string]int{"import -": cli.ExitFailure, "import - --keep-hold": 0, "apply $DIR/folder": 0} {
			s.Stdin = pack("G/a", "1")
			if r := s.Exec("configs " + line + " --yes -n dev --user ann"); r.Code != code || !strings.Contains(r.Stderr, "still waits") || !strings.Contains(r.Stderr, "administrator") {
				t.Errorf("%s: %+v", line, r)
			}
		}
	})
}

func TestImport_EndsTheWaitThroughAnyNodeOnceAllRespond(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		await := true
		c := cluster.Start(t, 3, func(o *server.Options) { o.AwaitConfigImport = await })
		c.WaitReady()
		waiting, other := c.Leader(), c.Followers()[0]
		c.Until("configurations", func() bool { return waiting.Node.State().Configs() != nil })
		other.Stop()
		if r := importing(t, waiting.HTTP).Exec("configs import - --yes"); r.Code != cli.ExitFailure || !strings.Contains(r.Stderr, "still waits") {
			t.Errorf("with the listeners of one member unknown: %+v", r)
		}
		await = false
		other.Start()
		c.WaitReady()
		r := importing(t, other.HTTP).Exec("configs import - --yes")
		got, err := waiting.Call(http.MethodGet, "/nacos/v1/cs/configs?group=G&dataId=absent", "")
		if r.Code != 0 || !strings.Contains(r.Stderr, "as usual") || err != nil || got.Status != http.StatusNotFound {
			t.Errorf("through a node that does not wait: %+v, then %+v, %v", r, got, err)
		}
	})
}
