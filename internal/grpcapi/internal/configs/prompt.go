package configs

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config/configservice"
	"github.com/rollcall-io/rollcall/internal/grpcapi/internal/configmsg"
	"github.com/rollcall-io/rollcall/internal/grpcapi/payload"
)

const (
	// promptDelay lets the SDK finish its read first, which would otherwise erase the notification.
	promptDelay = time.Second
	// maxPrompts bounds the keys that a connection is prompted for.
	maxPrompts = 64
)

// prompt is the conn.Notice that makes a client listen to a key again. One without a listener for the key ignores it.
type prompt struct{ name configservice.Name }

func (p prompt) Message(id string) *payload.Payload { return configmsg.Notify(id, p.name) }

func (prompt) Cost() int { return noticeCost }

// promptToListen follows a read, for an SDK that may believe that it listens to the key: see sdk.GRPC.SkipsListenAfterRead.
// Each key is prompted once, so an application that only polls gets no stream of notifications.
func (c *client) promptToListen(n configservice.Name) {
	if !c.conn.SDK().SkipsListenAfterRead {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.listener != nil || len(c.prompted) == maxPrompts || slices.Contains(c.prompted, n) {
		return
	}
	// The name points into the request's buffer.
	n = configservice.Name{Tenant: strings.Clone(n.Tenant), Group: strings.Clone(n.Group), DataID: strings.Clone(n.DataID)}
	c.prompted = append(c.prompted, n)
	time.AfterFunc(promptDelay, func() { c.conn.Notify(prompt{n}, n.Key()) })
}
