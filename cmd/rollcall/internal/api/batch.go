package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// maxBatchBytes bounds the texts in a batch. A node of 1.4.0 would cut off a longer body, and its refusal might be lost.
const maxBatchBytes = 128 << 10

// ErrSendAlone says that a batch has certainly not made a write, which Do may still make.
var ErrSendAlone = errors.New("the write must be sent alone")

// ErrNoBatches is the ErrSendAlone of a whole batch. The next one would fare no better, and may take the whole timeout to fail.
var ErrNoBatches = fmt.Errorf("%w: no node has taken the batch", ErrSendAlone)

// Batch sends the first of some independent writes together, as many as fit, and at least one. It returns an error
// for each of those, which is nil, ErrSendAlone or one that Do would return. apiv1.BatchWrite names the routes.
func (c *Client) Batch(ctx context.Context, writes []Request, reason string) []error {
	batch := pack(writes)
	if len(batch.Writes) < 2 {
		return []error{ErrSendAlone}
	}
	var result apiv1.BatchResult
	err := c.Do(ctx, Request{Method: http.MethodPost, Path: Path("batch"), Query: Query("reason", reason), Body: batch}, &result)
	refused := Status(err) >= http.StatusBadRequest && Status(err) < http.StatusInternalServerError
	switch {
	case refused, errors.Is(err, ErrUnavailable): // the node may be too old, or lack the memory
		err = ErrNoBatches
	case err == nil && len(result.Items) != len(batch.Writes):
		err = fmt.Errorf("%w: %d writes have got %d outcomes", ErrOutcomeUnknown, len(batch.Writes), len(result.Items))
	}
	errs := slices.Repeat([]error{err}, len(batch.Writes))
	if err == nil {
		for i, outcome := range result.Items {
			errs[i] = errorOf(outcome)
		}
	}
	return errs
}

// pack stops before a write that cannot be encoded, whose error Do then gives.
func pack(writes []Request) (batch apiv1.Batch) {
	size := 0
	for _, r := range writes[:min(len(writes), apiv1.MaxBatch)] {
		write := apiv1.BatchWrite{Method: r.Method, Path: strings.TrimPrefix(r.Path, apiv1.Prefix), Query: r.Query.Encode()}
		if r.IfTag != nil {
			write.IfMatch = IfMatch(*r.IfTag).Get("If-Match")
		}
		if r.Body != nil {
			body, err := encode(r.Body)
			if err != nil {
				break
			}
			write.Body = string(body)
		}
		size += len(write.Query) + len(write.Body)
		if size > maxBatchBytes {
			break
		}
		batch.Writes = append(batch.Writes, write)
	}
	return batch
}

func errorOf(outcome apiv1.BatchOutcome) error {
	if outcome.Status == http.StatusOK {
		return nil
	}
	refusal := &Error{Status: outcome.Status, Message: http.StatusText(outcome.Status)}
	if e := outcome.Error; e != nil {
		refusal = &Error{Status: outcome.Status, Code: e.Code, Message: e.Message, Field: e.Field, Cause: e.Cause}
	}
	if final := finalError(refusal, true); final != nil {
		return final
	}
	return ErrSendAlone
}
