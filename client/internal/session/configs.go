package session

import (
	"context"
	"maps"
	"time"

	"github.com/rollcall-io/rollcall/client/internal/nacosapi"
	"github.com/rollcall-io/rollcall/client/internal/naming"
	"github.com/rollcall-io/rollcall/client/internal/rpc"
)

// relisten is how often checksums are compared without a push, in case one was lost.
const relisten = 30 * time.Second

// Configs has the calls of nacosapi.API about configurations, on a session of their own: a node that
// cannot serve them is left without moving the client's instances.
type Configs struct {
	Session *Session

	// What a connection listens to. Only AwaitConfigs uses them.
	conn      *rpc.Conn
	listening map[naming.ConfigName]string
}

// ReadConfig returns a configuration. With once it asks two nodes at most.
func (c *Configs) ReadConfig(ctx context.Context, name naming.ConfigName, once bool) (config naming.Config, err error) {
	lost := false
	read := func(ctx context.Context, conn *rpc.Conn) (err error) {
		config, err = conn.ReadConfig(ctx, name)
		lost = err != nil && conn.Err() != nil
		return err
	}
	if err = c.Session.Do(ctx, nacosapi.OpConfigRead, once, read); once && lost {
		err = c.Session.Do(ctx, nacosapi.OpConfigRead, once, read)
	}
	return config, err
}

// WriteConfig publishes or deletes.
func (c *Configs) WriteConfig(ctx context.Context, w *naming.ConfigWrite) error {
	return c.Session.Do(ctx, w.Op(), false, func(ctx context.Context, conn *rpc.Conn) error { return conn.WriteConfig(ctx, w) })
}

// AwaitConfigs returns the configurations that differ from held, or none after waiting for a push.
// It reads them on the connection that reported them, whose node is therefore up to date. Calls must
// not overlap.
func (c *Configs) AwaitConfigs(ctx, wait context.Context, held map[naming.ConfigName]string) (changed []naming.Config, err error) {
	if len(held) == 0 {
		return nil, c.unlisten(ctx, held)
	}
	conn, err := c.Session.Conn(wait)
	if err != nil {
		return nil, err
	}
	for ctx.Err() == nil {
		names, err := c.listen(ctx, conn, held)
		if err != nil {
			return nil, err
		}
		if len(names) > 0 {
			return nacosapi.ReadChanged(ctx, names, conn.ReadConfig)
		}
		select {
		case <-conn.ConfigChanged():
		case <-time.After(relisten):
		case <-conn.Retired():
			return nil, conn.Err()
		case <-wait.Done():
			return nil, wait.Err()
		}
	}
	return nil, ctx.Err()
}

func (c *Configs) listen(ctx context.Context, conn *rpc.Conn, held map[naming.ConfigName]string) ([]naming.ConfigName, error) {
	if conn != c.conn {
		c.conn, c.listening = conn, nil
		// A node whose configuration service is off keeps listeners waiting, but fails a read.
		for name := range held {
			if _, err := conn.ReadConfig(ctx, name); conn.Err() != nil && err != nil {
				return nil, err
			}
			break
		}
	}
	if err := c.unlisten(ctx, held); err != nil {
		return nil, err
	}
	c.listening = held
	return conn.ListenConfigs(ctx, held, true)
}

// unlisten stops listening to all but held.
func (c *Configs) unlisten(ctx context.Context, held map[naming.ConfigName]string) error {
	gone := maps.Clone(c.listening)
	maps.DeleteFunc(gone, func(name naming.ConfigName, _ string) bool { _, kept := held[name]; return kept })
	if c.listening = nil; len(gone) == 0 || c.conn.Err() != nil {
		return nil
	}
	_, err := c.conn.ListenConfigs(ctx, gone, false)
	return err
}
