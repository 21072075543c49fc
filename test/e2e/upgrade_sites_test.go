//go:build upgrade

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// Both sites provide orders and stock. Standing drains make west borrow east's orders, and east west's stock. The sites
// are upgraded one after the other. Lists may change only when the test drains, and a drain must cross the link between
// the two versions in both directions.
func TestUpgrade_LinkedSitesKeepTheirListsDrainsAndFallbacks(t *testing.T) {
	t.Parallel()
	east := newShop(t)
	west := newShop(t)
	sites := linkedShops{east, west}
	east.linkTo(west)
	west.linkTo(east)
	east.start(1, "orders", "stock")
	west.start(11, "orders", "stock")
	east.fallBack()
	west.fallBack()
	west.must(*previous, "", "drain orders --all --yes --reason evacuation")
	east.must(*previous, "", "drain stock --all --yes --reason evacuation")
	east.must(*previous, "", "drain orders 127.0.0.1:6")
	west.must(*previous, "", "drain stock 127.0.0.1:16 --for 1h --reason upgrade")
	sites.awaitLists("orders", 1, 2, 3, 4, 5)
	sites.awaitLists("stock", 11, 12, 13, 14, 15)

	sites.keepListsThrough(east.upgrade)
	east.must(binary, "", "drain orders 127.0.0.1:5")
	west.must(*previous, "", "drain stock 127.0.0.1:15")
	sites.awaitLists("orders", 1, 2, 3, 4)
	sites.awaitLists("stock", 11, 12, 13, 14)

	sites.keepListsThrough(west.upgrade)
	east.must(binary, "", "drain orders 127.0.0.1:6 --undo")
	west.must(binary, "", "drain stock 127.0.0.1:16 --undo")
	sites.awaitLists("orders", 1, 2, 3, 4, 6)
	sites.awaitLists("stock", 11, 12, 13, 14, 16)

	west.must(binary, "", "drain orders --all --undo")
	east.must(binary, "", "drain stock --all --undo")
	west.awaitLists("orders", 11, 12, 13, 14, 15, 16)
	east.awaitLists("stock", 1, 2, 3, 4, 5, 6)
}

// linkTo makes the nodes mirror the other site's public namespace as "other", once they start.
func (s *shop) linkTo(other *shop) {
	var servers []string
	for _, n := range other.c.Nodes() {
		servers = append(servers, "'http://"+n.HTTP+"'")
	}
	const settings = "links: [{name: sites, servers: [%s], mirror: [{from: public, to: other}], lend: [public]}]"
	file := filepath.Join(s.dir, "links.yaml")
	if err := os.WriteFile(file, fmt.Appendf(nil, settings, strings.Join(servers, ", ")), 0o600); err != nil {
		s.t.Fatal(err)
	}
	s.c.AddArgs("--config", file)
}

func (s *shop) fallBack() {
	s.c.Until("the mirror has the other site's instances", func() bool {
		code, out := s.run(*previous, "", "instances", "stock", "-n", "other")
		return code == 0 && strings.Count(out, "127.0.0.1:") >= len(s.apps)
	})
	s.must(*previous, "", "namespaces set public --fallback other --yes")
}

type linkedShops []*shop

func (sites linkedShops) awaitLists(service string, want ...int) {
	for _, s := range sites {
		s.awaitLists(service, want...)
	}
}

// keepListsThrough fails the test if a list changes in either site, or a listener misses a content.
func (sites linkedShops) keepListsThrough(upgrade func()) {
	for _, s := range sites {
		s.freezeLists(true)
	}
	upgrade()
	pass(shopSessionTTL + 2*time.Second) // the end of an old session must take no instance or drain with it
	for _, s := range sites {
		s.publish(s.c.Leader())
		s.awaitClients()
		s.freezeLists(false)
	}
}
