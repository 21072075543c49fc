package configplan

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/rollcall-io/rollcall/internal/config"
	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/registry"
)

// Share is how many of the addresses that listen to a key should get its beta.
type Share struct {
	n       int
	percent bool
}

// ParseShare reads a count such as 3, or a percentage such as 25%. The error is a registry.ErrInvalid.
func ParseShare(text string) (Share, error) {
	number, percent := strings.CutSuffix(strings.TrimSpace(text), "%")
	n, err := strconv.Atoi(number)
	if err != nil || n < 1 || percent && n > 100 {
		return Share{}, registry.Invalid("share", text, "must be a count from 1 on, or a whole percentage from 1% to 100%")
	}
	return Share{n, percent}, nil
}

func (s Share) String() string {
	if s.percent {
		return strconv.Itoa(s.n) + "%"
	}
	return strconv.Itoa(s.n)
}

// The ranks of the addresses that a share may take, the best first.
const (
	rankChosen = iota
	rankSteady
	// rankUnsteady has a listener that is behind, or may have exited.
	rankUnsteady
	// rankShared has several listeners. Their number is added to it.
	rankShared
)

// Choose returns the sorted addresses of a beta for that share of a key's listeners. It keeps those of the present
// rule that still listen, so a repetition changes nothing and a wider share only adds. The error is an apiv1.CodeConflict.
func (s Share) Choose(k config.Key, presentRule string, r apiv1.ConfigRollout) ([]string, error) {
	present := config.Beta(presentRule).Addresses()
	ranks, free := rankAddresses(r.Listeners, present)
	for _, address := range present {
		if _, listens := ranks[address]; listens || len(r.Unanswered) > 0 {
			ranks[address] = rankChosen
		}
	}
	wanted := min(s.n, len(ranks))
	if s.percent {
		wanted = (s.n*len(ranks) + 99) / 100
	}
	switch {
	case r.Total == 0:
		return nil, failure(apiv1.CodeConflict, "no client listens to %s, so there is none to choose", k)
	case len(ranks) == 0:
		return nil, failure(apiv1.CodeConflict, "no listener of %s can be chosen: each has another gray content, no IP address or no connection", k)
	case len(r.Unanswered) > 0 && wanted < len(present):
		return nil, failure(apiv1.CodeConflict, "no address can leave the beta while %s does not respond, because the listeners there look absent",
			strings.Join(r.Unanswered, ", "))
	}
	chosen := inOrder(k, ranks)[:wanted]
	slices.SortFunc(chosen, netip.Addr.Compare)
	addresses := make([]string, len(chosen))
	for i, address := range chosen {
		addresses[i] = address.String()
	}
	beta := config.Beta(strings.Join(addresses, ","))
	if len(beta.Rule) > config.MaxGrayRule {
		return nil, failure(apiv1.CodeConflict, "%d addresses do not fit into a rule of %d KiB: choose a smaller share, or select the clients by label",
			wanted, config.MaxGrayRule>>10)
	}
	leavesSome := slices.ContainsFunc(free, func(c config.Client) bool { return !beta.Matches(&c) })
	if !leavesSome && s != (Share{100, true}) {
		return nil, failure(apiv1.CodeConflict, "a share of %s would reach every listener that it can (%d), so it would be no trial: only 100%% may do that", s, len(free))
	}
	return addresses, nil
}

// rankAddresses gives each listener one address: the one by which the present rule reaches it, or else its narrowest. It leaves
// out those at which another gray content is served, because a beta is tried first and would take its place. free are the
// listeners at the other addresses, without those whose connection has ended.
func rankAddresses(listeners []apiv1.ConfigListener, present []netip.Addr) (ranks map[netip.Addr]int, free []config.Client) {
	ranks = map[netip.Addr]int{}
	sharers := crowd{}
	taken := map[netip.Addr]bool{}
	for _, l := range listeners {
		if !l.Disconnected {
			sharers.add(clientOf(l))
		}
		if l.Gray != nil && l.Gray.Name != config.BetaName {
			taken[addressOf(l.Address)] = true
			taken[addressOf(l.Via)] = true
		}
	}
	for _, l := range listeners {
		own := addressToList(l, sharers, present)
		rank := rankSteady
		switch {
		case !own.IsValid() || taken[own] || l.Disconnected:
			continue
		case sharers[own] > 1:
			rank = rankShared + sharers[own]
		case !l.Current || l.Returned:
			rank = rankUnsteady
		}
		ranks[own] = max(ranks[own], rank)
		free = append(free, clientOf(l))
	}
	return ranks, free
}

func addressToList(l apiv1.ConfigListener, sharers crowd, present []netip.Addr) netip.Addr {
	c := clientOf(l)
	for _, address := range addressesOf(c) {
		if _, listed := slices.BinarySearchFunc(present, address, netip.Addr.Compare); listed {
			return address
		}
	}
	if l.Proxied { // any client may come through that proxy later
		return addressOf(l.Address)
	}
	return sharers.narrowest(c)
}

// inOrder hashes the key too, so that not every configuration is tried on the same host.
func inOrder(k config.Key, ranks map[netip.Addr]int) []netip.Addr {
	hashes := make(map[netip.Addr]string, len(ranks))
	for address := range ranks {
		hashes[address] = config.MD5(k.String() + " " + address.String())
	}
	return slices.SortedFunc(maps.Keys(ranks), func(a, b netip.Addr) int {
		return cmp.Or(cmp.Compare(ranks[a], ranks[b]), cmp.Compare(hashes[a], hashes[b]))
	})
}
