package auth

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"sync"

	"github.com/rollcall-io/rollcall/internal/registry/account"
)

// maxProven bounds the users whose password is remembered: all there can be, so that none
// is forgotten for another's sake.
const maxProven = account.MaxUsers

// proven remembers passwords that were right, since some clients send theirs with every
// request and bcrypt is slow on purpose. It keeps keyed digests, under a key that lives as
// long as the process, and each counts only for the hash that it was compared with.
type proven struct {
	key  [32]byte
	mu   sync.Mutex
	last map[string]provenPassword // by user
}

type provenPassword struct {
	hash   string
	digest [sha256.Size]byte
}

func (p *proven) init() {
	_, _ = rand.Read(p.key[:]) // never fails
	p.last = make(map[string]provenPassword)
}

// digest is on the path of every request with a password, and so allocates nothing for one that bcrypt takes.
// Digests never leave the process, so they need no HMAC against being extended.
func (p *proven) digest(password string) [sha256.Size]byte {
	var text [len(p.key) + MaxPassword]byte
	return sha256.Sum256(append(append(text[:0], p.key[:]...), password...))
}

// has tells whether the password was right for the hash that the user has now. It takes as
// long for a user that is not there, the zero User.
func (p *proven) has(u account.User, password string) bool {
	_, same := p.compare(u, p.digest(password))
	return same
}

// compare tells whether a password is remembered for the hash that the user has now, and whether it has that digest.
func (p *proven) compare(u account.User, sum [sha256.Size]byte) (remembered, same bool) {
	p.mu.Lock()
	known, found := p.last[u.Name]
	p.mu.Unlock()
	remembered = found && known.hash == u.Hash
	return remembered, remembered && hmac.Equal(known.digest[:], sum[:])
}

func (p *proven) add(u account.User, password string) {
	sum := p.digest(password)
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, found := p.last[u.Name]; !found {
		p.makeRoom()
	}
	p.last[u.Name] = provenPassword{u.Hash, sum}
}

// makeRoom drops any one when all places are taken: there are users among them that are no
// more.
func (p *proven) makeRoom() {
	for name := range p.last {
		if len(p.last) < maxProven {
			return
		}
		delete(p.last, name)
	}
}
