package perf

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
	"github.com/rollcall-io/rollcall/test/e2e/nodes"
)

// startSite starts one node with a link, which is described by what follows its name.
func startSite(b *testing.B, program, link string) *linkedSite {
	c := nodes.New(b, program, 1)
	s := &linkedSite{drainedSite: &drainedSite{b: b, node: c.Nodes()[0]}, cluster: c}
	file := filepath.Join(c.Root(), "links.yaml")
	s.must(os.WriteFile(file, []byte("links: [{name: sites, "+link+"}]"), 0o600))
	c.AddArgs("--config", file)
	s.node.GRPC = c.FreeAddress()
	s.node.Start()
	c.Until("the feature level", func() bool { return s.fallBack("public", "other") == nil })
	return s
}

// BenchmarkProblemsOfAMirror times GET /problems with a mirror of 1,000 services and 100,000 instances, in turns with the
// binary of -previous. Every service has a consumer, and each request takes a census of its own.
func BenchmarkProblemsOfAMirror(b *testing.B) {
	const services = 1000
	if *previous == "" {
		b.Skip("needs -previous")
	}
	program := binary(b)
	source := startSite(b, program, "servers: ['http://127.0.0.1:1'], lend: [public]")
	for range linkedClients {
		source.clients = append(source.clients, source.dial(nil))
	}
	source.each(services*linkedClients, func(i int) error { return source.register(i%linkedClients, "public", i/linkedClients) })
	link := fmt.Sprintf("servers: ['http://%s'], mirror: [{from: public, to: other}]", source.node.HTTP)
	present, before := startSite(b, program, link), startSite(b, *previous, link)
	for _, s := range []*linkedSite{present, before} {
		s.await("the copy", func(m apiv1.Mirror) bool { return m.State == apiv1.MirrorLive && m.Instances == services*linkedClients })
		s.clients = append(s.clients, s.dial(nil))
		consumer := s.dial(nil)
		s.each(services, func(i int) error {
			if err := s.register(0, "public", i); err != nil {
				return err
			}
			_, err := consumer.Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","groupName":"DEFAULT_GROUP","subscribe":true}`, i))
			return err
		})
	}
	for _, state := range []struct {
		name, method, route, body string
		problems                  int
	}{
		{"healthy", http.MethodGet, "/links", "", 0},
		{"no service would fail over", http.MethodDelete, "/fallback?namespace=public", "", services},
		{"isolated", http.MethodPut, "/standing-drain?namespace=other&select=all", `{"reason":"isolation"}`, 0},
	} {
		for _, s := range []*linkedSite{present, before} {
			response, err := s.node.Native(b.Context(), state.method, state.route, state.body)
			if err != nil || response.Status != http.StatusOK {
				b.Fatal(state.name, response, err)
			}
		}
		ms := map[*linkedSite]turns.Series{}
		for _, s := range turns.Alternate(9, present, before) {
			time.Sleep(1600 * time.Millisecond) // so that no census is shared
			var found apiv1.Problems
			began := time.Now()
			s.must(s.node.Get(b.Context(), "/problems", &found))
			ms[s] = append(ms[s], millis(time.Since(began)))
			if s == present && found.Total != state.problems {
				b.Fatalf("%s: %d problems", state.name, found.Total)
			}
		}
		figure(state.name, "%s ms; before %s ms; ratio %s", ms[present].Text(1), ms[before].Text(1), ms[present].Over(ms[before]).Text(2))
	}
	b.ReportMetric(0, "ns/op")
}
