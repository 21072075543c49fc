// Package v2 answers the open API of Nacos 2: what its answers and errors look like and its
// routes of instances, services, clients, namespaces and operators. It starts no goroutines.
package v2

import (
	"net/http"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/registry/command"
)

// Fail answers an error in the envelope.
func Fail(r *request.Context, e *request.Error) {
	code := codeOf(e)
	b := encode.AppendInt(append(r.Buffer(), `{"code":`...), int64(code))
	b = encode.AppendString(append(b, `,"message":`...), messages[code])
	b = encode.AppendString(append(b, `,"data":`...), e.Text)
	r.Out = append(b, '}')
	_ = r.Write(e.Status, request.TypeJSON, r.Out)
}

// begin begins an answer; the data and a brace follow.
func begin(r *request.Context) []byte {
	return append(r.Buffer(), `{"code":0,"message":"success","data":`...)
}

// answerOK answers `"ok"`, answerTrue `true`, in the envelope.
func answerOK(r *request.Context) error { return r.JSON(append(begin(r), `"ok"}`...)) }

func answerTrue(r *request.Context) error { return r.JSON(append(begin(r), `true}`...)) }

// commit commits a command and answers `"ok"`.
func commit(r *request.Context, w request.Proposer, c command.Command) error {
	if _, err := w.Propose(r.Context(), c); err != nil {
		return err
	}
	return answerOK(r)
}

// WrongVerb is what the open API says of a verb that a path does not know.
func WrongVerb(r *request.Context) error {
	b := append(r.Buffer(), `{"code":500,"message":`...)
	b = encode.AppendString(b, "caused: Request method &#39;"+request.HtmlSafe.Replace(request.Shorten(r.Gin.Request.Method))+"&#39; not supported;")
	return r.Write(http.StatusInternalServerError, request.TypeJSON, append(b, `,"data":null}`...))
}
