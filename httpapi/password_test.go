package httpapi

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

func TestStrictPasswordChange_OwnPasswordNeedsThePresentOne(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		token, basic, query string
		want                int
	}{
		"token alone":              {token: "alice", query: "username=alice", want: 403},
		"token of admin alone":     {token: "admin", query: "username=admin", want: 403},
		"empty old password":       {token: "alice", query: "username=alice&oldPassword=", want: 403},
		"wrong old password":       {token: "alice", query: "username=alice&oldPassword=root", want: 403},
		"token and wrong password": {token: "alice", query: "username=alice&password=guess", want: 403},
		"old password":             {token: "alice", query: "username=alice&oldPassword=secret", want: 200},
		"password as credentials":  {query: "username=alice&password=secret", want: 200},
		"basic authentication":     {basic: "secret", query: "username=alice", want: 200},
		"admin for another user":   {token: "admin", query: "username=alice", want: 200},
	} {
		for _, path := range []string{request.AuthPrefix, request.AuthPrefix + "/users"} {
			s, f := newGuardedServer(t, func(o *Options) { o.StrictPasswordChange = true })
			req, w := httptest.NewRequest(http.MethodPut, path+"?newPassword=other&"+test.query, nil), httptest.NewRecorder()
			if test.token != "" {
				req.Header.Set("Authorization", "Bearer "+tokenOf(t, s, test.token))
			} else if test.basic != "" {
				req.SetBasicAuth("alice", test.basic)
			}
			before := len(f.proposed)
			s.Handler().ServeHTTP(w, req)
			if changed := len(f.proposed) > before; w.Code != test.want || changed != (test.want == 200) {
				t.Errorf("%s on %s: %d %s, changed %v", name, path, w.Code, w.Body, changed)
			}
		}
	}
}
