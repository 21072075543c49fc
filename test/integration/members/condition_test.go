package members

import (
	"io"
	"net"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/miekg/dns"

	"github.com/rollcall-io/rollcall/internal/registry/roster"
	"github.com/rollcall-io/rollcall/internal/system/sockets"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/freeport"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/wait"
	"github.com/rollcall-io/rollcall/server"
)

// clients are those of every protocol at one node.
type clients struct {
	t          *testing.T
	node       *cluster.Member
	dns        string
	grpc       *grpcclient.Client
	watchEnded chan struct{}
}

// startWithClients starts three nodes with one instance of "orders", and connects to a follower.
func startWithClients(t *testing.T) (*cluster.Cluster, *clients) {
	t.Helper()
	resolvers := map[string]string{}
	c, n1, _, _ := startThree(t, func(o *server.Options) {
		o.GRPCAddr, o.DNS.Addr = "127.0.0.1:0", freeport.FreeAddress(t)
		resolvers[o.NodeID] = o.DNS.Addr
	})
	n1.MustRegister("orders", "127.0.0.2", 80)
	c.Sync()
	m := c.Followers()[0]
	at := &clients{t: t, node: m, dns: resolvers[m.ID], watchEnded: make(chan struct{})}
	at.grpc = grpcclient.Dial(t, m.Node.GRPC().Addr().String())
	at.grpc.Subscribe("orders", "")
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, m.HTTP+"/api/v1/watch?service=orders", nil)
	if err != nil {
		t.Fatal(err)
	}
	watch, err := c.Client(0).Do(request)
	if err != nil || watch.StatusCode != http.StatusOK {
		t.Fatalf("watch: %v %v", watch, err)
	}
	go func() {
		defer close(at.watchEnded)
		io.Copy(io.Discard, watch.Body)
	}()
	t.Cleanup(func() {
		<-at.watchEnded
		watch.Body.Close()
	})
	t.Cleanup(c.BeatAll("orders", "127.0.0.2", 80))
	if !at.served() {
		t.Fatal("the follower does not serve")
	}
	return c, at
}

func (c *clients) rcode() int {
	socket, err := sockets.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		c.t.Fatal(err)
	}
	defer socket.Close()
	query, _ := new(dns.Msg).SetQuestion("orders.default_group.public.rollcall.", dns.TypeA).Pack()
	socket.SetReadDeadline(time.Now().Add(time.Second))
	socket.WriteToUDPAddrPort(query, netip.MustParseAddrPort(c.dns))
	packet, reply := make([]byte, dns.MinMsgSize), new(dns.Msg)
	n, _, err := socket.ReadFrom(packet)
	if err == nil {
		err = reply.Unpack(packet[:n])
	}
	if err != nil {
		c.t.Fatal(err)
	}
	return reply.Rcode
}

func (c *clients) watching() bool {
	select {
	case <-c.watchEnded:
		return false
	default:
		return true
	}
}

func (c *clients) served() bool {
	status, _ := readyz(c.node)
	return status == http.StatusOK && lists(c.node) == 1 && c.rcode() == dns.RcodeSuccess
}

func (c *clients) awaitRefusal() {
	c.t.Helper()
	if n, rcode := lists(c.node), c.rcode(); n != -1 || rcode != dns.RcodeServerFailure {
		c.t.Errorf("a node that is not ready lists %d instances over HTTP and responds %s over DNS", n, dns.RcodeToString[rcode])
	}
	wait.Until(c.t, "the end of the watch and of the gRPC connection", func() bool { return !c.watching() && c.grpc.Gone() })
	if _, kept := keptConnection(c.t, c.node, "/nacos/v1/ns/instance/list?serviceName=orders"); kept {
		c.t.Error("the node keeps a connection, so a client behind a load balancer stays with it")
	}
}

func TestRemovedNode_ServesNobodyUntilItIsBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, at := startWithClients(t)
		other := c.Others(at.node)[0]
		change(t, other, roster.Change{Action: roster.Remove, ID: at.node.ID})
		awaitNotReady(t, at.node, "was removed")
		at.awaitRefusal()

		other.MustRegister("orders", "127.0.0.3", 80, "ephemeral=false", "clusterName=new")
		change(t, other, roster.Change{Action: roster.Allow, ID: at.node.ID})
		c.Until("the node serves again", func() bool {
			n := lists(at.node)
			if n == 1 {
				t.Fatal("the node serves the list that it had at its removal")
			}
			return n == 2 && at.rcode() == dns.RcodeSuccess
		})
	})
}

func TestNodeThatTheLeaderDoesNotReach_StopsServing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, at := startWithClients(t)
		leader := c.Leader()
		c.Link(leader, at.node, cluster.Fault{Reset: true})
		c.Link(at.node, leader, cluster.Fault{Reset: true})
		awaitNotReady(t, at.node, "left behind")
		at.awaitRefusal()

		c.Isolate(at.node, cluster.Fault{Reset: true})
		wait.Throughout(t, 4*time.Second, "silence does not make it serve again", func() bool { return lists(at.node) == -1 })
		c.Heal()
		c.Until("the node serves again", at.served)
	})
}

func TestNodeWithoutAnyLeader_GoesOnServing(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c, at := startWithClients(t)
		for _, m := range c.Others(at.node) {
			c.Isolate(m, cluster.Fault{Reset: true})
		}
		wait.Throughout(t, 6*time.Second, "stale reads and open streams", func() bool {
			return at.served() && at.watching() && !at.grpc.Gone()
		})
	})
}

func TestVoterThatIsNotReady_IsNotHealthy(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		c := cluster.Start(t, 3, nil)
		leader, stopping, other := c.Leader(), c.Followers()[0], c.Followers()[1]
		if err := stopping.Node.Raft().PrepareStop(t.Context()); err != nil {
			t.Fatal(err)
		}
		a, err := leader.Call(http.MethodGet, "/api/v1/members", "")
		if err != nil || !strings.Contains(a.Body, `"voters":3,"healthy":2`) {
			t.Errorf("members: %v %s", err, a.Body)
		}
		refused(t, leader, roster.Change{Action: roster.Remove, ID: other.ID, DryRun: true}, "unhealthy: "+stopping.ID)
		plan, err := leader.Node.Raft().Membership().Change(t.Context(), roster.Change{Action: roster.Transfer, DryRun: true})
		if err != nil || plan.Member.ID != other.ID {
			t.Errorf("the leadership would go to %q, want %s: %v", plan.Member.ID, other.ID, err)
		}
	})
}

func TestNodeThatCannotJoin_NamesTheCauseAndTheFlag(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		secret := filepath.Join(t.TempDir(), "secret")
		if err := os.WriteFile(secret, []byte("not the secret of the others"), 0o600); err != nil {
			t.Fatal(err)
		}
		mistake := func(*server.Options) {}
		_, n1, n2, n3 := startThree(t, func(o *server.Options) { mistake(o) })

		mistake = func(o *server.Options) { o.ClusterSecretFile = secret }
		n3.Stop()
		n3.Start()
		awaitNotReady(t, n3, "cluster secret", "--cluster-secret-file")
		n3.Stop()
		n3.Wipe()
		n3.Start()
		awaitNotReady(t, n3, "no cluster yet", "--cluster-secret-file")

		mistake = func(o *server.Options) { o.BootstrapExpect, o.Join = 1, o.Join[:2] }
		for _, m := range []*cluster.Member{n1, n2, n3} {
			m.Stop()
			m.Wipe()
		}
		n1.Start()
		awaitNotReady(t, n1, "no response from "+n2.Peer, "--join")
		n2.Start()
		awaitNotReady(t, n1, "2 empty nodes reached, but --bootstrap-expect is 1")
	})
}

func TestNotReady_NamesTwoNodesThatAdvertiseOneAddress(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		copied := ""
		_, n1, n2, n3 := startThree(t, func(o *server.Options) {
			if o.NodeID == "n3" && copied != "" {
				o.Advertise = copied
			}
		})
		all := []*cluster.Member{n1, n2, n3}
		for _, m := range all {
			m.Stop()
			m.Wipe()
		}
		copied = n1.Peer
		for _, m := range all {
			m.Start()
		}
		for _, m := range all {
			awaitNotReady(t, m, "n1 and n3 both advertise "+n1.Peer, "--advertise")
		}
	})
}
