package proxyhint

import (
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/go-hclog"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
)

// keep is as long as a node remembers the mistakes of clients.
const keep = 10 * time.Minute

// Recent remembers the last connection for each port and hint. The zero value is ready, and safe for concurrent use.
type Recent struct {
	mu   sync.Mutex
	seen []sighting
}

type sighting struct {
	port, peer string
	hint       Hint
	at         time.Time
}

// Log returns the Log of a port, whose hints r remembers.
func (r *Recent) Log(port string, log hclog.Logger) *Log {
	l := &Log{log: log, recent: r, port: port}
	for i := range l.limits {
		l.limits[i].Interval = interval
	}
	return l
}

func (r *Recent) add(port string, h Hint, peer net.Addr) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.seen = slices.DeleteFunc(r.seen, func(s sighting) bool { return s.port == port && s.hint == h })
	r.seen = append(r.seen, sighting{port, peer.String(), h, time.Now()})
}

// Hints are those of the last ten minutes, the oldest first.
func (r *Recent) Hints() (hints []apiv1.ProxyHint) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.seen {
		age := time.Since(s.at)
		if age > keep {
			continue
		}
		summary, advice, _ := strings.Cut(texts[s.hint], "; ")
		hints = append(hints, apiv1.ProxyHint{Port: s.port, Peer: s.peer, Age: apiv1.Duration(age.Truncate(time.Second)), Summary: summary, Advice: advice})
	}
	return hints
}
