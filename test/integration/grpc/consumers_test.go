package grpc

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/protocol/apiv1"
	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/grpcclient"
	"github.com/rollcall-io/rollcall/internal/testkit/memnet"
	"github.com/rollcall-io/rollcall/server"
)

const comeBack = 90 * time.Second

// shop is a cluster with two instances of the service shop.
type shop struct {
	*cluster.Cluster
	t       *testing.T
	via     *cluster.Member // gets the operator's requests
	drained bool
}

func openShop(t *testing.T, size int, tweak func(*server.Options)) *shop {
	c := newest(t, size, tweak)
	for _, ip := range []string{"10.0.0.1", "10.0.0.2"} {
		c.Leader().MustRegister("shop", ip, 80, lastingMetadata)
	}
	return &shop{Cluster: c, t: t, via: c.Leader()}
}

func (s *shop) subscriber(m *cluster.Member) *grpcclient.Client {
	client := dial(s.t, m)
	client.Subscribe("shop", "")
	time.Sleep(time.Second) // for the push that follows
	return client
}

// toggle drains the first instance, or ends that.
func (s *shop) toggle() {
	method := map[bool]string{false: http.MethodPut, true: http.MethodDelete}[s.drained]
	native[apiv1.Result](s.t, s.via, method, "/drain?service=shop&ip=10.0.0.1&port=80", "")
	s.drained = !s.drained
}

// expect waits up to 2 s, and compares "done" or "not done", the counts, the reasons and the notes with a part of that text.
func (s *shop) expect(want string) {
	s.t.Helper()
	r := native[apiv1.Rollout](s.t, s.via, http.MethodGet, "/subscribers/wait?service=shop&timeout=2s", "")
	got := fmt.Sprintf("%s %d/%d", map[bool]string{true: "done", false: "not done"}[r.Done], r.Current, r.Total)
	for _, c := range r.Behind {
		got += " " + c.Protocol + ":" + c.Reason
	}
	if got += " " + strings.Join(slices.Concat(r.Incomplete, r.Lost, r.Warnings), " "); !strings.HasPrefix(got, want) {
		s.t.Fatalf("the wait gives %q, want %q", got, want)
	}
}

func (s *shop) explain(instance, want string) {
	s.t.Helper()
	at := native[apiv1.Subscribers](s.t, s.via, http.MethodGet, "/subscribers?service=shop&state=behind", "").Items[0].Address
	e := native[apiv1.Explanation](s.t, s.via, http.MethodGet, "/explain?service=shop&ip="+instance+"&consumer="+at, "")
	if len(e.Consumers) != 1 || e.Consumers[0].Has != want {
		s.t.Errorf("%s: %+v, want %s", instance, e.Consumers, want)
	}
}

func TestWait_NamesTheSubscriberThatDoesNotAcknowledge(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		s.expect("done 0/0")
		s.subscriber(s.via)
		s.subscriber(s.Followers()[0])
		at := s.Followers()[1]
		deaf := s.subscriber(at)
		s.toggle()
		began := time.Now()
		if s.expect("done 3/3"); time.Since(began) > time.Second/4 {
			t.Errorf("the wait took %v", time.Since(began))
		}
		s.toggle()
		s.expect("done 3/3")
		deaf.Deaf(true)
		s.toggle()
		changed := time.Now()
		s.via.MustRegister("shop", "10.0.0.3", 80, lastingMetadata)
		s.expect("not done 2/3 grpc:no_acknowledgement")
		s.explain("10.0.0.1", apiv1.HasYes)
		s.explain("10.0.0.2", apiv1.HasYes)
		s.explain("10.0.0.3", apiv1.HasNo)
		for range 13 {
			time.Sleep(5 * time.Second)
			deaf.OK("HealthCheckRequest", "{}")
		}
		behind := native[apiv1.Subscribers](t, s.via, http.MethodGet, "/subscribers?state=behind", "").Items
		if len(behind) != 1 || behind[0].Node != at.ID || behind[0].Since.Sub(changed).Abs() > time.Second {
			t.Errorf("behind since %v: %+v", changed, behind)
		}
		const one = `rollcall_consumers_behind{protocol="grpc"} 1`
		if !strings.Contains(at.Metrics(t), one) || strings.Contains(s.via.Metrics(t), one) {
			t.Error("the metric does not count it on its node alone")
		}
		deaf.Deaf(false)
		time.Sleep(35 * time.Second)
		s.expect("done 3/3")
		native[apiv1.Result](t, s.via, http.MethodPut, "/drain?service=shop&ip=10.0.0.2&port=80", "")
		native[apiv1.Result](t, s.via, http.MethodDelete, "/instance?service=shop&ip=10.0.0.3&port=80", "")
		s.expect("done 3/3 The list is empty")
	})
}

func TestWait_CountsWhomTheNodeDisconnected(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		at := s.Followers()[0]
		kick := func() { at.Node.GRPC().Kick(at.Node.GRPC().Roster().Connections("")[0].ID) }
		s.subscriber(at).Close()
		s.toggle()
		s.expect("done 0/0")

		s.subscriber(s.via) // is alike, but was there before
		s.subscriber(at)
		kick()
		s.toggle()
		s.expect("not done 1/2 grpc:disconnected")
		s.subscriber(s.Followers()[1])
		s.expect("done 2/2")

		time.Sleep(comeBack)
		s.subscriber(at)
		kick()
		s.toggle()
		time.Sleep(comeBack - 5*time.Second)
		s.expect("not done 2/3")
		time.Sleep(5 * time.Second)
		s.expect("done 2/2")
	})
}

func TestWait_FollowsPollersAndWatchesAcrossNodes(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		for i, route := range []string{"/nacos/v1/ns/instance/list", "/nacos/v2/ns/instance/list", "/nacos/v3/client/ns/instance/list"} {
			s.Members()[i].Must(t, http.MethodGet, route, "serviceName=shop")
			s.expect("done 1/1")
			s.toggle()
			s.expect("not done 0/1 http:poll_due")
		}
		time.Sleep(comeBack)
		s.expect("done 0/0")

		watching, stopWatching := context.WithCancel(t.Context())
		defer stopWatching()
		watch, err := http.NewRequestWithContext(watching, http.MethodGet, s.Followers()[0].HTTP+"/api/v1/watch?services=sh*", nil)
		s.check(err)
		stream, err := s.Client(0).Do(watch)
		s.check(err)
		defer stream.Body.Close()
		var reading sync.WaitGroup
		reading.Go(func() {
			for lines := bufio.NewScanner(stream.Body); lines.Scan(); {
			}
		})
		s.toggle()
		s.expect("done 1/1")
		stopWatching()
		reading.Wait()
		s.toggle()
		s.expect("done 0/0")

		poll := func(m *cluster.Member, index string) string {
			return fmt.Sprint("&index=", native[apiv1.Result](t, m, http.MethodGet, "/watch?service=shop&wait=1s"+index, "").Index)
		}
		index := poll(s.via, "")
		s.toggle()
		s.expect("not done 0/1 watch:poll_due")
		poll(s.Followers()[0], index)
		s.expect("done 1/1")
	})
}

func TestWait_LeavesOutTheConsole(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, nil)
		watch, err := http.NewRequest(http.MethodGet, s.via.HTTP+"/api/v1/watch?service=shop", nil)
		if err != nil {
			t.Fatal(err)
		}
		watch.Header.Set("X-Rollcall-Console", "1")
		stream, err := s.Client(0).Do(watch)
		if err != nil || stream.StatusCode != http.StatusOK {
			t.Fatal(stream, err)
		}
		defer stream.Body.Close()
		s.toggle()
		s.expect("done 0/0")
	})
}

func TestWait_WarnsOfAMistypedName(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		r := native[apiv1.Rollout](t, openShop(t, 1, nil).via, http.MethodGet, "/subscribers/wait?service=shpo", "")
		if len(r.Warnings) != 1 || !strings.Contains(r.Warnings[0], "does not exist") {
			t.Errorf("%+v", r)
		}
	})
}

func TestWait_IsIncompleteWhileAMembersClientsMayComeBack(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, cluster.Idle)
		lost := s.Followers()[0]
		s.subscriber(lost)
		lost.Kill()
		s.toggle()
		s.expect("not done 0/0 " + lost.ID + " does not respond")
		time.Sleep(comeBack - 15*time.Second)
		s.expect("not done")
		time.Sleep(20 * time.Second)
		s.expect("done 0/0 " + lost.ID)

		for _, prepare := range []func(){func() {}, func() { lost.Stop(); lost.Wipe() }} {
			prepare()
			lost.Start()
			s.WaitReady()
			time.Sleep(2 * time.Second) // until the others have heard of it
			s.expect("not done 0/0 " + lost.ID + " restarted")
			time.Sleep(comeBack)
			s.expect("done 0/0 ")
		}
	})
}

func TestCutOffNode_SendsItsSubscribersAwayBeforeAWaitGoesOn(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 3, nil)
		alone := s.Followers()[0]
		poll := func(udpPort int) int {
			a, err := alone.Call(http.MethodGet, fmt.Sprint("/nacos/v1/ns/instance/list?serviceName=shop&udpPort=", udpPort), "", "User-Agent: Nacos-Java-Client:v1.4.7")
			if err != nil {
				t.Fatal(err)
			}
			return a.Status
		}
		client := s.subscriber(alone)
		stream, err := s.Client(0).Get(alone.HTTP + "/api/v1/watch?service=shop")
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Body.Close()
		var watchEnded atomic.Bool
		go func() {
			for lines := bufio.NewScanner(stream.Body); lines.Scan(); {
			}
			watchEnded.Store(true)
		}()
		s.Isolate(alone, cluster.Fault{Drop: true})
		for range 8 {
			poll(5000)
			time.Sleep(10 * time.Second)
		}
		if status := poll(5000); status != http.StatusServiceUnavailable || !client.Gone() || !watchEnded.Load() {
			t.Errorf("the UDP subscriber gets %d; gRPC is gone: %t; the watch has ended: %t", status, client.Gone(), watchEnded.Load())
		}
		time.Sleep(3 * time.Second)
		if status := poll(5000); status != http.StatusServiceUnavailable {
			t.Errorf("the next poll of a client that gets no pushes gets %d", status)
		}
		time.Sleep(2 * time.Second)
		if retry, first, lookup := poll(5000), poll(5001), poll(0); retry != http.StatusOK || first != http.StatusOK || lookup != http.StatusOK {
			t.Errorf("its retry gets %d, a new subscriber %d, and a lookup %d", retry, first, lookup)
		}
		time.Sleep(20 * time.Second)
		s.toggle()
		s.expect("done 0/0 " + alone.ID)
		if a, err := alone.Call(http.MethodGet, "/api/v1/subscribers/wait?service=shop", ""); err != nil || a.Status < 500 {
			t.Errorf("the node without a majority responds %+v, %v", a, err)
		}
	})
}

func TestWait_NamesAWatchThatIsCutOffForNotReading(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, nil)
		stream, err := s.Client(0).Get(s.via.HTTP + "/api/v1/watch?service=shop")
		if err != nil {
			t.Fatal(err)
		}
		defer stream.Body.Close()
		for i := range 60 { // more than the sockets hold
			s.via.MustRegister("shop", "10.0.0.3", 80, fmt.Sprint("metadata=text%3D", i, strings.Repeat("x", 15_000)))
			time.Sleep(600 * time.Millisecond)
		}
		time.Sleep(10 * time.Second)
		s.toggle()
		s.expect("not done 0/1 watch:disconnected")
	})
}

func TestWait_NamesASubscriberThatFoundNoMemory(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, func(o *server.Options) { o.SubscriptionMemory = "1MiB" })
		gateway := dial(t, s.via)
		for i := range 400 {
			gateway.Subscribe(fmt.Sprint(i, strings.Repeat("s", 100)), strings.Repeat("c", 1000))
		}
		for i := range 10 {
			gateway.Subscribe(fmt.Sprint(i), "")
		}
		gateway.Subscribe("shop", "")
		time.Sleep(2 * comeBack)
		s.toggle()
		s.expect("not done 0/1 grpc:refused")
		gateway.Close()
		s.expect("done 0/0")
	})
}

func TestWaits_OfOneCallerAreBounded(t *testing.T) {
	memnet.Test(t, func(t *testing.T) {
		s := openShop(t, 1, nil)
		s.subscriber(s.via).Deaf(true)
		s.toggle()
		var refused atomic.Int32
		var waits sync.WaitGroup
		for range 70 {
			waits.Go(func() {
				if a, _ := s.via.Call(http.MethodGet, "/api/v1/subscribers/wait?service=shop&timeout=1s", ""); a.Status == http.StatusServiceUnavailable {
					refused.Add(1)
				}
			})
		}
		if waits.Wait(); refused.Load() != 6 {
			t.Errorf("%d of 70 were refused", refused.Load())
		}
		s.expect("not done 0/1")
	})
}
