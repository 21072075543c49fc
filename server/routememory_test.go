//go:build !race

package server

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/rollcall-io/rollcall/internal/limits/inflight"
)

// unreserved is what a request may allocate without a reservation: its free part, and the garbage of a few
// lists of pointers.
const unreserved = inflight.Free + 448<<10

// garbage is by what factor allocations may exceed reservations. A reservation is for the peak, and a buffer
// that has grown is garbage.
const garbage = 2.0

// responseGarbage is that factor for a read. encoding/json grows its buffer by a quarter at a time, so with an empty pool it
// allocates up to 7.25 times the response, of which 2.5 times are live at once. A read reserves 4 times the response.
// With the garbage of building its rows, the plan of a drain comes to 2.04.
const responseGarbage = 2.25

// sample is by what factor a short run first shrinks a body, and with it what may be allocated without a reservation.
const sample = 8

// excess says how a request allocated too much, or is empty. Its body was shrunk by a factor.
func (r probe) excess(m measured, shrunk int64) string {
	unreserved, garbage := int64(unreserved), garbage
	if r.route.method == http.MethodGet {
		garbage = responseGarbage
	}
	if r.shape.name == tinyEntries { // they are written in many log entries, one at a time
		garbage *= 2.5
	}
	if r.route.method == http.MethodGet && r.body != "" { // a permission check of each item leaves garbage
		unreserved += 1 << 20
	}
	if r.route.path == "/api/v1/diagnostics" || r.route.path == "/metrics" { // they must work when the memory is used up
		unreserved += 1 << 20
	}
	unreserved /= shrunk
	if m.allocated > unreserved+int64(garbage*float64(m.reserved)) {
		return fmt.Sprintf("allocated %d KiB, reserved %d KiB", m.allocated>>10, m.reserved>>10)
	}
	if size := int64(r.size()); r.caller != writer && r.caller != admin && m.allocated > unreserved+6*size {
		return fmt.Sprintf("allocated %d KiB for a caller without permissions who sent %d KiB", m.allocated>>10, size>>10)
	}
	return ""
}

// check sends a request and compares what the process allocated with what the request reserved.
func (w *walk) check(t *testing.T, r probe) (status int) {
	t.Helper()
	m := w.try(t, r)
	if r.excess(m, 1) != "" { // the first may fill a cache, which has a bound of its own, or build a route's schema
		m = w.try(t, r)
	}
	if excess := r.excess(m, 1); excess != "" {
		t.Errorf("%s: status %d, %s", r, m.status, excess)
	}
	return m.status
}

// checkBody is check with a body of a size. Unless whole is set, that is sent only if a sample of it takes more than its share.
func (w *walk) checkBody(t *testing.T, r probe, size int, whole bool) {
	t.Helper()
	if !whole {
		if r.body = w.body(r.shape, size/sample); r.excess(w.try(t, r), sample) == "" {
			return
		}
	}
	r.body = w.body(r.shape, size)
	w.check(t, r)
}

// try measures a request, which must get its memory and give it back.
func (w *walk) try(t *testing.T, r probe) measured {
	t.Helper()
	m := w.measure(r)
	if m.status == http.StatusServiceUnavailable && strings.Contains(m.start, "-memory") {
		t.Errorf("%s: refused on an idle node: %s", r, m.start)
	}
	if used := w.node.memory.Requests.Stats().Used; used != 0 {
		t.Fatalf("%s: %d bytes stay reserved", r, used)
	}
	return m
}

// TestEveryRoute_ReservesWhatItTakes walks the router's own table, so a new route is in it.
func TestEveryRoute_ReservesWhatItTakes(t *testing.T) {
	t.Run("responses", func(t *testing.T) {
		w, served := startWalk(t, manyItems), 0
		for _, rt := range w.routes() {
			statuses := map[string]int{} // variants are the same query on a route without their parameters
			for _, variant := range readVariants(rt) {
				query := w.query(rt, large, variant)
				if statuses[query] == 0 {
					statuses[query] = w.check(t, probe{route: rt, caller: admin, query: query})
				}
				if statuses[query] == http.StatusOK {
					served++
				}
			}
		}
		if served < 100 {
			t.Errorf("only %d reads were served", served)
		}
	})
	t.Run("bodies", func(t *testing.T) {
		items := 10 // a route that lists them does so for each body
		if long {
			items = manyItems
		}
		w := startWalk(t, items)
		for n, rt := range w.routes() {
			shapes := shapesFor(rt)
			if len(shapes) == 0 {
				continue
			}
			limit := w.limitOf(rt)
			for i, s := range shapes {
				for _, caller := range []string{nobody, noRoles, writer} {
					if !long && caller != writer && (i+n)%4 != 0 { // a short run gives each route a different quarter
						continue
					}
					w.checkBody(t, probe{route: rt, caller: caller, query: w.query(rt, scratch, s.query), shape: s}, limit, long || (i+n)%32 == 0)
				}
			}
		}
	})
}

func (r probe) String() string {
	return strings.TrimSpace(fmt.Sprintf("%s %s as %q %s %s", r.route.method, r.route.path, r.caller, r.shape.name, r.query[:strings.IndexByte(r.query+"&", '&')]))
}
