package grpc

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
	"github.com/rollcall-io/rollcall/server"
)

var (
	dropped = memnet.Link{Drop: true}
	reset   = memnet.Link{Reset: true}
	healed  = memnet.Link{}
)

// inShopWithHosts is inShop with three nodes that keep their client ports, each on a host of its own.
func inShopWithHosts(t *testing.T, test func(*testing.T, *shop), trustedProxies ...string) {
	memnet.Test(t, func(t *testing.T) {
		test(t, openShop(t, 3, func(o *server.Options) {
			host, _, _ := net.SplitHostPort(o.PeerAddr)
			o.HTTPAddr = net.JoinHostPort(host, "8848")
			o.AuthOff, o.TrustedProxies = true, trustedProxies
			cluster.Idle(o)
		}))
	})
}

func clientHost(n int) netip.Addr { return netip.AddrFrom4([4]byte{127, 0, 2, byte(n)}) }

func nodeHost(m *cluster.Member) netip.Addr { return netip.MustParseAddrPort(m.Peer).Addr() }

// app is a model SDK that subscribes to shop.
type app struct {
	sdkmodel.Discovery
	mu   sync.Mutex
	list string
}

func (a *app) Listed(_ string, body []byte) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.list = string(body)
}

func (*app) Failed(sdkmodel.Step, error) {}

// callsToggled reports whether its list has the instance that shop.toggle drains.
func (a *app) callsToggled() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return strings.Contains(a.list, `"10.0.0.1"`)
}

// start runs an application that knows all nodes, or else the given addresses.
func (s *shop) start(sdk sdkmodel.SDK, host netip.Addr, addresses ...string) *app {
	s.t.Helper()
	a := new(app)
	o := sdkmodel.Options{SDK: sdk, Source: host, Nodes: addresses, Seed: int(host.As4()[3]), Observer: a}
	for _, m := range s.Members() {
		switch {
		case len(addresses) > 0:
		case sdk.Name == sdkmodel.Java1.Name:
			o.Nodes = append(o.Nodes, m.Node.HTTPAddr())
		default:
			o.Nodes = append(o.Nodes, m.Node.GRPC().Addr().String())
		}
	}
	a.Discovery = sdkmodel.StartDiscovery(o)
	s.t.Cleanup(a.Close)
	s.check(a.Subscribe("shop"))
	return a
}

// link sets both directions between a host and some nodes, or all.
func (s *shop) link(host netip.Addr, l memnet.Link, nodes ...*cluster.Member) {
	var hosts []netip.Addr
	if len(nodes) == 0 {
		nodes = s.Members()
		hosts = append(hosts, netip.MustParseAddr("127.0.0.1")) // UDP pushes come from there
	}
	for _, m := range nodes {
		hosts = append(hosts, nodeHost(m))
	}
	for _, other := range hosts {
		memnet.Current().SetLink(host, other, l)
		memnet.Current().SetLink(other, host, l)
	}
}

// nodeOf is the member that serves the only consumer.
func (s *shop) nodeOf() *cluster.Member {
	id := native[apiv1.Subscribers](s.t, s.via, http.MethodGet, "/subscribers?service=shop", "").Items[0].Node
	return s.Members()[slices.IndexFunc(s.Members(), func(m *cluster.Member) bool { return m.ID == id })]
}

// succeeds expects a wait for the toggled instance to succeed, and to name exactly these hosts as vanished.
func (s *shop) succeeds(timeout time.Duration, vanished ...netip.Addr) apiv1.Rollout {
	s.t.Helper()
	look := func() apiv1.Rollout {
		return native[apiv1.Rollout](s.t, s.via, http.MethodGet, "/subscribers/wait?service=shop&limit=1000&timeout=0s"+toggled, "")
	}
	r := look()
	for end := time.Now().Add(timeout); !r.Done && time.Now().Before(end); r = look() {
		time.Sleep(time.Second)
	}
	var named []netip.Addr
	for _, c := range r.LeftOut {
		if c.LeftOutAs == "vanished" {
			host, _, _ := strings.Cut(c.Address, ":")
			named = append(named, netip.MustParseAddr(host))
		}
	}
	if !r.Done || !slices.Equal(named, vanished) {
		s.t.Fatalf("want a success that names %v as vanished: %+v", vanished, r)
	}
	return r
}

func (s *shop) restartAll() {
	for _, m := range s.Members() {
		s.restart(m, 5*time.Second)
		time.Sleep(10 * time.Second)
	}
}

func warns(r apiv1.Rollout, text string) bool {
	return slices.ContainsFunc(r.Warnings, func(warning string) bool { return strings.Contains(warning, text) })
}

func eachSDK(t *testing.T, test func(*testing.T, *shop, sdkmodel.SDK)) {
	oneOfEachKind := []sdkmodel.SDK{sdkmodel.Python, sdkmodel.Java1}
	for _, sdk := range longform.Either(oneOfEachKind, append(oneOfEachKind, sdkmodel.Java, sdkmodel.Go)) {
		t.Run(sdk.Name, func(t *testing.T) {
			inShopWithHosts(t, func(t *testing.T, s *shop) { test(t, s, sdk) })
		})
	}
}

func TestVanished_AConsumerWhosePacketsAreDroppedIsNamedUntilItReturns(t *testing.T) {
	eachSDK(t, func(t *testing.T, s *shop, sdk sdkmodel.SDK) {
		host := clientHost(1)
		a := s.start(sdk, host)
		time.Sleep(25 * time.Second)
		s.link(host, dropped)
		s.toggle()
		began := time.Now()
		s.succeeds(3*time.Minute, host)
		if waited := time.Since(began); waited < comeBack-10*time.Second || !a.callsToggled() {
			t.Fatalf("the wait took %v, and the application has the instance: %t", waited, a.callsToggled())
		}
		time.Sleep(longform.Either(time.Minute, 4*time.Minute))
		s.succeeds(0, host)

		s.link(host, healed)
		for a.callsToggled() && time.Since(began) < 10*time.Minute {
			time.Sleep(time.Second)
		}
		s.succeeds(15 * time.Second)
		if sdk.Name != sdkmodel.Java1.Name { // a poller that ends without a deregistration vanishes again
			a.Close()
		}
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

func TestVanished_AClientThatSuccessiveFaultsKeepAwayIsNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		a := s.start(sdkmodel.Python, host)
		time.Sleep(5 * time.Second)
		s.nodeOf().Node.GRPC().Shed()
		for _, fault := range []memnet.Link{reset, dropped, reset} {
			time.Sleep(5 * time.Second) // it connects, but its SDK subscribes only every 30 s
			s.link(host, fault)
			time.Sleep(25 * time.Second)
			s.link(host, healed)
		}
		s.link(host, dropped)
		s.toggle()
		s.succeeds(time.Minute, host)
		if !a.callsToggled() {
			t.Error("the application has got the change")
		}
	})
}

func TestVanished_IsNamedForAnHourThroughPlannedRestarts(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		subscriber, poller, watcher := clientHost(1), clientHost(2), clientHost(3)
		s.start(sdkmodel.Java, subscriber)
		s.start(sdkmodel.Java1, poller)
		s.watch(watcher, s.via, "service=shop")
		time.Sleep(5 * time.Second)
		s.link(watcher, reset)
		s.link(subscriber, reset)
		s.link(poller, dropped)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.restartAll()
		if r := s.succeeds(0, subscriber, poller, watcher); len(r.Warnings) > 0 {
			t.Error(r.Warnings)
		}
		if !longform.Asked() { // an hour of three nodes takes minutes under the race detector
			return
		}
		time.Sleep(56 * time.Minute)
		s.succeeds(0, subscriber, poller, watcher)
		time.Sleep(2 * time.Minute)
		s.succeeds(0)
	})
}

// watch opens a stream from a host, and reads its first event.
func (s *shop) watch(host netip.Addr, m *cluster.Member, query string) io.Closer {
	s.t.Helper()
	conn, err := memnet.Current().DialFrom(s.t.Context(), host, m.Node.HTTPAddr())
	s.check(err)
	s.t.Cleanup(func() { conn.Close() })
	_, err = io.WriteString(conn, "GET /api/v1/watch?"+query+" HTTP/1.1\r\nHost: node\r\nUser-Agent: gateway\r\n\r\n")
	s.check(err)
	for lines := bufio.NewScanner(conn); lines.Scan(); {
		if strings.HasPrefix(lines.Text(), "data:") {
			break
		}
	}
	time.Sleep(time.Second)
	return conn
}

// A client that ends its stream may be about to open the next one, or may have exited.
func TestVanished_AWatchThatEndsItsStreamIsNamedOnlyAsClosed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		stream := s.watch(host, s.Members()[0], "service=shop")
		time.Sleep(12 * time.Second) // longer than a write may take
		stream.Close()
		time.Sleep(100 * time.Millisecond)
		s.link(host, dropped)
		s.toggle()
		s.wait("5s", toggled, "done 0/0 -closed")
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

func TestVanished_AWatchWhoseStreamIsResetIsNamedUntilItReturns(t *testing.T) {
	queries := []string{"services=sh*", "service=shop"}
	for _, query := range longform.Either(queries[:1], queries) {
		t.Run(query, func(t *testing.T) {
			inShopWithHosts(t, func(t *testing.T, s *shop) {
				host := clientHost(1)
				s.watch(host, s.Members()[0], query)
				s.link(host, reset)
				time.Sleep(100 * time.Millisecond)
				s.toggle()
				s.wait("5s", toggled, "done 0/0 -closed")
				time.Sleep(2 * comeBack)
				s.succeeds(0, host)
				s.link(host, healed)
				s.watch(host, s.Members()[1], query)
				if r := s.succeeds(0); !warns(r, "without an acknowledgement: 1.") {
					t.Error(r.Warnings)
				}
				time.Sleep(2 * comeBack)
				s.succeeds(0)
			})
		})
	}
}

func TestVanished_NamesNobodyWhoExitedOrWasReplaced(t *testing.T) {
	eachSDK(t, func(t *testing.T, s *shop, sdk sdkmodel.SDK) {
		deregisters, replaced, killed := clientHost(1), clientHost(2), clientHost(3)
		own := sdkmodel.Instance{IP: deregisters.String(), Port: 80}
		provider := s.start(sdk, deregisters)
		s.check(provider.Register("cart", own))
		old := s.start(sdk, replaced)
		time.Sleep(25 * time.Second)

		s.check(provider.Deregister("cart", own))
		s.link(deregisters, reset)
		s.link(replaced, reset)
		provider.Close()
		old.Close()
		if sdk.Name != sdkmodel.Java1.Name {
			s.start(sdk, killed).Close()
		}
		time.Sleep(10 * time.Second)
		s.link(replaced, healed)
		s.start(sdk, replaced)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.wait("0s", toggled, "done 1/1")
	})
}

func TestVanished_NamesNobodyWhoNeverHadTheInstance(t *testing.T) {
	eachSDK(t, func(t *testing.T, s *shop, sdk sdkmodel.SDK) {
		host := clientHost(1)
		s.start(sdk, host)
		time.Sleep(5 * time.Second)
		s.link(host, dropped)
		time.Sleep(2 * comeBack)
		s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata)
		native[apiv1.Result](t, s.via, http.MethodPut, "/drain?service=shop&ip=10.0.0.3&port=80", "")
		s.wait("0s", "&instance=10.0.0.3:80", "done 0/0")
		s.toggle()
		s.succeeds(0, host)
	})
}

func TestVanished_OneWorkerOfAHostDoesNotStandForAnother(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		stuck, moves := s.Members()[0], s.Members()[1]
		s.start(sdkmodel.Java, host, stuck.Node.GRPC().Addr().String())
		s.start(sdkmodel.Java, host, moves.Node.GRPC().Addr().String())
		time.Sleep(5 * time.Second)
		s.link(host, dropped, stuck)
		s.toggle()
		for range 3 {
			time.Sleep(time.Minute)
			moves.Node.GRPC().Shed()
		}
		time.Sleep(2 * comeBack)
		s.succeeds(0, host)
	})
}

func TestVanished_RestartsAndARolloutLeaveNobodyNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		consumers := longform.Either(20, 200)
		sdks := []sdkmodel.SDK{sdkmodel.Java, sdkmodel.Go, sdkmodel.Python, sdkmodel.Java1}
		own := func(i int) sdkmodel.Instance { return sdkmodel.Instance{IP: clientHost(1 + i).String(), Port: 80} }
		var fleet []*app
		for i := range consumers {
			fleet = append(fleet, s.start(sdks[i%len(sdks)], clientHost(1+i)))
			s.check(fleet[i].Register("cart", own(i)))
		}
		s.restartAll()
		time.Sleep(30 * time.Second) // Python has subscribed again
		for i, a := range fleet {
			s.check(a.Deregister("cart", own(i)))
			a.Close()
		}
		s.toggle()
		time.Sleep(2 * comeBack)
		s.wait("0s", toggled, "done 0/0")
	})
}

func TestVanished_ACrashedNodeIsNamedForAnHour(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		crashed := s.Followers()[0]
		warning := "as in a crash or a removal: " + crashed.ID + "."
		crashed.Kill()
		s.toggle()
		if r := s.succeeds(2 * time.Minute); !slices.Equal(r.Lost, []string{crashed.ID}) || !warns(r, "If a node that does not respond still runs") {
			t.Errorf("%+v", r)
		}
		s.startAgain(crashed)
		if r := s.succeeds(2 * time.Minute); !warns(r, warning) {
			t.Error(r.Warnings)
		}
		s.restartAll()
		time.Sleep(longform.Either(0, 57*time.Minute))
		if r := s.succeeds(0); !warns(r, warning) {
			t.Error(r.Warnings)
		}
		if !longform.Asked() {
			return
		}
		time.Sleep(3 * time.Minute)
		if r := s.succeeds(0); len(r.Warnings) > 0 {
			t.Error(r.Warnings)
		}
	})
}

func TestReturn_IsRecognizedAfterASilentConnection(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		a := s.start(sdkmodel.Go, host)
		time.Sleep(5 * time.Second)
		first := s.nodeOf()
		s.link(host, dropped, first)
		time.Sleep(time.Minute) // the SDK gives up on the connection well before the node does
		s.toggle()
		s.wait("2s", toggled, "done 1/1 -replaced")
		if a.callsToggled() {
			t.Error("the application still has the instance")
		}
	})
}

// proxy forwards connections from a host of its own to a node, and returns its address.
func (s *shop) proxy(host netip.Addr, to *cluster.Member) string {
	network, target := memnet.Current(), to.Node.GRPC().Addr().String()
	listener, err := network.Listen(fmt.Sprint(host, ":9848"))
	s.check(err)
	pipe := func(to, from net.Conn) {
		_, _ = io.Copy(to, from) // an error ends the connection too
		to.Close()
	}
	var running sync.WaitGroup
	running.Go(func() {
		for {
			front, err := listener.Accept()
			if err != nil {
				return
			}
			back, err := network.DialFrom(context.Background(), host, target)
			if err != nil {
				front.Close()
				continue
			}
			running.Go(func() { pipe(front, back) })
			running.Go(func() { pipe(back, front) })
		}
	})
	s.t.Cleanup(func() {
		listener.Close()
		running.Wait()
	})
	return listener.Addr().String()
}

func TestReturn_IsRecognizedThroughAnotherProxyOnlyIfBothAreTrusted(t *testing.T) {
	for trusted, want := range map[string]string{
		"127.0.2.8/29": "done 1/1 -replaced",
		"127.0.2.8":    "waiting 1/2 disconnected",
	} {
		t.Run(trusted, func(t *testing.T) {
			inShopWithHosts(t, func(t *testing.T, s *shop) {
				behind := s.Followers()
				s.start(sdkmodel.Java, clientHost(1), s.proxy(clientHost(8), behind[0]), s.proxy(clientHost(9), behind[1]))
				time.Sleep(5 * time.Second)
				s.restart(s.nodeOf(), 5*time.Second)
				s.toggle()
				s.wait("10s", toggled, want)
			}, trusted)
		})
	}
}

func TestWait_ForAnyChangeTakesNoResetForAnExitEvenIfItIsShort(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		s.subscribe(python3, 0, "").Close()
		s.toggle()
		s.wait("2s", "", "waiting 0/1 disconnected")
		s.wait("2s", "", "done 0/0 -closed")
	})
}

func TestWait_WarnsOfDubbosDelay(t *testing.T) {
	inShop(t, 1, func(t *testing.T, s *shop) {
		for service, want := range map[string]bool{"providers:com.acme.Tax::": true, "tax": false} {
			s.via.MustRegister(service, "10.0.0.1", 80, lastingMetadata)
			s.connect(java2, 0).Subscribe(service, "")
			native[apiv1.Result](t, s.via, http.MethodPut, "/drain?ip=10.0.0.1&port=80&service="+service, "")
			r := native[apiv1.Rollout](t, s.via, http.MethodGet, "/subscribers/wait?timeout=2s&service="+service+toggled, "")
			if !r.Done || warns(r, "delay-notification") != want {
				t.Errorf("%+v", r)
			}
		}
	})
}

// The old node learns that the stream has ended only when the link is back, long after the next one has begun.
func TestVanished_AWatchThatHasLeftASilentLinkIsNotNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, first := clientHost(1), s.Members()[0]
		s.watch(host, first, "service=shop")
		s.link(host, dropped, first)
		time.Sleep(20 * time.Second)
		s.watch(host, s.Members()[1], "service=shop")
		time.Sleep(time.Minute)
		s.link(host, reset, first)
		time.Sleep(20 * time.Second)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

func TestVanished_AConsumerThatDeregisteredLongBeforeAResetIsNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		own := sdkmodel.Instance{IP: host.String(), Port: 80}
		consumer := s.start(sdkmodel.Java, host)
		s.check(consumer.Register("cart", own))
		s.check(consumer.Deregister("cart", own))
		time.Sleep(3 * time.Minute)
		s.link(host, reset)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0, host)
	})
}

// Reviews decide nothing while a member is down, and the nodes forget a closed connection after 90 s.
func TestVanished_AConsumerThatReturnedAndExitedBeforeACrashIsNotNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		crashes := s.Followers()[0]
		consumer := s.start(sdkmodel.Java, clientHost(1), grpcAddress(s.Leader()), grpcAddress(s.Followers()[1]))
		time.Sleep(5 * time.Second)
		s.nodeOf().Node.GRPC().Shed()
		time.Sleep(15 * time.Second)
		consumer.Close()
		time.Sleep(30 * time.Second)
		crashes.Kill()
		s.toggle()
		s.succeeds(2 * comeBack) // before the next review
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

func TestVanished_AWatchThatReturnedAndExitedStaysUnnamedThroughARestart(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, first := clientHost(1), s.Followers()[0]
		s.watch(host, first, "service=shop")
		s.link(host, reset, first)
		time.Sleep(time.Second)
		s.watch(host, s.Leader(), "service=shop").Close()
		time.Sleep(70 * time.Second)
		s.restart(first, 30*time.Second)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

// Its last sign of life is an acknowledgement, and its health check is due right afterwards.
func TestVanished_AConsumerThatMovesAfterOneTimeoutIsNotNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		consumer := s.start(sdkmodel.Python, host)
		first := s.nodeOf()
		time.Sleep(4500 * time.Millisecond)
		s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata)
		time.Sleep(200 * time.Millisecond)
		s.link(host, dropped, first)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0)
		if consumer.callsToggled() {
			t.Error("the consumer has not returned")
		}
	})
}

// moveWatchFrom cuts a node off while a host watches there, moves the watch, and lets the node rejoin its peers.
// The node ends the stream itself once it has been without a leader for the session TTL, long after the client has moved.
func (s *shop) moveWatchFrom(host netip.Addr, cutOff *cluster.Member) {
	s.watch(host, cutOff, "service=shop")
	s.link(nodeHost(cutOff), dropped, s.Others(cutOff)...)
	s.link(host, dropped, cutOff)
	time.Sleep(17 * time.Second)
	s.watch(host, s.via, "service=shop")
	time.Sleep(25 * time.Second)
	s.link(nodeHost(cutOff), healed, s.Others(cutOff)...)
}

func TestVanished_AWatchThatHasLeftANodeThatIsCutOffIsNotNamed(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, cutOff := clientHost(1), s.Followers()[0]
		s.moveWatchFrom(host, cutOff)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}

// Both restarts come before the first review, so the saved consumers must tell that no stop has ended the watch.
func TestVanished_AWatchThatHasLeftANodeThatIsCutOffStaysUnnamedThroughRestarts(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, cutOff := clientHost(1), s.Followers()[0]
		s.moveWatchFrom(host, cutOff)
		s.link(host, healed, cutOff)
		s.WaitReady()
		s.restart(cutOff, time.Second)
		s.restart(cutOff, time.Second)
		s.toggle()
		time.Sleep(2 * comeBack)
		s.succeeds(0)
	})
}
