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

// remembering is the logger of a port. It carries the memory, because that is all that the gRPC server's options take.
type remembering struct {
	hclog.Logger
	recent *Recent
	port   string
}

// Logger wraps that of a port. A Log that is made from the result also tells r of its hints.
func (r *Recent) Logger(port string, log hclog.Logger) hclog.Logger { return remembering{log, r, port} }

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
