package push

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

// One entry can change several services, which then have the same stamp.
func TestPusher_AnAckCountsOnlyForItsOwnService(t *testing.T) {
	w := newWorld(t, nil)
	c := newClient(t, "127.0.0.1")
	stamp := time.Now().Add(time.Hour).UnixMilli()
	var pushes []received
	for _, name := range []string{"lost", "delivered"} {
		c.subscribe(w, key(name), nil)
		w.edit(key(name), func(d *registry.Draft) { d.Put(instance("DEFAULT", "10.0.0.1", 80)); d.Service().Stamp = stamp })
		pushes = append(pushes, c.receive())
	}
	c.ack(pushes[1], `%d`)
	w.untilAcked(1)
	w.acksAreOverdue()
	if again := c.receive(); again.Data != pushes[0].Data {
		t.Errorf("the retry is %s, want %s", again.Data, pushes[0].Data)
	}
}
