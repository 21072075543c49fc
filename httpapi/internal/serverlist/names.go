package serverlist

import (
	"context"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/report"
)

const (
	// lookupTimeout bounds all lookups of one request, to stay within the SDKs' timeouts.
	lookupTimeout = 500 * time.Millisecond
	// retryAfter keeps anonymous callers from causing a lookup with each request.
	retryAfter = 10 * time.Second
)

// resolver is the part of net.Resolver that finds a host's full name.
type resolver interface {
	LookupCNAME(ctx context.Context, host string) (string, error)
}

// fullNames completes host names that depend on this node's DNS search path. In Kubernetes, a node
// advertises POD.SERVICE, which clients in other namespaces cannot resolve.
type fullNames struct {
	resolver resolver

	mu    sync.Mutex // held during lookups, so that concurrent requests share them
	hosts map[string]lookup
}

// lookup is a host's full name, or else the time of the next attempt to find it.
type lookup struct {
	name  string
	retry time.Time
}

// complete returns a copy of members with full names in their addresses, as far as those can be found.
func (f *fullNames) complete(ctx context.Context, members []report.Member, now time.Time) []report.Member {
	f.mu.Lock()
	defer f.mu.Unlock()
	// Other requests use the results, so a caller that hangs up must not fail them.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lookupTimeout)
	defer cancel()
	members, current := slices.Clone(members), map[string]lookup{}
	for i, m := range members {
		host, port, err := net.SplitHostPort(m.Address)
		// A single label stays: hosts files often extend it to a name of no use elsewhere, such as n1.localdomain.
		if err != nil || !strings.Contains(host, ".") || net.ParseIP(host) != nil {
			continue
		}
		found := f.hosts[host]
		if found.name == "" && !now.Before(found.retry) && ctx.Err() == nil {
			found = f.find(ctx, host, now)
		}
		if found.name != "" {
			members[i].Address = net.JoinHostPort(found.name, port)
		}
		current[host] = found
	}
	f.hosts = current
	return members
}

func (f *fullNames) find(ctx context.Context, host string, now time.Time) lookup {
	name, err := f.resolver.LookupCNAME(ctx, host)
	switch {
	case err != nil:
		return lookup{retry: now.Add(retryAfter)}
	case strings.HasPrefix(name, host+"."):
		return lookup{name: strings.TrimSuffix(name, ".")}
	}
	return lookup{name: host} // an alias, whose target may change
}
