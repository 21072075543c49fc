package configsgrpc

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

var (
	secrets   = name{Tenant: "dev", Group: "SHOP", DataID: "secrets"}
	readsShop = account.Permission{Role: "readers", Resource: "dev:SHOP:config/shop*", Action: "r"}
)

// secured is one node with accounts: admin, and ann, who has readsShop and all of naming.
type secured struct {
	*cluster.Member
	t      *testing.T
	issuer *auth.Authority
}

func startSecured(t *testing.T) secured {
	t.Helper()
	c := start(t, 1, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard })
	accounts := c.Leader().Node.State().Accounts
	c.Until("the first account", func() bool { return accounts().Key != "" })
	s := secured{c.Leader(), t, auth.New(auth.Options{Accounts: accounts})}
	hash, err := bcrypt.GenerateFromPassword([]byte("password"), bcrypt.MinCost)
	if err != nil {
		t.Fatal(err)
	}
	s.commit(command.UserCreate{User: account.User{Name: "ann", Hash: string(hash)}},
		command.RoleAdd{Binding: account.RoleBinding{Role: "readers", User: "ann"}},
		command.PermissionAdd{Permission: readsShop},
		command.PermissionAdd{Permission: account.Permission{Role: "readers", Resource: "dev:*:naming/*", Action: "rw"}})
	return s
}

func (s secured) commit(commands ...command.Command) {
	s.t.Helper()
	for _, c := range commands {
		if _, err := s.Node.Raft().Propose(s.t.Context(), c); err != nil {
			s.t.Fatal(err)
		}
	}
}

func (s secured) as(user string) *grpcclient.Client {
	u, _ := s.Node.State().Accounts().User(user)
	c := dial(s.t, s.Member, nil)
	c.Headers = map[string]string{"accessToken": s.issuer.Token(u)}
	return c
}

func codeOf(c *grpcclient.Client, kind string, body object) int {
	code, _ := c.Code(kind, body)
	return code
}

func TestAccess_IsCheckedForEachKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		admin, ann, nobody := s.as("admin"), s.as("ann"), dial(t, s.Member, nil)
		admin.PublishConfig(shop, "v1", nil)
		admin.PublishConfig(secrets, "v1", nil)
		expect(t, "anonymous", nobody.QueryConfig(shop), forbidden)
		expect(t, "allowed", ann.QueryConfig(shop), "v1")
		expect(t, "forbidden", ann.QueryConfig(secrets), forbidden)
		expect(t, "forbidden and absent", ann.QueryConfig(name{Group: "G", DataID: "none"}), forbidden)
		expect(t, "publish", codeOf(ann, publish, shop.With(object{"content": "v2"})), 403)
		expect(t, "remove", codeOf(ann, remove, shop.With(nil)), 403)
		expect(t, "a forbidden listen", codeOf(ann, listen, object{"configListenContexts": []object{secrets.Holding("")}}), 403)

		malformed := name{Tenant: "dev", Group: "SHOP", DataID: "shop/1"}
		expect(t, "a mixed listen", fmt.Sprint(ann.ListenConfigs(secrets.Holding(""), malformed.Holding(""), shop.Holding(""))), fmt.Sprint([]name{shop}))
		admin.PublishConfig(secrets, "v2", nil)
		admin.PublishConfig(shop, "v2", nil)
		expect(t, "pushed", ann.ConfigChanged(), shop)

		s.commit(command.PermissionRemove{Permission: readsShop})
		wait.Until(t, "the end of the listener's connection", ann.Gone)
	})
}

func TestAccess_FiltersAFuzzyWatch(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		admin, ann := s.as("admin"), s.as("ann")
		admin.PublishConfig(shop, "v1", nil)
		admin.PublishConfig(secrets, "v1", nil)
		admin.PublishConfig(name{Tenant: "dev", Group: "SHOP", DataID: "keys"}, "v1", nil)
		watch := object{"groupKeyPattern": "dev>>*>>*", "watchType": "WATCH", "initializing": true, "receivedGroupKeys": []string{"secrets+SHOP+dev"}}
		expect(t, "anonymous", codeOf(dial(t, s.Member, nil), "ConfigFuzzyWatchRequest", watch), 403)
		ann.OK("ConfigFuzzyWatchRequest", watch)
		// A guessed key gets the same response whether it exists or not.
		expect(t, "guessed", ann.Push("ConfigFuzzyWatchChangeNotifyRequest")["changeType"], any("DELETE_CONFIG"))
		expect(t, "listed", fmt.Sprint(ann.Push("ConfigFuzzyWatchSyncRequest")["contexts"]), "[map[changedType:ADD_CONFIG groupKey:shop.yaml+SHOP+dev]]")
		s.commit(command.PermissionRemove{Permission: readsShop})
		wait.Until(t, "the end of the watcher's connection", ann.Gone)
	})
}

func TestAccess_HistoryAndAuditNameTheAccount(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		admin := s.as("admin")
		admin.PublishConfig(shop, "hunter2", nil)
		admin.PublishConfig(shop, "hunter2 too", object{"betaIps": "10.0.0.1", "src_user": "ann"})
		admin.RemoveConfig(shop)
		versions := stored(s.Member, shop).Versions
		expect(t, "versions", len(versions), 4)
		for _, v := range versions {
			expect(t, "author", v.Author.User, "admin")
		}
		var log []byte
		wait.Until(t, "the audit records", func() bool {
			log, _ = os.ReadFile(filepath.Join(s.Dir, "audit", "audit.log"))
			return strings.Count(string(log), `"config.`) == 3
		}, func() string { return string(log) })
		for line := range strings.Lines(string(log)) {
			if strings.Contains(line, `"config.`) && (!strings.Contains(line, `"admin"`) || !strings.Contains(line, "127.0.0.1")) {
				t.Errorf("no account or address in %s", line)
			}
		}
		expect(t, "content is in the audit log", strings.Contains(string(log), "hunter2"), false)
	})
}

func TestAccess_ByAccessKey(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := startSecured(t)
		c := dial(t, s.Member, nil)
		keys := map[string]string{}
		for ak, action := range map[string]string{"services": "", "configs": "rw"} {
			token := account.APIToken{Name: ak, Signs: true, Namespaces: []string{"dev"}, Action: "rw", ConfigAction: action,
				Expires: time.Now().Add(time.Hour).UnixMilli()}
			keys[ak] = s.issuer.Mint(&token)
			s.commit(command.TokenCreate{Token: token})
		}
		sign := func(ak, prefix string) {
			stamp, mac := fmt.Sprint(time.Now().UnixMilli()), hmac.New(sha1.New, []byte(keys[ak]))
			mac.Write([]byte(prefix + stamp))
			c.Headers = map[string]string{"Spas-AccessKey": ak, "Timestamp": stamp, "Spas-Signature": base64.StdEncoding.EncodeToString(mac.Sum(nil))}
		}
		sign("services", "dev+SHOP+")
		expect(t, "a key for services", c.QueryConfig(shop), forbidden)
		sign("configs", "dev+SHOP+")
		c.PublishConfig(shop, "v1", nil)
		expect(t, "content", c.QueryConfig(shop), "v1")
		expect(t, "author", stored(s.Member, shop).Formal.Author.User, "token:configs")
		sign("configs", "")
		expect(t, "changed", len(c.ListenConfigs(shop.Holding(""))), 1)
		expect(t, "a query with the signature of a listen", c.QueryConfig(shop), forbidden)
		s.commit(command.TokenRevoke{Name: "configs"})
		wait.Until(t, "the end of the connection", c.Gone)
	})
}

// A cluster that waits for its restore knows no account of its clients, and after a 403 they use no snapshot.
func TestAccess_WhileOffUnknownCallersAreSentToTheirSnapshots(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		m := start(t, 1, func(o *server.Options) { o.NoConfigService, o.Auth, o.Stdout = true, true, io.Discard }).Leader()
		expect(t, "query", dial(t, m, nil).QueryConfig(shop), "error 400")
	})
}
