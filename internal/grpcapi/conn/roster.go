package conn

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/notify"
	"github.com/rollcall-io/rollcall/internal/registry/report"
)

const (
	// maxListed bounds the subscribers in one answer.
	maxListed = 20_000
	// maxVersions bounds the client versions in a status: clients choose the text.
	maxVersions = 20
)

// Roster is a read-only view of a Table for operators. Its methods return copies, are safe
// for concurrent use and never wait for a client.
type Roster struct{ Table *Table }

// selected returns the connection with that id, or all for the empty id.
func (r Roster) selected(id string) []*Conn {
	if id == "" {
		return r.Table.All()
	}
	if c := r.Table.ByID(id); c != nil {
		return []*Conn{c}
	}
	return nil
}

// Connections describes the connection with that id, or all for the empty id, in no order.
func (r Roster) Connections(id string) (list []report.Connection) {
	for _, c := range r.selected(id) {
		info, _ := c.Info()
		c.mu.Lock()
		views := c.views
		c.mu.Unlock()
		list = append(list, report.Connection{
			ID: c.id, Node: r.Table.opts.Node, Addr: c.addr, TLS: c.Secure(),
			ClientIP: info.ClientIP, App: c.shownApp(info), Agent: info.Version, Module: info.Module,
			Opened: c.opened, LastActive: time.Unix(0, c.active.Load()), Subscriptions: views,
		})
	}
	return list
}

// Subscribers returns at most 20,000 subscriptions that match q, in no order.
func (r Roster) Subscribers(q notify.SubscriberQuery) (list []notify.Subscriber) {
	for _, c := range r.selected(q.Connection) {
		if list = appendSubscribers(list, c, q); len(list) >= maxListed {
			return list[:maxListed]
		}
	}
	return list
}

func appendSubscribers(list []notify.Subscriber, c *Conn, q notify.SubscriberQuery) []notify.Subscriber {
	info, _ := c.Info()
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, sub := range c.subs {
		if !q.Matches(key) {
			continue
		}
		for _, v := range sub.views {
			list = append(list, notify.Subscriber{
				Service: key, Clusters: v.clusters, Addr: c.addr, Agent: info.Version, App: c.shownApp(info), Connection: c.id,
				ClientIP: info.ClientIP,
			})
		}
	}
	return list
}

// Status summarises the connections and their pushes.
func (r Roster) Status() report.GRPCStatus {
	r.Table.mu.RLock()
	connections, versions := len(r.Table.byID), maps.Clone(r.Table.versions)
	r.Table.mu.RUnlock()
	s := r.Table.metrics.totals.status()
	s.Connections, s.Subscriptions, s.Clients = connections, int(r.Table.Subscriptions()), mostCommon(versions)
	return s
}

// mostCommon keeps the maxVersions highest counts and sums the rest as "other".
func mostCommon(counts map[string]int) map[string]int {
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
	kept := make(map[string]int)
	for i, name := range names {
		if i < maxVersions {
			kept[name] += counts[name]
		} else {
			kept["other"] += counts[name]
		}
	}
	return kept
}
