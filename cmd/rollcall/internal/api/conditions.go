package api

import (
	"context"
	"errors"
	"net/http"
)

// maxRereads bounds how often a change starts again because others keep changing its target.
const maxRereads = 5

// Unchanged is the condition that something still is as it was read. It is nil if a node of 1.4.0 has sent no tag.
func Unchanged(exists bool, tag uint64) *uint64 {
	if exists && tag == 0 {
		return nil
	}
	return &tag
}

// IsOutdated reports whether the condition of a write has failed.
func IsOutdated(err error) bool { return Status(err) == http.StatusPreconditionFailed }

// Rereading repeats a change, which must read its target each time, until nobody has come between its read and its write.
func Rereading(change func() error) (err error) {
	for range maxRereads {
		if err = change(); !IsOutdated(err) {
			break
		}
	}
	return err
}

// doIfTag leaves the condition out for a node of 1.4.0 that refuses it.
func (c *Client) doIfTag(ctx context.Context, r Request, answer any) error {
	tag := *r.IfTag
	r.IfTag = nil
	conditional := r
	conditional.Header = IfMatch(tag)
	err := c.Do(ctx, conditional, answer)
	if refusal, is := errors.AsType[*Error](err); is && refusal.Field == "If-Match" {
		return c.Do(ctx, r, answer)
	}
	return err
}
