package grpcclient

import (
	"context"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel/light"
)

var (
	// ErrTimeout means that a connection or a response did not come in time.
	ErrTimeout = light.ErrTimeout
	// ErrRefused means that the node responded with an error.
	ErrRefused = light.ErrRefused
)

// LightOptions configure a Light.
type LightOptions struct {
	// Addr is the node's gRPC address, host:port.
	Addr string
	// Module is the label of the connection: naming or config.
	Module string
	// Timeout bounds each call. The first one, the server check, includes the TCP handshake.
	Timeout time.Duration
	// Pushed, unless nil, is called with each push before its acknowledgement. It must not keep body.
	Pushed func(kind string, body []byte)
}

// Light is a connection for fleets that share their cores with the nodes. Its calls may overlap.
type Light struct{ conn *light.Light }

// DialLight connects, checks the server and sends the set-up. It does not retry. The caller closes the result.
func DialLight(o LightOptions) (*Light, error) {
	conn, err := light.Dial(context.Background(), light.LightOptions{Addr: o.Addr, Module: o.Module, Timeout: o.Timeout, Pushed: o.Pushed})
	if err != nil {
		return nil, err
	}
	return &Light{conn}, nil
}

// Call makes one call, and returns the body of its response.
func (c *Light) Call(kind string, body []byte) ([]byte, error) { return c.conn.Call(kind, body) }

// Done is closed when the connection has ended.
func (c *Light) Done() <-chan struct{} { return c.conn.Done() }

// Close ends the connection.
func (c *Light) Close() { c.conn.Close() }

// Field is the first string of that name in a JSON text, which must have no escapes. It is a part of text.
func Field(text []byte, name string) []byte { return light.Field(text, name) }
