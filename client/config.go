package client

import (
	"cmp"
	"context"

	"github.com/rollcall-io/rollcall/client/internal/configs"
	"github.com/rollcall-io/rollcall/client/internal/disk"
	"github.com/rollcall-io/rollcall/client/internal/naming"
)

// ConfigName is a configuration within the client's namespace: its Group, DefaultGroup when empty,
// and its DataID.
type ConfigName = naming.ConfigName

// Config is one state of a configuration: its Name, Content, Type and MD5. Cached marks one from
// Options.CacheDir that no server has confirmed. Absent tells a watcher that there is none.
type Config = naming.Config

// GetConfig reads a configuration from any server; a node without a majority may return a stale
// one. When no server responds it returns the copy in Options.CacheDir, marked as Cached, after one
// round over the servers. Without a copy it blocks for Options.Timeout at most.
//
// Errors: ErrAbsent, which also removes the copy; ErrUnavailable; *InvalidError; *ServerError, as for
// a missing permission; ErrClosed.
func (c *Client) GetConfig(ctx context.Context, name ConfigName) (Config, error) {
	return c.configs.Get(ctx, name)
}

// PublishConfig creates or replaces a configuration with the Name, Content and Type of config. Servers
// reset its description. It blocks for Options.Timeout at most. It repeats a request only when that is
// proven to have had no effect, as at a node that is down or has no leader, so it is applied at most once.
//
// Errors: *InvalidError; *ServerError; ErrUnavailable; ErrClosed. The write has had no effect unless the
// error also matches ErrOutcomeUnknown. Nothing goes on in the background.
func (c *Client) PublishConfig(ctx context.Context, config Config) error {
	config.Absent = false
	return c.configs.Write(ctx, naming.ConfigWrite{Config: config})
}

// SwapConfig is PublishConfig on the condition that the present content has the checksum config.MD5,
// as a read returned it. An empty MD5 only creates. As in Nacos, a configuration that is absent is
// created whatever the checksum. Errors: ErrConflict, and those of PublishConfig.
func (c *Client) SwapConfig(ctx context.Context, config Config) error {
	config.Absent = false
	return c.configs.Write(ctx, naming.ConfigWrite{Config: config, IfMD5: cmp.Or(config.MD5, "0")})
}

// DeleteConfig removes a configuration and its cached copy. One that is absent is no error. It blocks
// and fails like PublishConfig.
func (c *Client) DeleteConfig(ctx context.Context, name ConfigName) error {
	return c.configs.Write(ctx, naming.ConfigWrite{Config: Config{Name: name, Absent: true}})
}

// WatchConfig calls f with the present state of a configuration before it returns, and then with
// each later one, never an older one, until stop or Close is called. ctx bounds the first read only.
// A configuration that is deleted or does not exist yet is Absent. After a start from the cache, f is
// called again without Cached when a server responds.
//
// Calls of f do not overlap. A slow f holds up nobody and gets the newest state next; a panic is
// logged. stop does not block, so f may call it; a call of f that is starting meanwhile still runs.
//
// It blocks and fails like GetConfig, but never with ErrAbsent. After an error nothing is watched.
func (c *Client) WatchConfig(ctx context.Context, name ConfigName, f func(Config)) (stop func(), err error) {
	return c.configs.Watch(ctx, name, f)
}

func (c *Client) newConfigs(servers configs.Servers) *configs.Set {
	o := configs.Options{Servers: servers, Namespace: c.opts.Namespace, Timeout: c.opts.Timeout, Logger: c.opts.Logger, Group: &c.wg}
	if c.opts.CacheDir != "" {
		o.Cache = disk.NewConfigs(c.opts.CacheDir, c.opts.Namespace)
	}
	return configs.New(c.ctx, o)
}
