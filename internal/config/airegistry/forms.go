package airegistry

import (
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
)

// memberBytes is the memory of one member of an Object without its texts.
const memberBytes = 32

// form is a way to parse stored contents. All keys of one group must have the same.
type form[T any] struct {
	// cost bounds the memory that build needs at one time, in bytes. It parses nothing.
	cost func(content string) int
	// build also returns the memory that its result takes beside the content.
	build func(content string) (T, int)
}

var (
	serverForm = form[Object]{
		cost:  func(content string) int { return 3*maxMembers*memberBytes + 2*len(content) },
		build: func(content string) (Object, int) { return weighed(parse(content)) },
	}
	// A card has each interface in two lists, with the card's defaults and two names for its transport.
	cardForm = form[Object]{
		cost: func(content string) int {
			return 10*len(content) + membersCost(content) + 2*perObject*min(mostObjects(content), 2*maxInterfaces)
		},
		build: func(content string) (Object, int) { return weighed(storedCard(content)) },
	}
	toolsForm = form[string]{
		cost:  func(content string) int { return 3 * describedSize(content) },
		build: withDescriptions,
	}
)

func indexCost(content string) int {
	const perVersion = 256 // its flag, and its places in the list and the map
	return 4*len(content) + membersCost(content) + perVersion*min(mostObjects(content), config.MaxOps)
}

// mostObjects bounds the number of objects in a list.
func mostObjects(json string) int { return min(strings.Count(json, "{"), len(json)/len("{},")) }

// membersCost bounds the memory of all members in a text. A slice may have twice the capacity that it needs.
func membersCost(json string) int {
	return 2 * memberBytes * min(strings.Count(json, ":"), len(json)/len(`"a":0,`))
}

func weighed(o Object) (Object, int) { return o, o.weight() }

// weight bounds the memory of an Object, in bytes.
func (o Object) weight() int { return memberBytes*cap(o) + o.Size() }

// of is the form of a key's content, or the zero value if it has none. The result is shared. The error is that of
// Caller.Reserve, and says nothing about the key.
func (f form[T]) of(s snapshot, key config.Key) (none T, _ error) {
	v := s.get(key)
	if v == nil {
		return none, nil
	}
	cached, bytes := s.registry.parsed.Get(key, v)
	if cached == nil {
		bytes = f.cost(v.Content)
	}
	if err := s.reserveForm(key.Group, bytes); err != nil { // a cached form too: the request holds it beyond an eviction
		return none, err
	}
	if cached != nil {
		return cached.(T), nil
	}
	value, bytes := f.build(v.Content)
	s.registry.parsed.Put(key, v, value, bytes)
	return value, nil
}

// reserveForm reserves memory for the largest form of each group, since a request holds one at a time. So a search
// through 1,000 indexes of 5 KB reserves 5 KB.
func (a Access) reserveForm(group string, bytes int) error {
	if bytes <= a.reserved[group] {
		return nil
	}
	err := a.who.Reserve(bytes - a.reserved[group])
	if err == nil {
		a.reserved[group] = bytes
	}
	return err
}
