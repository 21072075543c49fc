package perf

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/internal/traffic/fallback"
)

func (s *drainedSite) fallBack(namespace string, sources ...string) error {
	body, _ := json.Marshal(apiv1.FallbackSpec{Sources: sources})
	a, err := s.node.Native(s.b.Context(), http.MethodPut, "/fallback?namespace="+namespace, string(body))
	if err == nil && a.Status != http.StatusOK {
		err = fmt.Errorf("fallback of %s: %d %s", namespace, a.Status, a.Body)
	}
	return err
}

// rate shares some calls among all clients, and returns how many were made in a second.
func (s *drainedSite) rate(calls int, call func(client, i int) error) float64 {
	began, each := time.Now(), calls/len(s.clients)
	s.each(len(s.clients), func(client int) (err error) {
		for i := 0; i < each && err == nil; i++ {
			err = call(client, i)
		}
		return err
	})
	return float64(each*len(s.clients)) / time.Since(began).Seconds()
}

// BenchmarkFallbackRate registers on a node with the most fallbacks, in turns with one that has none. Concurrent registrations
// are for different services, so that no entry serves several with one update of the borrowers.
func BenchmarkFallbackRate(b *testing.B) {
	const clients, services, registrations = 64, 100, 12_800
	plain, ruled := newDrainedSite(b, binary(b), clients), newDrainedSite(b, binary(b), clients)
	lenders := map[string]int{"lends-to-1": 1, "lends-to-8": 8, "lends-to-64": fallback.MaxBorrowers}
	rules := fallback.MaxRules
	for source, borrowers := range lenders {
		rules -= borrowers
		ruled.each(borrowers, func(i int) error { return ruled.fallBack(fmt.Sprint(source, "-", i), source) })
	}
	ruled.each(rules, func(i int) error {
		sources := make([]string, fallback.MaxSources)
		for k := range sources {
			sources[k] = fmt.Sprint("source-", i/fallback.MaxBorrowers, "-", k)
		}
		return ruled.fallBack(fmt.Sprint("borrows-", i), sources...)
	})
	for _, namespace := range []string{"borrows-0", "lends-to-1", "lends-to-8", "lends-to-64"} {
		rates := map[*drainedSite]turns.Series{}
		for _, s := range turns.Alternate(turns.Enough, plain, ruled) {
			rates[s] = append(rates[s], s.rate(registrations, func(client, i int) error { return s.register(client, namespace, (client+i)%services) }))
		}
		figure(namespace, "%s registrations a second without rules; with them %s of that", rates[plain].Text(0), rates[ruled].Over(rates[plain]).Text(2))
	}
	b.ReportMetric(0, "ns/op")
}

// BenchmarkFallbackLending registers in a namespace with the most borrowers, in turns with -previous.
func BenchmarkFallbackLending(b *testing.B) {
	const clients, services, registrations = 64, 100, 6400
	var sites []*drainedSite
	var order []int
	for i, path := range builds(b) {
		s := newDrainedSite(b, path, clients)
		s.each(fallback.MaxBorrowers, func(i int) error { return s.fallBack(fmt.Sprint("borrower-", i), "lender") })
		sites = append(sites, s)
		order = append(order, i)
	}
	rates := make([]turns.Series, len(sites))
	micros := make([]turns.Series, len(sites))
	profiled := sites[0].fleet.profile("lending", sites[0].fleet.Nodes())
	for _, i := range turns.Alternate(besideTurns, order...) {
		s := sites[i]
		used := s.fleet.cpuSeconds(s.fleet.Nodes())
		rates[i].Add(s.rate(registrations, func(client, i int) error { return s.register(client, "lender", (client+i)%services) }))
		micros[i].Add(1e6 * (s.fleet.cpuSeconds(s.fleet.Nodes()) - used) / registrations)
	}
	profiled()
	besidePrevious("lends to 64", "registrations a second", rates...)
	besidePrevious("", "µs of CPU each", micros...)
	b.ReportMetric(0, "ns/op")
}

// BenchmarkFallbackList reads a borrowed list of 16 instances over gRPC, in turns with its source.
func BenchmarkFallbackList(b *testing.B) {
	const clients, reads = 16, 16_000
	s := newDrainedSite(b, binary(b), clients)
	s.each(clients, func(i int) error { return s.register(i, "source", 0) })
	s.each(1, func(int) error { return s.fallBack("laptop", "source") })
	rates := map[string]turns.Series{}
	for _, namespace := range turns.Alternate(9, "source", "laptop") {
		query := fmt.Appendf(nil, `{"namespace":%q,"serviceName":"s0","groupName":"DEFAULT_GROUP"}`, namespace)
		rates[namespace] = append(rates[namespace], s.rate(reads, func(client, i int) error {
			list, err := s.clients[client].Call("ServiceQueryRequest", query)
			if err == nil && i == 0 && strings.Count(string(list), `"ip"`) != clients {
				err = fmt.Errorf("%s has the list %s", namespace, list)
			}
			return err
		}))
	}
	figure("lists", "%s own ones a second; borrowed ones %s of that", rates["source"].Text(0), rates["laptop"].Over(rates["source"]).Text(2))
	b.ReportMetric(0, "ns/op")
}
