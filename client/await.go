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
var ErrBehind = errors.New("not every consumer is known to have the change")

// awaitPause lies between two requests of a wait.
const awaitPause = 20 * time.Millisecond

// unbounded is what a server is told of a wait without a deadline: its own longest timeout.
const unbounded = 5 * time.Minute

// AwaitConsumers blocks until every consumer of a service holds a list with all changes so far, such as this
// client's Deregister, or until ctx ends. It needs the permission to read or to change the service, and rollcall's
// HTTP port. It cannot see DNS caches, or a cache behind a consumer's SDK.
//
// Errors: *InvalidError; ErrBehind, together with the context's error; a *ServerError that is Refused, as from Nacos;
// ErrUnavailable if no server responded before ctx ended; ErrClosed.
func (c *Client) AwaitConsumers(ctx context.Context, name ServiceName) error {
	name, err := naming.NormalName(name)
	if err != nil {
		return err
	}
	r, err := c.await(ctx, nacosapi.Wait{Name: name})
	c.logUnseen(name, r)
	return err
}

// WaitResult is what AwaitRemoval has not waited for.
type WaitResult struct {
	// LeftOut counts the consumers that may still have an instance, once for each instance.
	LeftOut int
	// Notes name up to 20 of those for each cause, and say what else the wait could not see. They are logged as warnings too.
	Notes []string
}

// AwaitRemoval blocks until no consumer can call some instances any more, after their deregistration or drain, or until
// ctx ends. They may belong to several services. Each of ignore leaves consumers out: "silent", "app=NAME", "agent=NAME"
// or "network=CIDR".
//
// Its needs and errors are those of AwaitConsumers. ErrBehind comes without waiting for ctx if an instance is served again,
// or if it was the last one of a consumer whose SDK ignores an empty list. The other instances are awaited even then.
func (c *Client) AwaitRemoval(ctx context.Context, instances []Key, ignore ...string) (result WaitResult, err error) {
	waits := make([]nacosapi.Wait, len(instances))
	for i, k := range instances {
		k, err := naming.NormalKey(k)
		if err != nil {
			return result, err
		}
		waits[i] = nacosapi.Wait{Name: ServiceName{Group: k.Group, Name: k.Service}, Instance: &k, Ignore: ignore}
	}
	last := make([]nacosapi.Rollout, len(waits))
	for i, w := range waits {
		var failed error
		last[i], failed = c.await(ctx, w)
		err = errors.Join(err, failed)
		if failed != nil && last[i].Failure == "" {
			break
		}
	}
	for i := 0; err == nil && i < len(waits)-1; i++ { // an instance may have returned during the later waits
		last[i], err = c.await(ctx, waits[i])
	}
	for i, r := range last {
		result.LeftOut, result.Notes = result.LeftOut+r.LeftOutTotal, append(result.Notes, c.logUnseen(waits[i].Name, r)...)
	}
	return result, err
}

// await repeats the request until the wait ends, and returns the last response.
func (c *Client) await(ctx context.Context, w nacosapi.Wait) (last nacosapi.Rollout, err error) {
	w.Timeout = unbounded
	if deadline, bounded := ctx.Deadline(); bounded {
		w.Timeout = max(time.Until(deadline), 0)
	}
	for responded := false; ; {
		r, err := c.api.AwaitRollout(ctx, w)
		switch {
		case err == nil && r.Done:
			return r, nil
		case err == nil && r.Failure != "":
			return r, fmt.Errorf("%s: %w: %s; %s", w.Name, ErrBehind, r.Failure, lacking(&r))
		case err == nil:
			last, w.Revision, responded = r, r.Revision, true
		case nacosapi.HasStatus(err, http.StatusNotFound):
			return last, fmt.Errorf("the server cannot tell which lists consumers have: %w", err)
		case !errors.Is(err, ErrUnavailable):
			return last, err
		}
		if backoff.Pause(ctx, awaitPause) {
			continue
		}
		if !responded {
			return last, err
		}
		return last, fmt.Errorf("%s: %w: %s: %w", w.Name, ErrBehind, lacking(&last), ctx.Err())
	}
}

// logUnseen warns of what a wait has not waited for, and returns those texts with the service's name.
func (c *Client) logUnseen(name ServiceName, r nacosapi.Rollout) (notes []string) {
	texts := r.Warnings
	if len(r.Lost) > 0 {
		texts = append(texts, "consumers of members that have long been silent were not counted: "+strings.Join(r.Lost, ", "))
	}
	if r.LeftOutTotal > 0 {
		parts := []string{fmt.Sprintf("consumers left out: %d", r.LeftOutTotal)}
		for _, one := range r.LeftOut {
			parts = append(parts, fmt.Sprintf("%s %q %q: %s", one.Address, one.App, one.Agent, one.LeftOutAs))
		}
		texts = append(texts, strings.Join(parts, "; "))
	}
	for _, text := range texts {
		c.opts.Logger.Warn(text, "service", name)
		notes = append(notes, name.String()+": "+text)
	}
	return notes
}

func lacking(r *nacosapi.Rollout) string {
	parts := []string{fmt.Sprintf("%d of %d have it", r.Current, r.Total)}
	for _, c := range r.Behind {
		parts = append(parts, fmt.Sprintf("%s %q: %s", c.Address, c.App, c.Reason))
	}
	return strings.Join(append(parts, r.Incomplete...), "; ")
}
