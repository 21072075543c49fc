package flood

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"path"
	"slices"
	"strings"

	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// Outcomes without a status.
const (
	held        = "held"   // the turn ended first
	closed      = "closed" // by the node
	unreachable = "unreachable"
)

// sender uses one connection, until ctx ends at the latest, and returns the outcome. It builds no large body.
type sender interface {
	send(ctx context.Context, n *nodes.Node, token string, random *rand.Rand) (outcome string)
}

// shape is one kind of costly request.
type shape struct {
	name string
	sender
}

func shapes() []shape { return append(httpShapes(), grpcShapes()...) }

func choose(all []shape, patterns string) (chosen []shape, err error) {
	var names []string
	for _, s := range all {
		names = append(names, s.name)
	}
	for pattern := range strings.SplitSeq(patterns, ",") {
		matching := slices.DeleteFunc(slices.Clone(all), func(s shape) bool {
			matches, _ := path.Match(strings.TrimSpace(pattern), s.name) // a bad pattern matches nothing
			return !matches
		})
		if len(matching) == 0 {
			return nil, fmt.Errorf("-shapes: %q matches none of %s", pattern, strings.Join(names, ", "))
		}
		chosen = append(chosen, matching...)
	}
	return chosen, nil
}

func dialPlainly(ctx context.Context, address string) (net.Conn, error) {
	return new(net.Dialer).DialContext(ctx, "tcp", address)
}

// repeated is an item as often as it fits into size bytes, with commas between.
func repeated(item string, size int) string {
	return strings.Repeat(item+",", size/(len(item)+1)-1) + item
}

// nested is arrays as deep as encoding/json reads them, side by side.
func nested(size int) string {
	return repeated(strings.Repeat("[", 9000)+strings.Repeat("]", 9000), size)
}

// members is the inside of a JSON object with n tiny members.
func members(n int) string { return joined(n, func(i int) string { return fmt.Sprintf(`"%x":""`, i) }) }
