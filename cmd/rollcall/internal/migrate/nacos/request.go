package nacos

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/singleflight"
)

// maxAnswer bounds an answer, in bytes.
const maxAnswer = 64 << 20

// ErrUnavailable says that no node of the source could serve a request.
var ErrUnavailable = errors.New("the source is unavailable")

// errBeta says that a read of a tag was given the beta content, which Nacos prefers for the beta's addresses.
var errBeta = errors.New("the beta content in place of a tag's")

// Error is a refusal by the server, or an answer that cannot be understood.
type Error struct {
	Path    string
	Status  int
	Message string
}

// Error names the route and quotes the start of the answer.
func (e *Error) Error() string {
	return fmt.Sprintf("the source answered %s with %d: %.200s", e.Path, e.Status, strings.TrimSpace(e.Message))
}

// IsRefusal reports whether err is an *Error: the server works, but not for this request.
func IsRefusal(err error) bool {
	_, refused := errors.AsType[*Error](err)
	return refused
}

// IsDenied reports whether the server refused the credentials or the permission.
func IsDenied(err error) bool { return hasStatus(err, http.StatusUnauthorized, http.StatusForbidden) }

// LacksRoute reports whether the server does not have a route, as a Nacos that runs only for naming.
func LacksRoute(err error) bool {
	return hasStatus(err, http.StatusNotFound, http.StatusNotImplemented)
}

func hasStatus(err error, statuses ...int) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && slices.Contains(statuses, e.Status)
}

// isAbsent reports whether a service or cluster does not exist. The status varies between
// 400, 404 and 500, and a 404 of a proxy must not count, so the text decides.
func isAbsent(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && (strings.Contains(e.Message, " is not found!") || strings.Contains(e.Message, "service not found"))
}

// login holds the access token.
type login struct {
	token  atomic.Value // string
	flight singleflight.Group
}

// logIn fetches a new token. Concurrent callers share one request.
func (c *Client) logIn(ctx context.Context) (string, error) {
	token, err, _ := c.login.flight.Do("", func() (any, error) {
		form := url.Values{"username": {c.cfg.User}, "password": {c.cfg.Password}}
		body, err := c.failover(ctx, http.MethodPost, "/v1/auth/users/login", form, "")
		if hasStatus(err, http.StatusNotFound, http.StatusGone, http.StatusNotImplemented) {
			body, err = c.failover(ctx, http.MethodPost, "/v3/auth/user/login", form, "")
		}
		if err != nil && !IsRefusal(err) {
			return "", err
		}
		if hasStatus(err, http.StatusNotFound) {
			return "", unknownServer(c.cfg.Bases[c.first.Load()])
		}
		var answer struct{ AccessToken string }
		if json.Unmarshal(body, &answer) != nil || answer.AccessToken == "" { // Nacos 3 refuses with a 500
			return "", &Error{"the login", http.StatusForbidden, "user " + c.cfg.User + " was not accepted"}
		}
		c.login.token.Store(answer.AccessToken)
		return answer.AccessToken, nil
	})
	return token.(string), err
}

// emptyBody is the message of the *Error for a response without the JSON that it should have.
const emptyBody = "an empty body"

// read is a GET within the rate limit.
func (c *Client) read(ctx context.Context, path string, params url.Values) ([]byte, error) {
	if err := c.limiter.Wait(ctx); err != nil {
		return nil, err
	}
	return c.send(ctx, http.MethodGet, path, params)
}

// get decodes a JSON answer, without the envelope if it has one.
func (c *Client) get(ctx context.Context, path string, params url.Values, answer any) error {
	body, err := c.read(ctx, path, params)
	if err != nil {
		return err
	}
	if len(body) == 0 {
		return &Error{path, http.StatusOK, emptyBody}
	}
	var envelope struct {
		Code *int
		Data json.RawMessage
	}
	data := body
	if json.Unmarshal(body, &envelope) == nil && envelope.Code != nil {
		if data = envelope.Data; *envelope.Code != 0 && *envelope.Code != http.StatusOK {
			return &Error{path, http.StatusOK, string(body)}
		}
	}
	if err := json.Unmarshal(data, answer); err != nil {
		return &Error{path, http.StatusOK, err.Error()}
	}
	return nil
}

// send makes a request without regard to the rate limit, and replaces a token that is refused.
func (c *Client) send(ctx context.Context, method, path string, params url.Values) ([]byte, error) {
	token, _ := c.login.token.Load().(string)
	body, err := c.failover(ctx, method, path, params, token)
	if !IsDenied(err) || c.cfg.User == "" {
		return body, err
	}
	if token, err = c.logIn(ctx); err != nil {
		return nil, err
	}
	return c.failover(ctx, method, path, params, token)
}

// failover tries each node once. A change of an instance goes to one node only: by the time
// that node has failed, the check before the change is too old.
func (c *Client) failover(ctx context.Context, method, path string, params url.Values, token string) ([]byte, error) {
	var failures []string
	first, nodes := int(c.first.Load()), len(c.cfg.Bases)
	for i := range nodes {
		node := (first + i) % nodes
		status, body, err := c.attempt(ctx, method, c.cfg.Bases[node]+path, params, token)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if errors.Is(err, errBeta) {
			return nil, err
		}
		if err == nil {
			c.first.Store(int64(node))
			if status != http.StatusOK {
				return nil, &Error{path, status, string(body)}
			}
			return body, nil
		}
		failures = append(failures, c.cfg.Bases[node]+": "+err.Error())
		if method != http.MethodGet && strings.HasSuffix(path, "/ns/instance") {
			break
		}
	}
	return nil, fmt.Errorf("%w: %s", ErrUnavailable, strings.Join(failures, "; "))
}

// attempt returns an error if the node cannot serve at present.
func (c *Client) attempt(ctx context.Context, method, target string, params url.Values, token string,
) (status int, body []byte, err error) {
	form := params.Encode()
	if method == http.MethodGet || method == http.MethodDelete {
		target, form = target+"?"+form, ""
	} else { // a Nacos cluster routes by the query; long and secret values belong in the body
		query, rest := split(params, "metadata", "beat", "password", "content", "schema")
		target, form = target+"?"+query.Encode(), rest.Encode()
	}
	req, err := http.NewRequestWithContext(ctx, method, target, strings.NewReader(form))
	if err != nil {
		return 0, nil, err
	}
	req.Header.Set("User-Agent", "rollcall-cli")
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded;charset=UTF-8")
	if md5 := params.Get("casMd5"); md5 != "" { // Nacos reads it only from the header
		req.Header.Set("casMd5", md5)
	}
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return 0, nil, errors.Unwrap(err) // without the URL
	}
	defer resp.Body.Close()
	if resp.Header.Get("X-Rollcall-Node") != "" {
		c.rollcall.Store(true)
	}
	if params.Has("tag") && resp.Header.Get("isBeta") == "true" {
		return resp.StatusCode, nil, errBeta
	}
	body, err = io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
	if resp.StatusCode >= http.StatusBadGateway || resp.StatusCode == http.StatusTooManyRequests {
		err = fmt.Errorf("%s: %.120s", resp.Status, strings.TrimSpace(string(body)))
	}
	return resp.StatusCode, body, err
}

func split(params url.Values, names ...string) (others, named url.Values) {
	others, named = url.Values{}, url.Values{}
	for name, values := range params {
		if slices.Contains(names, name) {
			named[name] = values
		} else {
			others[name] = values
		}
	}
	return others, named
}
