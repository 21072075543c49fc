package simulation

import (
	"context"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/rollcall-io/rollcall/internal/link"
	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/registry/command"
	"github.com/rollcall-io/rollcall/internal/security/auth"
)

// This file has a site's settings of the link.
const linkName = "east-west"

// lent are the namespaces that each site mirrors from the other, and that fall back to their mirrors.
func (s *site) lent() []string {
	if s.setup.has(withNamespaces) {
		return []string{"public", otherNamespace}
	}
	return []string{"public"}
}

// mirrorOf is the namespace in which this site has one of the other.
func (s *site) mirrorOf(namespace string) string {
	if namespace == otherNamespace {
		return s.other.name + "-" + namespace
	}
	return s.other.name
}

// mirrorTTL is the one that counts for the mirrors of both sites.
func (s *site) mirrorTTL() time.Duration { return min(s.ttl, s.other.ttl) }

// links are the settings for one start of a node. Each node begins with another server.
func (s *site) links(host netip.Addr) link.Settings {
	l := link.Link{Name: linkName, TTL: s.ttl, Lend: s.lent(), TokenFile: s.tokenFile}
	for _, namespace := range s.lent() {
		l.Mirror = append(l.Mirror, link.Mirror{From: namespace, To: s.mirrorOf(namespace)})
	}
	place := slices.Index(s.hosts(), host)
	servers := s.other.everyNode()
	for _, node := range slices.Concat(servers[place:], servers[:place]) {
		l.Servers = append(l.Servers, "http://"+httpAddr(node))
	}
	kills := &s.nodes.disks[place].kills
	before := kills.Load()
	return link.Settings{Links: []link.Link{l}, Dial: func(ctx context.Context, _, address string) (net.Conn, error) {
		conn, err := s.network.wires.DialFrom(ctx, host, address)
		if err == nil && (s.blocked.Load() > 0 || kills.Load() != before) { // what is left of a killed node must not renew a loan
			conn.Close()
			return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
		}
		return conn, err
	}}
}

// admitOther gives the other site the token of docs/guide/sites.md, if this one has accounts.
func (s *site) admitOther() {
	if !s.setup.has(withAccounts) {
		return
	}
	token := account.APIToken{Name: "link", Action: "r", Expires: time.Now().Add(time.Hour).UnixMilli()}
	for _, namespace := range s.lent() {
		token.Namespaces = append(token.Namespaces, namespace, s.mirrorOf(namespace))
	}
	slices.Sort(token.Namespaces)
	leader := s.nodes.cluster.Leader().Node
	secret := auth.New(auth.Options{Accounts: leader.State().Accounts}).Mint(&token)
	_, err := leader.Raft().Propose(s.t.Context(), command.TokenCreate{Token: token})
	if err != nil {
		s.t.Fatal(err)
	}
	s.other.tokenFile = filepath.Join(s.t.TempDir(), "token")
	err = os.WriteFile(s.other.tokenFile, []byte(secret), 0o600)
	if err != nil {
		s.t.Fatal(err)
	}
}

func (s *site) fallBack() {
	for _, namespace := range s.lent() {
		s.fleet.insist(nil, func() error { return s.fleet.setFallback(0, namespace, []string{s.mirrorOf(namespace)}) })
	}
}
