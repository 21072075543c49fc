package members

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// pods gives each start of a node a new IP address, while its name resolves to the first one for ever.
// The addresses of earlier starts drop packets.
type pods struct {
	starts         byte
	first, present sync.Map // from names to IP addresses
	advertise      string   // in place of the node's own name
}

func (p *pods) place(o *server.Options) {
	p.starts++
	ip, name := netip.AddrFrom4([4]byte{127, 0, 2, p.starts}), o.NodeID+".peers:7848"
	o.Advertise, o.PeerAddr = name, ip.String()+":7848"
	o.Join = []string{"n1.peers:7848", "n2.peers:7848", "n3.peers:7848"}
	p.first.LoadOrStore(name, o.PeerAddr)
	p.present.Store(name, o.PeerAddr)
	if p.advertise != "" {
		o.Advertise = p.advertise
	}
	o.DialPeer = func(ctx context.Context, address string) (net.Conn, error) {
		cached, named := p.first.Load(address)
		if present, _ := p.present.Load(address); cached != present {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		if named {
			address = cached.(string)
		}
		return memnet.Current().DialFrom(ctx, ip, address)
	}
}

func replacePod(t *testing.T, m *cluster.Member, wipe bool) {
	t.Helper()
	m.Stop()
	if wipe {
		m.Wipe()
	}
	time.Sleep(time.Second)
	m.Start()
	began := time.Now()
	for m.Node.Raft().Ready() != nil {
		if time.Since(began) > 7*time.Second {
			t.Fatalf("%s: %v", m.ID, m.Node.Raft().Ready())
		}
		time.Sleep(50 * time.Millisecond)
	}
	t.Log(m.ID, "is ready after", time.Since(began))
}

func TestReplacedPod_IsReachedDespiteDNS(t *testing.T) {
	for _, wipe := range []bool{false, true} {
		t.Run(fmt.Sprint("empty volume ", wipe), func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				c, n1, n2, n3 := startThree(t, new(pods).place)
				replacePod(t, c.Leader(), wipe)
				settled(t, threeVoters, n1, n2, n3)
				for _, m := range n1.Node.Raft().Members() {
					if m.PeerAddress != m.ID+".peers:7848" {
						t.Errorf("%s is stored with %s", m.ID, m.PeerAddress)
					}
				}
			})
		})
	}
}

func TestTwoReplacedPods_FindEachOtherThroughTheThird(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, n1, n2, n3 := startThree(t, new(pods).place)
		replacePod(t, n1, false)
		replacePod(t, n2, false)
		n3.Stop()
		propose(t, c, n1, noOp)
		propose(t, c, n2, noOp)
	})
}

func TestNewNode_GetsNoHintForAWrongName(t *testing.T) {
	for _, name := range []string{"mistyped.peers:7848", "n3.peers:7848"} {
		t.Run(name, func(t *testing.T) {
			memnet.Test(t, func(t *testing.T) {
				p := new(pods)
				c, n1, n2, n3 := startThree(t, p.place)
				n3.Stop()
				p.advertise = name
				added := c.Add()
				wait.Throughout(t, 15*time.Second, "the node stays out", func() bool { return added.Node.Raft().Ready() != nil })
				settled(t, threeVoters, n1, n2)
				if err := added.Node.Raft().Ready(); !strings.Contains(err.Error(), "cannot be reached under its address") {
					t.Error(err)
				}
			})
		})
	}
}
