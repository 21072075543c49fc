package nacosapi

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

const (
	// maxAnswer bounds what is read of an answer: far above a list of 20,000 instances.
	maxAnswer = 64 << 20
	// maxErrorText is how much of a refusal is kept.
	maxErrorText = 512
	// maxQuery is the longest encoded query: Nacos 1.4.4 to 1.4.8 lose the form of a POST, and all servers
	// bound the request line at 8 KiB or more.
	maxQuery = 4 << 10
	// firstPause and longestPause are between two rounds over all servers.
	firstPause   = 100 * time.Millisecond
	longestPause = time.Second
)

// call is one request as any server may answer it.
type call struct {
	op     string
	method string
	path   string // below the context path
	query  url.Values
	form   url.Values // only for POST and PUT
	agent  string     // User-Agent other than the client's own
	once   bool       // one round over the servers instead of rounds until the deadline
	open   bool       // goes without a token
	native string     // for a route of rollcall's own, which has no context path: the service to sign
	first  string     // the base URL of a server to ask out of turn

	header map[string]string
	config bool          // about configurations, which have a signature of their own
	hold   time.Duration // how long the server may wait before it responds
	// status, if not nil, returns the status that a response stands for.
	status func(resp *http.Response, body []byte) int
	// atMostOnce marks a write that is repeated only after a request that is proven to have had no effect.
	atMostOnce bool
	// lastResort, if not nil, reports that a reply counts only if no working server has another.
	lastResort func(reply) bool
}

// reply is a success.
type reply struct {
	body   []byte
	index  uint64 // X-Rollcall-Index; 0 where the server is another
	from   *server
	header http.Header
}

// do asks servers in turn until one answers; see Retry.
func (a *API) do(ctx context.Context, q call) (r reply, err error) {
	err = a.Retry(ctx, q.op, q.once, func(ctx context.Context) (err error) {
		r, err = a.round(ctx, q)
		return err
	})
	return r, err
}

// Retry repeats attempt until it succeeds or Options.Timeout is over; with once it makes one attempt.
// It stops after an attempt that fails with naming.ErrOutcomeUnknown, which its error then matches too.
// Errors: *ServerError when the answer is a refusal or rights are lacking, ErrClosed once the API
// has ended, otherwise naming.ErrUnavailable with the last failure, which may be the context's.
func (a *API) Retry(ctx context.Context, op string, once bool, attempt func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, a.opts.Timeout)
	defer cancel()
	defer context.AfterFunc(a.ctx, cancel)()
	var last error
	for pause := firstPause; ctx.Err() == nil && a.ctx.Err() == nil; pause = min(2*pause, longestPause) {
		err := attempt(ctx)
		if err == nil || Refused(err) || Denied(err) { // rights do not change within a call
			return err
		}
		if last = telling(ctx, last, err); once || errors.Is(err, naming.ErrOutcomeUnknown) {
			break
		}
		backoff.Pause(ctx, pause)
	}
	if a.ctx.Err() != nil && errors.Is(last, naming.ErrOutcomeUnknown) {
		return fmt.Errorf("%s: %w: %w", op, naming.ErrClosed, last)
	} else if a.ctx.Err() != nil {
		return fmt.Errorf("%s: %w", op, naming.ErrClosed)
	}
	return fmt.Errorf("%s: %w: %w", op, naming.ErrUnavailable, cmp.Or(last, ctx.Err()))
}

// telling picks the error to report: one that our own deadline caused says less than the one before,
// unless it leaves the outcome of a write open.
func telling(ctx context.Context, before, now error) error {
	if ctx.Err() != nil && before != nil && !errors.Is(now, naming.ErrOutcomeUnknown) {
		return before
	}
	return now
}

// round asks each server once, until one answers or refuses.
func (a *API) round(ctx context.Context, q call) (_ reply, last error) {
	if err := a.awaitServers(ctx); err != nil {
		return reply{}, err
	}
	var spare *reply
	for _, at := range a.servers.orderFrom(q.first) {
		if spare != nil && at.hasFailed() {
			continue
		}
		r, err := a.ask(ctx, at, q)
		if err == nil && q.lastResort != nil && q.lastResort(r) {
			spare = new(r)
			continue
		}
		if err == nil || Refused(err) || errors.Is(err, naming.ErrOutcomeUnknown) {
			return r, err
		}
		if last = telling(ctx, last, err); ctx.Err() != nil {
			break
		}
	}
	if spare != nil {
		return *spare, nil
	}
	return reply{}, last
}

// ask sends the call to one server, with the token unless the call is open.
func (a *API) ask(ctx context.Context, at *server, q call) (r reply, err error) {
	if q.open {
		return a.send(ctx, at, q, "")
	}
	err = a.Authorized(ctx, func(token string) (err error) {
		r, err = a.send(ctx, at, q, token)
		return err
	})
	return r, err
}

// send is one request to one server; it keeps the server's mark and the metrics.
func (a *API) send(ctx context.Context, at *server, q call, token string) (_ reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, q.hold+a.opts.AttemptTimeout)
	defer cancel()
	req, err := a.request(ctx, at, q, token)
	if err != nil {
		return reply{}, err
	}
	if q.atMostOnce {
		var d delivery
		req, q.status = req.WithContext(d.trace(ctx)), d.observe(q.status)
		defer func() { err = d.classify(err) }()
	}
	resp, err := a.http.Do(req)
	if err != nil {
		if ctx.Err() == nil || errors.Is(ctx.Err(), context.DeadlineExceeded) {
			at.failed(time.Now())
		}
		a.opts.Count(q.op, "error")
		return reply{}, fmt.Errorf("%s at %s: %w", q.op, at.base, withoutURL(err))
	}
	defer resp.Body.Close()
	return a.receive(at, q, resp)
}

// receive reads a response.
func (a *API) receive(at *server, q call, resp *http.Response) (reply, error) {
	a.opts.Count(q.op, strconv.Itoa(resp.StatusCode))
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxAnswer+1))
	if q.status != nil {
		resp.StatusCode = q.status(resp, body)
	}
	switch {
	case resp.StatusCode != http.StatusOK:
		if resp.StatusCode >= 500 && resp.StatusCode != http.StatusGatewayTimeout {
			at.failed(time.Now())
		}
		return reply{}, &ServerError{Op: q.op, Server: at.base, Status: resp.StatusCode, Text: errorText(body)}
	case err != nil:
		at.failed(time.Now())
		return reply{}, fmt.Errorf("%s at %s: %w", q.op, at.base, err)
	case len(body) > maxAnswer:
		return reply{}, fmt.Errorf("%s at %s: answer over %d bytes", q.op, at.base, maxAnswer)
	}
	at.works()
	index, _ := strconv.ParseUint(resp.Header.Get("X-Rollcall-Index"), 10, 64)
	return reply{body: body, index: index, from: at, header: resp.Header}, nil
}

func (a *API) request(ctx context.Context, at *server, q call, token string) (*http.Request, error) {
	target := at.base + a.opts.ContextPath + q.path
	var inQuery, inHeader map[string]string
	if q.config {
		inHeader = a.ConfigSignature(q.query.Get("tenant"), q.query.Get("group"))
	} else if q.native != "" {
		target, inQuery = at.base+q.path, a.Signature(q.native)
	} else {
		inQuery = a.Signature(q.query.Get("serviceName"))
	}
	query, form := signed(q.query, inQuery), q.form.Encode()
	if (q.method == http.MethodPost || q.method == http.MethodPut) && len(query) > maxQuery {
		query, form = "", strings.Trim(query+"&"+form, "&")
	}
	if query != "" {
		target += "?" + query
	}
	var body io.Reader
	if form != "" {
		body = strings.NewReader(form)
	}
	req, err := http.NewRequestWithContext(ctx, q.method, target, body)
	if err != nil {
		return nil, err
	}
	if form != "" {
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for _, header := range []map[string]string{q.header, inHeader} {
		for name, value := range header {
			req.Header.Set(name, value)
		}
	}
	a.headers(req, q.agent, token)
	return req, nil
}

func (a *API) headers(req *http.Request, agent, token string) {
	req.Header.Set("User-Agent", cmp.Or(agent, a.opts.UserAgent))
	req.Header.Set("Client-Version", "rollcall-go:v"+a.opts.Version)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
}

// unreadable is the error of a success that says nothing.
func unreadable(op string, r reply, err error) error {
	return fmt.Errorf("%s at %s: %w: %w", op, r.from.base, naming.ErrUnavailable, err)
}

// withoutURL takes the address, whose query may be long, off an error of net/http.
func withoutURL(err error) error {
	if e, ok := errors.AsType[*url.Error](err); ok {
		return e.Err
	}
	return err
}

func errorText(body []byte) string {
	return strings.ToValidUTF8(strings.TrimSpace(string(body[:min(len(body), maxErrorText)])), "?")
}
