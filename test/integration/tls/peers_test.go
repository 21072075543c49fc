package tls_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/registry/account"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

// capture holds all that passes the peer ports, by connection and direction.
type capture struct {
	mu      sync.Mutex
	streams []*bytes.Buffer
}

// tap captures what a node dials, which together is all traffic between nodes.
func (c *capture) tap(o *server.Options) {
	dial := o.DialPeer
	o.DialPeer = func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		t := &tapped{Conn: conn, mu: &c.mu}
		c.mu.Lock()
		defer c.mu.Unlock()
		c.streams = append(c.streams, &t.in, &t.out)
		return t, nil
	}
}

func (c *capture) count(text string) (n int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, s := range c.streams {
		n += bytes.Count(s.Bytes(), []byte(text))
	}
	return n
}

type tapped struct {
	net.Conn
	mu      *sync.Mutex
	in, out bytes.Buffer
}

func (t *tapped) Read(b []byte) (int, error) {
	n, err := t.Conn.Read(b)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.in.Write(b[:n])
	return n, err
}

func (t *tapped) Write(b []byte) (int, error) {
	t.mu.Lock()
	t.out.Write(b)
	t.mu.Unlock()
	return t.Conn.Write(b)
}

func TestPeers_CaptureHoldsNoData(t *testing.T) {
	for name, level := range map[string]uint32{"a new cluster": 0, "held for a downgrade": 24} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				const service, content = "payments-of-the-test", "db.password=hunter2"
				var seen capture
				c := cluster.Start(t, 3, func(o *server.Options) {
					seen.tap(o)
					o.MaxFeatureLevel = level
					o.SnapshotInterval, o.SnapshotEntries, o.TrailingLogs = 100*time.Millisecond, 10, 16
				})
				follower := c.Followers()[0]
				follower.Must(t, http.MethodPost, "/nacos/v1/cs/configs", "dataId=db&group=g&content="+url.QueryEscape(content))
				for port := range 50 {
					follower.MustRegister(service, "10.1.0.1", port, cluster.Lasting)
				}
				time.Sleep(time.Second) // for a snapshot, after which the log is too short for a new node
				joined := c.Add()
				c.WaitReady()
				if got := joined.Must(t, http.MethodGet, "/nacos/v1/cs/configs", "dataId=db&group=g"); got != content {
					t.Errorf("the new node has the configuration %q", got)
				}
				if !regexp.MustCompile(`rollcall_fsm_restore_seconds_count [1-9]`).MatchString(joined.Metrics(t)) {
					t.Error("the new node was sent no snapshot")
				}

				admin, _ := joined.Node.State().Accounts().User(account.FirstUser)
				for _, text := range []string{service, content, admin.Hash, joined.Node.State().Accounts().Key, joined.Node.State().ClusterID()} {
					if n := seen.count(text); n > 0 {
						t.Errorf("the capture has %q %d times", text, n)
					}
				}
				if seen.count("rollcall-peer") == 0 {
					t.Error("the capture has no handshake")
				}
			})
		})
	}
}

// A rotation without certificates, by the three steps of docs/security.md. A node restarts after each change, so that
// connections are made while the nodes differ.
func TestPeers_RotationOfTheSecretLosesNoWrite(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		const oldSecret, newSecret = "the secret before rotation", "the secret after rotation"
		dir := t.TempDir()
		put := func(name, text string) { must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600)) }
		for _, id := range []string{"n1", "n2", "n3"} {
			put(id, oldSecret)
		}
		c := cluster.Start(t, 3, func(o *server.Options) { o.ClusterSecretFile = filepath.Join(dir, o.NodeID) })
		for i, step := range []func(id string){
			func(id string) { put(id+".alt", newSecret) },
			func(id string) { put(id, newSecret); put(id+".alt", oldSecret) },
			func(id string) { must(t, os.Remove(filepath.Join(dir, id+".alt"))) },
		} {
			for _, m := range c.Members() {
				service := fmt.Sprintf("step-%d-%s", i, m.ID)
				c.CheckWrites(t, service, c.WriteThroughout(c.Others(m), service, func() {
					step(m.ID)
					m.Stop()
					m.Start()
					c.WaitReady()
				}))
			}
		}
	})
}
