package serverlist

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"
)

type zone struct {
	names   map[string]string
	lookups int
}

func (z *zone) LookupCNAME(ctx context.Context, host string) (string, error) {
	z.lookups++
	if name, found := z.names[host]; found {
		return name, ctx.Err()
	}
	return "", errors.New("no such host")
}

func TestFullNames_AddTheSearchDomainWithFewLookups(t *testing.T) {
	dns := &zone{names: map[string]string{"a.peers": "a.peers.infra.svc.", "c.example": "vm7.example.", "d.example": "d.example."}}
	names, start := &fullNames{resolver: dns}, time.Now()
	hungUp, cancel := context.WithCancel(t.Context())
	cancel()
	expect := func(after time.Duration, b string, lookups int) {
		t.Helper()
		v := viewOf("192.0.2.1:1=UP a.peers:1=UP b.peers:1=UP c.example:1=UP d.example:1=UP e:1=UP =DOWN")
		v.members = names.complete(hungUp, v.members, start.Add(after))
		want := "192.0.2.1:1 a.peers.infra.svc:1 " + b + " c.example:1 d.example:1 e:1"
		if got := strings.Join(v.addresses(client{}), " "); got != want || dns.lookups != lookups {
			t.Errorf("after %s: %q with %d lookups, want %q with %d", after, got, dns.lookups, want, lookups)
		}
	}
	expect(0, "b.peers:1", 4)
	dns.names = map[string]string{"b.peers": "b.peers.infra.svc."}
	expect(time.Second, "b.peers:1", 4)
	expect(retryAfter, "b.peers.infra.svc:1", 5)
	expect(time.Hour, "b.peers.infra.svc:1", 5)
}
