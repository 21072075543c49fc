package perf

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/nodes"
)

// drainedSite is one node. Three would apply the same entry at the same time, on cores that real nodes do not share.
type drainedSite struct {
	b       *testing.B
	node    *nodes.Node
	fleet   *clientFleet // nil in a linkedSite
	clients []*grpcclient.Light
	writes  atomic.Int64
}

func newDrainedSite(b *testing.B, path string, clients int) *drainedSite {
	c := newClientFleet(b, path, nodes.New(b, path, 1))
	s := &drainedSite{b: b, fleet: c, node: c.Nodes()[0], clients: make([]*grpcclient.Light, clients)}
	s.node.Start()
	c.WaitReady(s.node)
	c.Until("the feature level", func() bool { return s.node.Get(b.Context(), "/standing-drain/plan?select=all", new(struct{})) == nil })
	s.each(clients, func(i int) (err error) {
		s.clients[i], err = grpcclient.DialLight(grpcclient.LightOptions{Addr: s.node.GRPC, Module: "naming", Timeout: time.Minute})
		if err == nil {
			b.Cleanup(s.clients[i].Close)
		}
		return err
	})
	return s
}

func (s *drainedSite) each(n int, do func(i int) error) {
	var group errgroup.Group
	group.SetLimit(64)
	for i := range n {
		group.Go(func() error { return do(i) })
	}
	if err := group.Wait(); err != nil {
		s.b.Fatal(err)
	}
}

// register always writes, since the weight differs from the last.
func (s *drainedSite) register(client int, namespace string, service int) error {
	_, err := s.clients[client].Call("InstanceRequest", fmt.Appendf(nil, `{"namespace":%q,"serviceName":"s%d","groupName":"DEFAULT_GROUP","type":"registerInstance",`+
		`"instance":{"ip":"127.1.%d.%d","port":80,"weight":1.%09d,"healthy":true,"enabled":true,"ephemeral":true,"metadata":{"zone":"a","version":"2"}}}`,
		namespace, service, client/250, client%250+1, s.writes.Add(1)))
	return err
}

func (s *drainedSite) send(method, route, want string) error {
	a, err := s.node.Native(s.b.Context(), method, route, "")
	if err == nil && (a.Status != http.StatusOK || !strings.Contains(a.Body, want)) {
		err = fmt.Errorf("%s %s: %d %.300s", method, route, a.Status, a.Body)
	}
	return err
}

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
