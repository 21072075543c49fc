package tls_test

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/grpcapi/simclient"
	"github.com/rollcall-io/rollcall/internal/security/pki"
	"github.com/rollcall-io/rollcall/internal/system/atomicfile"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/raftnode/mux"
	"github.com/rollcall-io/rollcall/server"
)

// peerWith completes a handshake with a node's peer port.
func peerWith(t *testing.T, m *cluster.Member, conf *tls.Config, secret string) error {
	self := func() mux.Identity { return mux.Identity{Node: "probe", Incarnation: "1"} }
	peer := mux.New(mux.Options{TLS: conf, Secret: []byte(secret), Self: self})
	defer peer.Close()
	_, err := peer.Dial(t.Context(), mux.RPC, m.Peer, mux.Identity{})
	return err
}

// load registers instances over HTTPS and gRPC, each on a new connection.
type load struct {
	trust            atomic.Pointer[tls.Config]
	acked, published atomic.Int64
}

// start fails the test on any request that fails for another reason than an election.
func (l *load) start(t *testing.T, nodes []*cluster.Member) (stop func()) {
	var group sync.WaitGroup
	var done atomic.Bool
	group.Go(func() {
		tick := time.Tick(20 * time.Millisecond)
		for i := 0; !done.Load(); i++ {
			m := nodes[i%len(nodes)]
			url := fmt.Sprintf("https://%s/nacos/v1/ns/instance?serviceName=orders&ip=10.0.0.1&port=%d", m.Node.HTTPAddr(), i+1)
			var status int
			var err error
			m.Retry(http.MethodPost, func() int {
				status, err = call(l.trust.Load(), http.MethodPost, url)
				return status
			})
			if status != http.StatusOK {
				t.Errorf("%s: %d, %v", url, status, err)
			}
			l.acked.Add(1)
			<-tick
		}
	})
	group.Go(func() {
		tick := time.Tick(50 * time.Millisecond)
		for i := 0; !done.Load(); i++ {
			l.mustPublish(t, nodes[i%len(nodes)], i+1)
			<-tick
		}
	})
	return func() { done.Store(true); group.Wait() }
}

// mustPublish repeats a failed call under the rule of Member.Retry, but never after a TLS error.
func (l *load) mustPublish(t *testing.T, m *cluster.Member, port int) {
	var err error
	m.Retry(http.MethodPost, func() int {
		switch err = publish(t, m, l.trust.Load(), port); {
		case err == nil:
			return http.StatusOK
		case strings.Contains(err.Error(), "tls: "):
			return 0
		}
		return http.StatusServiceUnavailable
	})
	if err != nil {
		t.Errorf("gRPC through %s: %v", m.ID, err)
	}
	l.published.Add(1)
}

func publish(t *testing.T, m *cluster.Member, conf *tls.Config, port int) error {
	client, err := simclient.Dial(t.Context(), simclient.Options{
		Addr: m.Node.GRPC().Addr().String(), TLS: conf, Timeout: wait.Patience,
	})
	if err != nil {
		return err
	}
	defer client.Close()
	return client.Publish(t.Context(), "billing", simclient.Instance{IP: "10.0.0.2", Port: port})
}

// The three steps of docs/security.md, for the CA, all certificates and the secret at once.
func TestRotation_UnderLoadFailsNoRequest(t *testing.T) {
	const oldSecret, newSecret = "the secret before rotation", "the secret after rotation"
	nodes := []string{"n1", "n2", "n3"}
	dir, secret := authority(t, nodes...), filepath.Join(t.TempDir(), "secret")
	put := func(path, text string) { must(t, atomicfile.WriteBytes(path, 0o600, []byte(text))) }
	put(secret, oldSecret)
	c := cluster.StartCalm(t, 3, func(o *server.Options) {
		o.HTTPS.Cert, o.HTTPS.Key = dir.Cert(o.NodeID), dir.Key(o.NodeID)
		o.GRPCAddr, o.GRPCTLSCertFile, o.GRPCTLSKeyFile = "127.0.0.1:0", o.HTTPS.Cert, o.HTTPS.Key
		o.TLSCertFile, o.TLSKeyFile, o.TLSCAFile, o.ClusterSecretFile = o.HTTPS.Cert, o.HTTPS.Key, dir.CA(), secret
	})
	var clients load
	clients.trust.Store(identity(t, dir, "n1"))
	stop := clients.start(t, c.Members())
	defer stop()
	everywhere := func(what string, holds func(*cluster.Member) bool) {
		for _, m := range c.Members() {
			c.Until(m.ID+" "+what, func() bool { return holds(m) })
		}
		before := clients.acked.Load()
		c.Until("writes go on", func() bool { return clients.acked.Load() > before+3 })
		before = clients.published.Load()
		c.Until("gRPC writes go on", func() bool { return clients.published.Load() > before+3 })
	}

	must(t, dir.AddCA())
	put(secret+".alt", newSecret)
	old := identity(t, dir, "n1")
	clients.trust.Store(old)
	must(t, dir.Renew([]string{"probe"}, nil, time.Hour))
	fresh := identity(t, dir, "probe")
	everywhere("accepts both", func(m *cluster.Member) bool {
		return peerWith(t, m, fresh, newSecret) == nil && peerWith(t, m, old, oldSecret) == nil
	})

	must(t, dir.Renew(nodes, nil, time.Hour))
	put(secret, newSecret)
	put(secret+".alt", oldSecret)
	fresh.RootCAs = newestCA(t, dir)
	everywhere("shows its new certificate", func(m *cluster.Member) bool {
		_, err := call(fresh, http.MethodGet, "https://"+m.Node.HTTPAddr()+"/livez")
		return err == nil && peerWith(t, m, fresh, oldSecret) == nil && publish(t, m, fresh, 1) == nil
	})

	must(t, dir.DropOldCAs())
	must(t, os.Remove(secret+".alt"))
	clients.trust.Store(fresh)
	everywhere("refuses the old certificate and secret", func(m *cluster.Member) bool {
		return peerWith(t, m, old, newSecret) != nil && peerWith(t, m, fresh, oldSecret) != nil
	})
	stop()

	// A restarted node knows only the new credentials, and the others must dial it with them.
	restarted := c.Followers()[0]
	restarted.Stop()
	restarted.Start()
	c.WaitReady()
	t.Logf("%d registrations over HTTPS and %d over gRPC", clients.acked.Load(), clients.published.Load())
}

func newestCA(t *testing.T, dir pki.Dir) *x509.CertPool {
	cas, err := pki.Read(dir.CA())
	must(t, err)
	pool := x509.NewCertPool()
	pool.AddCert(cas[0])
	return pool
}
