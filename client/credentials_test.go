package client_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/security/tlsconf"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

type credential struct{ Name, Secret, AccessToken string }

// obtain posts until the node answers with a credential. body gets the number of the attempt.
func obtain(t *testing.T, m *cluster.Member, path string, body func(int) string, headers ...string) (c credential) {
	t.Helper()
	attempt, last := 0, ""
	wait.Within(t, 3*time.Minute, "an answer of "+path, func() bool {
		attempt++
		answer, err := m.Call(http.MethodPost, path, body(attempt), headers...)
		last = fmt.Sprint(answer, err)
		return err == nil && answer.Status == http.StatusOK && json.Unmarshal([]byte(answer.Body), &c) == nil
	}, func() string { return last })
	return c
}

// The gRPC port demands a client certificate, so it cannot be reached without TLS.
func TestCredentials_OverTLSOnBothProtocols(t *testing.T) {
	dir, out := pki.Dir(t.TempDir()), &standardOutput{}
	must(t, dir.Init([]string{"n1"}, nil, time.Hour))
	files := tlsconf.Files{Cert: dir.Cert("n1"), Key: dir.Key("n1"), ClientCA: dir.CA()}
	config, err := files.Read()
	must(t, err)
	config.RootCAs, config.NextProtos = config.ClientCAs, nil
	nodes := cluster.Start(t, 1, func(o *server.Options) {
		o.Auth, o.Stdout, o.HTTPS.Files = true, out, tlsconf.Files{Cert: files.Cert, Key: files.Key}
		o.GRPCTLSCertFile, o.GRPCTLSKeyFile, o.GRPCTLSClientCAFile = files.Cert, files.Key, files.ClientCA
	})
	key, token := issueCredentials(t, nodes.Members()[0], out)
	at := targetOf(nodes)
	t.Run("plain text", func(t *testing.T) {
		at.protocol = client.GRPC
		plain := at.client(t, func(o *client.Options) { o.Timeout = 2 * time.Second })
		_, err := plain.GetConfig(t.Context(), client.ConfigName{DataID: "any"})
		if err == nil || !strings.Contains(err.Error(), "requires TLS") {
			t.Errorf("got %v, want the advice to use TLS", err)
		}
	})
	address := strings.TrimPrefix(at.servers[0], "http://")
	t.Run("no scheme", func(t *testing.T) {
		at.protocol, at.servers[0] = client.GRPC, address
		checkAccess(t, "no-scheme", true, at.client(t, func(o *client.Options) {
			neverPoll(o)
			o.TLS, o.Token = config, token.Secret
		}))
	})
	at.servers[0] = "https://" + address
	for _, at.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
		for name, with := range map[string]client.Options{
			"key":         {AccessKey: key.Name, SecretKey: key.Secret},
			"token":       {Token: token.Secret},
			"login":       {Username: token.Name, Password: token.Secret},
			"wrong-key":   {AccessKey: key.Name, SecretKey: "wrong"},
			"wrong-token": {Token: "wrong"},
		} {
			t.Run(string(at.protocol)+"/"+name, func(t *testing.T) {
				checkAccess(t, name, !strings.HasPrefix(name, "wrong"), at.client(t, func(o *client.Options) {
					neverPoll(o)
					o.TLS, o.Username, o.Password = config, with.Username, with.Password
					o.Token, o.AccessKey, o.SecretKey = with.Token, with.AccessKey, with.SecretKey
				}))
			})
		}
	}
}

func issueCredentials(t *testing.T, m *cluster.Member, out *standardOutput) (key, token credential) {
	wait.Within(t, 3*time.Minute, "the first account", func() bool {
		return out.password() != "" && m.Node.State().Accounts().Key != ""
	})
	admin := obtain(t, m, "/nacos/v1/auth/users/login", func(int) string {
		return "username=admin&password=" + out.password()
	})
	issue := func(kind string) credential {
		return obtain(t, m, "/api/v1/tokens", func(n int) string {
			return fmt.Sprintf(`{"name":"%s%d","kind":%[1]q,"namespaces":["http","grpc"],"action":"rw","configAction":"rw","ttl":"1h"}`, kind, n)
		}, "Authorization: Bearer "+admin.AccessToken, "Content-Type: application/json")
	}
	return issue("access-key"), issue("bearer")
}

func checkAccess(t *testing.T, service string, granted bool, c *client.Client) {
	all := instances(service, 3)
	if !granted {
		err := c.Register(t.Context(), all[0])
		if e, ok := errors.AsType[*client.ServerError](err); !ok || e.Status != http.StatusForbidden {
			t.Errorf("want a 403, got %v", err)
		}
		_, err = c.WatchConfig(t.Context(), shop, func(client.Config) {})
		if e, ok := errors.AsType[*client.ServerError](err); !ok || e.Status != http.StatusForbidden {
			t.Errorf("want a 403 for a configuration, got %v", err)
		}
		return
	}
	checkConfigs(t, c, client.ConfigName{DataID: service})
	s := followed(t, c, service)
	for n, r := range all {
		must(t, c.Register(t.Context(), r))
		wait.Until(t, "the instance", func() bool { return healthy(s) == n+1 })
	}
	_, err := c.ServiceNames(t.Context(), "")
	must(t, err)
	must(t, c.Close(t.Context()))
}
