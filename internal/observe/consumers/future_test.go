package consumers

import (
	"net/netip"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry"
)

func TestDropFuture_KeepsOnlyThePast(t *testing.T) {
	m := NewMemory(time.Minute, 1<<20)
	service := registry.ServiceKey{Namespace: "public", Grouped: "DEFAULT_GROUP@@orders"}
	poll := func(addr string) {
		m.Read(Identity{Protocol: HTTP, Service: service, Addr: netip.MustParseAddrPort(addr)}, List{Revision: 1})
	}
	poll("10.0.0.1:0")
	m.eachMemo(func(r *memo, _ *sync.Mutex) { r.seen += int64(8 * time.Hour) })
	m.dropped[0].Store(time.Now().Add(8 * time.Hour).UnixNano())
	poll("10.0.0.2:0")

	m.DropFuture()
	var kept []string
	m.Each(&Query{Services: []registry.ServiceKey{service}}, func(c Consumer) { kept = append(kept, c.Addr.Addr().String()) })
	if len(kept) != 1 || kept[0] != "10.0.0.2" {
		t.Errorf("it keeps %v", kept)
	}
	if ahead := time.Until(time.Unix(0, m.dropped[0].Load())); ahead > 0 {
		t.Errorf("it counts as full for another %v", ahead)
	}
}
