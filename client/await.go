package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// ErrBehind says that not every consumer is known to hold a change. The error's text names those that do not, or
// says why some may be missing.
var ErrBehind = errors.New("not every consumer is known to hold the change")

// awaitPause lies between two requests of AwaitConsumers.
const awaitPause = 20 * time.Millisecond

// AwaitConsumers blocks until every consumer of a service holds a list with all changes so far, such as this
// client's Deregister, or until ctx ends. It needs the permission to read or to change the service, and rollcall's
// HTTP port. It cannot see DNS caches, or a cache behind a consumer's SDK.
//
// Errors: *InvalidError; ErrBehind, together with the context's error; a *ServerError that is Refused, as from Nacos or
// from rollcall 1.0.0; ErrUnavailable if no server responded before ctx ended; ErrClosed.
func (c *Client) AwaitConsumers(ctx context.Context, name ServiceName) error {
	name, err := naming.NormalName(name)
	if err != nil {
		return err
	}
	var last *nacosapi.Rollout
	for revision := uint64(0); ; {
		r, err := c.api.AwaitRollout(ctx, name, revision)
		switch {
		case err == nil && r.Done:
			for _, warning := range r.Warnings {
				c.opts.Logger.Warn(warning, "service", name)
			}
			if len(r.Lost) > 0 {
				c.opts.Logger.Warn("consumers of members that have long been silent were not counted", "service", name, "members", r.Lost)
			}
			return nil
		case err == nil:
			last, revision = &r, r.Revision
		case nacosapi.HasStatus(err, http.StatusNotFound):
			return fmt.Errorf("the server cannot tell what consumers hold: %w", err)
		case !errors.Is(err, ErrUnavailable):
			return err
		}
		if backoff.Pause(ctx, awaitPause) {
			continue
		}
		if last == nil {
			return err
		}
		return fmt.Errorf("%s: %w: %s: %w", name, ErrBehind, lacking(last), ctx.Err())
	}
}

func lacking(r *nacosapi.Rollout) string {
	parts := []string{fmt.Sprintf("%d of %d have it", r.Current, r.Total)}
	for _, c := range r.Behind {
		parts = append(parts, fmt.Sprintf("%s %q: %s", c.Address, c.App, c.Reason))
	}
	return strings.Join(append(parts, r.Incomplete...), "; ")
}
