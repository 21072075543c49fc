package watch

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
)

// streamWriteTimeout bounds one write of a stream: who does not read for so long is cut
// off and comes back.
const streamWriteTimeout = 10 * time.Second

var (
	typeEvents = []string{"text/event-stream"}
	noStore    = []string{"no-store"}
	noBuffer   = []string{"no"}
)

const (
	// streamChunk is about how much is gathered before it is written.
	streamChunk = 32 << 10
	// streamKeep is how much memory a stream keeps between two events.
	streamKeep = 8 << 10
	// rendersAtOnce is how many streams build their texts at a time. When thousands wake for
	// one event the rest waits its turn: queued for the processors, they would keep Raft's
	// heartbeats from being sent.
	rendersAtOnce = 4
	// objectCopies is how often an object is in memory while it is sent: as rendered, and with its framing.
	objectCopies, eventFraming = 2, 40
)

// eventStream writes server-sent events. Its texts are built in turn with other streams'
// and written beside them: a client that does not read holds up nobody.
type eventStream struct {
	w     io.Writer
	rc    *http.ResponseController
	b     []byte
	turns chan struct{}
}

// streamWatch tells of everything as it happens, until the client leaves or the node
// stops. The answer then ends in order, and clients come back, to another node.
func (h *Watches) streamWatch(r *request.Context, stream Stream) error {
	header := r.Gin.Writer.Header()
	header["Cache-Control"] = noStore
	header["X-Accel-Buffering"] = noBuffer // proxies of one kind hold back what they are not told to pass on
	r.Head(http.StatusOK, typeEvents)
	out := &eventStream{w: r.Gin.Writer, rc: http.NewResponseController(r.Gin.Writer), turns: h.renders}
	if out.comment("watching", 0) != nil {
		return nil
	}
	for {
		batch, err := next(r.Context(), stream, h.Heartbeat)
		if h.Authorize(r, request.NativeReads) != nil {
			return nil // the token has expired, or the permission was taken away meanwhile
		}
		switch {
		case err == nil:
			if err = out.reservedBatch(r, batch); err == nil {
				stream.Sent(batch)
			}
		case errors.Is(err, context.DeadlineExceeded) && r.Context().Err() == nil:
			err = out.comment("heartbeat", stream.Index())
		}
		if err != nil {
			return writeFailure(err)
		}
	}
}

func next(ctx context.Context, stream Stream, wait time.Duration) (notify.WatchBatch, error) {
	ctx, cancel := context.WithTimeout(ctx, wait)
	defer cancel()
	return stream.Next(ctx)
}

// reservedBatch writes a batch within the request's memory. A refusal ends the stream, and its last comment says why.
func (e *eventStream) reservedBatch(r *request.Context, batch notify.WatchBatch) error {
	var refused error
	err := r.Building(0, func() error {
		return e.batch(batch, func(bytes int) error {
			refused = r.ReserveNow(bytes)
			return refused
		})
	})
	if refused != nil {
		_ = e.comment(refused.Error(), 0) // the stream ends either way
	}
	return err
}

// batch writes a batch, one event for each object. Only the last has an id: who loses the
// connection in between asks for the whole batch again.
func (e *eventStream) batch(batch notify.WatchBatch, reserve func(bytes int) error) error {
	e.turns <- struct{}{}
	defer func() { <-e.turns }()
	objectSize := encode.ObjectSize(batch)
	if err := reserve(objectCopies * objectSize); err != nil {
		return err
	}
	err := encode.EachObject(make([]byte, 0, objectSize), batch, func(object []byte, last bool) error {
		e.b = slices.Grow(e.b, len(object)+eventFraming)
		if last {
			e.b = strconv.AppendUint(append(e.b, "id: "...), batch.Index, 10)
			e.b = append(e.b, '\n')
		}
		e.b = append(append(e.b, "data: "...), object...)
		e.b = append(e.b, "\n\n"...)
		if len(e.b) < streamChunk {
			return nil
		}
		return e.send()
	})
	if err != nil || len(e.b) == 0 {
		return err
	}
	return e.send()
}

// send gives up the turn while the client takes the bytes, so that others can build their texts.
func (e *eventStream) send() error {
	<-e.turns
	defer func() { e.turns <- struct{}{} }()
	return e.flush()
}

// comment writes a line that clients pass over, and with an index the id up to which
// everything has been told.
func (e *eventStream) comment(text string, index uint64) error {
	e.b = append(append(append(e.b, ": "...), text...), '\n')
	if index > 0 {
		e.b = strconv.AppendUint(append(e.b, "id: "...), index, 10)
		e.b = append(e.b, '\n')
	}
	e.b = append(e.b, '\n')
	return e.flush()
}

func (e *eventStream) flush() error {
	extend(e.rc, streamWriteTimeout)
	_, err := e.w.Write(e.b)
	if e.b = e.b[:0]; cap(e.b) > streamKeep {
		e.b = nil
	}
	if err != nil {
		return err
	}
	if err := e.rc.Flush(); err != nil && !errors.Is(err, http.ErrNotSupported) {
		return err
	}
	return nil
}
