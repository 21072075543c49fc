package server

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"
)

// Start opens the HTTP port, starts Raft and returns once both run, which may be long
// before the node is ready. After an error call Stop all the same. A node cannot be
// started after Stop.
func (n *Node) Start(ctx context.Context) error {
	n.transition <- struct{}{}
	defer func() { <-n.transition }()
	if n.stopping.Load() {
		return errors.New("start: the node has been stopped")
	}
	n.base, n.cancel = context.WithCancel(context.WithoutCancel(ctx))
	n.group, n.failed = errgroup.WithContext(n.base)
	n.loadConsumers()
	if err := n.listenHTTP(); err != nil {
		return err
	}
	n.log.Info("starting", n.opts.effective()...)
	if err := n.raft.Start(ctx); err != nil {
		return err
	}
	if err := errors.Join(n.startDebug(), n.startDNS()); err != nil {
		return err
	}
	n.state.Listen(n.monitor)
	n.state.Listen(n.pusher)
	n.group.Go(n.serveHTTP)
	n.group.Go(func() error { return n.certs.Run(n.base) })
	n.group.Go(func() error {
		n.setUpAccounts(n.base)
		return nil
	})
	n.group.Go(func() error {
		n.authMode.Run(n.base)
		return nil
	})
	n.group.Go(func() error { return n.budgets.Run(n.base) })
	n.group.Go(func() error {
		logRefusals(n.base, n.memory, n.log)
		return nil
	})
	n.group.Go(func() error { return n.catchUp.Run(n.base) })
	n.group.Go(func() error { return n.followCondition(n.base) })
	n.group.Go(func() error { return n.configs.Run(n.base) })
	n.group.Go(func() error { return n.monitor.Run(n.base) })
	n.group.Go(func() error { return n.sessions.Run(n.base) })
	n.group.Go(func() error { return n.pusher.Run(n.base) })
	n.group.Go(func() error { return n.watches.Run(n.base) })
	n.group.Go(func() error { return n.reach.Run(n.base) })
	n.group.Go(func() error { return n.reach.Review(n.base) })
	n.group.Go(func() error { return n.reach.CountProblems(n.base) })
	n.group.Go(func() error { return n.balancer.Run(n.base) })
	n.group.Go(func() error { return n.links.Run(n.base) })
	return n.startGRPC()
}

// Wait blocks until ctx ends, which is no error, or until the node cannot go on.
func (n *Node) Wait(ctx context.Context) error {
	select {
	case <-ctx.Done():
		return nil
	case <-n.failed.Done():
		return context.Cause(n.failed)
	}
}

// Stop ends the node in the order that costs clients least and waits for all of it,
// at most as long as ctx:
//
//  1. gRPC clients sent away one after another, while this node still serves them;
//  2. no longer ready, leader work ended, leadership handed over;
//  3. streams ended, so that their clients move on, and HTTP drained while this node still
//     forwards writes to the new leader;
//  4. the collector of beats, pushes, watches;
//  5. peer connections, Raft, stores;
//  6. the state machine's notifier;
//  7. if all that went well, what the node knows of its consumers is saved for its next start.
//
// Stopping Raft before HTTP would fail the requests that are under way. The error joins
// what went wrong; everything is stopped all the same.
//
// Stop may be called at any time, and again: it then returns the same. It first waits for a Start
// or Stop that is running. If ctx ends before that, it stops nothing and must be called again.
func (n *Node) Stop(ctx context.Context) error {
	select {
	case n.transition <- struct{}{}: // preferred: a ctx that has ended still stops the node
	default:
		select {
		case n.transition <- struct{}{}:
		case <-ctx.Done():
			return fmt.Errorf("stop: the node is still starting or stopping: %w", ctx.Err())
		}
	}
	defer func() { <-n.transition }()
	if !n.stopping.Swap(true) {
		n.stopErr = n.stop(ctx)
	}
	return n.stopErr
}

func (n *Node) stop(ctx context.Context) error {
	var errs []error
	began := time.Now()
	drained := false
	if n.server != nil { // it was started
		n.consumers.BeginStop()
		n.reach.AnnounceStop(ctx)
		errs = append(errs, n.drainGRPC(ctx), n.raft.PrepareStop(ctx))
		n.watches.Close()
		aborted, err := n.drainHTTP(ctx)
		drained = !aborted
		errs = append(errs, err, n.server.Close(), n.listener.Close())
		if n.debug != nil {
			errs = append(errs, n.debug.Close())
		}
		n.cancel()
		if err := n.group.Wait(); !errors.Is(err, context.Canceled) {
			errs = append(errs, err)
		}
	}
	if n.endSessions != nil {
		n.endSessions()
	}
	n.schedule.Close()
	errs = append(errs, n.audit.Close(), n.pusher.Close(), n.raft.Stop(ctx), n.tracer.Close())
	n.state.Close()
	err := joinStop(errs)
	if err == nil && drained { // an aborted watch looks like one that its client has given up
		n.saveConsumers(began)
	}
	n.log.Info("stopped")
	return err
}

// stopReserve is the time that the steps after drainHTTP keep, or a third of what is left if that is less.
const stopReserve = 3 * time.Second

// drainHTTP waits for running requests. One that a client never finishes must not keep Raft and the stores from closing.
func (n *Node) drainHTTP(ctx context.Context) (aborted bool, err error) {
	draining := ctx
	if deadline, bounded := ctx.Deadline(); bounded {
		var cancel context.CancelFunc
		draining, cancel = context.WithDeadline(ctx, deadline.Add(-min(stopReserve, time.Until(deadline)/3)))
		defer cancel()
	}
	err = n.server.Shutdown(draining)
	if errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil {
		n.log.Warn("HTTP requests did not end in time and are aborted")
		return true, nil
	}
	return false, err
}

// discard ends what a failed New had built.
func (n *Node) discard() error {
	var err error
	if n.pusher != nil {
		err = n.pusher.Close()
	}
	if n.raft != nil {
		err = errors.Join(err, n.raft.Stop(context.Background()))
	}
	if n.state != nil {
		n.state.Close()
	}
	return err
}

// joinStop joins what went wrong while stopping, less what only says that a thing had
// ended already.
func joinStop(errs []error) error {
	var real []error
	for _, err := range errs {
		if err != nil && !errors.Is(err, net.ErrClosed) && !errors.Is(err, http.ErrServerClosed) {
			real = append(real, err)
		}
	}
	err := errors.Join(real...)
	if errors.Is(err, context.DeadlineExceeded) {
		return fmt.Errorf("stop took too long and was cut short: %w", err)
	}
	return err
}
