package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
	"time"

	"github.com/rollcall-io/rollcall/internal/system/clock"
)

// roundPause separates two rounds over all nodes.
const roundPause = 250 * time.Millisecond

// failover tries the nodes in turn until one answers or refuses for good. It starts another
// round while some node is reachable and time is left. take consumes a successful response
// within the time of the attempt.
func (c *Client) failover(ctx context.Context, r Request, take func(*http.Response) error) (*http.Response, error) {
	timeout := cmp.Or(r.Timeout, c.cfg.Timeout)
	deadline, first := time.Now().Add(timeout), int(c.first.Load())
	repeatable := r.reads() || r.Repeatable
	if repeatable {
		timeout = c.share(timeout)
	}
	if _, err := encode(r.Body); err != nil { // no node is at fault
		return nil, err
	}
	failures := make([]error, len(c.bases))
	for {
		reachable := false
		for i := range c.bases {
			node := (first + i) % len(c.bases)
			resp, sent, err := c.attempt(ctx, c.bases[node], r, timeout+r.Hold, take)
			if err == nil {
				c.first.Store(int64(node))
				return resp, nil
			}
			if final := finalError(err, sent && !repeatable); final != nil {
				return nil, final
			}
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			reachable = reachable || sent
			failures[node] = fmt.Errorf("  %s: %w", c.bases[node], err)
		}
		if !reachable || c.once.Load() || time.Until(deadline) < roundPause || !clock.Sleep(ctx, roundPause) {
			return nil, unavailable(failures, reachable, r.reads() && !r.Local && !c.cfg.Stale)
		}
	}
}

// share is the part of a timeout that one node gets, so that a node that hangs leaves time for the others.
func (c *Client) share(timeout time.Duration) time.Duration {
	return timeout / time.Duration(min(len(c.bases), 3))
}

// finalError returns the error that ends a request, or nil if another attempt is safe and
// may succeed. written says that a write may have reached the node.
func finalError(err error, written bool) error {
	refusal, answered := errors.AsType[*Error](err)
	switch {
	case answered && !refusal.temporary(), errors.Is(err, ErrPlainText):
		return err
	case rejectedByTLS(err):
		return fmt.Errorf("%w: check the scheme of --addr, --ca-file, --cert-file and --key-file, and variables such as ROLLCALL_CA_FILE", err)
	case written && (!answered || !refusal.notApplied()):
		return fmt.Errorf("%w: %w\nThe change may or may not have been made: check before you repeat it",
			ErrOutcomeUnknown, err)
	}
	return nil
}

// attempt sends r to one node. sent is false only if no byte of it can have left.
func (c *Client) attempt(ctx context.Context, base string, r Request, timeout time.Duration,
	take func(*http.Response) error,
) (resp *http.Response, sent bool, err error) {
	var connected atomic.Bool
	trace := &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { connected.Store(true) }}
	ctx, cancel := context.WithCancelCause(ctx)
	timer := time.AfterFunc(timeout, func() {
		cancel(fmt.Errorf("no answer within %s", timeout.Round(time.Millisecond)))
	})
	defer timer.Stop()
	root, err := c.root(ctx, base)
	if err != nil {
		cancel(nil)
		_, reached := errors.AsType[*Error](err)
		return nil, reached && r.reads(), withoutURL(err)
	}
	req, err := c.build(httptrace.WithClientTrace(ctx, trace), root, r)
	if err == nil {
		resp, err = c.http.Do(req)
	}
	if err != nil {
		cancel(nil)
		return nil, connected.Load(), withoutURL(err)
	}
	resp.Body = cancelOnClose{resp.Body, cancel}
	if resp.StatusCode >= http.StatusMultipleChoices {
		defer resp.Body.Close()
		return nil, true, readError(resp)
	}
	return resp, true, take(resp)
}

// cancelOnClose releases the context of a request together with its response body.
type cancelOnClose struct {
	io.ReadCloser
	cancel context.CancelCauseFunc
}

func (b cancelOnClose) Close() error {
	defer b.cancel(nil)
	return b.ReadCloser.Close()
}
