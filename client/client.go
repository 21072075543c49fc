package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/configs"
	"github.com/rollcall-io/rollcall/client/internal/disk"
	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/registrations"
	"github.com/rollcall-io/rollcall/client/internal/session"
	"github.com/rollcall-io/rollcall/client/internal/subscription"
	"github.com/rollcall-io/rollcall/client/internal/udp"
)

// Client is what a process shares with a registry: registrations and their beats, followed
// services, watched configurations, connections. Make one with New for the whole process, end it with Close. It is
// safe for concurrent use; its zero value is not usable.
type Client struct {
	opts          Options
	api           *nacosapi.API
	sessions      []*session.Session // for naming and for configurations; none with Protocol HTTP
	servers       servers
	metrics       *metrics
	registrations *registrations.Registrations
	subscriptions *subscription.Set
	configs       *configs.Set
	pushes        *udp.Receiver // nil with Options.NoPush
	failover      *disk.Failover

	ctx    context.Context // of everything in the background
	cancel context.CancelFunc
	wg     sync.WaitGroup
	close  sync.Once
}

// New makes a client and starts its scheduler. It waits for no server, so it succeeds while no
// server answers. It blocks on reading CacheDir and FailoverDir alone. Errors:
// *InvalidError; that of the Registerer, when it has metrics of that name already; that of
// making CacheDir, an *fs.PathError.
func New(o Options) (*Client, error) {
	o = o.withDefaults()
	if err := o.validate(); err != nil {
		return nil, err
	}
	c := &Client{opts: o}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	if err := c.open(); err != nil {
		c.cancel()
		return nil, err
	}
	c.registrations.Start(c.ctx)
	for _, s := range c.sessions {
		c.spawn(func() { s.Run(c.ctx) })
	}
	if o.Endpoint != "" {
		failed := func(err error) { o.Logger.Warn("the server list stays as it is", "error", err) }
		c.spawn(func() { c.api.FollowEndpoint(o.EndpointInterval, failed) })
	}
	if c.failover != nil {
		c.spawn(func() { c.failover.Run(c.ctx, o.FailoverInterval, c.subscriptions.Repin) })
	}
	return c, nil
}

// open makes the parts, reads what is on disk and registers the metrics.
func (c *Client) open() (err error) {
	c.metrics = newMetrics(func() (all, registered int) { return c.registrations.Counts() })
	if c.api, err = nacosapi.New(c.ctx, c.apiOptions()); err != nil {
		return err
	}
	c.openProtocol()
	c.registrations = registrations.New(registrations.Options{
		Servers: c.servers, Timeout: c.opts.Timeout, Workers: c.opts.BeatWorkers, Max: c.opts.MaxInstances,
		Logger: c.opts.Logger, Spawn: c.spawn, Beat: c.metrics.beat, Lag: c.metrics.late,
	})
	var cache subscription.Cache
	if c.opts.CacheDir != "" {
		if cache, err = disk.OpenCache(c.opts.CacheDir, c.opts.Namespace); err != nil {
			return err
		}
	}
	if err := c.metrics.register(c.opts.Registerer); err != nil {
		return err
	}
	c.subscriptions = subscription.New(c.ctx, c.subscriptionOptions(cache))
	return nil
}

func (c *Client) apiOptions() nacosapi.Options {
	o := c.opts
	if o.Transport == nil {
		o.Transport = nacosapi.NewTransport(o.TLS, o.BeatWorkers)
	}
	return nacosapi.Options{
		Servers: o.Servers, ContextPath: o.ContextPath, Namespace: o.Namespace, Username: o.Username, Password: o.Password,
		UserAgent: o.UserAgent, Version: Version, Timeout: o.Timeout, AttemptTimeout: o.AttemptTimeout,
		Endpoint: o.Endpoint, Secure: o.TLS != nil, Token: o.Token, AccessKey: o.AccessKey, SecretKey: o.SecretKey,
		Transport: o.Transport, Count: c.metrics.request,
	}
}

// whenHeld may be handed out before the subscriptions exist.
func (c *Client) whenHeld(name ServiceName, stamp int64, done func()) {
	c.subscriptions.WhenHeld(name, stamp, done)
}

// subscriptionOptions reads the fail-over directory and makes the receiver of pushes.
func (c *Client) subscriptionOptions(cache subscription.Cache) subscription.Options {
	o := subscription.Options{
		Servers: c.servers, Cache: cache, MaxStreams: c.opts.MaxStreams, PollInterval: c.opts.PollInterval,
		AttemptTimeout: c.opts.AttemptTimeout, ProtectEmpty: c.opts.ProtectEmpty, Logger: c.opts.Logger, Spawn: c.spawn,
		Followed: c.metrics.followed.Add, Updated: c.metrics.update, Hint: c.metrics.hint,
	}
	if c.opts.FailoverDir != "" {
		c.failover = disk.NewFailover(c.opts.FailoverDir, c.opts.Namespace, c.opts.Logger)
		o.Pinned = c.failover.Pinned
	}
	if !c.opts.NoPush {
		c.pushes = udp.New(c.ctx, udp.Options{
			IP: c.opts.PushIP, LocalIP: c.api.LocalIP, Logger: c.opts.Logger,
			Spawn:    func(f func()) bool { return c.subscriptions.Spawn(f) },
			Hint:     func(name ServiceName, stamp int64) { c.subscriptions.Hint(name, stamp, "push") },
			WhenHeld: c.whenHeld,
		})
		o.Push = c.pushes
	}
	return o
}

const (
	// closeRounds bounds the deregistrations of Close in units of Options.Timeout.
	closeRounds = 3
	// closeGrace is how long subscribers' functions may take to return.
	closeGrace = 5 * time.Second
)

// Close deregisters the ephemeral instances of this client, saves lists to CacheDir, stops
// what runs in the background and waits for it. Persistent instances stay registered.
// Calls under way end with ErrClosed, and so do later ones.
//
// It blocks on the deregistrations: no longer than ctx, nor than Options.Timeout when no
// server answers, nor than three times that in any case. Then, whatever ctx says, on
// functions of subscribers and watchers, 5 s at most; so it must not be called from one. A second
// call waits for the first and returns nil.
//
// The error joins those of the deregistrations, as Deregister gives them, and says
// when a subscriber's function has not returned. What matches ErrPending was not taken
// out and is not tried again: it leaves lists by expiring.
func (c *Client) Close(ctx context.Context) error {
	var err error
	c.close.Do(func() {
		c.subscriptions.Close()
		c.configs.Close()
		c.registrations.End()
		ctx, cancel := context.WithTimeout(ctx, closeRounds*c.opts.Timeout)
		defer cancel()
		err = c.leaveAll(ctx)
		c.subscriptions.End()
		c.cancel()
		if c.pushes != nil {
			c.pushes.Close()
		}
		err = errors.Join(err, c.wait())
		c.api.CloseIdle()
		c.metrics.unregister(c.opts.Registerer)
	})
	return err
}

func (c *Client) wait() error {
	done := make(chan struct{})
	go func() {
		c.wg.Wait()
		close(done)
	}()
	timer := time.NewTimer(closeGrace)
	defer timer.Stop()
	select {
	case <-done:
		return nil
	case <-timer.C:
		return errors.New("close: a subscriber's function has not returned")
	}
}

func (c *Client) leaveAll(ctx context.Context) error {
	var keys []Key
	for _, s := range c.Registrations() {
		if !s.Registration.Persistent && s.Registration.Service != "" {
			keys = append(keys, s.Registration.Key())
		}
	}
	err := c.DeregisterAll(ctx, keys)
	if errors.Is(err, ErrUnknown) && !errors.Is(err, ErrPending) {
		return nil // another call was faster
	}
	return err
}

// spawn runs f until it ends by the client's context; Close waits for it.
func (c *Client) spawn(f func()) { c.wg.Go(f) }
