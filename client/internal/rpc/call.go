package rpc

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/snapshot"
)

// object is the JSON body of a request.
type object = map[string]any

// request is one unary call. op names it in errors and metrics, kind on the wire.
type request struct {
	op, kind string
	body     object
}

// message holds the fields that the client reads from any response or push.
type message struct {
	ResultCode, ErrorCode     int
	Message, RequestID, Type  string
	SupportAbilityNegotiation bool
	AbilityTable              map[string]bool
	Count                     int
	ServiceNames              []string
	Content, ContentType, MD5 string
	ChangedConfigs            []naming.ConfigName
	ServiceInfo               struct {
		snapshot.List
		GroupName string
	}
}

// statusUnregistered stands for "the server does not know this connection".
const statusUnregistered = http.StatusBadGateway

// httpStatus translates an error code, so that both protocols return the same errors.
func httpStatus(errorCode int) int {
	switch errorCode {
	case 301, -401:
		return statusUnregistered
	case 300, 503: // starting, overloaded
		return http.StatusServiceUnavailable
	case 302: // no handler for the type
		return http.StatusMethodNotAllowed
	}
	if errorCode >= 400 && errorCode < 500 {
		return errorCode
	}
	return http.StatusInternalServerError
}

func healthCheck() request { return request{op: "health", kind: "HealthCheckRequest", body: object{}} }

// Check sends a health check and retires the connection when that fails.
func (c *Conn) Check(ctx context.Context) {
	if _, err := c.invoke(ctx, healthCheck(), nil); err != nil && !lacksMemory(err) {
		c.retire(err)
	}
}

// lacksMemory reports whether rollcall had no room for a call, which says nothing against the connection.
func lacksMemory(err error) bool { return strings.Contains(err.Error(), "not enough request memory") }

// call sends an authenticated request about a service, or about a group when the name is empty.
func (c *Conn) call(ctx context.Context, name naming.ServiceName, r request) (message, error) {
	r.body["module"], r.body["namespace"] = "naming", c.opts.Namespace
	r.body["groupName"], r.body["serviceName"] = name.Group, name.Name
	resource := ""
	if name.Name != "" {
		resource = name.String()
	}
	return c.authorized(ctx, r, func() map[string]string { return c.opts.Credentials.Signature(resource) })
}

// authorized sends a request with the token or a signature. It retires the connection when the server
// has forgotten it.
func (c *Conn) authorized(ctx context.Context, r request, signature func() map[string]string) (m message, err error) {
	err = c.opts.Credentials.Authorized(ctx, func(token string) error {
		headers := signature()
		headers["app"] = c.opts.App
		if token != "" {
			headers["accessToken"] = token
		}
		m, err = c.invoke(ctx, r, headers)
		if e, ok := errors.AsType[*nacosapi.ServerError](err); ok && e.Status == statusUnregistered {
			c.retire(err)
		}
		return err
	})
	return m, err
}

// invoke sends one request. It retires the connection when no answer comes within Options.Timeout.
func (c *Conn) invoke(
	ctx context.Context, r request, headers map[string]string, more ...grpc.CallOption,
) (m message, err error) {
	// Cancellation instead of deadlines: gRPC may report a deadline before ctx does, and the
	// caller's impatience would be taken for the server's failure.
	attempt, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	defer context.AfterFunc(ctx, cancel)()
	defer time.AfterFunc(c.opts.Timeout, cancel).Stop()
	var answer envelope
	var declined bool
	if r.atMostOnce() {
		var reached peer.Peer // stays empty unless the call gets a stream
		more = append(more, grpc.Peer(&reached))
		defer func() {
			if err != nil && reached.Addr != nil && !declined {
				err = nacosapi.UnknownOutcome(err)
			}
		}()
	}
	err = c.channel.Invoke(attempt, "/Request/request", c.envelope(r.kind, headers, r.body), &answer, more...)
	if err == nil {
		err = json.Unmarshal(answer.body, &m)
	}
	switch {
	case err == nil && m.ResultCode == http.StatusOK:
		c.opts.Count(r.op, "200")
		return m, nil
	case err == nil:
		declined = declines(c.Rollcall, answer.kind, m)
		return m, c.serverError(r.op, statusOf(answer.kind, m), m.Message)
	case status.Code(err) == codes.ResourceExhausted:
		declined = true
		return m, c.serverError(r.op, http.StatusRequestEntityTooLarge, err.Error())
	case status.Code(err) == codes.Unavailable && lacksMemory(err):
		declined = true
		return m, c.serverError(r.op, http.StatusServiceUnavailable, err.Error())
	case ctx.Err() != nil:
		err = ctx.Err()
	case attempt.Err() != nil:
		err = context.DeadlineExceeded
		c.retire(err)
	default:
		c.retire(err)
	}
	c.opts.Count(r.op, "error")
	return m, fmt.Errorf("%s at %s: %w", r.op, c.addr, err)
}

func (c *Conn) serverError(op string, code int, text string) error {
	c.opts.Count(op, strconv.Itoa(code))
	return &nacosapi.ServerError{Op: op, Server: "grpc://" + c.addr, Status: code, Text: fmt.Sprintf("%.512s", text)}
}

func (c *Conn) envelope(kind string, headers map[string]string, body object) *envelope {
	text, _ := json.Marshal(body) // texts and finite numbers only: it cannot fail
	return &envelope{kind: kind, ip: c.ip, headers: headers, body: text}
}
