package perf

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
	"github.com/rollcall-io/rollcall/internal/testkit/turns"
)

// Each of a site's clients has one instance in each of its services.
const linkedClients = 100

// linkedSite is one of two nodes that mirror each other.
type linkedSite struct {
	*drainedSite
	cluster *nodes.Cluster
	// first is the number of its first service. The sites have none in common, so all are borrowed.
	first, services int
}

// newLinkedSites fills both sites. A rule in the mirror's namespace keeps each link from starting, until copy removes it.
func newLinkedSites(b *testing.B, instances int) (sites [2]*linkedSite) {
	for i := range sites {
		c := nodes.New(b, binary(b), 1)
		s := &linkedSite{&drainedSite{b: b, node: c.Nodes()[0]}, c, i * instances, instances / linkedClients}
		sites[i], s.node.GRPC = s, c.FreeAddress()
		s.node.Start()
		c.Until("the feature level", func() bool { return s.fallBack("other", "nowhere") == nil })
	}
	for i, s := range sites {
		file := filepath.Join(s.cluster.Root(), "links.yaml")
		s.must(os.WriteFile(file, fmt.Appendf(nil, "links: [{name: sites, servers: ['http://%s'], mirror: [{from: public, to: other}], lend: [public]}]", sites[1-i].node.HTTP), 0o600))
		s.must(s.fallBack("public", "other"))
		s.cluster.AddArgs("--config", file)
		s.restart()
		for range linkedClients {
			s.clients = append(s.clients, s.dial(nil))
		}
		s.each(instances, func(i int) error { return s.register(i%linkedClients, "public", s.first+i/linkedClients) })
	}
	return sites
}

func (s *linkedSite) must(err error) {
	s.b.Helper()
	if err != nil {
		s.b.Fatal(err)
	}
}

func (s *linkedSite) dial(pushed func(string, []byte)) *grpcclient.Light {
	c, err := grpcclient.DialLight(grpcclient.LightOptions{Addr: s.node.GRPC, Module: "naming", Timeout: time.Minute, Pushed: pushed})
	s.must(err)
	s.b.Cleanup(c.Close)
	return c
}

func (s *linkedSite) restart() {
	s.node.Kill()
	s.node.Start()
	s.cluster.WaitReady(s.node)
}

// await returns the time at which the mirror first is as wanted.
func (s *linkedSite) await(what string, wanted func(apiv1.Mirror) bool) time.Time {
	s.cluster.Within(2*time.Minute, what, func() bool {
		var links apiv1.Links
		return s.node.Get(s.b.Context(), "/links", &links) == nil && wanted(links.Mirrors[0])
	})
	return time.Now()
}

// copy starts the link, and returns the time from its first request until the mirror is whole.
func (s *linkedSite) copy() time.Duration {
	var asked time.Time
	s.must(s.send(http.MethodDelete, "/fallback?namespace=other", `"changed":true`))
	done := s.await("the first copy", func(m apiv1.Mirror) bool {
		asked = m.Contact
		return m.State == apiv1.MirrorLive && m.Instances == int64(s.services*linkedClients)
	})
	return done.Sub(asked)
}

func (s *linkedSite) rssMiB() float64 {
	rss, err := s.node.RSS()
	s.must(err)
	return float64(rss) / (1 << 20)
}

// churn makes 200 changes a second, half of them removals. It returns the time from the request for each removal until a
// consumer in the other site has a list without the instance, which then registers again.
func (s *linkedSite) churn(other *linkedSite, span time.Duration) ([]time.Duration, error) {
	const every = 10 * time.Millisecond
	type removal struct {
		service, ip string
		arrived     chan struct{}
	}
	var pending sync.Map
	consumer := other.dial(func(_ string, list []byte) {
		name := string(grpcclient.Field(list, "name"))
		for key := range pending.Range {
			if r := key.(removal); r.service == name && !bytes.Contains(list, []byte(r.ip)) {
				pending.Delete(r)
				close(r.arrived)
			}
		}
	})
	for i := range s.services {
		if _, err := consumer.Call("SubscribeServiceRequest", fmt.Appendf(nil, `{"serviceName":"s%d","groupName":"DEFAULT_GROUP","subscribe":true}`, s.first+i)); err != nil {
			return nil, err
		}
	}
	time.Sleep(2 * time.Second)
	var changes errgroup.Group
	delays, began := make([]time.Duration, span/every), time.Now()
	for i := range delays {
		due, service, client := began.Add(time.Duration(i)*every), s.first+i%s.services, (i+i/s.services)%linkedClients
		time.Sleep(time.Until(due))
		changes.Go(func() error {
			r := removal{fmt.Sprint("s", service), fmt.Sprintf(`"127.1.0.%d"`, client+1), make(chan struct{})}
			pending.Store(r, nil)
			_, err := s.clients[client].Call("InstanceRequest", fmt.Appendf(nil,
				`{"serviceName":%q,"groupName":"DEFAULT_GROUP","type":"deregisterInstance","instance":{"ip":%s,"port":80,"ephemeral":true}}`, r.service, r.ip))
			if err != nil {
				return err
			}
			select {
			case <-r.arrived:
			case <-time.After(30 * time.Second):
				return fmt.Errorf("the removal of %s from %s has not arrived", r.ip, r.service)
			}
			delays[i] = time.Since(due)
			return s.register(client, "public", service)
		})
	}
	return delays, changes.Wait()
}

// rewritten kills the node, changes one instance of the source, and counts the lists that the next leader changes.
func (s *linkedSite) rewritten(source *linkedSite) (lists int) {
	var before apiv1.Status
	time.Sleep(2 * time.Second)
	s.must(s.node.Get(s.b.Context(), "/status", &before))
	s.node.Signal(syscall.SIGSTOP)
	s.must(source.register(0, "public", source.first))
	changed := time.Now()
	s.restart()
	s.await("the new leader's comparison", func(m apiv1.Mirror) bool { return m.Contact.After(changed) })
	var page apiv1.Page[apiv1.Service]
	s.must(s.node.Get(s.b.Context(), "/services?namespace=other&limit=1000", &page))
	for _, svc := range page.Items {
		if svc.Revision > before.Applied {
			lists++
		}
	}
	return lists
}

// BenchmarkLink links two nodes with 100,000 instances each, in turns with a tenth of that.
func BenchmarkLink(b *testing.B) {
	const small, large = 10_000, 100_000
	copies, p99, memory := map[int]turns.Series{}, map[int]turns.Series{}, map[int]turns.Series{}
	for _, size := range turns.Alternate(3, small, large) {
		passed := b.Run(fmt.Sprint("instances=", size), func(b *testing.B) {
			sites := newLinkedSites(b, size)
			alone := sites[0].rssMiB()
			copies[size] = append(copies[size], max(sites[0].copy(), sites[1].copy()).Seconds())
			var delays [2][]time.Duration
			sites[0].each(2, func(i int) (err error) {
				delays[i], err = sites[i].churn(sites[1-i], 10*time.Second)
				return err
			})
			p99[size] = append(p99[size], millis(nearestRank(slices.Sorted(slices.Values(slices.Concat(delays[:]...))), 0.99)))
			memory[size] = append(memory[size], sites[0].rssMiB())
			figure("memory", "%.0f MiB before the link, and %.0f with it", alone, sites[0].rssMiB())
			if lists := sites[0].rewritten(sites[1]); lists != 1 {
				b.Errorf("a new leader has changed %d lists for one difference", lists)
			}
			b.ReportMetric(0, "ns/op")
		})
		if !passed {
			return
		}
	}
	for name, of := range map[string]map[int]turns.Series{"first copy, s": copies, "removal at p99, ms": p99, "resident memory, MiB": memory} {
		figure(name, "%s with 100,000 instances; %s times that with 10,000", of[large].Text(1), of[large].Over(of[small]).Text(1))
	}
}
