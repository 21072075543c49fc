package link

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"syscall"
	"unicode"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/system/hostdial"
	"github.com/rollcall-io/rollcall/internal/traffic/mirror"
)

// nodeHeader is in the responses of every release.
const nodeHeader = "X-Rollcall-Node"

// Failure is why the other cluster has not served a request.
type Failure struct {
	Problem string
	// Unreachable says that the settings may be right.
	Unreachable bool
	// NoMirror says that the other cluster has refused a wait because it lacks the link or the mirror.
	NoMirror bool
	// silent says that nothing shows a running node, or may yet: there was no response, or only one from a proxy.
	silent bool
}

func (f *Failure) Error() string { return f.Problem }

// plain makes another server's words fit for a record.
func plain(text string) string {
	return strings.Join(strings.FieldsFunc(strings.ToValidUTF8(text[:min(len(text), mirror.MaxText)], ""), func(r rune) bool { return !unicode.IsPrint(r) }), " ")
}

func describe(err error) *Failure {
	if f, is := errors.AsType[*Failure](err); is {
		return f
	}
	if bad, is := errors.AsType[*tls.CertificateVerificationError](err); is {
		return &Failure{Problem: fmt.Sprintf("its certificate is not accepted (%v): check ca-file, and the names in the certificate", bad.Err)}
	}
	if _, is := errors.AsType[tls.RecordHeaderError](err); is {
		return &Failure{Problem: "this port does not speak TLS: check the port, or use http://"}
	}
	if lookup, is := errors.AsType[*net.DNSError](err); is {
		return failedLookup(lookup, hostdial.Pending(err))
	}
	op, isOp := errors.AsType[*net.OpError](err)
	switch {
	case isOp && op.Op == "remote error":
		return &Failure{Problem: fmt.Sprintf("it refuses the TLS connection (%v): check that this is its HTTP port, and cert-file and key-file", op.Err)}
	case errors.Is(err, syscall.ECONNREFUSED):
		return noResponse("connection refused: the node is down, or the address is wrong")
	case errors.Is(err, context.DeadlineExceeded), isOp && op.Timeout():
		return noResponse("no response: the node or the network is down, or the address is wrong")
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, syscall.ECONNRESET):
		return noResponse("the connection was closed: the node has stopped, or this is not its HTTP port")
	case strings.Contains(err.Error(), "malformed HTTP"): // net/http has no type for it
		return &Failure{Problem: "this is not an HTTP port of rollcall"}
	case isOp:
		err = op.Err
	}
	return noResponse(err.Error())
}

// failedLookup is no silence while the lookup may yet succeed: a wait must not leave out a running cluster for a slow name server.
func failedLookup(lookup *net.DNSError, pending bool) *Failure {
	f := noResponse(fmt.Sprintf("the DNS lookup of its name has failed (%s): check the name servers of this node", lookup.Err))
	switch {
	case lookup.IsNotFound:
		f.Problem = "its name has no address: add it to DNS, or correct servers"
	case lookup.IsTimeout:
		f.Problem = "the DNS lookup of its name is slow or gets no response: check the name servers of this node"
	}
	f.silent = !pending
	return f
}

func noResponse(problem string) *Failure {
	return &Failure{Problem: problem, Unreachable: true, silent: true}
}

// lacksMirror knows the refusals by their words, since older releases give them no code of their own.
func lacksMirror(e apiv1.Error) bool {
	return e.Field == "link" || strings.Contains(e.Message, "has no links yet") || strings.Contains(e.Message, "has 0 mirrors there")
}

// refusal takes the namespace that the request has named, or "".
func refusal(response *http.Response, hasToken bool, namespace string) *Failure {
	var refused apiv1.ErrorResponse
	body, _ := io.ReadAll(io.LimitReader(response.Body, 4096)) // the status is enough
	native := json.Unmarshal(body, &refused) == nil && refused.Error.Code != ""
	f, status := &Failure{Problem: refused.Error.Message}, response.StatusCode
	f.Unreachable = status >= http.StatusInternalServerError || status == http.StatusTooManyRequests
	switch {
	case status == http.StatusNotFound && (native || response.Header.Get(nodeHeader) != ""):
		f.Problem = "it runs a release without links: upgrade all members of that cluster"
		f.NoMirror = true
	case !native && response.TLS == nil && strings.Contains(strings.ToLower(string(body)), "https") && status/100 == 4:
		f.Problem = "it requires TLS: use https:// in servers, and ca-file for a private CA"
		if hasToken {
			f.Problem += "; the token has been sent unencrypted"
		}
	case !native:
		f.Problem = fmt.Sprintf("the response (status %d) is not from rollcall: check the address, and any proxy in between", status)
		f.silent = response.Header.Get(nodeHeader) == ""
	case status == http.StatusUnauthorized && !hasToken:
		f.Problem = "it has accounts: create an API token there, and name its file in token-file"
	case status == http.StatusUnauthorized:
		f.Problem = "it refuses the token in token-file as wrong, expired or revoked: create an API token in that cluster"
	case status == http.StatusForbidden && namespace != "":
		f.Problem = "the token may not read namespace " + namespace + ": check the spelling in mirror, or give the link a token with r for all of it"
	default:
		f.NoMirror = lacksMirror(refused.Error)
	}
	return f
}
