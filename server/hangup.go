package server

import (
	"context"
	"net"
	"net/http"
	"time"
)

const (
	// hangUpAfter is longer than an election, which should cost no connection.
	hangUpAfter = 3 * time.Second
	// hangUpMinAge bounds the rate of new connections while there is no majority. Go 1.x and Node.js retry without a pause.
	hangUpMinAge = time.Second
)

type openedKey struct{}

// hangUpWithoutLeader ends a client's connection with the 503 of a node that has lost its leader. Such a node stays ready,
// since it serves reads. Behind a load balancer, a client's heartbeats reach the majority only on a new connection.
//
// leaderless returns for how long the node has been without a leader, and 0 while it has one. It is called for each request.
func hangUpWithoutLeader(server *http.Server, leaderless func() time.Duration) {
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
			w = &leaderlessResponse{ResponseWriter: w, opened: opened, leaderless: leaderless}
		}
		next.ServeHTTP(w, r)
	})
}

// leaderlessResponse decides when the status is known, since a write waits for a leader before it fails.
type leaderlessResponse struct {
	http.ResponseWriter
	opened     time.Time
	leaderless func() time.Duration
}

// WriteHeader implements http.ResponseWriter.
func (r *leaderlessResponse) WriteHeader(status int) {
	if status == http.StatusServiceUnavailable && r.leaderless() > hangUpAfter && time.Since(r.opened) > hangUpMinAge {
		r.Header().Set("Connection", "close")
	}
	r.ResponseWriter.WriteHeader(status)
}

// Flush is for gin, which does not call Unwrap.
func (r *leaderlessResponse) Flush() {
	_ = http.NewResponseController(r.ResponseWriter).Flush() // the next write fails too
}

// Unwrap is for http.ResponseController.
func (r *leaderlessResponse) Unwrap() http.ResponseWriter { return r.ResponseWriter }
