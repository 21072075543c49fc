package signin

import (
	"net"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

func TestLDAP_GroupsDecideAtEachLogin(t *testing.T) {
	directory := signintest.StartSlapd(t)
	c := start(t, 3, func(o *server.Options) { o.LDAP = directory.Settings() })
	accounts := c.Leader().Node.State().Accounts

	first := c.token(c.login(1, "ann", "ann-secret"), "LDAP_ann")
	if !c.mayEdit(2, first, "staging") || c.mayEdit(2, first, "prod") {
		t.Fatal("a developer must edit staging, and only that")
	}
	c.expect(c.call(0, c.admin, "GET /audit?action=instance", nil), 200, `"user":"LDAP_ann"`)
	c.expect(c.call(0, c.admin, "GET /audit?action=user.groups", nil), 200, `"groupRoles":["dev"]`)

	before, applied := accounts(), c.Leader().Node.State().Applied()
	sdk := must(c.Members()[2].Call("POST", "/nacos/v1/auth/login", "username=ANN&password=ann-secret"))
	c.expect(sdk, 200, `"username":"LDAP_ann"`)
	if c.Sync(); accounts() != before || c.Leader().Node.State().Applied() != applied {
		t.Error("a login with unchanged roles wrote to the log")
	}

	directory.SetMember("Platform", "ann", true)
	second := c.token(c.login(1, "ann", "ann-secret"), "LDAP_ann")
	if !c.mayEdit(0, second, "prod") || !c.mayEdit(0, first, "prod") {
		t.Error("the new group does not count for all of her tokens")
	}
	c.expect(c.call(0, c.admin, "DELETE /role?role=ROLE_ADMIN&user=LDAP_ann", nil), 400, "keeps that role through a group")
	c.expect(c.call(0, second, "DELETE /role?role=ROLE_ADMIN&user=admin", nil), 400, "last administrator")

	c.expect(c.call(2, second, "POST /logout", nil), 200, "")
	if c.mayEdit(0, second, "staging") || !c.mayEdit(0, first, "staging") {
		t.Error("a log-out must end its token, and only that")
	}
	c.expect(c.call(0, c.admin, "DELETE /user?user=LDAP_Ann", nil), 200, "")
	third := c.token(c.login(1, "LDAP_ann", "ann-secret"), "LDAP_ann")
	if c.mayEdit(0, first, "staging") || c.mayEdit(0, second, "staging") {
		t.Error("a new login revived revoked tokens")
	}

	subscriber := grpcclient.Dial(t, c.Members()[2].Node.GRPC().Addr().String())
	subscriber.Headers = map[string]string{"accessToken": third}
	subscriber.Subscribe("orders", "")
	directory.SetMember("Platform", "ann", false)
	directory.SetMember("developers", "ann", false)
	c.expect(c.login(1, "ann", "ann-secret"), 403, "LDAP_ann has no role")
	if c.mayEdit(0, third, "staging") || !slices.Equal(c.users(), []string{"admin"}) {
		t.Errorf("without groups she keeps access, or is stored: %v", c.users())
	}
	wait.Until(t, "the end of her connection", subscriber.Gone)
	c.expect(c.call(0, c.admin, "GET /audit?action=auth&q=LDAP_ann", nil), 200, "has no role")
}

func TestLDAP_LocalAccountsStayApart(t *testing.T) {
	directory := signintest.StartSlapd(t)
	c := start(t, 1, func(o *server.Options) { o.LDAP = directory.Settings() })

	c.expect(c.login(0, "admin", "admin-secret"), 401, "")
	c.expect(c.login(0, "ann", ""), 401, "")
	c.expect(c.login(0, "eve", "eve-secret"), 403, "no role") // her group developers is outside the base
	if !slices.Equal(c.users(), []string{"admin"}) {
		t.Fatalf("stored: %v", c.users())
	}
	namesake := c.token(c.login(0, "LDAP_admin", "admin-secret"), "LDAP_admin")
	c.token(c.login(0, "admin", "admin-secret"), "LDAP_admin")
	c.expect(c.call(0, namesake, "GET /users", nil), 403, "")

	password := apiv1.Password{Password: "long enough"}
	c.expect(c.call(0, c.admin, "PUT /user?user=LDAP_admin", password), 400, "no password here")
	c.expect(c.call(0, namesake, "PUT /whoami/password", apiv1.PasswordChange{OldPassword: "admin-secret", Password: "long enough"}), 409, "company account")
	c.expect(c.call(0, c.admin, "PUT /whoami/password", apiv1.PasswordChange{OldPassword: "admin-secret", Password: "long enough"}), 403, "old password")
	c.expect(c.call(0, c.admin, "POST /users", apiv1.Credentials{User: "LDAP_ann", Password: "long enough"}), 400, "company account")
	c.expect(c.call(0, c.admin, "POST /users", apiv1.Credentials{User: "shop", Password: "密码密码密码密"}), 400, "at least 8 characters")
	c.expect(must(c.Members()[0].Call("POST", "/nacos/v1/auth/users?accessToken="+c.admin, "username=shop&password=1")), 400, "at least 8 characters")

	// Bound by name: before the first login, and as an import from Nacos leaves it.
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=LDAP_evx", nil), 404, "in the directory")
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=LDAP_eve", nil), 200, "")
	c.expect(c.call(0, c.admin, "POST /users/import", apiv1.ImportedUser{User: "LDAP_BOB"}), 200, "")
	c.expect(c.call(0, c.admin, "PUT /role?role=moved&user=LDAP_BOB", nil), 200, "")
	c.expect(c.login(0, "bob", "bob-secret"), 200, `"user":"LDAP_BOB","source":"ldap","admin":true,"roles":["ROLE_ADMIN","moved","ops"]`)
	basic := must(http.NewRequest("GET", c.Members()[0].HTTP+"/nacos/v1/ns/instance/list?serviceName=orders&namespaceId=staging", nil))
	basic.SetBasicAuth("eve", "eve-secret")
	c.expect(c.send(basic), 200, "hosts")
	c.expect(c.call(0, c.admin, "DELETE /role?role=dev&user=LDAP_Eve", nil), 200, "")
	c.expect(c.send(basic), 403, "")
	if c.expect(c.login(0, "eve", "eve-secret"), 403, "no role"); slices.Contains(c.users(), "LDAP_eve") {
		t.Error("a person without a role stays stored")
	}
}

func TestLDAP_LocalLoginsGoOnWhileTheDirectoryHangs(t *testing.T) {
	hung := must(net.Listen("tcp", "127.0.0.1:0"))
	defer hung.Close()
	c := start(t, 1, func(o *server.Options) {
		o.LDAP.URLs, o.LDAP.UserBase, o.LDAP.Timeout = []string{"ldap://" + hung.Addr().String()}, "dc=example", 20*time.Second
		o.LDAP.Roles = map[string][]string{"cn=developers,dc=example": {"dev"}}
	})
	c.expect(c.call(0, c.admin, "POST /users", apiv1.Credentials{User: "shop", Password: "local-secret"}), 200, "")
	const people = 8 // they take every connection to the directory
	statuses := make(chan int, people)
	var held []net.Conn
	for i := range people {
		go func() {
			a, _ := c.Members()[0].Call("POST", "/nacos/v1/auth/login", "password=x&username=person"+string(rune('a'+i)))
			statuses <- a.Status
		}()
		held = append(held, must(hung.Accept()))
	}
	c.token(c.login(0, "shop", "local-secret"), "shop")
	c.expect(c.login(0, "shop", "wrong"), 401, "")
	if len(statuses) > 0 {
		t.Fatal("the local logins waited for the directory")
	}
	for _, conn := range held {
		conn.Close()
		if status := <-statuses; status != http.StatusServiceUnavailable {
			t.Errorf("an outage is answered %d", status)
		}
	}
}

func TestLDAP_AnUnchangedLoginNeedsNoMajority(t *testing.T) {
	directory := signintest.StartSlapd(t)
	c := start(t, 2, func(o *server.Options) { o.LDAP = directory.Settings() })
	c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	left := c.Followers()[0]
	c.Isolate(left, cluster.Fault{Drop: true})
	c.expect(must(left.Call("POST", "/nacos/v1/auth/login", "username=ann&password=ann-secret")), 200, "LDAP_ann")
}
