// Package configs reads, writes and watches the configurations of one namespace, whatever the
// protocol, and decides what the disk cache holds.
package configs

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// Servers are the calls of nacosapi.API about configurations.
type Servers interface {
	// ReadConfig may return a stale content.
	ReadConfig(ctx context.Context, name naming.ConfigName, once bool) (naming.Config, error)
	WriteConfig(ctx context.Context, w *naming.ConfigWrite) error
	// AwaitConfigs returns nothing older than what any server has returned before the call.
	AwaitConfigs(ctx, wait context.Context, held map[naming.ConfigName]string) ([]naming.Config, error)
}

// Cache is disk.Configs.
type Cache interface {
	Load(naming.ConfigName) (naming.Config, bool)
	Save(naming.Config) error
}

// Options make a Set. All but Cache are required.
type Options struct {
	Servers   Servers
	Cache     Cache
	Namespace string
	Timeout   time.Duration // of a call over both protocols
	Logger    *slog.Logger
	Group     *sync.WaitGroup // gets the goroutines, which end with the context of New
}

// Set is the configurations of a client. It is safe for concurrent use.
type Set struct {
	opts Options
	ctx  context.Context

	// saving orders the writes to the cache. It is taken before mu.
	saving sync.Mutex

	mu        sync.Mutex
	entries   map[naming.ConfigName]*entry
	interrupt context.CancelFunc // of the listener's wait; nil until the listener runs
	closed    bool
}

// New makes a Set. It starts nothing before the first Watch.
func New(ctx context.Context, o Options) *Set {
	return &Set{opts: o, ctx: ctx, entries: map[naming.ConfigName]*entry{}}
}

// Close refuses further watches, so that Options.Group may be waited for.
func (s *Set) Close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
}

// Get returns a server's content, or the cached one while no server responds.
func (s *Set) Get(ctx context.Context, name naming.ConfigName) (naming.Config, error) {
	name, err := naming.NormalConfigName(s.opts.Namespace, name)
	if err != nil {
		return naming.Config{}, err
	}
	config, err := s.read(ctx, name)
	if err != nil {
		return naming.Config{}, err
	}
	if s.learn(config); config.Absent {
		return naming.Config{}, fmt.Errorf("%s: %w", name, naming.ErrAbsent)
	}
	return config, nil
}

// read does not wait for servers to come back when there is a cached copy.
func (s *Set) read(ctx context.Context, name naming.ConfigName) (naming.Config, error) {
	ctx, cancel := context.WithTimeout(ctx, s.opts.Timeout)
	defer cancel()
	var cached naming.Config
	if s.opts.Cache != nil {
		cached, _ = s.opts.Cache.Load(name)
	}
	config, err := s.opts.Servers.ReadConfig(ctx, name, cached.Cached)
	switch {
	case err == nil:
		return config, nil
	case cached.Cached && errors.Is(err, naming.ErrUnavailable):
		s.opts.Logger.Warn("using the cached configuration", "config", name.String(), "error", err)
		return cached, nil
	}
	return naming.Config{}, fmt.Errorf("%s: %w", name, err)
}

// Write publishes or deletes.
func (s *Set) Write(ctx context.Context, w naming.ConfigWrite) (err error) {
	if w.Name, err = naming.NormalConfigName(s.opts.Namespace, w.Name); err == nil && !w.Absent {
		err = naming.CheckContent(w.Config)
	}
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, s.opts.Timeout)
	defer cancel()
	err = s.opts.Servers.WriteConfig(ctx, &w)
	switch {
	case w.IfMD5 != "" && nacosapi.HasStatus(err, http.StatusConflict):
		return fmt.Errorf("%s: %w", w.Name, naming.ErrConflict)
	case err != nil:
		return fmt.Errorf("%s: %w", w.Name, err)
	case w.Absent:
		s.learn(w.Config)
	}
	return nil
}

// learn caches what a call has found. The content of a watched configuration is left to the listener,
// which cannot go backwards.
func (s *Set) learn(config naming.Config) {
	s.saving.Lock()
	defer s.saving.Unlock()
	s.mu.Lock()
	e := s.entries[config.Name]
	if e != nil && config.Absent && !e.current.Absent {
		e.unconfirmed = true // the same content may be back before the listener hears of the deletion
		s.interrupt()
	}
	s.mu.Unlock()
	if e == nil || config.Absent {
		s.save(config)
	}
}

// save needs s.saving.
func (s *Set) save(config naming.Config) {
	if s.opts.Cache == nil || config.Cached {
		return
	}
	if err := s.opts.Cache.Save(config); err != nil {
		s.opts.Logger.Warn("the cache of a configuration is not up to date", "config", config.Name.String(), "error", err)
	}
}
