package registrations

import (
	"context"
	"errors"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/backoff"
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

const (
	// busyPause is until a registration is looked at again that somebody talks about.
	busyPause = 200 * time.Millisecond
	// retryFirst and retryLongest are between repeats of what a server did not take, but
	// beats go out at their interval all the same unless that is below retryLeast.
	retryLeast   = 50 * time.Millisecond
	retryFirst   = 500 * time.Millisecond
	retryLongest = 15 * time.Second
	// refusedPause is between repeats of what a server refuses.
	refusedPause = time.Minute
	// beatJitter is how much of the interval beats come early at most, so that those of
	// one process, and of processes that started together, spread.
	beatJitter = 0.1
)

// Start runs the scheduler and its workers, all goroutines there are for beats, until ctx
// ends. It does not block.
func (rs *Registrations) Start(ctx context.Context) {
	due := make(chan *registration)
	rs.opts.Spawn(func() {
		defer close(due)
		rs.schedule(ctx, due)
	})
	for range rs.opts.Workers {
		rs.opts.Spawn(func() {
			for e := range due {
				rs.sync(ctx, e)
			}
		})
	}
}

// schedule hands out entries when they are due, and waits while all workers are busy.
func (rs *Registrations) schedule(ctx context.Context, due chan<- *registration) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		e, wait := rs.table.nextDue()
		if e == nil {
			timer.Reset(wait)
			select {
			case <-ctx.Done():
				return
			case <-rs.table.wake:
			case <-timer.C:
			}
			continue
		}
		select {
		case <-ctx.Done():
			return
		case due <- e:
		}
	}
}

// nextDue takes the registration that is due, or says how long there is none.
func (t *table) nextDue() (*registration, time.Duration) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.queue) == 0 {
		return nil, time.Hour
	}
	e := t.queue[0]
	if wait := time.Until(e.due); wait > 0 {
		return nil, wait
	}
	t.queue.remove(e)
	return e, 0
}

// sync does what the registration needs: a registration, a beat, a deregistration.
func (rs *Registrations) sync(ctx context.Context, e *registration) {
	if !e.tryTake() {
		rs.table.mu.Lock()
		rs.table.schedule(e, busyPause)
		rs.table.mu.Unlock()
		return
	}
	defer e.release()
	rs.table.mu.Lock()
	work, gone, late := *e, e.gone, time.Since(e.due)
	rs.table.mu.Unlock()
	if gone {
		return
	}
	rs.opts.Lag(max(late, 0))
	switch {
	case work.leaving:
		rs.settleLeaving(e, rs.opts.Servers.Deregister(ctx, work.want, true))
	case !work.registered:
		rs.settleRegister(e, rs.opts.Servers.Register(ctx, work.want, true))
	case !work.want.Persistent:
		rs.syncBeat(ctx, e, work)
	}
}

// syncBeat beats once, and registers when the servers have forgotten the instance.
func (rs *Registrations) syncBeat(ctx context.Context, e *registration, work registration) {
	// A full beat would bring a disabled instance back as one that gets traffic.
	answer, err := rs.opts.Servers.Beat(ctx, work.want, work.light || work.want.Disabled)
	if err == nil && answer.Code == nacosapi.CodeUnknown {
		rs.opts.Beat("unknown")
		rs.opts.Logger.Info("instance was forgotten, registering again", "instance", e.key)
		rs.settleRegister(e, rs.opts.Servers.Register(ctx, work.want, true))
		return
	}
	rs.table.mu.Lock()
	defer rs.table.mu.Unlock()
	if err != nil {
		rs.opts.Beat("error")
		e.light = false
		e.failures++
		// Evicted by now: a beat would bring it back without all that was registered.
		if time.Since(e.alive) > naming.DeleteTimeout(e.want) {
			rs.table.setRegistered(e, false)
		}
		rs.table.schedule(e, min(retryAfter(err, e.failures), max(backoff.Jitter(e.interval, beatJitter), retryLeast)))
		if e.failures == 1 {
			rs.opts.Logger.Warn("heartbeat failed", "instance", e.key, "error", err)
		}
		return
	}
	rs.opts.Beat("ok")
	if e.failures > 0 {
		rs.opts.Logger.Info("heartbeats get through again", "instance", e.key, "failures", e.failures)
	}
	e.failures, e.alive, e.light = 0, time.Now(), answer.LightBeatEnabled
	if answer.ClientBeatInterval > 0 {
		e.interval = min(time.Duration(answer.ClientBeatInterval)*time.Millisecond, time.Hour)
	}
	rs.table.schedule(e, backoff.Jitter(e.interval, beatJitter))
}

// settleRegister notes how a registration went and when to look again. Its error is the
// one given, wrapped with ErrPending when it goes on by itself.
func (rs *Registrations) settleRegister(e *registration, err error) {
	rs.table.mu.Lock()
	defer rs.table.mu.Unlock()
	if err != nil {
		rs.table.setRegistered(e, false)
		e.failures++
		rs.table.schedule(e, retryAfter(err, e.failures))
		rs.opts.Logger.Warn("registration failed, will be repeated", "instance", e.key, "error", err)
		return
	}
	if e.failures > 0 {
		rs.opts.Logger.Info("registered after failures", "instance", e.key, "failures", e.failures)
	}
	rs.table.setRegistered(e, true)
	e.failures, e.alive, e.light = 0, time.Now(), false
	if !e.want.Persistent {
		rs.table.schedule(e, backoff.Jitter(e.interval, 0.5)) // those registered together spread over half an interval
	}
}

// settleLeaving notes how a deregistration went. What a server refuses is not there; an
// ephemeral instance that nobody could be told of has expired after a while.
func (rs *Registrations) settleLeaving(e *registration, err error) {
	rs.table.mu.Lock()
	defer rs.table.mu.Unlock()
	expired := !e.want.Persistent && time.Since(e.leftAt) > 2*naming.DeleteTimeout(e.want)
	if err == nil || nacosapi.Refused(err) || expired {
		rs.table.remove(e)
		return
	}
	e.failures++
	rs.table.schedule(e, retryAfter(err, e.failures))
}

func retryAfter(err error, failures int) time.Duration {
	if nacosapi.Refused(err) {
		return backoff.Jitter(refusedPause, 0.5)
	}
	if errors.Is(err, context.Canceled) {
		return retryFirst
	}
	return backoff.Jitter(min(retryFirst<<min(failures-1, 5), retryLongest), 0.5)
}
