package nacosapi

import (
	"errors"
	"fmt"
)

// ServerError is an answer that is no success: any status but 200, and whatever is not
// "ok" where that is the only good answer, for which Status is 502. It comes as a pointer,
// for errors.As.
type ServerError struct {
	Op     string // register, deregister, beat, list, watch, names, status, login, or config_ and read, publish, delete or listen
	Server string // base URL without credentials
	Status int    // of HTTP, or the nearest to a gRPC error code
	Text   string // the beginning of the body, 512 bytes at most
}

// Error tells who refused what and why.
func (e *ServerError) Error() string {
	return fmt.Sprintf("%s at %s: %d %s", e.Op, e.Server, e.Status, e.Text)
}

// Refused tells that the server has understood and said no, so that asking again, there
// or elsewhere, gives the same: 4xx, except 408 and 429, which pass, and 401 and 403 of
// all but a login, since rights change. Redirects and 5xx are no refusals.
func (e *ServerError) Refused() bool {
	switch e.Status {
	case 401, 403:
		return e.Op == opLogin // rights change, a wrong password does not
	case 408, 429:
		return false
	}
	return e.Status >= 400 && e.Status < 500
}

// Refused tells whether an error is a *ServerError that is Refused.
func Refused(err error) bool {
	var e *ServerError
	return errors.As(err, &e) && e.Refused()
}

// Denied tells that the server refuses for lack of rights.
func Denied(err error) bool {
	var e *ServerError
	return errors.As(err, &e) && (e.Status == 401 || e.Status == 403)
}
