package usage

import "github.com/rollcall-io/rollcall/internal/registry"

// Client is who registers an instance.
type Client struct {
	registry.Origin
	// Session is empty for a client without one, such as any over HTTP.
	Session string
}

// ClientOf is the client that owns an instance.
func ClientOf(in *registry.Instance) Client {
	c := Client{Session: in.Session}
	if in.Origin != nil {
		c.Origin = *in.Origin
	}
	return c
}

// groups counts bytes by the hash of a client's address, and of its program. Only the few groups
// that hold much of the state matter, so a fixed table serves any number of clients; one client in
// some thousands is taken for a member of a large group, which costs it a part of the reserve.
type groups struct{ addresses, programs [groupSlots]int64 }

const groupSlots = 4096

func (g *groups) add(c Client, bytes int64) {
	address, program := slotsOf(c)
	g.addresses[address] += bytes
	g.programs[program] += bytes
}

func (g *groups) of(c Client) (address, program int64) {
	a, p := slotsOf(c)
	return g.addresses[a], g.programs[p]
}

func slotsOf(c Client) (address, program uint64) {
	a := emptyHash.with(c.Addr)
	p := a.with(c.User).with(c.Agent)
	if c.Session != "" {
		p = p.with("session")
	}
	return uint64(a^a>>32) % groupSlots, uint64(p^p>>32) % groupSlots
}

// hash is FNV-1a over texts. Package hash/fnv would cost every write an allocation for each text.
type hash uint64

const (
	emptyHash hash = 14695981039346656037
	hashPrime hash = 1099511628211
)

func (h hash) with(s string) hash {
	for i := range len(s) {
		h = (h ^ hash(s[i])) * hashPrime
	}
	return h * hashPrime // a zero byte ends the text
}
