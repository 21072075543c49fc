package httpapi

import (
	"hash/maphash"
	"strings"

	"golang.org/x/time/rate"

	"github.com/rollcall-io/rollcall/httpapi/request"
)

// Each piece of advice costs a new connection. Addresses share these allowances, so that neither a proxy or a client
// with thousands of instances runs out of ports, nor the node gets more than about 2,000 connections a second.
// Linux tracks a closed connection for 120 s, so that rate fills 246,000 of the usual 262,144 conntrack entries.
const adviceAllowances, advicePerSecond = 64, 32

var keepAlive, useOnce = []string{"keep-alive"}, []string{"max=1"}

// oneUse makes the Java SDK close a connection after a response; see health/DESIGN.md.
//
// Java 1.x waits 50 s for a response, but only 3 s for a new connection. A heartbeat on a kept connection to a node
// whose host has died would so outlast its instance, although the other nodes work.
// The 3 s add up for instances that share a heartbeat thread. A heartbeat that is under way when the host dies,
// or that a paused node has accepted, still waits for the 50 s.
type oneUse struct {
	hasPeers   func() bool
	seed       maphash.Seed
	allowances [adviceAllowances]*rate.Limiter
}

func newOneUse(hasPeers func() bool) *oneUse {
	u := &oneUse{hasPeers: hasPeers, seed: maphash.MakeSeed()}
	for i := range u.allowances {
		u.allowances[i] = rate.NewLimiter(advicePerSecond, 2*advicePerSecond)
	}
	return u
}

// advise leaves TLS alone, where a new connection costs a handshake.
func (u *oneUse) advise(r *request.Context) {
	req := r.Gin.Request
	if req.TLS != nil || req.Close || r.Agent().Kind != request.AgentJava {
		return
	}
	host := req.RemoteAddr[:strings.LastIndexByte(req.RemoteAddr, ':')+1]
	if u.allowances[maphash.String(u.seed, host)%adviceAllowances].AllowN(r.Start, 1) && u.hasPeers() {
		header := r.Gin.Writer.Header()
		header["Connection"], header["Keep-Alive"] = keepAlive, useOnce
	}
}
