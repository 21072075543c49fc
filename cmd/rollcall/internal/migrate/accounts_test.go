package migrate

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"golang.org/x/crypto/bcrypt"

	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/cli"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/clitest"
	"github.com/rollcall-io/rollcall/cmd/rollcall/internal/migrate/configsync"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func hashOf(password string) string {
	hash, _ := bcrypt.GenerateFromPassword([]byte(password), bcrypt.MinCost)
	return string(hash)
}

// startGuarded is startPair with accounts on in ours, whose requests and shell are the administrator's.
func startGuarded(t *testing.T) (theirs, ours side, sh *clitest.Shell) {
	theirs, ours, _, sh = startGuardedNode(t)
	return theirs, ours, sh
}

func startGuardedNode(t *testing.T) (theirs, ours side, second *cluster.Member, sh *clitest.Shell) {
	theirs, first := startNode(t)
	ours, second = startNode(t, func(o *server.Options) { o.Auth, o.Stdout = true, io.Discard })
	t.Cleanup(func() { // before the leak check of the second cluster
		theirs.client.CloseIdleConnections()
		first.Stop()
	})
	wait.Until(t, "accounts", func() bool { return second.Node.State().Accounts().Key != "" })
	if _, err := second.Node.Raft().Propose(t.Context(), command.UserUpdate{User: account.User{Name: "admin", Hash: hashOf("ours")}}); err != nil {
		t.Fatal(err)
	}
	ours, sh = ours.as("admin", "ours"), ours.shell(t)
	t.Setenv("ROLLCALL_TOKEN", ours.token)
	return theirs, ours, second, sh
}

// as logs in like an SDK. The token is empty after a refusal.
func (s side) as(user, password string) side {
	resp, err := s.client.PostForm(s.base+"/nacos/v1/auth/users/login", url.Values{"username": {user}, "password": {password}})
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	var login struct{ AccessToken string }
	if err := json.NewDecoder(resp.Body).Decode(&login); err != nil && resp.StatusCode != http.StatusForbidden {
		s.t.Fatal(resp.Status, err)
	}
	s.token = login.AccessToken
	return s
}

// may makes a request of the form METHOD PATH, below /nacos.
func (s side) may(request string) bool {
	method, target, _ := strings.Cut(request, " ")
	req, _ := http.NewRequest(method, s.base+"/nacos"+target, nil)
	req.Header.Set("Authorization", "Bearer "+s.token)
	resp, err := s.client.Do(req)
	if err != nil {
		s.t.Fatal(err)
	}
	defer resp.Body.Close()
	return resp.StatusCode != http.StatusForbidden
}

const (
	readProd   = "GET /v1/ns/instance/list?serviceName=s&namespaceId=prod"
	administer = "GET /v1/auth/users?pageNo=1&pageSize=1"
)

func TestRecordedAccounts_KeepTheirPasswordsAndAccess(t *testing.T) {
	for _, version := range []string{"2.5.1", "3.0.3"} {
		t.Run(version, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				var live struct {
					Responses recording
					Requests  []string
					Statuses  map[string]string
				}
				text, _ := os.ReadFile("testdata/answers/accounts-" + version + ".json")
				if err := json.Unmarshal(text, &live); err != nil {
					t.Fatal(err)
				}
				theirs, ours, sh := startGuarded(t)
				source := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
					found, ok := live.Responses[strings.TrimSuffix(r.RequestURI, "?")]
					return ok && responding("", found.Status, found.Body)(w, r) || version == "3.0.3" && asNacos3(w, r)
				})) + fast
				sh.Record("import --accounts SOURCE", sh.Exec("import --accounts "+source))
				sh.Golden("accounts-" + version)
				for user, statuses := range live.Statuses {
					client := ours.as(user, strings.Replace(user+"-secret", "weak-secret", "nacos", 1))
					if withheld := slices.Contains([]string{"weak", "LDAP_eve", "admin"}, user); withheld != (client.token == "") {
						t.Errorf("%s: has a token: %t", user, withheld)
					}
					for i, status := range strings.Fields(statuses) {
						if want := status != "403" && client.token != "" && user != "regex"; client.may(live.Requests[i]) != want {
							t.Errorf("%s, %s: Nacos responded %s, and rollcall allows it: %t", user, live.Requests[i], status, !want)
						}
					}
				}
			})
		})
	}
}

// listedAccounts stands for Nacos' three lists. A row is "users NAME HASH", "roles USER ROLE" or "permissions ROLE RESOURCE ACTION".
type listedAccounts struct{ rows atomic.Pointer[[]string] }

func (l *listedAccounts) set(rows ...string) { l.rows.Store(&rows) }

func (l *listedAccounts) before(theirs side) (source string) {
	columns := map[string][]string{"users": {"username", "password"}, "roles": {"username", "role"}, "permissions": {"role", "resource", "action"}}
	return sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
		table, ok := strings.CutPrefix(r.URL.Path, "/nacos/v1/auth/")
		if !ok {
			return asIdleNacos2(w, r)
		}
		var items []map[string]string
		for _, row := range *l.rows.Load() {
			if words, item := strings.Fields(row), map[string]string{}; words[0] == table {
				for i, column := range columns[table] {
					item[column] = words[i+1]
				}
				items = append(items, item)
			}
		}
		return json.NewEncoder(w).Encode(map[string]any{"totalCount": len(items), "pageItems": items}) == nil
	})) + " --interval 1ms --rate 100000"
}

func shopRows() []string {
	return []string{"users shop " + hashOf("old"), "roles shop sellers", "permissions sellers prod:*:* rw"}
}

// withRandomPasswords stores the users of an import as early releases did, which knew none without a password.
func withRandomPasswords(_ http.ResponseWriter, r *http.Request) bool {
	var u apiv1.ImportedUser
	if r.URL.Path == "/api/v1/users/import" && json.NewDecoder(r.Body).Decode(&u) == nil {
		body, _ := json.Marshal(apiv1.Credentials{User: u.User, Password: rand.Text()})
		r.URL.Path, r.Body, r.ContentLength = "/api/v1/users", io.NopCloser(bytes.NewReader(body)), int64(len(body))
	}
	return false
}

func TestImport_CompletesUsersWhoseNamesWereCopied(t *testing.T) {
	for name, target := range map[string]interceptor{
		"this release":     asNacos1,
		"an early release": withRandomPasswords,
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				theirs, ours, sh := startGuarded(t)
				var nacos listedAccounts
				nacos.set(append(shopRows(), "users ann "+hashOf("old"), "roles ann sellers", "users weak "+hashOf("nacos"))...)
				source := nacos.before(theirs)
				if out := sh.Must("import --addr " + ours.front(target) + " " + source); !strings.Contains(out, "Add --accounts") || ours.as("shop", "old").token != "" {
					t.Fatal(out)
				}
				if r := sh.Exec("compare " + source); r.Code != cli.ExitDiffers || strings.Count(r.Stdout, "cannot log in") != 3 {
					t.Errorf("%+v", r)
				}
				ours.must("PUT", "/auth/users?username=ann&newPassword=my-own-secret")
				sh.Fails("import --accounts --dry-run "+source, 1, "user/ann, user/weak.")
				if ours.as("shop", "old").token != "" {
					t.Error("a dry run set a password")
				}
				sh.Fails("import --accounts --overwrite "+source, 1, "user/ann, user/weak.")
				if ann := ours.as("ann", "my-own-secret"); ann.token == "" || ann.may(readProd) || !ours.as("shop", "old").may(readProd) {
					t.Error("shop must be completed, and ann left alone")
				}
				sh.Fails("import --take * "+source, cli.ExitNotFound, "no difference")
				sh.Fails("import --take user/weak "+source, 1, "cannot settle")
				sh.Must("import --yes --take user/ann --keep user/weak " + source)
				if v := verdictOf(sh, source); !v.Safe || len(v.Findings) != 1 || !ours.as("ann", "old").may(readProd) {
					t.Errorf("%+v", v)
				}
			})
		})
	}
}

func TestSwitchOff_NamesEveryChangeOfAnAccount(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, _, sh := startGuarded(t)
		rows := append(shopRows(), "users ann "+hashOf("old"), "roles ann sellers", "users gone "+hashOf("old"), "users boss "+hashOf("old"),
			"roles boss ROLE_ADMIN", "permissions sellers dev:*:* r")
		var nacos listedAccounts
		nacos.set(rows...)
		source := nacos.before(theirs)
		sh.Must("import --configs --accounts --admin boss " + source)
		changes := []struct {
			removed, added, settle, detail string
			blocks                         bool
		}{
			{"", "users new " + hashOf("new"), "--take user/new", "cannot log in", true},
			{"users shop", "users shop " + hashOf("new"), "--take user/shop", "password", false},
			{"users gone", "", "--take user/gone", "deleted in Nacos", true},
			{"", "roles shop buyers", "--take user/shop", "only in Nacos: buyers", true},
			{"roles ann", "", "--take user/ann", "only in rollcall: sellers", true},
			{"roles boss", "", "--keep user/boss", "only in rollcall: ROLE_ADMIN", true},
			{"", "permissions sellers :*:* r", "--take role/sellers", "only in Nacos: public:*:*=r", true},
			{"permissions sellers dev", "", "--take role/sellers", "only in rollcall: dev:*:*=r", true},
			{"permissions sellers prod", "permissions sellers prod:*:* r", "--take role/sellers", "only in rollcall: prod:*:*=w", true},
			{"", "permissions sellers (a|b):*:* r", "--keep role/sellers", "regular expressions", true},
		}
		random, seed := seeded()
		for _, i := range random.Perm(len(changes)) {
			c := changes[i]
			rows = slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return c.removed != "" && strings.HasPrefix(row, c.removed) })
			if c.added != "" {
				rows = append(rows, c.added)
			}
			nacos.set(rows...)
			v := verdictOf(sh, source)
			f := slices.DeleteFunc(v.Findings, func(f finding) bool { return strings.HasSuffix(f.Detail, "--keep)") })
			if len(f) != 1 || !strings.HasSuffix(c.settle, " "+f[0].Name) || !strings.Contains(f[0].Detail, c.detail) || v.Safe == c.blocks {
				t.Fatalf("seed %d, %+v: safe %v with %+v", seed, c, v.Safe, f)
			}
			sh.Must("import --yes " + c.settle + " " + source)
		}
		if v := verdictOf(sh, source); !v.Safe {
			t.Errorf("after the last remedy: %+v", v)
		}

		broken := sourceURL(theirs.front(func(w http.ResponseWriter, r *http.Request) bool {
			return responding("/auth/users", http.StatusInternalServerError, "cannot write "+hashOf("old"))(w, r) || asIdleNacos2(w, r)
		}))
		sh.Fails("compare --switch-off "+broken+fast, 1, "cannot write [hash]")
	})
}

func TestImport_TakesAccountsFromADump(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		_, ours, sh := startGuarded(t)
		dump := fmt.Sprintf(`INSERT INTO users VALUES ('shop','%s',1), ('boss','%[1]s',1), ('plain','in-clear',1);
INSERT INTO roles VALUES ('shop','sellers'), ('boss','ROLE_ADMIN');
INSERT INTO permissions VALUES ('sellers','public:*:*','r');`, hashOf("old"))
		if err := os.WriteFile(filepath.Join(sh.Dir, "nacos.sql"), []byte(dump), 0o600); err != nil {
			t.Fatal(err)
		}
		const line = "import $DIR/nacos.sql --accounts --nacos-version 3.0.3"
		sh.Fails("import $DIR/nacos.sql --accounts", cli.ExitUsage, "--nacos-version")
		sh.Fails("import $DIR/other.sql --accounts", cli.ExitUsage, "no such file")
		sh.Fails(line+" --configs", cli.ExitUsage, "rollcall configs import")
		sh.Fails(line+" --admin shop", cli.ExitUsage, "no administrator of this name")
		r := sh.Exec(line + " -o json")
		if out := r.Stdout + r.Stderr; r.Code != 1 || !strings.Contains(out, "not a bcrypt hash") || strings.Contains(out, "$2a$") || strings.Contains(out, "in-clear") {
			t.Errorf("%+v", r)
		}
		if shop := ours.as("shop", "old"); !shop.may("GET /v1/ns/instance/list?serviceName=s") || shop.may(readProd) || ours.as("boss", "old").may(administer) {
			t.Error("shop must read only the default namespace, and boss be no administrator")
		}
		sh.Must(line + " --keep user/plain")
		if sh.Must(line + " --admin boss"); !ours.as("boss", "old").may(administer) {
			t.Error("boss is no administrator")
		}
	})
}

func TestImport_OfNamesRecordsUsersAndHonoursKeep(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		unwanted := "users unwanted " + hashOf("old")
		nacos.set(append(shopRows(), unwanted)...)
		source := nacos.before(theirs)
		sh.Must("import --accounts " + source)
		sh.Must("import --configs " + source)
		ours.must("DELETE", "/auth/users?username=unwanted")
		sh.Must("import --keep user/unwanted " + source)
		nacos.set(unwanted)
		sh.Must("import --configs " + source)
		if f := verdictOf(sh, source).Findings.blocking(); len(f) != 1 || f[0].Name != "user/shop" {
			t.Errorf("%+v", f)
		}
	})
}

func TestImport_KeepOfAnAccountRecordsNoService(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		nacos.set(append(shopRows(), "users unwanted "+hashOf("old"))...)
		source := nacos.before(theirs)
		sh.Must("import --configs --accounts " + source)
		ours.must("DELETE", "/auth/users?username=unwanted")
		theirs.must("POST", "/ns/service?serviceName=on-both-sides")
		ours.must("POST", "/ns/service?serviceName=on-both-sides")
		record := func() string {
			return string(ours.must("GET", "/cs/configs?search=blur&dataId=*.services&group=rollcall&pageNo=1&pageSize=10&tenant="+configsync.LedgerNamespace))
		}
		before := record()
		sh.Must("import --keep user/unwanted " + source)
		if after := record(); after != before || !strings.Contains(after, `"totalCount":1`) {
			t.Errorf("the record was %s, and is %s", before, after)
		}
	})
}

func TestSwitchOff_NoticesTheDeletionOfAUserWhoseNameWasCopied(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		nacos.set("users ann " + hashOf("old"))
		source := nacos.before(theirs)
		sh.Must("import --configs " + source)
		ours.must("PUT", "/auth/users?username=ann&newPassword=my-own-secret")
		nacos.set()
		if f := verdictOf(sh, source).Findings.blocking(); len(f) != 1 || !strings.Contains(f[0].Detail, "deleted in Nacos") {
			t.Errorf("%+v", f)
		}
	})
}

func TestImport_NacosAdministratorKeepsANarrowerRole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		source, others := nacos.before(theirs), append(shopRows(), "roles boss ROLE_ADMIN")
		nacos.set(append(others, "users boss "+hashOf("nacos"))...)
		sh.Fails("import --accounts "+source, 1, "user/boss")
		ours.must("POST", "/auth/roles?role=sellers&username=boss")
		nacos.set(append(others, "users boss "+hashOf("new"))...)
		sh.Must("import --accounts " + source)
		if boss := ours.as("boss", "new"); !boss.may(readProd) || boss.may(administer) {
			t.Error("boss must have the password from Nacos, and only the role from rollcall")
		}
		if sh.Must("import --yes --take user/boss " + source); ours.as("boss", "new").may(readProd) {
			t.Error("--take must remove the role")
		}
	})
}

func TestImport_FailsForAccessThatDidNotMove(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		theirs, ours, sh := startGuarded(t)
		var nacos listedAccounts
		source, hash := nacos.before(theirs), hashOf("old")
		nacos.set("users boss "+hashOf("nacos"), "roles boss ROLE_ADMIN")
		sh.Fails("import --accounts --admin boss "+source, 1, "user/boss")
		for want, rows := range map[string][]string{
			"user/admin": {"users admin " + hash, "roles admin ROLE_ADMIN"},
			"user/boss":  {"users boss " + hash, "roles boss ROLE_ADMIN"},
			"role/wide":  {"users a " + hash, "roles a wide", "permissions wide prod.*:*:* r"},
			"role/dev":   {"users b " + hash, "roles b DEV", "permissions dev prod:*:* r"},
			"role/ops":   {"users c " + hash, "roles C ops"},
		} {
			nacos.set(rows...)
			if r := sh.Exec("import --accounts " + source); r.Code != cli.ExitFailure || !strings.Contains(r.Stderr, want) {
				t.Errorf("%s: %+v", want, r)
			}
		}
		if ours.as("boss", "old").token != "" {
			t.Error("an administrator got a password without --admin")
		}
	})
}
