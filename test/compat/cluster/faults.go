package cluster

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"sync"
	"syscall"
	"time"
)

// Faults does to the cluster what the checks ask for, one thing at a time: a check that
// needs the cluster for itself takes it with /hold and gives it back with /release, and
// the killer waits for that.
type Faults struct {
	c    *Cluster
	held chan struct{} // holds one token while somebody owns the cluster

	mu    sync.Mutex
	kills int
}

// NewFaults is for one cluster; nobody holds it yet.
func NewFaults(c *Cluster) *Faults { return &Faults{c: c, held: make(chan struct{}, 1)} }

// Serve answers the checks on an address of loopback until the context ends.
func (f *Faults) Serve(ctx context.Context, wg *sync.WaitGroup) (string, error) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	mux := http.NewServeMux()
	on := func(path string, do func(r *http.Request) (string, error)) {
		mux.HandleFunc("POST "+path, func(w http.ResponseWriter, r *http.Request) {
			said, err := do(r)
			if err != nil {
				http.Error(w, err.Error(), http.StatusInternalServerError)
				return
			}
			fmt.Fprint(w, said)
		})
	}
	on("/hold", f.hold)
	on("/release", func(*http.Request) (string, error) { <-f.held; return "ok", nil })
	on("/leader", func(*http.Request) (string, error) {
		n, err := f.c.Leader()
		if err != nil {
			return "", err
		}
		return n.ID, nil
	})
	on("/kill", f.stopNode(syscall.SIGKILL))
	on("/stop", f.stopNode(syscall.SIGTERM))
	on("/start", f.startNode)
	// A Node.js program that is busy with failing heartbeats can take seconds from its connection to its request.
	srv := &http.Server{Handler: mux, ReadHeaderTimeout: time.Minute}
	wg.Add(2)
	go func() { defer wg.Done(); _ = srv.Serve(ln) }()
	go func() { defer wg.Done(); <-ctx.Done(); _ = srv.Close() }()
	return "http://" + ln.Addr().String(), nil
}

func (f *Faults) hold(r *http.Request) (string, error) {
	select {
	case f.held <- struct{}{}:
		return "ok", nil
	case <-r.Context().Done():
		return "", r.Context().Err()
	}
}

func (f *Faults) stopNode(sig syscall.Signal) func(*http.Request) (string, error) {
	return func(r *http.Request) (string, error) {
		n, err := f.c.Find(r.FormValue("node"))
		if err != nil {
			return "", err
		}
		return n.ID, f.c.Stop(n, sig)
	}
}

// startNode starts a node and, unless wait=no, waits until it is ready.
func (f *Faults) startNode(r *http.Request) (string, error) {
	n, err := f.c.Find(r.FormValue("node"))
	if err != nil {
		return "", err
	}
	if err := f.c.Start(n); err != nil || r.FormValue("wait") == "no" {
		return n.ID, err
	}
	return n.ID, f.c.Ready(n)
}

// Kills is how often a leader was killed.
func (f *Faults) Kills() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.kills
}

// KillLeaders kills the leader now and at every interval and starts it again, until the
// context ends. The first error ends it too.
func (f *Faults) KillLeaders(ctx context.Context, every time.Duration) error {
	tick := time.NewTicker(every)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case f.held <- struct{}{}:
		}
		err := f.KillLeader()
		<-f.held
		if err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
	}
}

// KillLeader kills the leader and starts it again once the others have a new one.
func (f *Faults) KillLeader() error {
	n, err := f.c.Leader()
	if err != nil {
		return err
	}
	if err := f.c.Stop(n, syscall.SIGKILL); err != nil {
		return err
	}
	// The others must agree on a new one before the old one is back.
	if _, err := f.c.Leader(); err != nil {
		return err
	}
	if err := f.c.Start(n); err != nil {
		return err
	}
	f.mu.Lock()
	f.kills++
	f.mu.Unlock()
	return f.c.Ready(n)
}
