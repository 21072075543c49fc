package auth

import (
	"hash/maphash"
	"net/netip"
	"time"
)

const (
	// freeTries are the wrong passwords of one user from one address that cost nothing.
	// Each further one doubles how long the next try waits, from firstWait to longestWait:
	// long enough for a guesser, short enough that clients with the right password do not
	// give up.
	freeTries   = 5
	firstWait   = 250 * time.Millisecond
	longestWait = 2 * time.Second
	// freePerAddress and freePerAccount are those of an address whatever the user, and of a
	// user whatever the address; each further one adds perAddress and perAccount, up to
	// longestShared. They grow slowly, since others share the address (behind a proxy) and
	// the account's owner has to come through while others guess.
	freePerAddress = 50
	freePerAccount = 50
	perAddress     = 2 * time.Millisecond
	perAccount     = 50 * time.Microsecond
	longestShared  = 500 * time.Millisecond
	// forgetAfter is how long after its last failure a caller starts afresh.
	forgetAfter = 15 * time.Minute
	// maxTracked bounds what is remembered of each kind: pairs, addresses and accounts.
	maxTracked = 20_000
)

// caller is a user at an address.
type caller struct{ user, address string }

// place is what counts as one address: one of IPv4, and of IPv6 the network of 64 bits in
// which a single host may take any. What is no address is itself.
func place(address string) string {
	ip, err := netip.ParseAddr(address)
	if err != nil || ip.Is4() { // which has one spelling
		return address
	}
	if ip = ip.Unmap().WithZone(""); ip.Is4() {
		return ip.String()
	}
	network, _ := ip.Prefix(64) // fails for a wrong length alone
	return network.String()
}

// failures count wrong tries, by user and address together and by each alone. They are not
// safe for concurrent use.
type failures struct {
	pairs, addresses, accounts tally
}

func (f *failures) init() {
	f.pairs = newTally(freeTries, func(over int) time.Duration {
		return min(firstWait<<min(over, 16), longestWait)
	})
	f.addresses = newTally(freePerAddress, func(over int) time.Duration {
		return min(time.Duration(over)*perAddress, longestShared)
	})
	f.accounts = newTally(freePerAccount, func(over int) time.Duration {
		return min(time.Duration(over)*perAccount, longestShared)
	})
}

// add counts a wrong try and is how long the next one of the caller waits.
func (f *failures) add(c caller, now time.Time) time.Duration {
	f.pairs.add(c, now)
	f.addresses.add(caller{address: c.address}, now)
	f.accounts.add(caller{user: c.user}, now)
	wait, _ := f.of(c, now)
	return wait
}

// of is how long the caller must still wait before the next try, and how often it failed
// in all three ways.
func (f *failures) of(c caller, now time.Time) (wait time.Duration, count int) {
	for _, one := range [...]failed{f.pairs.get(c, now), f.addresses.get(caller{address: c.address}, now),
		f.accounts.get(caller{user: c.user}, now)} {
		wait = max(wait, one.until.Sub(now))
		count += one.count
	}
	return wait, count
}

// tries notes that a try of the caller is being looked at: who has to wait after it, should
// it be wrong, waits already, so that many tries at once are no quicker than one by one.
func (f *failures) tries(c caller, now time.Time) {
	if pair := f.pairs.get(c, now); pair.count >= f.pairs.free {
		pair.until = now.Add(f.pairs.wait(pair.count + 1 - f.pairs.free))
		f.pairs.known[f.pairs.key(c)] = pair
	}
}

// forget is a success: the user's failures at that address no longer count. Those of the
// address and of the account do, or one account of a guesser would free it.
func (f *failures) forget(c caller) { delete(f.pairs.known, f.pairs.key(c)) }

// failed is how often something failed, when it did last, and until when it waits.
type failed struct {
	count       int
	last, until time.Time
}

// tally is a bounded count of failures. Its keys are 64 bits of a keyed hash, so that long
// names take no memory.
type tally struct {
	seed  maphash.Seed
	known map[uint64]failed
	free  int
	wait  func(over int) time.Duration
}

func newTally(free int, wait func(int) time.Duration) tally {
	return tally{maphash.MakeSeed(), make(map[uint64]failed), free, wait}
}

func (t *tally) key(c caller) uint64 { return maphash.Comparable(t.seed, c) }

func (t *tally) get(c caller, now time.Time) failed {
	f := t.known[t.key(c)]
	if now.Sub(f.last) > forgetAfter {
		return failed{}
	}
	return f
}

func (t *tally) add(c caller, now time.Time) {
	f := t.get(c, now)
	if f.count == 0 {
		t.makeRoom(now)
	}
	f.count++
	f.last = now
	if f.count >= t.free {
		f.until = now.Add(t.wait(f.count - t.free))
	}
	t.known[t.key(c)] = f
}

// sampled is how many entries are looked at when one has to go.
const sampled = 16

// makeRoom drops, of a few entries, the one that failed least, or all of them that start
// afresh anyway: who makes up names and addresses to be forgotten drops the made-up ones.
func (t *tally) makeRoom(now time.Time) {
	if len(t.known) < maxTracked {
		return
	}
	var least uint64
	seen, lowest := 0, 0
	for k, f := range t.known {
		if now.Sub(f.last) > forgetAfter {
			delete(t.known, k)
		} else if lowest == 0 || f.count < lowest {
			least, lowest = k, f.count
		}
		if seen++; seen == sampled {
			break
		}
	}
	if len(t.known) >= maxTracked {
		delete(t.known, least)
	}
}
