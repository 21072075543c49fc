package configapi

import (
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/httpapi/request"
	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/registry"
)

const (
	// A long poll ends pollEarly before the client's timeout, within these bounds.
	minPollWait, maxPollWait = 10 * time.Second, 120 * time.Second
	pollEarly                = 500 * time.Millisecond
	// pollMargin is how long the client may take for the response.
	pollMargin = 10 * time.Second
	// readyCheck is how often a long poll looks whether this node still serves.
	readyCheck = 2 * time.Second
	// A node that is cut off fails its long polls for sendAwayFor in each sendAwayEvery, so that their clients look
	// for a majority. If there is none, a retry of Java 1.4.7 still succeeds, and it does not report the servers as down.
	sendAwayEvery, sendAwayFor = 40 * time.Second, 3 * readyCheck
	// maxNamesInHeaders bounds the response to a short poll. The next poll finds the others.
	maxNamesInHeaders = 64

	timeoutHeader = "Long-Pulling-Timeout"
)

// poll responds with the keys whose content differs from what the client holds, at once or when
// there are any.
func poll(c call) error {
	timeout := c.header(timeoutHeader)
	wait, err := pollWait(timeout)
	if err != nil {
		return err
	}
	watches := c.configs().Poll(c.client())
	defer func() { watches.End(c.Context().Err() != nil) }()
	watches.SetApp(c.header("Client-Appname"))
	changed, err := c.watch(watches)
	if err != nil {
		return err
	}
	if timeout == "" {
		changed = changed[:min(len(changed), maxNamesInHeaders)]
		h := c.Gin.Writer.Header()
		h.Set("Probe-Modify-Response", formatChangedOld(changed))
		h.Set("Probe-Modify-Response-New", formatChanged(changed))
		return c.respondChanged(nil)
	}
	if len(changed) == 0 && !strings.EqualFold(c.header("Long-Pulling-Timeout-No-Hangup"), "true") {
		if changed, err = c.await(watches, c.Start.Add(wait)); err != nil {
			return err
		}
	}
	return c.respondChanged(changed)
}

// pollWait is how long a poll with a timeout in milliseconds waits.
func pollWait(timeout string) (time.Duration, error) {
	if timeout == "" {
		return 0, nil
	}
	ms, err := strconv.ParseInt(timeout, 10, 64)
	if err != nil {
		return 0, registry.Invalid(timeoutHeader, request.Shorten(timeout), "must be a number of milliseconds")
	}
	asked := time.Duration(min(max(ms, 0), time.Hour.Milliseconds())) * time.Millisecond
	return min(max(asked-pollEarly, minPollWait), maxPollWait), nil
}

// watch registers the request's keys and returns those that have changed already.
func (c call) watch(p *configservice.Poll) ([]configservice.Name, error) {
	list, _ := c.Get("Listening-Configs")
	if err := c.reserveWatches(list); err != nil {
		return nil, err
	}
	watches, err := parseWatches(list)
	if err != nil {
		return nil, err
	}
	changed, err := p.Watch(c.Context(), watches)
	if errors.Is(err, registry.ErrTooManyInstances) { // after a 400 a client would ask this node again at once
		return nil, &request.Error{Status: http.StatusServiceUnavailable, Retry: true, Text: err.Error()}
	}
	return changed, err
}

// reserveWatches takes the memory for parsing a list.
func (c call) reserveWatches(list string) error {
	lines := min(strings.Count(list, lineEnd)+strings.Count(list, "%01"), maxPollKeys)
	return c.HoldMore(int64(configservice.WatchingCost(lines, len(list))))
}

// await returns the first changes, or none at the deadline, when the client leaves or the node stops.
func (c call) await(p *configservice.Poll, deadline time.Time) ([]configservice.Name, error) {
	room := c.api.polls
	if err := room.enter(); err != nil {
		return nil, err
	}
	defer room.leave()
	c.DropBody()
	c.Index = 0 // the response shows the state at its own time
	// A writer without deadlines has none to move.
	control := http.NewResponseController(c.Gin.Writer)
	_, _ = control.SetReadDeadline(time.Time{}), control.SetWriteDeadline(deadline.Add(pollMargin))
	if err := c.sleep(p.Arrived(), deadline); err != nil {
		return nil, err
	}
	return p.Changed()
}

// sleep also ends when this node has stopped serving, since it may hear of no change any more. The
// client's next poll gets a 503 and goes to another node.
func (c call) sleep(woken <-chan struct{}, deadline time.Time) error {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for left := time.Until(deadline); left > 0 && c.api.Ready() == nil; left = time.Until(deadline) {
		timer.Reset(min(left, readyCheck))
		select {
		case <-timer.C:
			if c.sendsAway() {
				return errCutOff
			}
			continue
		case <-woken:
		case <-c.api.polls.closed:
		case <-c.Context().Done():
		}
		break
	}
	return nil
}

var errCutOff = registry.ErrNotReady.Because("this node has long been without a leader: ask another, or keep the contents that you have")

// sendsAway goes by the time of day, so that all nodes take polls again together.
func (c call) sendsAway() bool {
	now := time.Now()
	return now.Sub(now.Truncate(sendAwayEvery)) < sendAwayFor && c.api.CutOff()
}

func (c call) respondChanged(changed []configservice.Name) error {
	c.Out = c.Buffer()
	if len(changed) > 0 {
		c.Out = append(append(c.Out, formatChanged(changed)...), '\n')
	}
	return c.Write(http.StatusOK, typeText, c.Out)
}

// waitingRoom bounds the long polls that wait, and ends them when the node stops.
type waitingRoom struct {
	places chan struct{}
	closed chan struct{}
	close  func()
}

func newWaitingRoom(size int) *waitingRoom {
	closed := make(chan struct{})
	return &waitingRoom{places: make(chan struct{}, size), closed: closed, close: sync.OnceFunc(func() { close(closed) })}
}

// enter does not wait. Its refusal ends the connection, which is what the limit is there to keep free.
func (w *waitingRoom) enter() error {
	select {
	case w.places <- struct{}{}:
		return nil
	default:
		return &request.Error{Status: http.StatusServiceUnavailable, Retry: true, Closing: true,
			Text: fmt.Sprintf("this node has reached its limit of %d long polls (half of --max-connections)", cap(w.places))}
	}
}

func (w *waitingRoom) leave() { <-w.places }
