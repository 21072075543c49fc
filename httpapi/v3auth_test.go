package httpapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/security/anonymous"
)

// The maintainer client logs in under /v3 and sends its credentials as headers.
func TestV3Auth_LoginAndCredentialHeaders(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	const login = "/nacos/v3/auth/user/login?username=alice&password="
	var session struct{ AccessToken string }
	if err := json.Unmarshal(ask(s, http.MethodPost, login+"secret", "").Body.Bytes(), &session); err != nil {
		t.Fatal(err)
	}
	if w := ask(s, http.MethodPost, login+"wrong", ""); w.Code != http.StatusForbidden {
		t.Errorf("login with a wrong password: %d %s", w.Code, w.Body)
	}
	for _, tc := range []struct {
		header http.Header
		want   int
	}{
		{http.Header{"Accesstoken": {session.AccessToken}}, http.StatusOK},
		{http.Header{"Username": {"alice"}, "Password": {"secret"}}, http.StatusOK},
		{http.Header{"Accesstoken": {"x"}}, http.StatusForbidden},
		{http.Header{"Username": {"alice"}}, http.StatusForbidden},
	} {
		req, w := httptest.NewRequest(http.MethodGet, "/nacos/v3/admin/ns/service/list?namespaceId=dev", nil), httptest.NewRecorder()
		req.Header = tc.header
		s.Handler().ServeHTTP(w, req)
		if w.Code != tc.want {
			t.Errorf("%v: %d %s, want %d", tc.header, w.Code, w.Body, tc.want)
		}
	}
}

// withHeaders sends a request with pairs of header names and values.
func withHeaders(s *Server, method, target string, header ...string) *httptest.ResponseRecorder {
	w, req := httptest.NewRecorder(), httptest.NewRequest(method, target, nil)
	for i := 0; i < len(header); i += 2 {
		req.Header.Add(header[i], header[i+1])
	}
	s.Handler().ServeHTTP(w, req)
	return w
}

func TestPasswordHeaders_CountOnEveryAPI(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, func(o *Options) { o.StrictPasswordChange = true })
	const query = "?serviceName=a&namespaceId=dev"
	const list = "/nacos/v1/ns/instance/list" + query
	as := func(password string, more ...string) []string {
		return append(more, "username", "alice", "password", password)
	}
	want := func(status int, method, target string, header ...string) {
		t.Helper()
		if w := withHeaders(s, method, target, header...); w.Code != status {
			t.Errorf("%s %s with %q: %d %s, want %d", method, target, header, w.Code, w.Body, status)
		}
	}
	for _, target := range []string{list, "/nacos/v2/ns/instance/list" + query, "/nacos/v3/client/ns/instance/list" + query, "/api/v1/status", "/metrics"} {
		want(200, "GET", target, as("secret")...)
	}
	want(403, "GET", list, as("wrong")...)
	want(403, "GET", "/nacos/v1/ns/instance/list?serviceName=a", as("secret")...)
	want(403, "GET", list+"&accessToken=x", as("secret")...)
	want(403, "GET", list, as("secret", "accessToken", "x")...)
	want(200, "GET", list, as("wrong", "accessToken", tokenOf(t, s, "alice"))...)
	// A gateway's own headers hide nothing.
	want(200, "GET", list, "username", "visitor", "accessToken", "x", "Authorization", "Basic YWxpY2U6c2VjcmV0")
	stray := []string{"username", "visitor", "password", "x", "accessToken", "x"}
	for _, target := range []string{list, "/nacos/v2/ns/instance/list" + query, "/api/v1/status"} {
		want(200, "GET", target, append(stray, "Authorization", "Basic YWxpY2U6c2VjcmV0")...)
	}
	want(200, "GET", list+"&username=alice&password=secret", stray...)
	want(200, "GET", "/nacos/v1/auth/users?pageNo=1&pageSize=9&username=admin&password=root", stray...)
	for _, login := range []string{"v1/auth/login", "v1/auth/users/login", "v3/auth/user/login"} {
		want(200, "POST", "/nacos/"+login+"?username=alice&password=secret", stray...)
	}
	if w := withHeaders(s, "GET", list, as("secret", "ak", "key", "data", "1", "signature", "x")...); !strings.Contains(w.Body.String(), "signature invalid") {
		t.Errorf("the signature did not decide: %d %s", w.Code, w.Body)
	}

	want(200, "POST", "/nacos/v1/auth/users?username=bob&password=his", "username", "admin", "password", "root")
	want(200, "DELETE", "/nacos/v1/auth/users?username=bob", "username", "admin", "password", "root")
	want(403, "POST", "/nacos/v1/auth/users?username=admin&password=root", as("secret")...)
	want(200, "PUT", "/nacos/v3/auth/user?username=alice&newPassword=changed", as("secret")...)
	want(403, "GET", list, as("secret")...)
	want(200, "GET", list, as("changed")...)
}

func TestV3Auth_Accounts(t *testing.T) {
	t.Parallel()
	s, _ := newGuardedServer(t, nil)
	admin, alice := tokenOf(t, s, "admin"), tokenOf(t, s, "alice")
	const ok, page, grant = `{"code":0,"message":"success","data":`, "pageNo=1&pageSize=9", "role=ops&resource=prod:*:*&action=r"
	const one = ok + `{"totalCount":1,"pageNumber":1,"pagesAvailable":1,"pageItems":[`
	for _, step := range [][3]string{
		{"POST", "user?username=bob&password=his", ok + `"create user ok!"}`},
		{"POST", "user?username=bob&password=his", `{"code":20002,"message":"parameter validate error","data":"user 'bob' already exist!"}`},
		{"POST", "user?username=eve", `{"code":10000,`},
		{"PUT", "user?username=bob&newPassword=new", ok + `"update user ok!"}`},
		{"GET", "user/list?username=b*&search=BLUR&" + page, one + `{"username":"bob","password":""}]}}`},
		{"GET", "user/list?username=b*&" + page, ok + `{"totalCount":0,`},
		{"GET", "user/search?username=o", ok + `["bob"]}`},
		{"POST", "role?role=ROLE_ADMIN&username=bob", `{"code":20002,`},
		{"POST", "role?role=ops&username=bob", ok + `"add role ok!"}`},
		{"GET", "role/list?role=ops&" + page, one + `{"role":"ops","username":"bob"}]}}`},
		{"GET", "role/search?role=op", ok + `["ops"]}`},
		{"POST", "permission?" + grant, ok + `"add permission ok!"}`},
		{"GET", "permission?" + grant, ok + `true}`},
		{"GET", "permission/list?role=ops&" + page, one + `{"role":"ops","resource":"prod:*:*","action":"r"}]}}`},
		{"DELETE", "permission?" + grant, ok + `"delete permission ok!"}`},
		{"GET", "permission?" + grant, ok + `false}`},
		{"DELETE", "role?role=ops&username=bob", ok + `"delete role of user bob ok!"}`},
		{"DELETE", "user?username=admin", `{"code":20002,`},
		{"DELETE", "user?username=bob", ok + `"delete user ok!"}`},
		{"GET", "user/search?username=bob", ok + `[]}`},
	} {
		target := "/nacos/v3/auth/" + step[1]
		if w := withHeaders(s, step[0], target, "accessToken", alice); w.Code != http.StatusForbidden {
			t.Errorf("%s %s as alice: %d %s", step[0], target, w.Code, w.Body)
		}
		if w := withHeaders(s, step[0], target, "accessToken", admin); !strings.HasPrefix(w.Body.String(), step[2]) {
			t.Errorf("%s %s: %d %s, want %s", step[0], target, w.Code, w.Body, step[2])
		}
	}
}

func TestFirstAdministrator_IsNeverMadeByARequest(t *testing.T) {
	t.Parallel()
	for _, allowance := range []anonymous.Allowance{anonymous.Nothing, anonymous.All} { // neither server has an account yet
		s, f := newTestServer(t, func(o *Options) { o.Anonymous = everybody(allowance) })
		for _, path := range []string{"v3/auth/user/admin", "v1/auth/users/admin", "v1/auth/admin"} {
			w := withHeaders(s, "POST", "/nacos/"+path+"?password=mine")
			if text := w.Body.String(); w.Code != http.StatusOK || len(f.proposed) > 0 ||
				!strings.HasPrefix(text, `{"code":409,"message":"have admin user cannot use it.`) || !strings.Contains(text, "standard output") {
				t.Errorf("%s: %d %s, proposed %v", path, w.Code, text, f.proposed)
			}
		}
	}
}

func TestConsoleProbes_NeedNoContextPathAndNoLogin(t *testing.T) {
	t.Parallel()
	for _, root := range []string{"/nacos", "/registry", ""} {
		s, f := newTestServer(t, func(o *Options) { o.Anonymous, o.ContextPath = everybody(anonymous.Nothing), root+"/" })
		for _, prefix := range []string{root, ""} {
			for ready, readiness := range map[error]int{nil: http.StatusOK, registry.ErrNotReady: http.StatusServiceUnavailable} {
				f.notReady = ready
				for probe, want := range map[string]int{"liveness": http.StatusOK, "readiness": readiness} {
					if w := withHeaders(s, "GET", prefix+"/v3/console/health/"+probe); w.Code != want {
						t.Errorf("%s under %q of %q: %d %s, want %d", probe, prefix, root, w.Code, w.Body, want)
					}
				}
			}
		}
	}
}
