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

// Java 1.4 puts the address and the metadata into the query, and waits for each response before it uses a connection again.
const (
	registrationStart = "POST /nacos/v1/ns/instance?"
	heartbeatStart    = "PUT /nacos/v1/ns/instance/beat?"
	okStart           = "HTTP/1.1 200 "
	unknownInstance   = `"code":20404`
)

// Request is a registration or a heartbeat over HTTP, whether the application or the SDK made it.
type Request struct {
	Node int
	At   time.Time
	// Ended is when the response began or the connection closed. It is zero while the request waits.
	Ended    time.Time
	IP       string
	Register bool
	Metadata map[string]string `json:",omitempty"`
	// OK is set if the response had status 200, and Unknown if it said that there is no such instance.
	OK, Unknown bool `json:",omitempty"`
}

// requestLog has the requests of all HTTP connections of a gate. It is safe for concurrent use.
type requestLog struct {
	mu      sync.Mutex
	all     []Request
	waiting map[*pipe]int // the index in all of the request that has no response yet
}

// Requests returns the registrations and heartbeats over HTTP so far, oldest first.
func (g *Gate) Requests() []Request {
	g.requests.mu.Lock()
	defer g.requests.mu.Unlock()
	return slices.Clone(g.requests.all)
}

// begin records a chunk from the client, if it has the whole head of a registration or heartbeat.
func (l *requestLog) begin(p *pipe, chunk []byte) {
	register := bytes.HasPrefix(chunk, []byte(registrationStart))
	if !register && !bytes.HasPrefix(chunk, []byte(heartbeatStart)) {
		return
	}
	head, err := http.ReadRequest(bufio.NewReader(bytes.NewReader(chunk)))
	if err != nil {
		return
	}
	query := head.URL.Query()
	r := Request{Node: p.node, IP: query.Get("ip"), Register: register}
	_ = json.Unmarshal([]byte(query.Get("metadata")), &r.Metadata) // a heartbeat has none

	l.mu.Lock()
	defer l.mu.Unlock()
	r.At = time.Now()
	l.waiting[p] = len(l.all)
	l.all = append(l.all, r)
}

// end records a chunk from the server as the response to the request that waits on a connection, if there is one.
// The chunk is empty if the connection has closed.
func (l *requestLog) end(p *pipe, chunk []byte) {
	l.mu.Lock()
	defer l.mu.Unlock()
	i, waits := l.waiting[p]
	if !waits {
		return
	}
	delete(l.waiting, p)
	l.all[i].Ended = time.Now()
	l.all[i].OK = bytes.HasPrefix(chunk, []byte(okStart))
	l.all[i].Unknown = bytes.Contains(chunk, []byte(unknownInstance))
}
