package httpapi

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"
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
