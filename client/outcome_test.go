package client_test

import (
	"errors"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/rollcall-io/rollcall/client"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// writesOver returns each kind of write of the content "mine" over the one that c reads now.
func writesOver(t *testing.T, c *client.Client) map[string]func() error {
	read, err := c.GetConfig(t.Context(), shop)
	must(t, err)
	read.Content = "mine"
	return map[string]func() error{
		"publish": func() error { return c.PublishConfig(t.Context(), read) },
		"swap":    func() error { return c.SwapConfig(t.Context(), read) },
		"delete":  func() error { return c.DeleteConfig(t.Context(), shop) },
	}
}

func expectUnknownOutcome(t *testing.T, what string, err error, content string) {
	t.Helper()
	if content != "theirs" || !errors.Is(err, client.ErrOutcomeUnknown) || !errors.Is(err, client.ErrUnavailable) {
		t.Errorf("%s: got %v, and the content is %q", what, err, content)
	}
}

func respond(status int, node, text string) func(http.ResponseWriter) {
	return func(w http.ResponseWriter) {
		w.Header().Set("X-Rollcall-Node", node)
		w.WriteHeader(status)
		_, _ = io.WriteString(w, text)
	}
}

// Somebody rolls the write back before its response is lost, so even a swap would pass a second time.
func TestWriteConfig_OverHTTPIsNotRepeatedAfterAnUnknownOutcome(t *testing.T) {
	for failure, fail := range map[string]func(http.ResponseWriter){
		"a lost connection":   func(http.ResponseWriter) { panic(http.ErrAbortHandler) },
		"a proxy's 503":       respond(503, "", "upstream connect error or disconnect/reset before headers"),
		"a proxy's 504":       respond(504, "", ""),
		"a leader that fell":  respond(503, "n1", "caused: outcome unknown: the write may or may not take effect;"),
		"a fault of the node": respond(500, "n1", "caused: internal error, see the log of this node;"),
	} {
		s := startFake(t)
		s.PutConfig("", shop.DataID, "theirs")
		var armed atomic.Bool
		proxy := func() string {
			return proxyTo(t, func(w http.ResponseWriter, _ *http.Request) string {
				if !armed.Swap(false) {
					return s.URL()
				}
				s.PutConfig("", shop.DataID, "mine")
				s.PutConfig("", shop.DataID, "theirs")
				fail(w)
				return ""
			})
		}
		for kind, write := range writesOver(t, newClient(t, nil, proxy(), proxy())) {
			armed.Store(true)
			err := write()
			content, _ := s.Config("", shop.DataID)
			expectUnknownOutcome(t, kind+" after "+failure, err, content)
		}
	}
}

func TestWriteConfig_OverHTTPIsRepeatedWhenItHadNoEffect(t *testing.T) {
	refusals := []func(http.ResponseWriter){
		respond(503, "n1", "caused: no leader;"), respond(503, "", "too many connections\n"),
		respond(503, "", "server is DOWNnow, please try again later!"), respond(429, "", ""),
	}
	s := startFake(t)
	var requests atomic.Int32
	proxy := func() string {
		return proxyTo(t, func(w http.ResponseWriter, _ *http.Request) string {
			if n := int(requests.Add(1)); n <= len(refusals) {
				refusals[n-1](w)
				return ""
			}
			return s.URL()
		})
	}
	publish(t, newClient(t, nil, "http://"+freeport.FreeAddress(t), proxy(), proxy()), "mine")
	if content, _ := s.Config("", shop.DataID); content != "mine" {
		t.Errorf("the content is %q", content)
	}
}

// lossyLink passes TCP connections on. Once deaf, it drops what the server sends until cut.
type lossyLink struct {
	deaf  atomic.Bool
	mu    sync.Mutex
	conns []net.Conn
}

func (l *lossyLink) listen(t *testing.T, target string) string {
	listener, err := sockets.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	var accepting, copying sync.WaitGroup
	t.Cleanup(func() { _ = listener.Close(); accepting.Wait(); l.cut(); copying.Wait() })
	accepting.Go(func() {
		for {
			near, err := listener.Accept()
			if err != nil {
				return
			}
			far, err := sockets.Dial(t.Context(), "tcp", target)
			if err != nil {
				t.Error(err, near.Close())
				return
			}
			l.mu.Lock()
			l.conns = append(l.conns, near, far)
			l.mu.Unlock()
			copying.Go(func() { _, _ = io.Copy(far, near) })
			copying.Go(func() { _, _ = io.Copy(unlessDeaf{near, l}, far) })
		}
	})
	return listener.Addr().String()
}

func (l *lossyLink) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.conns {
		_ = c.Close()
	}
	l.conns = nil
	l.deaf.Store(false)
}

type unlessDeaf struct {
	to   io.Writer
	link *lossyLink
}

func (w unlessDeaf) Write(p []byte) (int, error) {
	if w.link.deaf.Load() {
		return len(p), nil
	}
	return w.to.Write(p)
}

func TestWriteConfig_OverGRPCIsNotRepeatedAfterALostResponse(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		nodes := cluster.StartCalm(t, 1, nil)
		other, at, link := newClient(t, nil, nodes.Leader().HTTP), targetOf(nodes), &lossyLink{}
		content := func() string {
			config, _ := other.GetConfig(t.Context(), shop) // a failure has no content
			return config.Content
		}
		for server, addr := range at.grpc {
			at.grpc[server] = link.listen(t, addr)
		}
		at.protocol = client.GRPC
		c := at.client(t, func(o *client.Options) { o.Namespace = "" })
		for _, kind := range []string{"publish", "swap", "delete"} {
			publish(t, other, "theirs")
			write, done := writesOver(t, c)[kind], make(chan error, 1)
			link.deaf.Store(true)
			go func() { done <- write() }()
			nodes.Until("the effect of the "+kind, func() bool { return content() != "theirs" })
			publish(t, other, "theirs")
			link.cut()
			err := <-done
			expectUnknownOutcome(t, kind, err, content())
		}
	})
}

// Such a node declines every write, on both protocols.
func TestWriteConfig_IsRepeatedWhileANodeDeclines(t *testing.T) {
	for name, tweak := range map[string]func(*server.Options){
		"without the service":   func(o *server.Options) { o.NoConfigService = true },
		"waiting for an import": func(o *server.Options) { o.AwaitConfigImport = true },
	} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				expectRepeatedWrites(t, cluster.Start(t, 1, tweak))
			})
		})
	}
}

func expectRepeatedWrites(t *testing.T, nodes *cluster.Cluster) {
	at := targetOf(nodes)
	for _, at.protocol = range []client.Protocol{client.HTTP, client.GRPC} {
		attempts := prometheus.NewRegistry()
		c := at.client(t, func(o *client.Options) { o.Namespace, o.Registerer = "", attempts })
		done := make(chan error, 1)
		go func() { done <- c.PublishConfig(t.Context(), client.Config{Name: shop, Content: "mine"}) }()
		nodes.Until("a second attempt", func() bool { return publishes(t, attempts) > 1 })
		must(t, c.Close(t.Context()))
		expectError(t, <-done, client.ErrClosed)
	}
}

func publishes(t *testing.T, metrics prometheus.Gatherer) (n float64) {
	families, err := metrics.Gather()
	must(t, err)
	for _, family := range families {
		for _, m := range family.GetMetric() {
			if strings.Contains(m.String(), "config_publish") {
				n += m.GetCounter().GetValue()
			}
		}
	}
	return n
}
