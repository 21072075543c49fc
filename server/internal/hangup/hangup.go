// Package hangup ends a client's connection with the 503 of a node that has lost its leader. Such a node stays ready,
// since it serves reads. Behind a load balancer, a client's heartbeats reach the majority only on a new connection.
package hangup

import (
	"context"
	"net"
	"net/http"
	"time"
)

const (
	// patience is longer than an election, which should cost no connection.
	patience = 3 * time.Second
	// leastAge bounds the rate of new connections while there is no majority. Go 1.x and Node.js retry without a pause.
	leastAge = time.Second
)

type openedKey struct{}

// Install wraps the server's handler, and its ConnContext. leaderless returns for how long the node has been
// without a leader, and 0 while it has one. It is called for each request.
func Install(server *http.Server, leaderless func() time.Duration) {
	earlier := server.ConnContext
	server.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		if earlier != nil {
			ctx = earlier(ctx, conn)
		}
		return context.WithValue(ctx, openedKey{}, time.Now())
	}
	next := server.Handler
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if leaderless() > 0 {
			opened, _ := r.Context().Value(openedKey{}).(time.Time)
			w = &response{ResponseWriter: w, opened: opened, leaderless: leaderless}
		}
		next.ServeHTTP(w, r)
	})
}

// response decides when the status is known, since a write waits for a leader before it fails.
type response struct {
	http.ResponseWriter
	opened     time.Time
	leaderless func() time.Duration
}

// WriteHeader implements http.ResponseWriter.
func (r *response) WriteHeader(status int) {
	if status == http.StatusServiceUnavailable && r.leaderless() > patience && time.Since(r.opened) > leastAge {
		r.Header().Set("Connection", "close")
	}
	r.ResponseWriter.WriteHeader(status)
}

// Flush is for gin, which does not call Unwrap.
func (r *response) Flush() {
	_ = http.NewResponseController(r.ResponseWriter).Flush() // the next write fails too
}

// Unwrap is for http.ResponseController.
func (r *response) Unwrap() http.ResponseWriter { return r.ResponseWriter }
