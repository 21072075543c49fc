package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxAnswer bounds a JSON answer, in bytes.
const maxAnswer = 256 << 20

// Request is one call of the API.
type Request struct {
	Method string // GET if empty
	Path   string // escaped, with /api/v1; see Path
	Query  url.Values
	Header http.Header
	// IfTag makes a write fail with 412 unless its target has this tag. It takes the place of Header; see Unchanged.
	IfTag *uint64
	// Body is sent as JSON. Upload instead opens a raw body, once for each attempt.
	Body   any
	Upload func() (io.ReadCloser, error)
	// Local marks a read that needs no leader, whatever Config.Stale says.
	Local bool
	// Salvage lets a stale read be served by a node that a recovery has replaced, if it is the only one named.
	// Among several, such a node refuses, so that the read goes on to the recovered cluster.
	Salvage bool
	// Repeatable marks a write that does no harm when it is applied twice, such as a beat.
	Repeatable bool
	// Timeout replaces Config.Timeout, for calls that take long.
	Timeout time.Duration
	// Hold is how long the node may hold a long poll. It extends each attempt.
	Hold time.Duration
}

// Path escapes the segments and joins them below /api/v1.
func Path(segments ...string) string {
	var b strings.Builder
	b.WriteString("/api/v1")
	for _, s := range segments {
		b.WriteString("/" + url.PathEscape(s))
	}
	return b.String()
}

// Query makes parameters of names and values in turn. It leaves out empty values.
func Query(pairs ...string) url.Values {
	q := url.Values{}
	for i := 0; i+1 < len(pairs); i += 2 {
		if pairs[i+1] != "" {
			q.Add(pairs[i], pairs[i+1])
		}
	}
	return q
}

func (r Request) reads() bool { return r.Method == "" || r.Method == http.MethodGet }

// Get reads path into the value that answer points to; see Do.
func (c *Client) Get(ctx context.Context, path string, query url.Values, answer any) error {
	return c.Do(ctx, Request{Path: path, Query: query}, answer)
}

// Do sends r and decodes the JSON answer, unless answer is nil. The error is an *Error for a
// refusal, or matches ErrUnavailable or ErrOutcomeUnknown.
func (c *Client) Do(ctx context.Context, r Request, answer any) error {
	if r.IfTag != nil {
		return c.doIfTag(ctx, r, answer)
	}
	var body []byte
	resp, err := c.failover(ctx, r, func(resp *http.Response) (err error) {
		defer resp.Body.Close()
		body, err = io.ReadAll(io.LimitReader(resp.Body, maxAnswer))
		return err
	})
	if err != nil || answer == nil || resp.StatusCode == http.StatusNoContent {
		return err
	}
	if err := json.Unmarshal(body, answer); err != nil {
		return fmt.Errorf("answer of %s: %w (is it a rollcall node?)", resp.Request.URL.Host, err)
	}
	return nil
}

// Open sends r and returns a successful response, whose body the caller must close. The
// timeout ends with the response headers; only ctx bounds the body. Errors are those of Do.
func (c *Client) Open(ctx context.Context, r Request) (*http.Response, error) {
	return c.failover(ctx, r, func(*http.Response) error { return nil })
}

func (c *Client) build(ctx context.Context, base string, r Request) (*http.Request, error) {
	body, contentType, err := r.content()
	if err != nil {
		return nil, err
	}
	req, err := http.NewRequestWithContext(ctx, cmp.Or(r.Method, http.MethodGet), base+r.Path, body)
	if err != nil {
		return nil, err
	}
	req.URL.RawQuery = r.Query.Encode()
	req.Header.Set("User-Agent", cmp.Or(c.agent, "rollcall-cli"))
	if body != nil {
		req.Header.Set("Content-Type", contentType)
	}
	if r.reads() && !r.Local && !c.cfg.Stale {
		req.Header.Set("X-Rollcall-Consistency", "linearizable")
	}
	if r.Salvage && c.cfg.Stale && len(c.bases) == 1 {
		req.Header.Set(apiv1.SalvageHeader, "true")
	}
	if c.cfg.Token != "" {
		req.Header.Set("Authorization", "Bearer "+c.cfg.Token)
	} else if c.cfg.User != "" {
		req.SetBasicAuth(c.cfg.User, c.cfg.Password)
	}
	maps.Copy(req.Header, r.Header)
	return req, nil
}

func (r Request) content() (body io.Reader, contentType string, err error) {
	switch {
	case r.Upload != nil:
		body, err = r.Upload()
		return body, "application/octet-stream", err
	case r.Body != nil:
		raw, err := encode(r.Body)
		return bytes.NewReader(raw), "application/json", err
	}
	return nil, "", nil
}

// IfMatch is the header of a write that applies only to this revision; 0 means that the
// resource must not exist.
func IfMatch(revision uint64) http.Header {
	return http.Header{"If-Match": {fmt.Sprintf(`"%d"`, revision)}}
}
