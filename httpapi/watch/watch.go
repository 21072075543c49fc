// Package watch answers the native watches: as a stream of server-sent events or as a long
// poll. It starts no goroutines; those of the requests wait here for events.
package watch

import (
	"context"
	"errors"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/encode"
	"github.com/rollcall-io/rollcall/httpapi/internal/readers"
	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/observe/consumers"
	"github.com/rollcall-io/rollcall/internal/registry"
	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
)

// Watcher opens watches. It does not wait. Errors: registry.ErrOverloaded when there are
// too many, registry.ErrShuttingDown.
type Watcher interface {
	Watch(notify.Watch) (Stream, error)
}

// Stream is one watch, for one goroutine.
type Stream interface {
	consumers.Stream
	// Next waits for something to tell: until ctx ends, or registry.ErrShuttingDown.
	Next(ctx context.Context) (notify.WatchBatch, error)
	// Index is up to where everything has been told.
	Index() uint64
	// Sent notes that a batch has been handed to the network.
	Sent(notify.WatchBatch)
	// Close ends the watch.
	Close()
}

// Watches answer the routes of watches.
type Watches struct {
	Watcher Watcher
	// State tells how far this node is.
	State State
	// ReadTimeout bounds how long a watch waits for the index from which it goes on.
	ReadTimeout time.Duration
	// Heartbeat is how often a stream that has nothing to tell sends a comment.
	Heartbeat time.Duration
	// Authorize tells whether a stream's caller may still see what it shows.
	Authorize func(*request.Context, request.Access) error
	// Consumers is told which lists the watches get.
	Consumers *consumers.Memory
	// NameCluster tells this cluster's id to a request that asks, and reports whether that has named another.
	NameCluster func(*request.Context) (foreign bool)
	// renders are the turns of streams that build their texts.
	renders chan struct{}
}

// State tells how far this node is. It is safe for concurrent use.
type State interface {
	// Applied is the Raft index up to which this node's state goes.
	Applied() uint64
	// WaitApplied returns when Applied has reached index, or ErrTimeout with ctx.
	WaitApplied(ctx context.Context, index uint64) error
}

// Routes are the routes of watches.
func (h *Watches) Routes() []request.Route {
	h.renders = make(chan struct{}, rendersAtOnce)
	return []request.Route{
		request.Get("/api/v1/watch", request.NativeReads, h.watch).In(request.DialectNative),
	}
}

const (
	// maxPollWait bounds a long poll.
	maxPollWait = 60 * time.Second
	// pollMargin is what a long poll's answer may take beyond its wait.
	pollMargin = 10 * time.Second
	// lastEventHeader is what a browser's EventSource sends when it comes back.
	lastEventHeader = "Last-Event-Id"
)

// watch is GET /api/v1/watch: what happens to a service, or to all whose names begin
// alike, as a stream of events or, with `wait`, as one answer when something happened.
func (h *Watches) watch(r *request.Context) error {
	q, err := watchQuery(r)
	if err != nil {
		return err
	}
	wait, polls, err := pollWait(r)
	if err != nil {
		return err
	}
	q = h.withoutForeignIndex(r, q)
	if err := h.reached(r, q); err != nil {
		return err
	}
	if r.Gin.Request.Method == http.MethodHead {
		return answerHead(r, polls)
	}
	stream, err := h.Watcher.Watch(q)
	if err != nil {
		return err
	}
	defer stream.Close()
	watcher, why := h.track(r, q, stream, polls), consumers.Disconnected
	defer watcher.Close()
	if polls {
		why, err = consumers.PollDue, h.pollWatch(r, stream, wait)
	} else {
		err = h.streamWatch(r, stream)
	}
	// Any failed write ends the context, as a client does that hangs up.
	if errors.Is(err, errUnread) {
		watcher.Leave(consumers.Disconnected)
		return nil
	}
	if r.Base.Err() == nil {
		watcher.Leave(why)
		return err
	}
	extend(http.NewResponseController(r.Gin.Writer), streamWriteTimeout) // the question is a write
	if !sockets.EndedInOrder(r.Base) {
		watcher.Break()
	}
	return err
}

// errUnread ends a watch whose client is there but does not read.
var errUnread = errors.New("the client does not read")

// writeFailure is errUnread for a write that has timed out, and nil for a client that has left.
func writeFailure(err error) error {
	if errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, syscall.ETIMEDOUT) {
		return errUnread
	}
	return nil
}

// consoleAgent is the User-Agent that the console's requests are given. It only shows lists, and calls no instance.
const consoleAgent = "console"

// track returns nil if the watch is no consumer's.
func (h *Watches) track(r *request.Context, q notify.Watch, stream Stream, polls bool) *consumers.Watcher {
	if r.Gin.Request.UserAgent() == consoleAgent {
		return nil
	}
	id := readers.Poller(r, registry.ServiceKey{}, "")
	if id.Protocol = consumers.Watch; !polls {
		id.Connection = strings.Clone(r.Gin.Request.RemoteAddr)
	}
	return h.Consumers.Watch(id, q, stream)
}

// answerHead answers with the headers of a watch alone: no event would be seen.
func answerHead(r *request.Context, polls bool) error {
	contentType := typeEvents
	if polls {
		contentType = request.TypeJSON
	}
	r.Head(http.StatusOK, contentType)
	return nil
}

// withoutForeignIndex makes a watch start anew if its index is from another cluster, whose log has other entries.
func (h *Watches) withoutForeignIndex(r *request.Context, q notify.Watch) notify.Watch {
	foreign := h.NameCluster(r)
	if foreign {
		q.After = 0
		q.Resume = false
	}
	return q
}

// reached waits until this node is where the watcher was on another: what is told must
// never run backwards.
func (h *Watches) reached(r *request.Context, q notify.Watch) error {
	if !q.Resume || h.State.Applied() >= q.After {
		return nil
	}
	ctx, cancel := context.WithTimeout(r.Context(), h.ReadTimeout)
	defer cancel()
	if err := h.State.WaitApplied(ctx, q.After); err != nil {
		return request.LateRead(err, "index "+strconv.FormatUint(q.After, 10)+" is not applied here, this node is at "+
			strconv.FormatUint(h.State.Applied(), 10)+": ask another node, or start anew without index")
	}
	return nil
}

// pollWatch answers with what there is to tell, or with no events when the wait is over.
func (h *Watches) pollWatch(r *request.Context, stream Stream, wait time.Duration) error {
	rc := http.NewResponseController(r.Gin.Writer)
	extend(rc, wait+pollMargin)
	ctx, cancel := context.WithTimeout(r.Context(), max(wait, time.Millisecond))
	defer cancel()
	batch, err := stream.Next(ctx)
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		b := encode.AppendInt(append(r.Buffer(), `{"index":`...), int64(stream.Index()))
		return r.JSON(append(b, `,"events":[]}`...))
	case err != nil:
		return err
	}
	if err := h.Authorize(r, request.NativeReads); err != nil {
		return err // revoked during the wait
	}
	extend(rc, pollMargin)
	return answerPoll(r, stream, batch)
}

func answerPoll(r *request.Context, stream Stream, batch notify.WatchBatch) error {
	size := encode.ObjectSize(batch)
	if err := r.Reserve(objectCopies * size); err != nil {
		return err
	}
	r.Index = batch.Index
	r.Head(http.StatusOK, request.TypeJSON)
	b := encode.AppendInt(append(r.Buffer(), `{"index":`...), int64(batch.Index))
	b = append(b, `,"events":[`...)
	r.Out = b
	_, _ = r.Gin.Writer.Write(b)
	first := true
	err := encode.EachObject(make([]byte, 0, size), batch, func(object []byte, _ bool) error {
		if !first {
			object = append([]byte{','}, object...)
		}
		first = false
		_, err := r.Gin.Writer.Write(object)
		return err
	})
	if err != nil {
		return writeFailure(err)
	}
	_, _ = r.Gin.Writer.WriteString("]}")
	stream.Sent(batch)
	return nil
}

// extend gives an answer time of its own: those of ordinary ones are too short for it. A
// writer without deadlines, as in tests, has none to move.
func extend(rc *http.ResponseController, d time.Duration) {
	_ = rc.SetReadDeadline(time.Time{})
	_ = rc.SetWriteDeadline(time.Now().Add(d))
}
