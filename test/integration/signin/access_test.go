package signin

import (
	"slices"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/signintest"
	"github.com/rollcall-io/rollcall/server"
)

func entry(uid string, others ...string) string {
	return "dn: uid=" + uid + ",ou=people,dc=example,dc=com\nobjectClass: inetOrgPerson\ncn: x\nsn: x\nuserPassword: secret\nuid: " +
		strings.Join(append(others, uid), "\nuid: ")
}

func TestWithdrawal_NamesTheAccountThatWasMeant(t *testing.T) {
	directory, provider := signintest.StartSlapd(t), signintest.StartProvider(t)
	directory.Add(entry("Änne"))
	directory.SetMember("developers", "Änne", true)
	c := start(t, 1, func(o *server.Options) { o.LDAP, o.OIDC = directory.Settings(), provider.Settings() })
	remove := func(request string, status int, text string) {
		t.Helper()
		c.expect(c.call(0, c.admin, "DELETE "+request, nil), status, text)
	}
	provider.Next(claims{"sub": "1", "preferred_username": "ann", "groups": "developers"}, nil)
	c.token(c.finish(c.visit()), "OIDC_ann")
	c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	c.token(c.login(0, "änne", "secret"), "LDAP_Änne")
	remove("/user?user=ann", 409, "did you mean LDAP_ann or OIDC_ann?")
	remove("/user?user=OIDC_Ann", 409, "did you mean OIDC_ann?")
	remove("/user?user=LDAP_%C3%A4nne", 409, "did you mean LDAP_Änne?")
	remove("/role?role=dev&user=ann", 409, "did you mean LDAP_ann or OIDC_ann?")
	remove("/role?role=ROLE_ADMIN&user=ann", 404, "did you mean LDAP_ann or OIDC_ann?")
	remove("/role?role=other&user=LDAP_ANN", 200, `"changed":false}`)
	remove("/user?user=OIDC_ann", 200, `"changed":true,"warning":"the same person may still have access as LDAP_ann"`)
	remove("/user?user=OIDC_ann", 200, `"changed":false`)
}

func TestWithdrawal_NamesTheOtherAccountsOfAnEntry(t *testing.T) {
	directory := signintest.StartSlapd(t)
	relay := signintest.StartRelay(t, directory.Addr, nil)
	directory.Add(entry("mary", "mjones", "mj", "maria"))
	directory.SetMember("developers", "mary", true)
	c := start(t, 1, func(o *server.Options) {
		o.LDAP = directory.Settings()
		o.LDAP.URLs, o.LDAP.StartTLS = []string{"ldap://" + relay.Addr}, false
	})
	remove := func(request string, status int, text string) {
		t.Helper()
		c.expect(c.call(0, c.admin, "DELETE "+request, nil), status, text)
	}
	c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	c.token(c.login(0, "mary", "secret"), "LDAP_mary")
	for _, user := range []string{"LDAP_mary", "LDAP_mjones", "LDAP_mj"} {
		c.expect(c.call(0, c.admin, "PUT /role?role=ops&user="+user, nil), 200, "")
	}
	directory.Remove("mary")
	remove("/user?user=LDAP_maria", 409, "did you mean LDAP_mary or LDAP_mj or LDAP_mjones?")
	remove("/user?user=LDAP_mj", 200, `may still have access as LDAP_mary, LDAP_mjones"`)
	relay.Down.Store(true)
	remove("/role?role=ops&user=LDAP_mjones", 200, `may still have the role ops as LDAP_mary"`)
	remove("/user?user=LDAP_mjones", 200, `may still have access as LDAP_mary"`)
	remove("/user?user=LDAP_mary", 200, `"changed":true}`)
}

func TestLDAP_AReassignedNameOpensNoOtherAccount(t *testing.T) {
	directory := signintest.StartSlapd(t)
	directory.Add(entry("mary", "desk"))
	directory.SetMember("developers", "mary", true)
	c := start(t, 1, func(o *server.Options) { o.LDAP = directory.Settings() })
	c.token(c.login(0, "desk", "secret"), "LDAP_desk")
	directory.Remove("mary")
	directory.Add(entry("carl", "desk"))
	directory.SetMember("Platform", "carl", true)
	c.token(c.login(0, "carl", "secret"), "LDAP_carl")
}

func TestLDAP_WithoutAMappingOnlyBoundRolesCount(t *testing.T) {
	directory := signintest.StartSlapd(t)
	c := start(t, 2, func(o *server.Options) {
		if o.LDAP = directory.Settings(); o.NodeID == "n2" {
			o.LDAP.Roles = nil
		}
	})
	running := c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	c.expect(c.call(0, c.admin, "PUT /role?role=audit&user=LDAP_ann", nil), 200, "")
	if c.token(c.login(1, "ann", "ann-secret"), "LDAP_ann"); c.mayEdit(1, running, "staging") {
		t.Error("the role of a group was renewed without a check")
	}
	if c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann"); !c.mayEdit(0, running, "staging") {
		t.Error("the running copy did not get the role of its group back")
	}
}

func TestLDAP_AServerWithoutGroupsTakesNoAccess(t *testing.T) {
	sound, bare := signintest.StartSlapd(t), signintest.StartSlapdWithoutMemberOf(t)
	relay := signintest.StartRelay(t, sound.Addr, nil)
	c := start(t, 2, func(o *server.Options) {
		o.LDAP = sound.Settings()
		if o.LDAP.URLs, o.LDAP.StartTLS = []string{"ldap://" + relay.Addr, "ldap://" + bare.Addr}, false; o.NodeID == "n2" {
			o.LDAP.Roles = nil
		}
	})
	running := c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	c.expect(c.login(1, "LDAP_ann", "ann-secret"), 403, "lacks ldap-roles")
	relay.Down.Store(true)
	c.expect(c.login(0, "Ann", "ann-secret"), 503, "doctor")
	checks := decode[[]apiv1.SignInChecks](c.call(0, c.admin, "GET /sign-in/checks", nil))[0]
	if len(checks.Failures) != 1 || !strings.Contains(checks.Failures[0].Cause, "has no memberOf") || checks.Checks[1].Warning == "" {
		t.Errorf("doctor gets %+v", checks)
	}
	bare.SetMember("developers", "ann", false) // like a replica that has not got the groups
	c.expect(c.login(0, "aNn", "ann-secret"), 503, "doctor")
	if !c.mayEdit(1, running, "staging") {
		t.Fatal("the running copy lost its access")
	}
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=LDAP_eve", nil), 200, "")
	c.token(c.login(0, "eve", "eve-secret"), "LDAP_eve")

	relay.Down.Store(false)
	c.token(c.login(0, "anN", "ann-secret"), "LDAP_ann")
	sound.SetMember("developers", "ann", false)
	c.expect(c.login(0, "ANN", "ann-secret"), 403, "has no role")
	if slices.Contains(c.users(), "LDAP_ann") {
		t.Error("she keeps her account after leaving the group")
	}
}

func TestLDAP_TheLastMemberLosesHerRoleToo(t *testing.T) {
	directory := signintest.StartSlapd(t)
	c := start(t, 1, func(o *server.Options) {
		o.LDAP = directory.Settings()
		o.LDAP.Roles, o.LDAP.UserFilter = map[string][]string{"developers": {"dev"}}, "(uid=ann)"
	})
	token := c.token(c.login(0, "ann", "ann-secret"), "LDAP_ann")
	directory.SetMember("developers", "ann", false)
	if c.expect(c.login(0, "Ann", "ann-secret"), 403, "has no role"); c.mayEdit(0, token, "staging") {
		t.Error("her token still works")
	}
}

func TestOIDC_GoesOnWithoutUserInfo(t *testing.T) {
	provider := signintest.StartProvider(t)
	c := start(t, 1, func(o *server.Options) { o.OIDC = provider.Settings() })
	signIn := func(token claims, status int, text string) string {
		t.Helper()
		provider.Next(token, nil)
		return decode[apiv1.Token](c.expect(c.finish(c.visit()), status, text)).Token
	}
	c.expect(c.call(0, c.admin, "PUT /role?role=dev&user=OIDC_bob&subject=2", nil), 200, "")
	var ann string
	for _, status := range []int{401, 502} {
		provider.SetUserInfoStatus(status)
		ann = signIn(claims{"sub": "1", "email": "ann@example.com", "groups": "developers"}, 200, "OIDC_ann@example.com")
		signIn(claims{"sub": "2"}, 200, "OIDC_bob")
	}
	if signIn(claims{"sub": "1"}, 503, "doctor"); !c.mayEdit(0, ann, "staging") {
		t.Error("an outage took her role")
	}
	c.expect(c.call(0, c.admin, "GET /sign-in/checks", nil), 200, "UserInfo endpoint: 502; if")
	provider.SetUserInfoStatus(401)
	if signIn(claims{"sub": "1"}, 403, "UserInfo endpoint responds 401"); c.mayEdit(0, ann, "staging") {
		t.Error("she keeps the role of a group that she has left")
	}
	signIn(claims{"sub": "2", "_claim_names": claims{"groups": "a"}, "_claim_sources": claims{"a": claims{}}}, 200, "OIDC_bob")
}

func TestOIDC_UserInfoCanBeSkipped(t *testing.T) {
	provider := signintest.StartProvider(t)
	c := start(t, 1, func(o *server.Options) { o.OIDC = provider.Settings(); o.OIDC.SkipUserInfo = true })
	provider.Next(claims{"sub": "1"}, claims{"groups": "developers"})
	c.expect(c.finish(c.visit()), 403, "sent no claim")
	provider.RefuseCodesWith("unauthorized_client")
	late := c.visit()
	late.Code = "used"
	c.expect(c.finish(late), 403, "refuses the code with")
}
