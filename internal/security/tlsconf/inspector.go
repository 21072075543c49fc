package tlsconf

import (
	"crypto/tls"
	"fmt"
	"slices"
	"sync"
	"time"
)

// Port says what the other side expects of a port's certificate.
type Port struct {
	// Peer says that the certificate is also shown as a client, and that the other side
	// verifies it with the same CA file.
	Peer bool
	// Host is the name or address under which the node advertises the port; it may be empty.
	Host string
}

// Inspector checks the certificates of one port as the other side will, and knows which are
// in use. It is safe for concurrent use. A nil Inspector accepts everything.
type Inspector struct {
	port Port
	now  func() time.Time

	mu     sync.Mutex
	inUse  *material
	source Source
}

// Source is the Reloader whose certificates an Inspector checks.
type Source interface {
	// Refresh reads changed files and returns why the present ones are not in use, if so.
	Refresh() error
}

// NewInspector returns an Inspector for Files.Inspector.
func NewInspector(port Port) *Inspector { return &Inspector{port: port, now: time.Now} }

// Follow makes Status look for changed files.
func (i *Inspector) Follow(source Source) {
	if i != nil {
		i.mu.Lock()
		defer i.mu.Unlock()
		i.source = source
	}
}

// admit takes conf as the one in use, unless it has a flaw that the one in use does not have.
// So the first is always taken, and one with a flaw that its clients tolerate can be renewed.
func (i *Inspector) admit(f Files, conf *tls.Config) error {
	if i == nil {
		return nil
	}
	fresh, err := examine(f, conf, i.port)
	if err != nil {
		return err
	}
	i.mu.Lock()
	defer i.mu.Unlock()
	if i.inUse != nil {
		now := i.now()
		found := fresh.flawsAt(now)
		had := i.inUse.flawsAt(now)
		if len(had) == 0 && !i.port.Peer {
			found.note("name", i.keepsAName(fresh))
		}
		if found.beyond(had) {
			return fmt.Errorf("certificate %s would be refused: %w", f.Cert, found.err())
		}
	}
	i.inUse = fresh
	return nil
}

// keepsAName stands in for the check of the host name: which one clients dial is not known,
// but it is one of those that work now.
func (i *Inspector) keepsAName(fresh *material) error {
	old, leaf := i.inUse.chain[0], fresh.chain[0]
	if covers(leaf, old) || covers(old, leaf) || leaf.VerifyHostname(i.port.Host) == nil {
		return nil
	}
	return fmt.Errorf("it is valid for %v, and for none of the present names %v", namesOf(leaf), namesOf(old))
}

// Status describes the certificates that a port uses.
type Status struct {
	// Leaf is the end of the port's own certificate, Issuer the earliest end among its issuers,
	// CA the latest end in the CA file. The last two are zero if the files have none.
	Leaf, Issuer, CA time.Time
	// Flaw says why the other side would refuse the certificate in use.
	Flaw error
	// Refused says why the files on disk are not the ones in use.
	Refused error
}

// Status reads changed files and describes what is in use; ok is false before the first read.
func (i *Inspector) Status() (s Status, ok bool) {
	i.mu.Lock()
	source := i.source
	i.mu.Unlock()
	if source == nil {
		return s, false
	}
	s.Refused = source.Refresh()
	i.mu.Lock()
	m := i.inUse
	i.mu.Unlock()
	s.Leaf, s.Flaw = m.chain[0].NotAfter, m.flawsAt(i.now()).err()
	if len(m.chain) > 1 {
		s.Issuer = slices.MinFunc(m.chain[1:], byEnd).NotAfter
	}
	if len(m.cas) > 0 {
		s.CA = slices.MaxFunc(m.cas, byEnd).NotAfter
	}
	return s, true
}
