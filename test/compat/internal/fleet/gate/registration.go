package gate

import (
	"bufio"
	"bytes"
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"
)

// registrationStart is how a registration over HTTP begins. Java 1.4 puts all parameters into the query.
const registrationStart = "POST /nacos/v1/ns/instance?"

// Registration is a registration over HTTP, whether the application or the SDK made it.
type Registration struct {
	Sent
	// Ended is when the response began or the connection closed. It is zero while the request waits.
	Ended time.Time
}

// registrations are those of all HTTP connections of a gate. They are safe for concurrent use.
type registrations struct {
	mu      sync.Mutex
	all     []Registration
	waiting map[*pipe]int // the index in all of the request that a connection has not answered yet
}

// Registrations returns the registrations over HTTP so far.
func (g *Gate) Registrations() []Registration {
	g.registrations.mu.Lock()
	defer g.registrations.mu.Unlock()
	return slices.Clone(g.registrations.all)
}

// request records the chunk that a client has sent on a connection, if it has the whole head of a registration.
func (r *registrations) request(p *pipe, chunk []byte, at time.Time) {
	if !bytes.HasPrefix(chunk, []byte(registrationStart)) {
		return
	}
	request, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(chunk)))
	if err != nil {
		return
	}
	query := request.URL.Query()
	sent := Sent{At: at, Register: true, IP: query.Get("ip")}
	_ = json.Unmarshal([]byte(query.Get("metadata")), &sent.Metadata) // without a version it excuses nothing

	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting[p] = len(r.all)
	r.all = append(r.all, Registration{Sent: sent})
}

// end records that the registration which waits on a connection, if any, is over.
func (r *registrations) end(p *pipe, at time.Time) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i, waits := r.waiting[p]
	if waits {
		r.all[i].Ended = at
		delete(r.waiting, p)
	}
}
