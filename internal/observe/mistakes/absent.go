package mistakes

import (
	"slices"
	"strings"
	"time"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/text/ipaddr"
)

// maxAbsent bounds the watches in one member's report.
const maxAbsent = 2000

// Watches selects watches of keys that do not exist. Empty fields select all.
type Watches struct {
	Stem, Address string
	Namespaces    []string
}

// Absent is a client's watch or read of a key that does not exist.
type Absent struct {
	Client
	Key config.Key
	// Spare says that the client gets the same name with or without a profile, as orders.yaml beside orders-dev.yaml.
	Spare bool `json:",omitempty"`
	// readAt is zero for a watch.
	readAt time.Time
}

// Listeners is a node's configuration service.
type Listeners interface {
	AbsentWatches(from func(config.Client) bool, selects func(config.Key) bool, visit func(client config.Client, app string, absent, served []config.Key) bool)
}

// AddAbsent adds this node's watches. It leaves out a name that the client gets in another group or with another extension,
// since Spring Cloud listens to orders beside orders.yaml.
func (r *Report) AddAbsent(q Question, listeners Listeners) {
	w := q.Watches
	if w == nil {
		return
	}
	namespaces := map[string]bool{}
	for _, id := range w.Namespaces {
		namespaces[id] = true
	}
	selects := func(k config.Key) bool {
		return (w.Namespaces == nil || namespaces[k.Namespace]) && (w.Stem == "" || config.Stem(k.DataID) == w.Stem)
	}
	var atAddress func(config.Client) bool
	if w.Address != "" {
		atAddress = func(c config.Client) bool { return Client{Host: c.Address, Reported: c.Claimed}.isAt(w.Address) }
	}
	listeners.AbsentWatches(atAddress, selects, func(from config.Client, app string, absent, served []config.Key) bool {
		c := Client{Host: from.Address, Reported: from.Claimed, App: app, Agent: from.Agent}.kept()
		got := newStems(served)
		for _, k := range absent {
			switch {
			case got.whole[config.Stem(k.DataID)]:
			case len(r.Absent) >= maxAbsent:
				r.Cut = true
				return false
			default:
				r.Absent = append(r.Absent, Absent{Client: c, Key: k, Spare: got.resembles(k)})
			}
		}
		return true
	})
}

// isAt is true of the address "".
func (c Client) isAt(address string) bool {
	return address == "" || ipaddr.Same(address, c.Host) || ipaddr.Same(address, c.Reported)
}

// stems are those of some keys, and their beginnings before each hyphen.
type stems struct{ whole, beginnings map[string]bool }

func newStems(keys []config.Key) stems {
	s := stems{map[string]bool{}, map[string]bool{}}
	for _, k := range keys {
		s.whole[config.Stem(k.DataID)] = true
		for _, beginning := range beginnings(config.Stem(k.DataID)) {
			s.beginnings[beginning] = true
		}
	}
	return s
}

// resembles reports whether a key differs from one of them only by a profile or an extension.
func (s stems) resembles(k config.Key) bool {
	return s.beginnings[config.Stem(k.DataID)] || slices.ContainsFunc(beginnings(config.Stem(k.DataID)), func(name string) bool { return s.whole[name] })
}

// beginnings of a-b are a-b and a.
func beginnings(name string) (all []string) {
	for end := len(name); end > 0; end = strings.LastIndexByte(name[:end], '-') {
		all = append(all, name[:end])
	}
	return all
}
