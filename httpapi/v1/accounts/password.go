package accounts

import (
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// provePresentPassword refuses, under StrictPasswordChange, a change of the caller's own
// password unless the request holds the present one: as oldPassword, or as its credentials.
// A wrong one is slowed and audited like a login.
func (h *Accounts) provePresentPassword(r *request.Context, user string) error {
	if !h.StrictPasswordChange || user != r.Caller.Name {
		return nil
	}
	password, _ := r.Params.Get("oldPassword")
	if password == "" {
		password = credentialPassword(r)
	}
	if password == "" {
		return &request.Error{Status: http.StatusForbidden, Bare: true,
			Text: "changing your own password needs the present one: send it as oldPassword"}
	}
	id, err := h.Authenticate(r, auth.Credentials{User: user, Password: password})
	if auth.Refused(err) || id.APIToken() != "" || err == nil && id.Name != user {
		return &request.Error{Status: http.StatusForbidden, Bare: true, Text: "the old password is wrong"}
	}
	return err
}

// credentialPassword is the caller's password among the credentials of a request, "" if there is none.
// Beside a token, a Basic header may be meant for a proxy.
func credentialPassword(r *request.Context) string {
	if password := r.Gin.GetHeader("Password"); password != "" && r.Gin.GetHeader("Username") == r.Caller.Name {
		return password
	}
	parameter, _ := r.Params.Get("password")
	_, byToken := r.Caller.Login()
	if user, password, _ := r.Gin.Request.BasicAuth(); user == r.Caller.Name && (!byToken || parameter == "") {
		return password
	}
	return parameter
}
