package grpc

import (
	"testing"
	"time"

	"github.com/rollcall-io/rollcall/internal/testkit/cluster"
	"github.com/rollcall-io/rollcall/internal/testkit/longform"
	"github.com/rollcall-io/rollcall/internal/testkit/sdkmodel"
)

// These tests have several processes on one host, which look alike to a node.

func grpcAddress(m *cluster.Member) string { return m.Node.GRPC().Addr().String() }

func TestVanished_AWorkerThatMovesDuringARestartDoesNotStandForAnother(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		stuck, restarts, third := s.Leader(), s.Followers()[0], s.Followers()[1]
		cutOff := s.start(sdkmodel.Java, host, grpcAddress(stuck))
		s.link(host, reset, third)
		s.start(sdkmodel.Java, host, grpcAddress(restarts), grpcAddress(third))
		time.Sleep(5 * time.Second)
		s.link(host, healed, third)
		s.link(host, dropped, stuck)
		s.toggle()
		time.Sleep(4 * time.Minute)
		s.restart(restarts, 50*time.Second)
		time.Sleep(2 * comeBack)
		s.succeeds(0, host)
		if !cutOff.callsToggled() {
			t.Error("the worker that was cut off has the change")
		}
	})
}

func TestVanished_AWorkerThatBeganJustBeforeAFaultDoesNotStandForAnother(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, stuck := clientHost(1), s.Members()[0]
		cutOff := s.start(sdkmodel.Java, host, grpcAddress(stuck))
		time.Sleep(2 * time.Second)
		s.start(sdkmodel.Java, host, grpcAddress(s.Members()[1]))
		time.Sleep(3 * time.Second)
		s.link(host, dropped, stuck)
		s.toggle()
		s.succeeds(2*comeBack, host)
		if !cutOff.callsToggled() {
			t.Error("the worker that was cut off has the change")
		}
	})
}

// Python workers connect together, but each subscribes at its own next redo, up to 30 s later.
func TestVanished_WorkersThatReturnOneByOneAreNotNamed(t *testing.T) {
	times := []time.Duration{130 * time.Second, 145 * time.Second, 160 * time.Second}
	for _, away := range longform.Either(times[:1], times) {
		t.Run(away.String(), func(t *testing.T) {
			inShopWithHosts(t, func(t *testing.T, s *shop) {
				host := clientHost(1)
				for range 4 {
					s.start(sdkmodel.Python, host)
					time.Sleep(7300 * time.Millisecond)
				}
				time.Sleep(time.Minute)
				s.link(host, reset)
				s.toggle()
				time.Sleep(away)
				s.link(host, healed)
				time.Sleep(2 * comeBack)
				s.succeeds(0)
			})
		})
	}
}

func TestVanished_AWatchThatHasRunAlongsideDoesNotStandForOneThatARestartEnded(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, restarts := clientHost(1), s.Followers()[0]
		s.watch(host, restarts, "service=shop")
		time.Sleep(10 * time.Second)
		s.watch(host, s.Leader(), "service=shop")
		time.Sleep(time.Minute)
		s.restart(restarts, 5*time.Second)
		s.restart(restarts, 5*time.Second) // this stop begins after the watch has ended
		s.toggle()
		time.Sleep(3 * comeBack)
		s.succeeds(0, host)
	})
}

func TestVanished_AWatchThatOpensItsNextStreamDoesNotStandForAnother(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host, stuck, other := clientHost(1), s.Members()[0], s.Members()[1]
		stream := s.watch(host, other, "service=shop")
		s.watch(host, stuck, "service=shop")
		s.link(host, reset, stuck)
		s.toggle()
		time.Sleep(2 * comeBack)
		stream.Close()
		time.Sleep(time.Second)
		s.watch(host, other, "service=shop")
		time.Sleep(2 * comeBack)
		s.succeeds(0, host)
	})
}

// Reviews keep the exit while a member is down, and then meet it twice: in their own memory, and in the responses.
func TestVanished_AWorkerThatMovedAndExitedStandsOnlyForItself(t *testing.T) {
	inShopWithHosts(t, func(t *testing.T, s *shop) {
		host := clientHost(1)
		stuck, crashes, other := s.Leader(), s.Followers()[0], s.Followers()[1]
		cutOff := s.start(sdkmodel.Java, host, grpcAddress(stuck))
		s.link(host, reset, other)
		moves := s.start(sdkmodel.Java, host, grpcAddress(stuck), grpcAddress(other))
		time.Sleep(20 * time.Second)
		s.link(host, healed, other)
		s.link(host, dropped, stuck)
		time.Sleep(40 * time.Second)
		moves.Close()
		time.Sleep(20 * time.Second)
		crashes.Kill()
		s.toggle()
		time.Sleep(4 * comeBack)
		s.succeeds(0, host)
		if !cutOff.callsToggled() {
			t.Error("the worker that was cut off has the change")
		}
	})
}
